package generate

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/reports/summary"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// trapsWith returns a generator that has seen a member rewrite a file during a defragmentation.
func trapsWith(operations int) *traps {
	h := newTraps(&Search{state: &State{}, space: wholeSpace(), runs: 10}).(*traps)
	defrag := nemesis.Step{At: time.Second, For: 100 * time.Millisecond, Fault: "defrag", Target: "n1"}
	h.state.noteActivity("db.tmp", "db.tmp", operations, &example{
		draft: draft{Scenario: h.space.randomDraft(newRandom(1, "hunt", 1)).Scenario, steps: nemesis.Schedule{defrag}}, node: "n1", at: 1010 * time.Millisecond, rare: []string{"store.rewrite"},
	})
	return h
}

// strike takes the next strike, or returns nil.
func strike(h *traps, rng Random) *scenarios.Scenario {
	s, taken := h.nextTrap(rng)
	if s == nil {
		return nil
	}
	taken()
	return h.space.finish(s)
}

func TestEveryOperationIsStruckInEveryWay(t *testing.T) {
	for _, operations := range []int{1, 4, 6, 10} {
		h, struck := trapsWith(operations), map[nemesis.Step]bool{}
		var again, met bool
		for n := range operations * len(nemesis.TrapSteps) {
			s := strike(h, newRandom(1, "hunt", n))
			if s == nil || s.Seed != h.state.Activities["db.tmp"].example.Seed || !valid(s) {
				t.Fatalf("strike %d doesn't repeat the example: %+v", n, s)
			}
			steps := harness.ExactSchedule(s)
			trapped := steps[slices.IndexFunc(steps, nemesis.Step.Trapped)]
			struck[nemesis.Step{Fault: trapped.Fault, Shape: trapped.Shape, On: trapped.On}] = true
			repeated := slices.ContainsFunc(steps[1:], func(s nemesis.Step) bool { return s.Fault == "defrag" })
			again, met = again || repeated && trapped.Shape != "one-slow", met || repeated && trapped.Shape == "one-slow" && len(s.Timing.Slow) == 1
		}
		if want := operations * len(nemesis.TrapSteps); len(struck) != want || !again || !met {
			t.Errorf("%d of %d strikes differ; the activity is repeated: %t; it meets another one: %t", len(struck), want, again, met)
		}
	}
}

func TestTheFirstOperationsAreStruckFirst(t *testing.T) {
	var ways [maxOperations]int
	for n := range 20 {
		operation, _ := nthTrap(n, maxOperations, len(nemesis.TrapSteps))
		ways[operation]++
	}
	if ways[0] != len(nemesis.TrapSteps) || ways[8] == 0 || ways[20] > 0 {
		t.Errorf("after 20 strikes, the operations have had %v", ways)
	}
}

func TestOperationsOnANewFileAreCountedAlone(t *testing.T) {
	h := trapsWith(3)
	h.state.Activities["db.tmp"].example.own = 2
	var events []string
	for n := range 3 * len(nemesis.TrapSteps) {
		steps := harness.ExactSchedule(strike(h, newRandom(1, "hunt", n)))
		events = union(events, []string{steps[slices.IndexFunc(steps, nemesis.Step.Trapped)].On})
	}
	if got := strings.Join(events, " "); got != "call:name:db.tmp+2 call:only:db.tmp+0 call:only:db.tmp+1" {
		t.Errorf("got %s", got)
	}
}

func TestRareCodeIsOnlyBlamedOnAFaultThatAlwaysCameWithIt(t *testing.T) {
	all := origins{}
	for _, run := range []struct{ rare, faults, want string }{
		{"rewrite login", "defrag date", ""},
		{"rewrite", "defrag date", ""},
		{"login", "", ""},
		{"login", "date", ""},
		{"rewrite login", "clock defrag", "defrag"},
		{"login", "defrag", ""},
	} {
		var faults []summary.Fault
		for name := range strings.FieldsSeq(run.faults) {
			faults = append(faults, summary.Fault{Fault: history.Fault{Name: name, TookEffect: true}})
		}
		if got := strings.Join(all.add(strings.Fields(run.rare), faults), " "); got != run.want {
			t.Errorf("%+v: got %q", run, got)
		}
	}
}

func TestASingleMemberMeetsNoFaultOfALargerCluster(t *testing.T) {
	h := trapsWith(4)
	h.state.Activities["db.tmp"].example.Target.Nodes = 3
	for nodes, want := range map[int]int{1: 1, 3: 2} {
		p := &draft{}
		p.Target.Nodes = nodes
		h.overlapWithOther(newRandom(1, "hunt", 1), p, nemesis.Step{Fault: "disk", Shape: "one-slow", Target: "n1", At: time.Second, For: time.Second}, time.Second)
		if len(p.steps) != want {
			t.Errorf("%d members get %v", nodes, p.steps)
		}
	}
}

func TestRareActivitiesAreStruckMoreOften(t *testing.T) {
	h := trapsWith(20)
	for range 9 {
		h.state.noteActivity("common", "common", 20, h.state.Activities["db.tmp"].example)
	}
	for n := range 50 {
		strike(h, newRandom(1, "hunt", n))
	}
	if rare, common := h.state.Activities["db.tmp"].Strikes, h.state.Activities["common"].Strikes; common == 0 || rare < 2*common {
		t.Errorf("%d strikes at the rare activity, and %d at the common one", rare, common)
	}
}

func TestARunThatRepeatsAFindingIsNotStruckAgain(t *testing.T) {
	h := trapsWith(4)
	seed := strike(h, newRandom(1, "hunt", 1)).Seed
	if h.state.dropExamples(seed + 1); strike(h, newRandom(1, "hunt", 2)) == nil {
		t.Error("a violation in another run has ended the strikes")
	}
	if h.state.dropExamples(seed); strike(h, newRandom(1, "hunt", 3)) != nil {
		t.Error("the run is struck again")
	}
}

func TestFaultsThatAStrikeWouldSpoil(t *testing.T) {
	for name, want := range map[string]bool{"duty": true, "grey-leader": true, "lost-quorum": true, "kill": false, "remove": false, "replace": false, "defrag": false} {
		fault, err := nemesis.Find(name)
		if err != nil {
			t.Fatal(err)
		}
		f := summary.Fault{Fault: history.Fault{Name: name, Nodes: []history.NodeID{"n1"}, Effects: fault.Effects("")}}
		if got := needsAlone(f, "n1"); got != want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}

func TestAnActivityIsCheckedForPowerCutsOnce(t *testing.T) {
	h := trapsWith(4)
	example := h.state.Activities["db.tmp"].example
	h.space.PowerCuts, example.Target.TLS, example.Load.Rate, example.Load.Stages, example.Load.Mixes = true, false, 50, nil, nil
	first, second := strike(h, newRandom(1, "hunt", 1)), strike(h, newRandom(1, "hunt", 2))
	if !first.Checker.PowerCuts || len(first.Faults.At) != 1 || second.Checker.PowerCuts || !slices.ContainsFunc(harness.ExactSchedule(second), nemesis.Step.Trapped) {
		t.Errorf("got\n%s\nand then\n%s", first.Brief(), second.Brief())
	}
}
