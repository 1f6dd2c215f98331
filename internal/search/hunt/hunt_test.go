package hunt

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/findings/known"
	"github.com/whitewater-kv/whitewater/internal/findings/symptom"
	"github.com/whitewater-kv/whitewater/internal/search/hunt/internal/generate"
	"github.com/whitewater-kv/whitewater/internal/simulation"
	"github.com/whitewater-kv/whitewater/internal/simulation/coverage"
	"github.com/whitewater-kv/whitewater/internal/stores/etcdprofile"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/store"
	"github.com/whitewater-kv/whitewater/workloads"
)

func TestMain(m *testing.M) {
	generate.BuiltInCorpus = fstest.MapFS{}
	tier.CollectLess()
	os.Exit(m.Run())
}

func wholeSpace() *Space {
	return &Space{Base: scenarios.Default(), Workloads: Workloads(), Faults: append(Faults(), FaultsWithOtherPrograms()...), Profile: etcdprofile.Of, Cancels: true, Edges: true}
}

// bugs says what the checks find in a run of a scenario.
type bugs func(*scenarios.Scenario) []checker.Result

func has(s *scenarios.Scenario, fault string) bool {
	return slices.ContainsFunc(s.Faults.At, func(step scenarios.Step) bool { return step.Do == fault })
}

// failed is a check with one finding, at a second of the run.
func failed(check, kind string, second int) checker.Result {
	c := checker.Counterexample{Name: kind, Kind: kind, Why: kind + " happened", Ops: []history.Op{{Return: time.Duration(second) * time.Second}}}
	return checker.Result{Checker: check, Verdict: checker.Fail, Why: c.Why, Counterexample: []checker.Counterexample{c}}
}

// twoBugs have the same symptom: one needs a kill, and the other a partition.
func twoBugs(s *scenarios.Scenario) []checker.Result {
	if has(s, "kill") && s.Load.Mix["delete"] > 0 && slices.Contains(s.Load.Workloads, "watch") || has(s, "partition") && s.Load.Mix["transfer"] > 0 {
		return []checker.Result{failed("watch", "unreliable", 1+int(s.Load.Duration.Seconds()))} // after all faults
	}
	return noBugs(s)
}

func noBugs(*scenarios.Scenario) []checker.Result {
	return []checker.Result{{Checker: "watch", Verdict: checker.Pass}}
}

// runner stores runs without operations, and judges them by the bugs.
func runner(root, version string, found bugs) campaign.Runner {
	return func(_ context.Context, job campaign.Job) (*reports.Summary, error) {
		s := job.Scenario
		if _, err := harness.Resolve(s, ""); errors.Join(err, s.Validate(harness.Names())) != nil {
			panic(fmt.Sprintf("an invalid scenario: %v\n%s", err, s.YAML()))
		}
		h := &history.History{Meta: history.Meta{Scenario: s.Name, Target: "etcd", Version: version, Unusual: workloads.Unusual(s.Load.Workloads, s.Load.Mix)}}
		run, err := store.Create(root, s.Name, h.Meta)
		if err != nil {
			return nil, err
		}
		for i, step := range s.Faults.At {
			h.Faults = append(h.Faults, history.Fault{ID: i, Name: step.Do, Nodes: []history.NodeID{"n1"}, TookEffect: true})
			if step.Do == "power-loss" {
				h.Faults[i].Effects = []history.Effect{history.Kills}
			}
		}
		h.Meta.Run = run.ID()
		return reports.Summarise(h, found(s), reports.Options{}), run.Finish()
	}
}

// hunting carries out hunts in one store, an hour after each other.
type hunting struct {
	t     *testing.T
	store Store
	now   time.Time
}

func newHunting(t *testing.T) *hunting {
	return &hunting{t, Store{Root: t.TempDir(), Program: "whitewater"}, time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)}
}

func (x *hunting) options(seed uint64, runs int) Options {
	sp := wholeSpace()
	sp.Workloads = []workloads.Workload{workloads.Watch, workloads.Bank}
	sp.Faults = slices.DeleteFunc(sp.Faults, func(f nemesis.Fault) bool { return !slices.Contains([]string{"kill", "partition", "pause"}, f.Name) })
	x.now = x.now.Add(time.Hour)
	return Options{Space: sp, Store: x.store, Target: "etcd", Simulated: true, Seed: seed, Runs: runs, Now: x.now, Again: "whitewater hunt", Verbose: true}
}

