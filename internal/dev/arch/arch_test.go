package arch

import (
	"io/fs"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/fstest"
)

var readOwn = sync.OnceValues(func() ([]*source, error) { return read(os.DirFS("../../..")) })

// ownSources returns the Go files of this module. They are parsed once for all tests.
func ownSources(t *testing.T) []*source {
	t.Helper()
	sources, err := readOwn()
	if err != nil {
		t.Fatal(err)
	}
	return slices.Clone(sources)
}

func parsed(t *testing.T, tree fs.FS) []*source {
	t.Helper()
	sources, err := read(tree)
	if err != nil {
		t.Fatal(err)
	}
	return sources
}

// The whole tree follows the rules.
func TestTree(t *testing.T) {
	found := judge(ownSources(t))
	for _, f := range found {
		t.Error(f)
	}
}

// Each rule finds violations, and gives the reason.
func TestTeeth(t *testing.T) {
	long := strings.Repeat("\t_ = 0\n", functionLines)
	for _, c := range []struct{ name, file, text, want string }{
		{"import up", "checker/x.go", `import "` + modulePrefix + `harness"`, "checker imports harness, which is not below it"},
		{"a real driver in the harness", "harness/x.go", `import "` + modulePrefix + `cluster/etcd"`, "harness imports cluster/etcd, which is not below it"},
		{"a checker with a server", "checker/x.go", `import "go.etcd.io/etcd/server/v3/wal"`, "only cluster/etcd/member may"},
		{"a second door", "store/x.go", `import "go.yaml.in/yaml/v3"`, "only scenarios, internal/findings/accepted may"},
		{"no door", "store/x.go", `import "example.com/new"`, "which has no door"},
		{"a package of no layer", "left/x.go", ``, "package left is not in the import table"},
		{"the ground floor", "history/x.go", `import "` + modulePrefix + `internal/seed"`, "history imports internal/seed"},
		{"a second way to a run", "cmd/whitewater/x.go", `import "` + modulePrefix + "harness\"\nvar run = harness.Run", "only internal/runner"},
		{"another in Go tests", "x.go", `import "` + modulePrefix + "harness\"\nvar plan = harness.Resolve", "only internal/runner"},
		{"log", "store/x.go", `import "log"`, "logs go to a passed *slog.Logger"},
		{"old rand", "store/x_test.go", `import "math/rand"`, "named stream"},
		{"global rand", "store/x.go", "import \"math/rand/v2\"\nvar n = rand.IntN(3)", "rand.IntN: the global generator has no seed"},
		{"renamed", "store/x.go", "import dice \"math/rand/v2\"\nvar n = dice.IntN(3)", "dice.IntN: the global generator"},
		{"a build that the test cache can't see", "store/x_test.go", `var cmd = exec.Command("go", "build")`, "use package gocommand"},
		{"one with any arguments", "store/x.go", `var cmd = exec.CommandContext(ctx, "go", args...)`, "use package gocommand"},
		{"exit", "store/x.go", "import \"os\"\nfunc f() { os.Exit(1) }", "only a command ends the process"},
		{"print", "store/x.go", "import \"fmt\"\nfunc f() { fmt.Println() }", "output goes to a passed writer"},
		{"sleep", "store/x.go", "import \"time\"\nfunc f() { time.Sleep(1) }", "a sleep cannot be cancelled"},
		{"sleep in a test", "store/x_test.go", "import \"time\"\nfunc f() { time.Sleep(1) }", "depend on speed"},
		{"searching an error", "checker/x.go", `var late = strings.Contains(op.Result.Error, "deadline")`, "a check reads the text of an error"},
		{"searching its copy", "checker/x.go", `func f() { why := strings.ToLower(s.Unserved); late.MatchString(why) }`, "reads the text of an error"},
		{"an undeclared class", "checker/x.go", `var late = op.Result.Error == "deadline exceeded"`, "reads the text of an error"},
		{"an undeclared kind", "checker/x.go", `var found = verdict.OfOps("odd", 1)`, "a kind of finding is spelled out"},
		{"one in a variable", "checker/x.go", `func f() { kind, why = "odd", "" }`, "a kind of finding is spelled out"},
		{"an excuse outside of the table", "checker/x.go", `func f() { r.Excuse("it was busy") }`, "without the table of excuses"},
		{"parsing an error", "store/x.go", `var full = strings.HasPrefix(strings.ToLower(err.Error()), "write ")`, "a message is parsed"},
		{"parsing a reason", "harness/x.go", `var limit = pattern.MatchString(r.Reason())`, "a message is parsed"},
		{"an internal type in an interface", "cluster/x.go", `import "` + modulePrefix + "internal/machine/writelog\"\ntype I interface{ M(f func(writelog.Op)) }", "can't name writelog.Op"},
		{"an unexported one", "cluster/x.go", `type I interface{ M() []*state }`, "can't name state"},
		{"an unexported method", "cluster/x.go", `type I interface{ seal() }`, "can't name seal"},
		{"init", "store/x.go", `func init() {}`, "func init"},
		{"an init that does more than play a role", "store/x.go", `func init() { role.Play(a, b); c() }`, "func init"},
		{"blank import", "store/x.go", `import _ "net/http/pprof"`, "what it does is hidden"},
		{"untyped payload", "store/x.go", `var x interface{}`, "give the payload a type"},
		{"vague", "internal/util/x.go", ``, "says nothing of its purpose"},
		{"long function", "store/x.go", "func f() {\n" + long + "}", "f has 102 lines, more than 100"},
		{"long file", "store/x.go", strings.Repeat("\n", fileLines), "lines, more than 600"},
		{"no comment", "store/x.go", `func F() {}`, "func F has no doc comment"},
		{"no comment on a type", "store/x.go", `type T int`, "type T has no doc comment"},
		{"no comment on a constant", "store/x.go", `const C = 1`, "C has no doc comment"},
		{"no comment on a method", "store/x.go", "// T is.\ntype T int\nfunc (t *T) M() {}", "func M has no doc comment"},
		{"a note to ourselves", "store/x.go", "// TO" + "DO: later\nvar x int", "do it, or write down the limit"},
	} {
		t.Run(c.name, func(t *testing.T) {
			text := "// Package x is for a test.\npackage x\n\n" + c.text + "\n"
			found := judge(parsed(t, fstest.MapFS{c.file: {Data: []byte(text)}}))
			if got := strings.Join(found, "\n"); !strings.Contains(got, c.want) || !strings.HasPrefix(got, c.file+":") {
				t.Errorf("found %q, want %q", got, c.want)
			}
		})
	}
}

