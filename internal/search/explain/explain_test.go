package explain

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/findings/symptom"
	"github.com/whitewater-kv/whitewater/internal/reporting/cause"
	"github.com/whitewater-kv/whitewater/internal/search/internal/experiment"
	"github.com/whitewater-kv/whitewater/internal/search/internal/lab"
	"github.com/whitewater-kv/whitewater/internal/search/probe"
	"github.com/whitewater-kv/whitewater/internal/simulation"
	"github.com/whitewater-kv/whitewater/internal/simulation/coverage"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/store"
)

// world stands in for a simulated store with a bug. The first seed always has the violation, because of what happens at the moment decisive.
type world struct {
	// chance is that of the violation in any other run, given its disturbances.
	chance func(*scenarios.Scenario, scenarios.Disturbances) float64
	// fault kills n1 at the moment decisive; "" = there is none. In the first run, a kill causes the violation if it comes between the two
	// writes of crashWindow, and a power loss does if it drops the first of them.
	fault    string
	together bool // n2 loses power, too, and the violation only needs one of them to drop the write
	salt     uint64
	took     time.Duration
	// code is that of the server, and may be nil. marked says that one of its blocks only runs with the violation.
	code     *coverage.Code
	marked   bool
	requests []string // of the scenario
	race     bool     // the violation is a data race
}

const (
	firstSeed = 7
	guilty    = 13 // the place whose pause decides the first run
	decisive  = 1234*time.Millisecond + 300*time.Microsecond
	loadStart = time.Second
)

func function(place int) string { return fmt.Sprint("store.f", place) }

func stackIn(function string) cause.Stack {
	return cause.Stack{Frames: []cause.Frame{{Function: function, File: "store/store.go", Line: 10}}}
}

func pausesAt(d scenarios.Disturbances, places ...int) bool {
	return !slices.ContainsFunc(places, func(place int) bool {
		return !slices.ContainsFunc(d.Slow, func(p scenarios.SlowPlace) bool { return p.Function == function(place) })
	})
}

// traceOf returns a trace with 400 pauses at 40 places, or with those that are asked for.
func traceOf(s *scenarios.Scenario) (t cause.Trace) {
	rng := rand.New(rand.NewPCG(s.Seed, 0))
	for place := range 40 {
		t.Places = append(t.Places, stackIn(function(place)))
		for i := 0; i < 10 && (!s.Timing.Calm || pausesAt(s.Timing.Disturbances, place)); i++ {
			at := time.Duration(rng.Int64N(int64(3 * time.Second)))
			if place == guilty && i == 0 {
				at = decisive
			} else if place == guilty+1 && i == 0 {
				at = decisive - time.Millisecond
			}
			t.Pauses = append(t.Pauses, cause.Paused{Place: place, Member: "n1", At: at, For: 2 * time.Millisecond})
		}
	}
	return t
}

func (w world) shows(s *scenarios.Scenario, trace *cause.Trace) bool {
	unbranched := rand.New(rand.NewPCG(s.Seed, w.salt))
	shown := s.Seed == firstSeed || unbranched.Float64() < w.chance(s, s.Timing.Disturbances)
	if len(s.Faults.At) > 0 && s.Seed == firstSeed {
		return w.crashes(s.Timing.Crash, trace)
	}
	switch b, rng := s.Timing.Branch, rand.New(rand.NewPCG(s.Timing.Branch.Seed, w.salt)); {
	case b.At == 0:
		return shown
	case b.At > loadStart+decisive:
		return shown && rng.Float64() < .95
	default:
		return rng.Float64() < w.chance(s, b.Disturbances)
	}
}

// crashWindow has the times at which n1 begins and finishes a rewrite of its files.
var crashWindow = [2]time.Duration{decisive - 37*time.Millisecond, decisive + 101*time.Millisecond}

// crashes adds the crash and the file operations before it to a trace, and reports whether that crash causes the violation.
func (w world) crashes(crash scenarios.Crash, trace *cause.Trace) bool {
	at, n1 := decisive, cause.Process{Member: "n1", Number: 1}
	if crash.At > 0 {
		at = crash.At - loadStart
	}
	trace.Deaths = []cause.Death{{Process: n1, Began: -loadStart, At: at}}
	write := func(function, path string, when time.Duration) {
		if when < at {
			trace.Places = append(trace.Places, stackIn(function))
			trace.Files = append(trace.Files, cause.FileOperation{Process: n1, Place: len(trace.Places) - 1, At: when, Call: cause.Write, Path: path})
		}
	}
	write("store.begin", "new", crashWindow[0])
	write("store.log", "log", decisive-time.Millisecond)
	write("store.finish", "old", crashWindow[1])
	if w.together {
		trace.Deaths = append(trace.Deaths, cause.Death{Process: cause.Process{Member: "n2", Number: 1}, Began: -loadStart, At: at})
	}
	if w.fault == "power-loss" {
		return w.together && crash.Member != scenarios.AllMembers || crash.Synced != "new" && crash.Synced != scenarios.AllFiles
	}
	return crashWindow[0] < at && at < crashWindow[1]
}