func (x *hunting) open(seed uint64, runs int) *Hunt {
	x.t.Helper()
	h, err := Open(x.options(seed, runs))
	if err != nil {
		x.t.Fatal(err)
	}
	return h
}

func (x *hunting) conduct(s campaign.Strategy, version string, found bugs) campaign.Outcome {
	x.t.Helper()
	o, err := campaign.Campaign{Run: runner(x.store.Root, version, found)}.Conduct(x.t.Context(), s)
	if err != nil || o.Problem != nil {
		x.t.Fatal(err, o.Problem)
	}
	return o
}

func (x *hunting) statuses() (all []string) {
	x.t.Helper()
	entries, _, err := x.store.ledger()
	if err != nil {
		x.t.Fatal(err)
	}
	for _, e := range entries {
		all = append(all, e.status)
	}
	return all
}

func TestFindingsAreDistinctShrunkAndFollowed(t *testing.T) {
	tier.Slow(t, "it carries out a whole hunt, and shrinks its findings")
	x := newHunting(t)
	h := x.open(1, 30)
	o := x.conduct(h, "3.7.0", twoBugs)
	var got []string
	for _, f := range h.state.Findings {
		text, _ := os.ReadFile(x.store.path(h.state, f, ".yaml"))
		s, err := scenarios.Parse("finding.yaml", text, harness.Names())
		if err != nil {
			t.Fatal(err)
		}
		got = append(got, fmt.Sprint(f.Needs, len(s.Faults.At), s.Load.Workloads, len(s.Load.Mix), f.Shown, f.Runs > 1))
	}
	slices.Sort(got)
	if want := "[[crash] 1 [watch] 1 6 true [partition] 1 [bank] 1 6 true]"; fmt.Sprint(got) != want || o.Exit != reports.ExitViolation {
		t.Fatalf("exit %d, findings %v, want %s\n%s", o.Exit, got, want, o.Text)
	}
	if a, b := h.state.Findings[0].Title, h.state.Findings[1].Title; a == b || !strings.Contains(a+b, "Missed watch event [kill]") {
		t.Errorf("titles: %q and %q", a, b)
	}
	if runs, err := store.List(x.store.Root); len(runs) != 2 {
		t.Errorf("%d runs are kept, %v", len(runs), err)
	}
	issue, err := os.ReadFile(x.store.path(h.state, h.state.Findings[0], ".md"))
	if !strings.Contains(string(issue), "whitewater run finding.yaml") || !strings.Contains(string(issue), "simulated: true") || !strings.Contains(string(issue), "\nseed: ") {
		t.Errorf("%s, %v", issue, err)
	}

	if !strings.Contains(o.Text, filepath.Base(x.store.path(h.state, h.state.open()[0], ".md"))) {
		t.Errorf("the result doesn't name the first finding's bug report:\n%s", o.Text)
	}
	done := h.Progress().String()
	h.state.Findings[0].Shrunk = false
	if busy := h.Progress().String(); busy != done+" (1 being analyzed)" {
		t.Errorf("the progress is %q while a finding is shrunk, and %q afterwards", busy, done)
	}

	// Later hunts see one of them again, and it takes some runs to be sure about the other.
	if got := fmt.Sprint(x.statuses()); got != "[new new]" {
		t.Error(got)
	}
	x.conduct(x.open(2, 1), "3.7.1", noBugs)
	if got := fmt.Sprint(x.statuses()); got != "[not seen again not seen again]" {
		t.Error(got)
	}
	x.conduct(x.open(3, 60), "3.7.1", func(s *scenarios.Scenario) []checker.Result {
		if has(s, "kill") && slices.Contains(s.Load.Workloads, "watch") {
			return []checker.Result{failed("watch", "unreliable", 1)}
		}
		return noBugs(s)
	})
	if got := fmt.Sprint(x.statuses()); got != "[still there gone]" {
		t.Error(got)
	}
}

