package main

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/runner"
	"github.com/whitewater-kv/whitewater/internal/search/selftest"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// An error's exit code says who is to blame.
func TestCodes(t *testing.T) {
	_, claimErr := harness.ParseClaims([]scenarios.Claim{{Expr: "read.p99 ~ 5ms"}})
	_, fileErr := scenarios.Parse("x.yaml", []byte("versoin: 1"), names())
	for _, c := range []struct {
		err  error
		want int
	}{
		{usagef("wrong"), 64},
		{environment(errors.New("no disk")), 5},
		{fmt.Errorf("launch n1: %w", &cluster.EnvironmentError{Doing: "launch", Err: errors.New("no port")}), 5},
		{fileErr, 64},
		{claimErr, 64},
		{fmt.Errorf("store the search: %w", &campaign.Error{Exit: 5, Err: errors.New("no room")}), 5},
		{errors.New("something else"), 70},
		{exit(3), 3},
		{fmt.Errorf("wrapped: %w", exit(4)), 4},
	} {
		if got := codeOf(c.err); got != c.want {
			t.Errorf("%v: %d, want %d", c.err, got, c.want)
		}
	}
	if exit(0) != nil {
		t.Error("a pass is no error")
	}
}

// A panic is our own mistake: it is shown, and never read as a verdict.
func TestPanic(t *testing.T) {
	var stderr bytes.Buffer
	code := execute([]string{"list", "workloads"}, app{out: panicking{}, err: &stderr, getenv: func(string) string { return "" }})
	if code != reports.ExitInternal || !strings.Contains(stderr.String(), "internal error: a planted panic") {
		t.Errorf("exit code %d, %q", code, stderr.String())
	}
}

type panicking struct{}

func (panicking) Write([]byte) (int, error) { panic("a planted panic") }

// A negative number that stands alone is a run; one that a flag waits for is the flag's.
func TestOrdinals(t *testing.T) {
	root := newRoot(&app{})
	for line, want := range map[string]string{
		"check -1 -o json -- -2":       "check @-1 -o json -- -2",
		"compare -1 -2":                "compare @-1 @-2",
		"run calm --rate -5 --seed -1": "run calm --rate -5 --seed -1",
		"replay --repeat -5 -q -1":     "replay --repeat -5 -q @-1",
		"run calm -q -1":               "run calm -q -1", // it takes no runs
		"export -f -1 -1":              "export -f -1 @-1",
		"check --rate=5 -1":            "check --rate=5 @-1",
		"check --evidence -1":          "check --evidence @-1", // true or false, and true if it stands alone
		"matrix run m.yaml --shard -1": "matrix run m.yaml --shard -1",
		"nonsense -1":                  "nonsense -1",
		"show --store -1 -1":           "show --store -1 @-1",
		"-1":                           "-1",
		"":                             "",
	} {
		if got := strings.Join(ordinals(root, strings.Fields(line)), " "); got != want {
			t.Errorf("%s: %s, want %s", line, got, want)
		}
	}
}

func TestShards(t *testing.T) {
	for text, want := range map[string]string{"2/6": "2 6", "1/1": "1 1", "0/2": "", "3/2": "", "a/b": "", "2": "", "2/6/8": ""} {
		part, of, err := parseShard(text)
		if got := fmt.Sprint(part, of); want == "" && err == nil || want != "" && (err != nil || got != want) {
			t.Errorf("%s: %s, %v", text, got, err)
		}
	}
}

// Every flag that sets a field of the scenario sets it, beats the file, and is described by the field itself.
func TestOverrides(t *testing.T) {
	named := func() *scenarios.Scenario {
		s := scenarios.Default()
		s.Name = "x"
		return s
	}
	plain := string(named().YAML())
	for _, f := range without(runner.Flags, "", "from") { // --from needs real data: see the story etcd-from
		text, _, _ := strings.Cut(trials[f.Name], " ")
		o := newOverrides(names())
		s := named()
		v := &overrideValue{o: o, path: f.Path}
		if err := v.Set(text); err != nil {
			t.Errorf("--%s %s: %v", f.Name, text, err)
			continue
		}
		if err := o.apply(s, false); err != nil {
			t.Errorf("--%s %s: %v", f.Name, text, err)
		}
		if string(s.YAML()) == plain {
			t.Errorf("--%s %s changed nothing", f.Name, text)
		}
		switch f.Path { // some fields need another one
		case "target.net":
			s.Target.Name = "store.yaml"
		case "target.upgrades":
			s.Target.Etcd = "3.5.19"
		case "target.reveal":
			s.Target.From = []string{"backup.db"}
		case "load.fill-sizes", "load.fill-versions":
			s.Load.Fill = 1 << 30
		}
		if again, err := scenarios.Parse("x.yaml", s.YAML(), names()); err != nil || string(again.YAML()) != string(s.YAML()) {
			t.Errorf("--%s %s: %v", f.Name, text, err)
		}
	}
}

