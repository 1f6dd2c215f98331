package arch

import (
	"os"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/machine/gocommand"
)

// Every test is in the fast tier or in the slow one.
func TestEveryTestIsReached(t *testing.T) {
	found, err := unreachable(os.DirFS("../../.."), ownSources(t))
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range found {
		t.Error(f)
	}
}

// The tools are a module of their own, which go test ./... doesn't enter.
func TestTools(t *testing.T) {
	tier.Slow(t, "it compiles another module")
	if out, err := gocommand.New(t.Context(), "test", "-C", "../../../tools", "./...").CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}

// Each way to hide a test is found, and the ways of package tier are allowed.
func TestHiddenTests(t *testing.T) {
	in := func(statement string) string { return "package x\nfunc f() { " + statement + " }" }
	for _, c := range []struct{ file, text, want string }{
		{"x/x_test.go", in(`t.Skip("busy")`), "only package tier may skip"},
		{"x/xtest/x.go", in(`r.t.Skipf("busy")`), "only package tier may skip"},
		{"x/x_test.go", in(`if testing.Short() { return }`), "second switch"},
		{"x/x_test.go", in(`if os.Getenv("WHITEWATER_LONG") == "" { return }`), "second switch"},
		{"x/x_test.go", in(`tier.NeedsProgram(t, "rare")`), "doesn't install rare"},
		{"x/x_test.go", "//go:build integration\n\npackage x", "isn't built on Linux"},
		{"module/x/x_test.go", "package x", "doesn't enter the module"},
		{"x/x.txtar", "[!exec:rare] skip", "doesn't install rare"},
		{"x/x.txtar", "[!long] stop", "may only end early"},
		{"x/x.txtar", "[unix] skip", "may only end early"},
		{"x/x.txtar", "skip 'broken'", "may only end early"},
		{"Makefile", "\tgo test ./x -run TestY", "must not choose tests"},
		{"x/x_test.go", in(`tier.Slow(t, "it is long"); tier.NeedsProgram(t, "common"); store.Skip()`), ""},
		{"x/x_test.go", "//go:build linux && amd64\n\npackage x", ""},
		{"x/x.txtar", "slow 'it is long'\n[!exec:common] skip", ""},
		{"Makefile", "\tgo test -run '^$$' -bench . ./...", ""},
		{"Makefile", "\tgo test -race -tags small ./x", ""},
	} {
		tree := fstest.MapFS{ciScript: {Data: []byte("[common]=package")}, "module/go.mod": {}, c.file: {Data: []byte(c.text)}}
		found, err := unreachable(tree, parsed(t, tree))
		if got := strings.Join(found, "\n"); err != nil || !strings.Contains(got, c.want) || c.want == "" && got != "" {
			t.Errorf("%s: found %q, %v; want %q", c.text, got, err, c.want)
		}
	}
}