func TestUntilFail(t *testing.T) {
	tier.Slow(t, "it carries out whole hunts")
	x := newHunting(t)
	h := x.open(1, 1000)
	h.opts.UntilFail = true
	o := x.conduct(h, "3.7.3", twoBugs)
	if found := h.state.Findings; o.Exit != reports.ExitViolation || len(found) != 1 || !found[0].Shrunk || h.begun == 1000 {
		t.Errorf("exit code %d after %d scenarios, want one finding that is shrunk:\n%s", o.Exit, h.begun, o.Text)
	}
}

func TestAnInterruptedHuntGoesOn(t *testing.T) {
	tier.Slow(t, "it carries out whole hunts")
	x := newHunting(t)
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	h := x.open(5, 0)
	h.opts.Show = func(p Progress, _ []string) {
		if p.Findings > 0 {
			interrupt()
		}
	}
	o, err := campaign.Campaign{Run: runner(x.store.Root, "3.7.0", twoBugs), Signal: func() int { return reports.ExitInterrupt }}.Conduct(ctx, h)
	if err != nil || !strings.Contains(o.Text, "not shrunk") || !strings.Contains(o.Text, "whitewater hunt --seed 5") {
		t.Fatal(o.Text, err)
	}
	again := x.open(0, 1)
	x.conduct(again, "3.7.0", twoBugs)
	if s := again.state; s.Seed != 5 || s.Runs != h.state.Runs+1 || !s.Findings[0].Shrunk {
		t.Errorf("%+v", s)
	}
	if next := x.open(0, 1); next.state.Runs > 0 {
		t.Error("a hunt that has come to its end is continued")
	}
}

func TestHuntsWithoutFindings(t *testing.T) {
	tier.Slow(t, "it carries out whole hunts")
	unknown := func(check string) bugs {
		return func(*scenarios.Scenario) []checker.Result {
			return []checker.Result{{Checker: check, Why: "too little"}}
		}
	}
	runs := 0
	mostlyIdle := func(s *scenarios.Scenario) []checker.Result {
		if runs++; runs == 2 {
			return noBugs(s)
		}
		return unknown("activity")(s)
	}
	for name, c := range map[string]struct {
		found      bugs
		exit, kept int
	}{
		"all pass":                {noBugs, reports.ExitPass, 0},
		"faults without effect":   {mostlyIdle, reports.ExitPass, 1},
		"nothing ever happens":    {unknown("activity"), reports.ExitUnknown, 1},
		"a check never concludes": {unknown("durable"), reports.ExitUnknown, 1},
	} {
		x := newHunting(t)
		o := x.conduct(x.open(1, 4), "3.7.0", c.found)
		if runs, err := store.List(x.store.Root); o.Exit != c.exit || len(runs) != c.kept {
			t.Errorf("%s: exit %d, %d runs, %v\n%s", name, o.Exit, len(runs), err, o.Text)
		}
	}
}

func TestAHuntGivesUpIfNothingRuns(t *testing.T) {
	broken := func(context.Context, campaign.Job) (*reports.Summary, error) {
		return nil, &campaign.Error{Exit: reports.ExitEnvironment, Err: errors.New("no port")}
	}
	_, err := campaign.Campaign{Run: broken}.Conduct(t.Context(), newHunting(t).open(1, 0))
	if e, ok := errors.AsType[*campaign.Error](err); !ok || e.Exit != reports.ExitEnvironment || !strings.HasSuffix(e.Error(), "no port") {
		t.Error(err)
	}
}

func TestADamagedHuntIsNamed(t *testing.T) {
	for _, text := range []string{"{", "{}", `{"schema": "whitewater/hunt/1", "findings": [null]}`} {
		s := Store{Root: t.TempDir()}
		path := filepath.Join(s.Root, huntsFolder, "old", stateFile)
		if err := campaign.Save(path, []byte(text)); err != nil {
			t.Fatal(err)
		}
		if err := s.publish(); err == nil || !strings.Contains(err.Error(), path) {
			t.Errorf("%s: %v", text, err)
		}
	}
}