// --no-claims leaves out the claims of the scenario, and keeps those of the flags.
func TestNoClaims(t *testing.T) {
	for noClaims, want := range map[bool]int{false: 2, true: 1} {
		file := filepath.Join(t.TempDir(), "x.yaml")
		if err := os.WriteFile(file, []byte("version: 1\nclaims: [read.max < 1s]\n"), 0o644); err != nil {
			t.Fatal(err)
		}
		o := newOverrides(names())
		if err := (&overrideValue{o: o, path: "claims"}).Set("write.max < 2s"); err != nil {
			t.Fatal(err)
		}
		checked, err := newRunner().Check(t.Context(), o.request(file, noClaims))
		if err != nil {
			t.Fatal(err)
		}
		s := checked.Scenario
		if len(s.Claims) != want || s.Claims[len(s.Claims)-1].Expr != "write.max < 2s" {
			t.Errorf("no claims %t: %v; want %d, the flag's last", noClaims, s.Claims, want)
		}
	}
}

// A duration needs its unit.
func TestBareSecondsAreRefused(t *testing.T) {
	o := newOverrides(names())
	if (&overrideValue{o: o, path: "load.duration"}).Set("60") == nil {
		t.Error("60 is no duration")
	}
}

// The names that commands, docs and actions speak of exist.
func TestNamesExist(t *testing.T) {
	if _, err := selftest.New(selftest.Options{Load: load}); err != nil {
		t.Errorf("the controls of selftest: %v", err)
	}
	for _, name := range append([]string{benchDefault}, scenarios.Builtin()...) {
		if _, err := load(name); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
	for _, name := range scenarios.Catalogue() {
		if s, err := load(name); err != nil || len(s.Claims) == 0 {
			t.Errorf("%s claims nothing: %v", name, err)
		}
	}
	matrix := filepath.Join("..", "..", ".github", "chaos.yaml")
	if _, _, err := newRunning().cells(t.Context(), runner.Request{}, []string{matrix}, addAxes(&cobra.Command{}), "1/4"); err != nil {
		t.Error(err)
	}
	for _, size := range []string{"s", "m", "l", "xl"} {
		s := scenarios.Default()
		if err := perf(size)(s); err != nil {
			t.Error(err)
		}
		if _, err := harness.ParseClaims(s.Claims); err != nil {
			t.Error(err)
		}
	}
}

// Every command that is called without arguments by the README and the first screen is there.
func TestStartNamesCommands(t *testing.T) {
	readme, err := os.ReadFile(filepath.Join("..", "..", "README.md"))
	if err != nil {
		t.Fatal(err)
	}
	root := newRoot(&app{out: &bytes.Buffer{}, err: &bytes.Buffer{}, getenv: func(string) string { return "" }})
	root.InitDefaultHelpCmd()
	for line := range strings.SplitSeq(start+string(readme), "\n") {
		rest, ok := strings.CutPrefix(strings.TrimSpace(line), "whitewater ")
		if !ok {
			continue
		}
		name, _, _ := strings.Cut(rest, " ")
		name = strings.Trim(name, ";`,")
		if strings.HasPrefix(name, release) { // the first line of a run that is shown
			continue
		}
		if cmd, _, err := root.Find([]string{name}); err != nil || cmd == root {
			t.Errorf("%q: there is no command %q", line, name)
		}
	}
}

// An error is a few lines on a terminal, however long the values are that it is about.
func TestErrorsAreShort(t *testing.T) {
	tier.Slow(t, "it calls the program dozens of times")
	long := strings.Repeat("x", 1<<20)
	for _, args := range [][]string{
		{"run", "--fault", long}, {"run", long}, {"check", long}, {"bench", "--claim", long},
		{"bench", "bench-reads", "--target", "memkv", "--timeout", "1us", "--duration", "1s", "--val-size", "64KB", "--store", t.TempDir()},
	} {
		code, stdout, stderr := call(args...)
		if code != reports.ExitUsage && code != reports.ExitEnvironment || len(stdout)+len(stderr) > 16<<10 {
			t.Errorf("%.60s: exit code %d, %d bytes on stdout, %d on stderr", args, code, len(stdout), len(stderr))
		}
	}
}
