package generate

import (
	"cmp"
	"slices"

	"github.com/whitewater-kv/whitewater/internal/search/hunt/internal/schedule"
	"github.com/whitewater-kv/whitewater/nemesis"
)

// untriedFaults draws scenarios with a kind of fault that no earlier one had. A short hunt has so few runs that novelty alone might never
// get to some kinds.
type untriedFaults struct{ stateless }

func newUntriedFaults(s *Search) Generator { return untriedFaults{stateless{s}} }

// turnFeaturePrefix begins the name of the feature that says that a fault was offered its turn.
const turnFeaturePrefix = "the turn of "

// UntriedFaults returns the kinds of faults that are still waiting for their turn.
func (s *Search) UntriedFaults() []nemesis.Fault {
	// A simulated hunt in a mature store spends nearly all its time on ordinary scenarios, which get to every fault within a minute.
	if s.opts.Simulated && s.goal() != schedule.Consensus || s.space.Programs == OnlyPrograms {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(s.space.Faults), func(f nemesis.Fault) bool {
		tried := s.state.Tried(f.Name) || s.state.Tried(turnFeaturePrefix+f.Name)
		return tried || needsProgram(f) || f.Variety(cmp.Or(s.space.Nodes, 3)) == 0
	})
}

// Propose gives one fault its turn. One that fits into no scenario loses it.
func (g untriedFaults) Propose(rng Random) []Candidate {
	untried := g.UntriedFaults()
	if len(untried) == 0 {
		return nil
	}
	fault, narrowed := oneOf(rng, untried...), *g.space
	narrowed.Faults, narrowed.Nodes = []nemesis.Fault{fault}, cmp.Or(g.space.Nodes, 3)
	g.state.Count(schedule.Repeats{Runs: 1}, schedule.Feature{Name: turnFeaturePrefix + fault.Name})
	const tries = 20
	for range tries {
		d := narrowed.randomDraft(rng)
		c := g.candidate(d, randomFeature)
		if len(d.steps) > 0 && valid(c.Scenario) {
			return []Candidate{c}
		}
	}
	return nil
}
