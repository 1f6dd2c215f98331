package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/diff"

	"github.com/whitewater-kv/whitewater"
	"github.com/whitewater-kv/whitewater/cluster/memkv"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/store"
)

// The fast tier has this scenario on all stores, which covers all entry points, and this store for the commands without a scenario.
const quickScenario, quickStore = "register-chaos", "reads-and-writes"

// The sweep crosses built-in scenarios, kinds of stores, and entry points, and covers all pairs of them. Each scenario is
// run on each store, and one of the other entry points must then come to the same run, or give the same reason.
func TestSweep(t *testing.T) {
	t.Parallel()
	others := []func(*pairing, decision){(*pairing).bench, (*pairing).matrix, (*pairing).validate, (*pairing).replay, (*pairing).goTest}
	for i, name := range scenarios.Builtin() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			for j, kind := range sweptStores {
				t.Run(kind.name, func(t *testing.T) {
					if name != quickScenario {
						tier.Slow(t, "it runs every scenario on nine stores")
					}
					w := newPairing(t, kind, name)
					ran := w.call(sweptRuns, "run", name, "--target", w.target, "--seed=1")
					w.judge(ran)
					if j < len(others) || ran.scenario != "" { // further refusals would add no pair
						others[(i+j)%len(others)](w, ran)
					}
				})
			}
		})
	}
}

// Commands that choose their scenarios themselves choose those that the store can run.
func TestSweepWithoutScenario(t *testing.T) {
	t.Parallel()
	for _, kind := range sweptStores {
		t.Run(kind.name, func(t *testing.T) {
			if kind.name != quickStore {
				tier.Slow(t, "it measures nine stores, and hunts in them")
			}
			w := newPairing(t, kind, benchDefault)
			measured := w.call(sweptRuns, "bench", "--target", w.target, "--seed=1")
			w.judge(measured)
			if measured.scenario == "" {
				t.Errorf("bench is refused: %s", measured.said)
			}
			hunted := w.call(sweptRuns, "hunt", "--target", w.target, "--seed=1", "--runs=2", "--simulate=false", "--nemesis=kill,pause")
			if kind.forgetful && hunted.code == reports.ExitPass || !kind.forgetful && hunted.code == reports.ExitViolation {
				t.Errorf("hunt has exit code %d: %s", hunted.code, hunted.said)
			}
			if hunted.scenario == "" {
				t.Errorf("hunt is refused: %s", hunted.said)
			}
		})
	}
}

func TestSweepOfBadScenarios(t *testing.T) {
	t.Parallel()
	for text, reason := range map[string]string{
		"target: { name: $DIR/none.yaml }":                                                         "none.yaml: no such file",
		"target: { name: $FILE, nodes: 5 }":                                                        "target.nodes: store needs 3, got 5",
		"target: { name: $FILE, args: { a: 1 } }":                                                  `unknown setting "a"`,
		"target: { name: $FILE, binary: v1.0.0 }":                                                  "it chooses the version that --simulate builds",
		"target: { name: $FILE }\nload: { level: fast }":                                           `unknown level "fast"`,
		"target: { name: $FILE }\nload: { consistency: s }":                                        "reads of store are linearizable",
		"target: { name: $FILE }\nload: { keys: { val-size: 2KiB } }":                              "larger than the max-value",
		"target: { name: $FILE }\nfaults: { at: [{ t: 1s, for: 1s, do: compact }] }":               "compact isn't possible",
		"target: { name: memkv }\nload: { level: fast }":                                           "memkv has no levels",
		"target: { name: memkv }\nload: { mix: { jump: 1 } }":                                      "jump",
		"target: { name: memkv }\nchecker: { power-cuts: true }":                                   "power",
		"target: { name: memkv }\nclaims: [read.p99 < soon]":                                       "soon",
		"target: { name: memkv }\nload: { duration: 5s }\nfaults: { random: kill, interval: 10s }": "too short for a fault",
	} {
		if !tier.SlowRuns(t) && !strings.Contains(text, "\nload") { // the fast tier only has the mistakes in the load
			continue
		}
		w := newPairing(t, sweptStores[2], "")
		file := fileWith(t, w.dir, "store.yaml", "version: 1\nname: store\nnodes: 3\nmax-value: 1KiB\ncommand: [server]\nclient: cat {here}/offer\n")
		text = strings.NewReplacer("$DIR", w.dir, "$FILE", file).Replace(text)
		w.name = fileWith(t, w.dir, "bad.yaml", "version: 1\n"+text+"\n")
		w.target = regexp.MustCompile(`name: ([^ ,]+)`).FindStringSubmatch(text)[1]
		matrix := fileWith(t, w.dir, "matrix.yaml", "version: 1\nscenarios: [bad.yaml]\n")
		decisions := map[string]decision{
			"run":      w.call(dryRuns, "run", w.name),
			"matrix":   w.call(dryRuns, "matrix", "run", matrix),
			"validate": w.call(dryRuns, "scenario", "validate", w.name),
			"Test":     w.callTest(),
		}
		if strings.Contains(text, "nodes") || strings.Contains(text, "binary") {
			delete(decisions, "Test") // Config.Target replaces these, as --target does
		}
		if strings.Contains(text, "binary") {
			delete(decisions, "validate") // the file is right for a simulation
		}
		for entry, d := range decisions {
			if d.scenario != "" || !strings.Contains(d.said, reason) {
				t.Errorf("%s doesn't refuse with %q: %s", entry, reason, d.said)
			}
		}
	}
}