// A missed event may be either of two known bugs. It is only named when replays have left one.
func TestRetests(t *testing.T) {
	tier.Slow(t, "it carries out whole hunts")
	x := newHunting(t)
	h := x.open(1, 1)
	always := func(*scenarios.Scenario) []checker.Result { return []checker.Result{failed("watch", "unreliable", 1)} }
	x.conduct(h, "3.5.12", always)
	f := h.state.Findings[0]
	f.Suspects = []string{"17529", "18089"}
	if err := x.store.save(h.state); err != nil || f.Known != nil {
		t.Fatal(err, f.Known)
	}
	run, err := store.Open(x.store.Root, f.Run)
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		version      string
		found        bugs
		seeds, exit  int
		status, text string
	}{
		{"3.5.16", noBugs, 1, reports.ExitUnknown, statusUnsure, "1 seed didn't reproduce it, and 6 of 6 did before; the chance of having missed it is 14 %"},
		{"3.5.16", noBugs, 0, reports.ExitPass, statusGone, "7 seeds didn't reproduce it, and 6 of 6 did before; the chance of having missed it is 0.058 %"},
		{"3.5.13", always, 0, reports.ExitViolation, statusThere, "known   etcd 18089, fixed in 3.5.16: the same scenario passes on that release"},
	} {
		retest, err := x.store.Retest(run)
		if err != nil {
			t.Fatal(err)
		}
		x.now = x.now.Add(time.Hour)
		retest.Simulated, retest.Tests[0].Simulated = true, true
		retest.Tests[0].Seeds, retest.Trial.Target, retest.Trial.At = c.seeds, "etcd "+c.version, x.now
		o := x.conduct(retest, c.version, c.found)
		if o.Exit != c.exit || x.statuses()[0] != c.status || !strings.Contains(o.Text, c.text) || strings.Contains(o.Text, "known ") != (c.version == "3.5.13") {
			t.Errorf("%s: exit %d, %s\n%s", c.version, o.Exit, x.statuses(), o.Text)
		}
	}
}

// A hunt can pass without some sizes of clusters, but not with single members alone.
func TestAHuntStopsDrawingClustersThatDontStart(t *testing.T) {
	tier.Slow(t, "it carries out whole hunts")
	for _, c := range []struct {
		broken []int
		exit   int
		note   string
	}{
		{[]int{1}, reports.ExitPass, "no cluster of 1 member has started"},
		{[]int{5}, reports.ExitPass, "no cluster of 5 members has started"},
		{[]int{3, 4, 5}, reports.ExitUnknown, "no cluster of 3 members has started"},
	} {
		x, failed := newHunting(t), 0
		run := runner(x.store.Root, "3.7.0", noBugs)
		o, err := campaign.Campaign{Run: func(ctx context.Context, job campaign.Job) (*reports.Summary, error) {
			if slices.Contains(c.broken, job.Scenario.Target.Nodes) {
				failed++
				return nil, &campaign.Error{Exit: reports.ExitEnvironment, Err: errors.New("n1 does not answer")}
			}
			return run(ctx, job)
		}}.Conduct(t.Context(), x.open(2, 50))
		if err != nil || o.Exit != c.exit || !strings.Contains(o.Text, c.note) || len(c.broken) == 1 && failed != 2 {
			t.Errorf("sizes %v: %d clusters didn't start, exit code %d, %v\n%s", c.broken, failed, o.Exit, err, o.Text)
		}
	}
}

func TestAHuntSaysWhichCodeItNeverReached(t *testing.T) {
	code, err := coverage.Parse(strings.NewReader(`{"package":1,"file":"kv.go","name":"Put","blocks":[[1,1,2,2,3],[3,1,4,2,1]]}`))
	if err != nil {
		t.Fatal(err)
	}
	x := newHunting(t)
	run := runner(x.store.Root, "3.7.0", noBugs)
	for block, want := range []string{"3 of 4 statements", "4 of 4 statements"} { // the second call continues the hunt
		opts := x.options(1, 1)
		opts.Code = code
		h, err := Open(opts)
		if err != nil {
			t.Fatal(err)
		}
		o, err := campaign.Campaign{Run: func(ctx context.Context, job campaign.Job) (*reports.Summary, error) {
			counters := make([]byte, 20)
			counters[0], counters[4], counters[12+4*block] = 2, 1, 1
			sum, err := run(ctx, job)
			return sum, errors.Join(err, os.WriteFile(filepath.Join(x.store.Root, scenarioName, sum.Meta.Run, simulation.CountersFile), counters, 0o644))
		}}.Conduct(t.Context(), h)
		list, _ := os.ReadFile(h.code.Unreached)
		if err != nil || !strings.Contains(o.Text, want) || strings.Contains(string(list), "lines 3") != (block == 0) {
			t.Errorf("%v, want %s\n%s%s", err, want, o.Text, list)
		}
	}
}

