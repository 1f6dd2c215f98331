package arch

import (
	"fmt"
	"go/ast"
	"go/build/constraint"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// ciScript is what continuous integration runs.
const ciScript = ".ci/run"

// testVariables are Whitewater's environment variables that tests may read. Any other one could be a second switch for slow tests.
var testVariables = []string{
	"WHITEWATER_BENCH_OPS", "WHITEWATER_STREAM_OPS", // sizes
	"WHITEWATER_PAGES",                             // where to write something
	"WHITEWATER_TEST_ETCD", "WHITEWATER_TEST_KUBE", // what the machine has
	"WHITEWATER_TEST_HARNESS", // it makes the test's program a child process
}

// storyConditions are the conditions whose absence may end a story early, apart from missing programs.
var storyConditions = []string{"native-linux", "unix", "amd64", "fuse", "tracing", "sources"}

// unreachable returns the places at which a test of the module could escape both tiers of package tier on the machine of continuous
// integration, in their order.
func unreachable(tree fs.FS, sources []*source) ([]string, error) {
	script, err := fs.ReadFile(tree, ciScript)
	if err != nil {
		return nil, err
	}
	t := tiers{tree: tree, script: string(script)}
	for _, s := range sources {
		if s.test && s.dir != "internal/dev/tier" {
			t.source(s)
		}
	}
	err = fs.WalkDir(tree, ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case name == ".git" || name == "runs":
			return fs.SkipDir
		case path.Ext(name) == ".txtar":
			return t.eachLine(name, t.story)
		case name == ciScript || name == "Makefile" || strings.HasPrefix(name, ".github/") && !entry.IsDir():
			return t.eachLine(name, selection)
		}
		return nil
	})
	slices.Sort(t.found)
	return t.found, err
}

// tiers collects the findings of unreachable.
type tiers struct {
	tree   fs.FS
	script string // the text of ciScript
	found  []string
}

// source checks a Go file of tests.
func (t *tiers) source(s *source) {
	note := func(n ast.Node, complaint string) {
		if complaint != "" {
			t.found = append(t.found, s.at(n.Pos(), "%s", complaint))
		}
	}
	for dir := s.dir; dir != "."; dir = path.Dir(dir) {
		if _, err := fs.Stat(t.tree, dir+"/go.mod"); err == nil {
			note(s.file, "go test ./... doesn't enter the module "+dir)
		}
	}
	for _, group := range s.file.Comments {
		if expr, err := constraint.Parse(group.List[0].Text); err == nil && !expr.Eval(builtInCI) {
			note(group, "the file isn't built on Linux without tags: call tier.Slow instead")
		}
	}
	for n := range ast.Preorder(s.file) {
		if call, ok := n.(*ast.CallExpr); ok {
			note(call, t.call(call))
		}
	}
}

func builtInCI(tag string) bool { return tag == "linux" || tag == "unix" || tag == "amd64" }

// call returns what is wrong with a call in a test, or "".
func (t *tiers) call(call *ast.CallExpr) string {
	selector, ok := call.Fun.(*ast.SelectorExpr)
	if !ok {
		return ""
	}
	name, literal := selector.Sel.Name, ""
	if on, ok := selector.X.(*ast.Ident); ok {
		name = on.Name + "." + name
	}
	if n := len(call.Args); n > 0 {
		if last, ok := call.Args[n-1].(*ast.BasicLit); ok {
			literal, _ = strconv.Unquote(last.Value) // other literals than strings stay ""
		}
	}
	switch {
	case name == "testing.Short" || strings.HasPrefix(name, "flag.Bool"):
		return name + " would be a second switch: use package tier"
	case name == "t.Skip" || selector.Sel.Name == "Skip" && len(call.Args) > 0 || selector.Sel.Name == "Skipf" || selector.Sel.Name == "SkipNow":
		return "only package tier may skip a test"
	case (name == "os.Getenv" || name == "os.LookupEnv") && strings.HasPrefix(literal, "WHITEWATER_") && !slices.Contains(testVariables, literal):
		return literal + " could be a second switch: use package tier"
	case name == "tier.NeedsProgram" && literal != "":
		return t.program(literal)
	}
	return ""
}

// program complains about a program that a test needs, and that continuous integration doesn't provide.
func (t *tiers) program(name string) string {
	if strings.Contains(t.script, "["+name+"]=") {
		return ""
	}
	return fmt.Sprintf("%s doesn't install %s", ciScript, name)
}

var (
	storyEnd  = regexp.MustCompile(`^((?:\[[^]]*\] *)*)(skip|stop)\b`)
	condition = regexp.MustCompile(`^\[!([^]]*)\] *$`)
	selecting = regexp.MustCompile(`go test .*-(run|skip|short|tags)\b`)
)

// story returns what is wrong with a line of a story, or "".
func (t *tiers) story(line string) string {
	end := storyEnd.FindStringSubmatch(line)
	if end == nil {
		return ""
	}
	if missing := condition.FindStringSubmatch(end[1]); missing != nil {
		if program, ok := strings.CutPrefix(missing[1], "exec:"); ok {
			return t.program(program)
		}
		if slices.Contains(storyConditions, missing[1]) {
			return ""
		}
	}
	return fmt.Sprintf("a story may only end early for lack of a program, or of one of %v", storyConditions)
}

// selection complains about a line of a script that chooses tests. Benchmarks and fuzzing choose none, and the race detector only
// repeats tests.
func selection(line string) string {
	if selecting.MatchString(line) && !strings.Contains(line, "-run '^$") && !strings.Contains(line, "go test -race ") {
		return "a script must not choose tests: call tier.Slow in them"
	}
	return ""
}

// eachLine notes the complaints about the lines of a file.
func (t *tiers) eachLine(name string, complain func(line string) string) error {
	text, err := fs.ReadFile(t.tree, name)
	for i, line := range strings.Split(string(text), "\n") {
		if complaint := complain(line); complaint != "" {
			t.found = append(t.found, fmt.Sprintf("%s:%d: %s", name, i+1, complaint))
		}
	}
	return err
}