// A Go test that shortens its load keeps faults in it.
func TestSweepOfShortTests(t *testing.T) {
	t.Parallel()
	for _, faults := range []string{"random: kill, interval: 10s", "at: [{ t: 20s, for: 2s, do: kill }]"} {
		w := newPairing(t, sweptStores[0], "")
		w.name = fileWith(t, w.dir, "long.yaml", "version: 1\nfaults: { "+faults+" }\n")
		d := w.callTest("-test.short")
		s, err := scenarios.Parse("short.yaml", []byte(d.scenario), names())
		if err != nil {
			t.Fatal(d.said)
		}
		if plan, _ := harness.Resolve(s, ""); len(plan.Schedule) == 0 || s.Load.Duration >= 30*time.Second {
			t.Errorf("%s: %d faults in %v", faults, len(plan.Schedule), s.Load.Duration)
		}
	}
}

func TestSweepNotesAxesWithoutEffect(t *testing.T) {
	t.Parallel()
	w := newPairing(t, sweptStores[0], "")
	matrix := fileWith(t, w.dir, "matrix.yaml", "version: 1\nscenarios: [calm]\naxes: { target.name: [memkv], load.ttl: [5s, 50s] }\n")
	d := w.call(sweptRuns, "matrix", "run", matrix)
	if d.code != reports.ExitPass || !strings.Contains(d.said, "load.ttl had no effect") || strings.Contains(d.said, " compare name=") {
		t.Errorf("exit code %d: %s", d.code, d.said)
	}
}

// pairing is a scenario with a store.
type pairing struct {
	t                 *testing.T
	kind              sweptStore
	dir, name, target string
}

// decision is what an entry point has made of a scenario.
type decision struct {
	code     int
	said     string
	scenario string // as it was run; "" = it was refused
}

func newPairing(t *testing.T, kind sweptStore, name string) *pairing {
	dir := t.TempDir()
	return &pairing{t, kind, dir, name, kind.target(t, dir)}
}

// call carries out a command in virtual time.
func (w *pairing) call(runs string, args ...string) decision {
	return w.decide(runs, exec.Command("whitewater", args...))
}

func (w *pairing) decide(runs string, cmd *exec.Cmd) decision {
	runs = filepath.Join(w.dir, runs)
	cmd.Env = []string{"PATH=" + os.Getenv("PATH"), "GOMAXPROCS=1", "GOGC=800", inVirtualTime(w.dir),
		"WHITEWATER_STORE=" + runs, "WHITEWATER_QUIET=true", "RUNS=" + runs, "SCENARIO=" + w.name, "TARGET=" + w.target}
	said, _ := cmd.CombinedOutput()
	scenario, _ := os.ReadFile(runs + ".yaml")
	os.Remove(runs + ".yaml")
	return decision{cmd.ProcessState.ExitCode(), strings.Join(strings.Fields(string(said)), " "), string(scenario)}
}

// callTest calls whitewater.Test in a process of its own, because it fails the test that it is given.
func (w *pairing) callTest(flags ...string) decision {
	return w.decide(dryRuns, exec.Command("gotest", flags...))
}

// goTestMain is that process.
func goTestMain() {
	config := whitewater.Config{Scenario: os.Getenv("SCENARIO"), Target: os.Getenv("TARGET"), Dir: os.Getenv("RUNS")}
	config.Change = func(s *scenarios.Scenario) { s.Seed = 1 }
	if config.Target == memkv.Driver.Name {
		config.Driver = memkv.Driver
	}
	test := testing.InternalTest{Name: "TestStore", F: func(t *testing.T) { whitewater.Test(t, config) }}
	testing.Main(regexp.MatchString, []testing.InternalTest{test}, nil, nil)
}

func (w *pairing) scenario() *scenarios.Scenario {
	s, err := scenarios.Find(w.name, names())
	if err != nil {
		w.t.Fatal(err)
	}
	return s
}

