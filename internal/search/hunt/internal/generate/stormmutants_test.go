package generate

import (
	"slices"
	"testing"

	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/internal/search/hunt/internal/corpus"
	"github.com/whitewater-kv/whitewater/internal/text/faultnames"
	"github.com/whitewater-kv/whitewater/nemesis"
)

func TestStormMutantsAreValidAndKeepToTheHuntsLimits(t *testing.T) {
	allowed := []string{"partition", "pause", "kill"}
	sp := wholeSpace()
	sp.Nodes = 3
	sp.Faults = slices.DeleteFunc(sp.Faults, func(f nemesis.Fault) bool { return !slices.Contains(allowed, f.Name) })
	g := newStormMutants(drawing(t, 1, sp))
	seen := map[string]bool{}
	for n := range 30 {
		for _, c := range g.Propose(newRandom(1, "test", n)) {
			if !valid(c.Scenario) || c.Scenario.Target.Nodes != sp.Nodes {
				t.Fatalf("this mutant can't be run:\n%s", c.Scenario.Brief())
			}
			for _, step := range harness.ExactSchedule(c.Scenario) {
				if !faultnames.IsProbe(step.Fault) {
					seen[step.Fault] = true
				}
			}
		}
	}
	if len(seen) != len(allowed) || !seen["pause"] { // no textbook scenario has a pause
		t.Errorf("the mutants have the faults %v, want %v", seen, allowed)
	}
}

func TestAStormOfTheCorpusIsMutated(t *testing.T) {
	h := drawing(t, 1, wholeSpace())
	parent := h.space.portable(draftOf(newStorms(h).Propose(newRandom(1, "test", 0))[0].Scenario))
	h.scenarios.Entries = []*corpus.Entry{{Name: "kept-storm", Scenario: parent}}
	candidates := newStormMutants(h).Propose(newRandom(1, "test", 1))
	mutant := candidates[len(candidates)-1].Scenario
	if !valid(mutant) || mutant.Seed == parent.Seed || len(mutant.Faults.At) < len(parent.Faults.At) {
		t.Errorf("a storm of %d steps has this mutant:\n%s", len(parent.Faults.At), mutant.Brief())
	}
}