// Allowed code isn't reported.
func TestAllowed(t *testing.T) {
	tree := fstest.MapFS{
		"store/x.go": {Data: []byte(`// Package store is for a test.
package store

import (
	_ "embed"
	"math/rand/v2"

	"` + modulePrefix + `history"
)

// T is a type.
type T struct{ rng *rand.Rand }

func (t T) String() string { return "" }

// The numbers.
const (
	A = iota
	B
)

var _ = rand.New(rand.NewPCG(1, 2))
var _ any = history.OK
`)},
		"store/x_test.go": {Data: []byte(`package store

import (
	"testing/synctest"
	"time"

	"` + modulePrefix + `cluster/memkv"
)

var _ = memkv.New
var _ = synctest.Test
func f() { time.Sleep(1) }
`)},
		"store/poll_test.go":     {Data: []byte("package store\nimport \"time\"\nfunc f(done func() bool) { for !done() { time.Sleep(1) } }\n")},
		"store/testdata/bad.go":  {Data: []byte(`package bad; func init() {}`)},
		"cmd/whitewater/main.go": {Data: []byte("// Command whitewater is for a test.\npackage main\nimport \"os\"\nfunc main() { os.Exit(0) }\n")},
	}
	if found := judge(parsed(t, tree)); len(found) > 0 {
		t.Error(found)
	}
}