// judge holds the result of a run against what is known of the store.
func (w *pairing) judge(d decision) {
	t, asked := w.t, w.scenario()
	t.Logf("exit code %d", d.code)
	switch {
	case d.scenario == "" && (d.code != reports.ExitUsage || d.said == ""):
		t.Errorf("refused with exit code %d: %s", d.code, d.said)
	case d.scenario == "" || asked.Expect == scenarios.Violation: // those scenarios ask for more than a store promises
	case d.code == reports.ExitViolation && !w.kind.forgetful:
		t.Errorf("a correct store has a violation: %s", d.said)
	case d.code == reports.ExitPass && w.kind.forgetful:
		t.Errorf("a store that keeps nothing passes: %s", d.said)
	case d.code == reports.ExitInternal, strings.Contains(d.said, "unknown request"):
		t.Errorf("the run should have been refused: %s", d.said)
	case !w.kind.forgetful && d.code != reports.ExitPass && (w.name == benchDefault || w.name == "bench-reads"):
		t.Errorf("a correct store doesn't pass a plain benchmark: %s", d.said)
	case d.code == reports.ExitPass:
		w.judgePass(asked, d)
	}
}

func (w *pairing) judgePass(asked *scenarios.Scenario, d decision) {
	run, err := store.Open(filepath.Join(w.dir, sweptRuns), "latest")
	if err != nil {
		w.t.Fatal(err)
	}
	recorded, err := harness.Open(w.t.Context(), run)
	if err != nil {
		w.t.Fatal(err)
	}
	if len(asked.Faults.Random)+len(asked.Faults.At) > 0 && recorded.History.FaultCount() == 0 {
		w.t.Errorf("it passes without a fault: %s", d.said)
	}
	staleReads := 0
	must(recorded.Stream.EachOp(w.t.Context(), func(op *history.Op) {
		if w.kind.level != "" && op.Request.Kind == history.Get && op.Stage == history.Load {
			staleReads++
		}
	}))
	if staleReads > 0 && (strings.Contains(d.said, "✓ linearizable") || strings.Contains(d.said, "Porcupine confirms")) && !strings.Contains(d.said, "weren't checked") {
		w.t.Errorf("linearizable has a tick for reads that it left out: %s", d.said)
	}
}

// agree wants an entry point to run the same scenario as run, or to refuse it for the same reason.
func (w *pairing) agree(entry string, run, other decision) {
	switch reason := strings.TrimPrefix(run.said, "whitewater: "); {
	case run.scenario == "" && !strings.Contains(other.said, reason):
		w.t.Errorf("%s has another reason: run: %s <> %s", entry, reason, other.said)
	case run.scenario != "" && other.scenario == "":
		w.t.Errorf("only %s refuses: %s", entry, other.said)
	case run.scenario != other.scenario:
		w.t.Errorf("%s runs another scenario:\n%s", entry, diff.Diff("run", []byte(run.scenario), entry, []byte(other.scenario)))
	}
}

func (w *pairing) bench(decision) {
	calm := w.scenario()
	calm.Faults = scenarios.Faults{Interval: calm.Faults.Interval}
	file := fileWith(w.t, w.dir, "calm.yaml", string(calm.YAML()))
	ran := w.call(dryRuns, "run", file, "--target", w.target, "--seed=1")
	measured := w.call(dryRuns, "bench", w.name, "--target", w.target, "--seed=1")
	if measured.scenario == "" || !strings.Contains(ran.said, "it can send --mix") { // only a built-in mix is fitted to a client
		w.agree("bench", ran, measured)
	}
}

func (w *pairing) matrix(ran decision) {
	text := fmt.Sprintf("version: 1\nseeds: 1\nscenarios: [%s]\naxes: { target.name: [%s] }\n", w.name, w.target)
	cell := w.call(dryRuns, "matrix", "run", fileWith(w.t, w.dir, "matrix.yaml", text))
	w.agree("matrix", ran, cell)
}

// validate gets a file that names the store. It starts nothing, so it can't know what a client program supports.
func (w *pairing) validate(decision) {
	s := w.scenario()
	s.Target = scenarios.Target{Name: w.target, Nodes: s.Target.Nodes}
	file := fileWith(w.t, w.dir, "own.yaml", string(s.YAML()))
	ran, validated := w.call(dryRuns, "run", file), w.call(dryRuns, "scenario", "validate", file)
	if validated.code != reports.ExitPass || ran.scenario == "" && !strings.Contains(ran.said, "client") {
		w.agree("validate", ran, validated)
	}
}

func (w *pairing) replay(ran decision) {
	if ran.scenario == "" {
		return
	}
	files, _ := filepath.Glob(filepath.Join(w.dir, sweptRuns, w.name, "2*", harness.ScenarioFile))
	w.agree("replay", w.call(dryRuns, "run", files[0]), w.call(dryRuns, "replay", filepath.Dir(files[0])))
}

func (w *pairing) goTest(ran decision) { w.agree("Test", ran, w.callTest()) }
