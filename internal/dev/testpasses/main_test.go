package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/machine/gocommand"
)

// Both passes run a real package, as .ci/run does it.
func TestTwoPasses(t *testing.T) {
	tier.Slow(t, "it compiles a test")
	dir := t.TempDir()
	program, plan := filepath.Join(dir, "testpasses"), filepath.Join(dir, "plan.json")
	output(t, gocommand.New(t.Context(), "build", "-o", program, "."))
	t.Chdir("testdata/tiers")
	t.Setenv("WHITEWATER_RECORDED", "1")
	goTest := func(name, slow string, flags ...string) string {
		t.Setenv("WHITEWATER_SLOW", slow)
		return saved(t, name, output(t, gocommand.New(t.Context(), append([]string{"test", "-json", "-vet=off"}, flags...)...)))
	}
	var said strings.Builder
	fast := goTest("fast.json", "")
	if err := run(&said, []string{"plan", fast, plan}); err != nil || !strings.HasSuffix(said.String(), "testdata/tiers\n") {
		t.Fatalf("the plan has the packages %q: %v", &said, err)
	}
	slow := goTest("slow.json", "1", "-exec", "'"+program+"' exec '"+plan+"'")
	want := []string{"TestMixed", "TestMixed/docs/a_(b|c).md", "TestMixed/fast#01", "TestRounds", "TestRounds/0", "TestRounds/1", "TestSlow"}
	if got := passedIn(t, slow); !slices.Equal(got, want) {
		t.Errorf("the slow pass ran %q, want %q", got, want)
	}
	if err := run(&said, []string{"verify", fast, slow}); err != nil {
		t.Error(err)
	}
	err := run(&said, []string{"verify", goTest("selected.json", "", "-run", "^Test"), slow})
	if err == nil || !strings.HasSuffix(err.Error(), "tiers Example") {
		t.Errorf("after a pass without the example: %v", err)
	}

	// Without -json, as in a child process, nobody would learn that a test was skipped.
	out, err := gocommand.New(t.Context(), "test", "-vet=off", "-run", "^TestSlow$").CombinedOutput()
	if err == nil || !strings.Contains(string(out), "CI can't see") {
		t.Errorf("an unrecorded skip: %v\n%s", err, out)
	}
}

func TestInNeither(t *testing.T) {
	passed, skipped, abridged := result{action: "pass"}, result{action: "skip"}, result{action: "pass", abridged: true}
	only := test{"p", "TestA"}
	for name, c := range map[string]struct {
		fast, slow  result
		wantMissing bool
	}{
		"fast":                       {fast: passed},
		"slow":                       {fast: skipped, slow: passed},
		"abridged, and then whole":   {fast: abridged, slow: passed},
		"the machine lacks a device": {fast: skipped, slow: skipped},
		"never started":              {wantMissing: true},
		"only skipped":               {fast: skipped, wantMissing: true},
		"only abridged":              {fast: abridged, wantMissing: true},
		"abridged twice":             {fast: abridged, slow: abridged, wantMissing: true},
	} {
		if got := inNeither([]test{only}, pass{only: c.fast}, pass{only: c.slow}); (len(got) > 0) != c.wantMissing {
			t.Errorf("%s: missing are %q", name, got)
		}
	}
}

func TestSlowest(t *testing.T) {
	fast := saved(t, "fast.json", `{"Action":"pass","Package":"p","Test":"TestMany/a","Elapsed":1}
{"Action":"pass","Package":"p","Test":"TestMany","Elapsed":9}
{"Action":"pass","Package":"p","Elapsed":99}`)
	slow := saved(t, "slow.json", `{"Action":"fail","Package":"p","Test":"TestOne/a/b","Elapsed":30}
{"Action":"fail","Package":"p","Test":"TestOne","Elapsed":31}`)
	const want = "  30.0 s  slow   p TestOne/a/b\n   9.0 s  fast   p TestMany\n   1.0 s  fast   p TestMany/a\n"
	var said strings.Builder
	if err := run(&said, []string{"slowest", fast, slow}); err != nil || said.String() != want {
		t.Errorf("got %v and\n%swant\n%s", err, &said, want)
	}
}

func output(t *testing.T, cmd *exec.Cmd) string {
	t.Helper()
	var complaints strings.Builder
	cmd.Stderr = &complaints
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%v: %v\n%s%s", cmd.Args, err, out, &complaints)
	}
	return string(out)
}

// saved writes a temporary file, and returns its path.
func saved(t *testing.T, name, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	return path
}

// passedIn returns the sorted names of the tests that have passed.
func passedIn(t *testing.T, path string) (names []string) {
	t.Helper()
	results, err := readPass(path)
	if err != nil {
		t.Fatal(err)
	}
	for test, r := range results {
		if r.action == "pass" {
			names = append(names, test.name)
		}
	}
	slices.Sort(names)
	return names
}