func (w world) run(root string, job campaign.Job) (*reports.Summary, error) {
	s := job.Scenario
	meta := history.Meta{Scenario: "test", Nodes: []history.NodeID{"n1"}, Epoch: simulation.Epoch(), LoadStart: loadStart, LoadEnd: 4 * time.Second, FinalEnd: 5 * time.Second}
	run, err := store.Create(root, meta.Scenario, meta)
	if err != nil {
		return nil, err
	}
	trace, result := traceOf(s), checker.Result{Checker: "watch", Verdict: checker.Pass}
	if w.shows(s, &trace) {
		c := checker.Counterexample{Name: "unreliable", Kind: "unreliable", Why: "an event is missing", Ops: []history.Op{{Return: loadStart + 2*time.Second}}}
		result = checker.Result{Checker: "watch", Verdict: checker.Fail, Why: c.Why, Counterexample: []checker.Counterexample{c}}
		if w.race {
			result.Checker, result.Counterexample[0].Name, result.Counterexample[0].Kind = "crashes", "race", "race"
		}
	}
	files := map[string][]byte{cause.File: job.Files[cause.File]}
	files[simulation.CountersFile] = countersOf(rand.New(rand.NewPCG(s.Seed+s.Timing.Branch.Seed, 1+w.salt)), w.marked && result.Verdict == checker.Fail)
	files[cause.TraceFile], _ = json.Marshal(trace)
	for name, content := range files {
		if len(content) > 0 && run.Write(name, content) != nil {
			return nil, os.ErrPermission
		}
	}
	h := &history.History{Meta: meta}
	for _, step := range s.Faults.At {
		h.Faults = append(h.Faults, history.Fault{Name: step.Do, Nodes: []history.NodeID{"n1"}, Start: loadStart + step.T, End: meta.LoadEnd, TookEffect: true})
	}
	return reports.Summarise(h, []checker.Result{result}, reports.Options{Report: run.File("report.html")}), run.Finish()
}

// inquire returns the question about the first run, and a lab that keeps its last run in a directory.
func (w world) inquire(t *testing.T, root string) (*lab.Lab, Question) {
	t.Helper()
	s := scenarios.Default()
	s.Seed, s.Faults, s.Load.Duration = firstSeed, scenarios.Faults{}, 3*time.Second
	if s.Load.Requests = w.requests; w.fault != "" {
		s.Faults.At = []scenarios.Step{{T: time.Second, For: time.Second, Do: w.fault}}
	}
	first, err := w.run(t.TempDir(), campaign.Job{Scenario: s})
	if err != nil {
		t.Fatal(err)
	}
	var last string
	l := lab.New(func(job campaign.Job) campaign.Result {
		_ = os.RemoveAll(last)
		sum, err := w.run(root, job)
		if err != nil {
			t.Fatal(err)
		}
		last = filepath.Dir(sum.Report)
		return campaign.Result{Job: job, Summary: sum, Took: w.took}
	})
	return l, Question{Scenario: *s, Bug: &first.Symptoms[0], Code: w.code}
}

func (w world) explain(t *testing.T) *Explained {
	t.Helper()
	root := t.TempDir()
	e := new(Cause(w.inquire(t, root)))
	if kept, _ := filepath.Glob(filepath.Join(root, "test", "2*")); len(kept) != 1 {
		t.Fatalf("%d runs are left, want only the one with the cause", len(kept))
	} else if stored, err := cause.Read(kept[0]); err != nil || stored == nil || stored.Text() != e.Cause.Text() {
		t.Fatalf("the run has the cause %v (%v), want\n%s", stored, err, e.Cause.Text())
	}
	return e
}

func kinds(e *Explained) string {
	var all []string
	for _, c := range e.Cause.Claims {
		all = append(all, string(c.Kind))
	}
	return strings.Join(all, " ")
}

func ifPaused(chance float64, places ...int) func(*scenarios.Scenario, scenarios.Disturbances) float64 {
	return func(_ *scenarios.Scenario, d scenarios.Disturbances) float64 {
		if pausesAt(d, places...) {
			return chance
		}
		return 0
	}
}

func always(chance float64) func(*scenarios.Scenario, scenarios.Disturbances) float64 {
	return func(*scenarios.Scenario, scenarios.Disturbances) float64 { return chance }
}

