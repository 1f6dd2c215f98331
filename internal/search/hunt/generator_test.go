package hunt

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/internal/search/hunt/internal/generate"
	"github.com/whitewater-kv/whitewater/internal/search/hunt/internal/schedule"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// oddKeys is a generator that no other code knows. It proposes one scenario, which no other generator would.
type oddKeys struct{ proposed, observed *int }

const oddKeySize = 77

func (g oddKeys) Propose(generate.Random) []generate.Candidate {
	if *g.proposed > 0 {
		return nil
	}
	s := scenarios.Default()
	s.Name, s.Seed, s.Load.Keys.KeySize, s.Faults.Random = scenarioName, 1, oddKeySize, nil
	s.Faults.At = []scenarios.Step{{T: time.Second, For: time.Second, Do: "pause"}, {T: 3 * time.Second, For: time.Second, Do: "kill"}}
	return []generate.Candidate{{Scenario: s, Features: []schedule.Feature{{Name: "odd keys", Worth: 1e6, Runs: 1}}, Chosen: func() { *g.proposed++ }}}
}

func (g oddKeys) Observe(*generate.Run) { *g.observed++ }

func (g oddKeys) Notes() [][]string { return [][]string{{"odd keys", "were tried"}} }

func TestANewGeneratorOnlyNeedsItsLineInTheList(t *testing.T) {
	g := oddKeys{new(int), new(int)}
	defer func(all []generate.Entry) { generate.All = all }(generate.All)
	generate.All = append(slices.Clip(generate.All), generate.Entry{Name: "odd-keys", Share: schedule.Scenarios, New: func(*generate.Search) generate.Generator { return g }})

	x := newHunting(t)
	h := x.open(1, 2)
	o := x.conduct(h, "3.7.0", func(s *scenarios.Scenario) []checker.Result {
		if s.Load.Keys.KeySize == oddKeySize && has(s, "kill") {
			return []checker.Result{failed("watch", "unreliable", 1+int(s.Load.Duration.Seconds()))}
		}
		return noBugs(s)
	})
	stored, err := x.store.hunts()
	if err != nil || len(stored) != 1 || len(stored[0].Findings) != 1 || *g.observed != 2 || !strings.Contains(o.Text, "were tried") {
		t.Fatalf("%v; it has observed %d runs\n%s", err, *g.observed, o.Text)
	}
	f := stored[0].Findings[0]
	if f.Generator != "odd-keys" || stored[0].ByGenerator["odd-keys"] != *g.proposed {
		t.Errorf("the finding is from %q, and the runs are from %v; want odd-keys, with %d runs", f.Generator, stored[0].ByGenerator, *g.proposed)
	}
	if !f.Shrunk || len(f.Faults) != 1 || f.Cause == nil || !strings.HasPrefix(f.TakesLine(), "a kill;") {
		t.Errorf("the finding isn't shrunk and explained:\n%s", o.Text)
	}
	test, err := scenarios.Find(x.store.path(stored[0], f, ".yaml"), scenarios.Names{})
	if err != nil || test.Finding.Failures == 0 {
		t.Errorf("its file is no regression test: %v", err)
	}
}