func TestKnownBugKeepsItsQuickestRunUntilItIsShrunk(t *testing.T) {
	h := newHunting(t).open(1, 0)
	bug, _ := known.Find("15656")
	seen := symptom.Symptom{Known: new(bug.For("3.5.1"))}
	run := func(id string, took time.Duration) campaign.Result {
		job, _ := h.nextScenario()
		return campaign.Result{Job: job, Summary: &reports.Summary{Meta: history.Meta{Run: id}}, Took: took}
	}
	f := &Finding{}
	f.beginWith(seen, run("slow", 9*time.Second))
	f.preferQuicker(seen, run("quick", time.Second))
	f.preferQuicker(seen, run("later", 2*time.Second))
	h.nextOf(f)
	defer f.stop()
	if f.preferQuicker(seen, run("too late", time.Millisecond)); f.Run != "quick" {
		t.Errorf("it has the run %q", f.Run)
	}
}

// Wrong data shows in many ways. Once a finding is known to need one rare operation, the others that had it are merged into it.
func TestOneBugIsOneFinding(t *testing.T) {
	tier.Slow(t, "it carries out whole hunts")
	x := newHunting(t)
	h := x.open(1, 0)
	ways := []checker.Result{failed("hashes", "hash-mismatch", 1), failed("revisions", "used twice", 1), failed("durable", "lost", 1)}
	found := func(s *scenarios.Scenario) []checker.Result {
		if s.Load.Mix["txn-past"] == 0 {
			return noBugs(s)
		}
		return []checker.Result{ways[s.Seed%3]}
	}
	for seed := range uint64(3) {
		s := scenarios.Default()
		s.Name, s.Seed, s.Load.Workloads, s.Load.Mix = scenarioName, 1+seed, []string{workloads.API.Name}, map[string]int{"put": 1, "txn-past": 1, "operate": 1}
		x.carryOut(h, campaign.Job{Scenario: s}, found)
	}
	o := x.finishes(h, found)
	if len(h.state.Findings) != 1 || h.state.Numbered < 2 {
		t.Errorf("%d findings are left of %d\n%s", len(h.state.Findings), h.state.Numbered, o.Text)
	}
}

func TestUndecidedRunsAndExcusesAreCounted(t *testing.T) {
	tier.Slow(t, "it carries out whole hunts")
	x := newHunting(t)
	o := x.conduct(x.open(1, 120), "3.7.0", func(s *scenarios.Scenario) []checker.Result {
		switch {
		case has(s, "pause") && !has(s, "kill"):
			return []checker.Result{{Checker: "hashes", Doubt: "not-comparable", Why: "n1 is behind"}}
		case s.Seed%3 == 0:
			return []checker.Result{{Checker: "activity", Doubt: "too-few-operations", Why: "only 3 succeeded"}}
		}
		return []checker.Result{{Checker: "watch", Verdict: checker.Pass, Excused: []verdict.Excused{{Name: "idle-watch", Findings: 2}}}}
	})
	for _, want := range []string{
		`worth a look +hashes/not-comparable in \d+ runs, all with the fault pause, such as \S+: n1 is behind`,
		`no verdict +activity/too-few-operations in \d+ runs, such as \S+: only 3 succeeded`,
		`excused +idle-watch \(\d+[02468]\)`,
	} {
		if !regexp.MustCompile(want).MatchString(o.Text) {
			t.Errorf("no line matches %s in\n%s", want, o.Text)
		}
	}
}