func TestLocatesAPause(t *testing.T) {
	tier.Slow(t, "it carries out a whole series of experiments")
	e := world{chance: ifPaused(.7, guilty)}.explain(t)
	slow := e.Run.Scenario.Timing.Slow
	if kinds(e) != "pause no-return" || len(slow) != 1 || slow[0].Function != function(guilty) || e.Key != "pause in store.f13:10" {
		t.Fatalf("got the key %q, the slow places %v, and\n%s", e.Key, slow, e.Cause.Text())
	}
	if d := e.Cause.Decided; d.From > decisive || d.To < decisive || d.To-d.From > 20*time.Millisecond {
		t.Errorf("the point of no return is %v, want a short span around %v", *d, decisive)
	}
	if claim := e.Cause.Claims[0]; claim.Trials[0].Shown < 4 || claim.Trials[1].Shown > 0 || claim.Stacks[0].At != decisive {
		t.Errorf("the claim lacks its evidence:\n%s", e.Cause.Text())
	}
}

func TestLocatesTwoPauses(t *testing.T) {
	tier.Slow(t, "it carries out hundreds of experiments")
	e := world{chance: ifPaused(.9, guilty, guilty+1)}.explain(t)
	if e.Key != "pause in store.f13:10 and pause in store.f14:10" || !strings.Contains(e.Cause.Text(), "0 of 6 with only the other") {
		t.Errorf("got the key %q and\n%s", e.Key, e.Cause.Text())
	}
}

func TestFindsLateMessages(t *testing.T) {
	tier.Slow(t, "it carries out hundreds of experiments")
	e := world{chance: func(_ *scenarios.Scenario, d scenarios.Disturbances) float64 { return min(.8, float64(d.Late)) }}.explain(t)
	if !strings.HasPrefix(kinds(e), "late") || e.Key != "" || e.Run.Scenario.Timing.Late == 0 {
		t.Errorf("got the key %q and\n%s", e.Key, e.Cause.Text())
	}
}

// No place may be blamed for a violation that comes by pure chance.
func TestBlamesNoInnocentPlace(t *testing.T) {
	tier.Slow(t, "it explains many violations")
	for salt, chance := range []float64{0, .05, .1, .2, .3} {
		e := world{chance: always(chance), salt: uint64(salt)}.explain(t)
		if e.Key != "" || e.Run.Scenario.Timing.Asked() || strings.Contains(e.Cause.Text(), "much likelier") {
			t.Errorf("with a chance of %g:\n%s", chance, e.Cause.Text())
		}
		if chance == 0 && (kinds(e) != "not-located no-return" || !strings.Contains(e.Cause.Text(), "store.f13")) {
			t.Errorf("it must say that it found no place, and show the pause at the point of no return:\n%s", e.Cause.Text())
		}
	}
}

func TestADataRaceNeedsNoExperiments(t *testing.T) {
	e := world{chance: always(0), race: true}.explain(t)
	if kinds(e) != "race" || e.Cause.Runs > 2 {
		t.Errorf("after %d runs:\n%s", e.Cause.Runs, e.Cause.Text())
	}
}

func TestSaysThatTimingDoesNotMatter(t *testing.T) {
	e := world{chance: always(1)}.explain(t)
	if kinds(e) != "no-timing" || e.Cause.Claims[0].Evidence() != "6 of 6 seeds without any disturbance" || e.Cause.Runs > 12 {
		t.Errorf("after %d runs:\n%s", e.Cause.Runs, e.Cause.Text())
	}
}

func TestNamesTheStepsBetweenWhichACrashMustCome(t *testing.T) {
	tier.Slow(t, "it carries out hundreds of experiments")
	e := world{chance: always(0), fault: "kill"}.explain(t)
	if !strings.HasPrefix(kinds(e), "window harmless") || e.Key != "crash after store.begin and before store.finish" {
		t.Fatalf("got the key %q and\n%s", e.Key, e.Cause.Text())
	}
	if got := e.Cause.Claims[0].Evidence(); got != "4 of 4 runs with a crash at 1.198 s, 0 of 4 at 1.197 s" {
		t.Errorf("got the evidence %q", got)
	}
}

func TestNamesTheChangeThatAPowerLossMustDrop(t *testing.T) {
	tier.Slow(t, "it carries out a whole series of experiments")
	e := world{chance: always(0), fault: "power-loss"}.explain(t)
	if !strings.HasPrefix(kinds(e), "unsynced") || e.Key != "unsynced in store.begin" {
		t.Errorf("got the key %q and\n%s", e.Key, e.Cause.Text())
	}
}

// A pause that only provokes a bug isn't given as its place, and doesn't merge findings.
func TestDoubtsAPauseThatIsNotNeeded(t *testing.T) {
	with := probe.Rate{Shown: 12, Runs: 12}
	for without, want := range map[int]bool{0: false, 1: false, 3: true} {
		l := newInquiry(lab.New(func(job campaign.Job) campaign.Result { return campaign.Result{Job: job} }), Question{})
		origin := &run{symptom: &symptom.Symptom{Lead: &symptom.Sighting{}}}
		origin.scenario.Load.Requests = []string{"p1 n1 get x"}
		plain := &arm{Sample: experiment.Sample{Rate: probe.Rate{Shown: without, Runs: 12}}}
		got := l.located([]suspect{{kind: cause.Pause, stack: stackIn("store.f")}}, &arm{Sample: experiment.Sample{Rate: with}, shown: origin}, plain)
		if doubted := strings.Contains(got.claims[0].Says, "may not be its root cause"); doubted != want || (got.key == "") != want {
			t.Errorf("with %d of 12 seeds without the pause: got the key %q and %q", without, got.key, got.claims[0].Says)
		}
	}
}

func TestKeepsToItsBudget(t *testing.T) {
	w := world{chance: ifPaused(.7, guilty), took: 20 * time.Second}
	if e := w.explain(t); e.Cause.Seconds > (usualBudget+2*w.took).Seconds() || len(e.Cause.Claims) == 0 {
		t.Errorf("it took %g s:\n%s", e.Cause.Seconds, e.Cause.Text())
	}
}

func TestAPauseThatSlowSyncsCanReplaceIsNotTheCause(t *testing.T) {
	tier.Slow(t, "it carries out hundreds of experiments")
	slowMember := func(s *scenarios.Scenario, d scenarios.Disturbances) float64 {
		if d.Sync > 0 {
			return .7
		}
		return ifPaused(.9, guilty)(s, d)
	}
	e := world{chance: slowMember}.explain(t)
	if text := e.Cause.Text(); e.Key != "" || !strings.Contains(text, "The violation also occurs with slow syncs instead") {
		t.Errorf("got the key %q and\n%s", e.Key, text)
	}
}

func TestAPowerLossOfAllMembersSparesTheFileOnEach(t *testing.T) {
	tier.Slow(t, "it carries out hundreds of experiments")
	e := world{chance: always(0), fault: "power-loss", together: true}.explain(t)
	if text := e.Cause.Text(); e.Key != "unsynced in store.begin" || !strings.Contains(text, "the members to lose power before they have synced new") {
		t.Errorf("got the key %q and\n%s", e.Key, text)
	}
}

func TestACauseMustBePossible(t *testing.T) {
	n1 := cause.Process{Member: "n1", Number: 1}
	origin := &run{meta: history.Meta{Nodes: []history.NodeID{"n1"}, LoadEnd: time.Minute}}
	origin.trace = cause.Trace{
		Deaths: []cause.Death{{Process: n1, At: time.Second}, {Process: n1, At: 3 * time.Second}}, Places: []cause.Stack{stackIn("store.log")},
		Files: []cause.FileOperation{{Process: n1, Call: cause.Write, Path: "log"}},
	}
	laterRead := []history.Op{{Return: 4 * time.Second}}
	for _, c := range []struct {
		story  string
		found  verdict.Finding
		proof  []history.Op
		deaths int
	}{
		{"a wrong answer", verdict.Finding{Check: "linearizable"}, nil, 1},
		{"an answer that a later one contradicts", verdict.Finding{Check: "linearizable"}, laterRead, 2},
		{"a write that is missing in the end", verdict.Finding{Check: "raft"}, nil, 2},
		{"a panic", verdict.Finding{Check: "crashes", Crash: &verdict.Crash{}}, laterRead, 1},
	} {
		c.found.At = 2 * time.Second
		origin.symptom = &symptom.Symptom{Lead: &symptom.Sighting{Finding: c.found}}
		if origin.proven = provenAt(origin.symptom.Lead, c.proof); len(suspectDeaths(origin)) != c.deaths {
			t.Errorf("%s: the suspects are %v", c.story, suspectDeaths(origin))
		}
	}
	for fault, blamed := range map[string]bool{"kill": false, "power-loss": true, "dead-machine": true} {
		origin.faults = []history.Fault{{Name: fault, Nodes: origin.meta.Nodes, Start: time.Second, End: time.Minute}}
		if claim := describe(origin, origin.trace.Deaths[0], true); (len(claim.Unsynced) > 0) != blamed {
			t.Errorf("after the fault %s: %+v", fault, claim)
		}
	}
}

// The violation needs both requests, and one block only runs with it.
func TestABugOfLogicShowsItsRareCode(t *testing.T) {
	w := world{code: codeOfStore(t), marked: true, requests: []string{"p1 n1 put x 1", "p1 n1 compact 2"}}
	w.chance = func(s *scenarios.Scenario, _ scenarios.Disturbances) float64 {
		return float64(len(s.Load.Requests) / 2)
	}
	e := w.explain(t)
	if text := e.Cause.Text(); kinds(e) != "no-timing code" || !strings.Contains(text, "Timing plays no part") || !strings.Contains(text, "reach kv.(*log).truncate") {
		t.Errorf("got\n%s", text)
	}
}
