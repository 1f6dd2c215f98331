package generate

import (
	"cmp"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/search/hunt/internal/schedule"
	"github.com/whitewater-kv/whitewater/internal/search/storm"
	"github.com/whitewater-kv/whitewater/nemesis"
)

// stormMutants varies the storms whose steps are known: the textbook scenarios, and those in the corpus.
//
// A drawn storm has so many faults that they often spoil each other's timing, or repair each other's damage. A mutant has only a few kinds
// of faults, in an order that is known to put Raft under stress.
type stormMutants struct {
	stateless
	textbook []*template
}

// maxParentRate excludes the textbook scenario with thousands of writes, which costs as much as all others together.
const maxParentRate = 100

func newStormMutants(s *Search) Generator {
	tooCostly := func(t *template) bool { return t.first.Load.Rate > maxParentRate }
	return stormMutants{stateless{s}, slices.DeleteFunc(builtInTemplates("textbook"), tooCostly)}
}

// Propose returns one mutant of each parent, so that novelty has them take turns. Those that need a lucky timing have a weight, and get
// more turns. All storms of the corpus count as one parent.
func (g stormMutants) Propose(rng Random) (all []Candidate) {
	if !g.knowsPace() {
		return nil
	}
	parents := slices.Clone(g.textbook)
	kept := slices.DeleteFunc(g.keptTemplates(), func(t *template) bool { return !t.isStorm() })
	if len(kept) > 0 {
		parents = append(parents, oneOf(rng, kept...))
	}
	for _, parent := range parents {
		d := g.space.stormMutant(rng, parent, oneOf(rng, parents...))
		if d == nil || g.givenUp(d.Target.Nodes) {
			continue
		}
		feature := schedule.Feature{Name: "a mutant of " + parent.name, Worth: 1, Runs: cmp.Or(parent.first.Hunt.Weight, 1)}
		if parent.kept != nil {
			feature.Name = "a mutant of a kept storm"
		}
		all = append(all, Candidate{Scenario: g.space.finish(d), Features: []schedule.Feature{feature}, Cost: 1})
	}
	return all
}

// stormMutators change the draft of a storm. other is the draft of a second one, or nil.
var stormMutators = []func(sp *Space, rng Random, s, other *draft){swapFault, swapFault, resizeFault, borrowFault, borrowFault, changeRate, addMembers}

// stormMutant returns a parent with new timing and a new seed, and often with one further change. It returns nil if the hunt can't use the parent.
func (sp *Space) stormMutant(rng Random, parent, other *template) *draft {
	s := sp.grow(rng, parent)
	if s == nil || len(s.steps) == 0 {
		return nil
	}
	s.Seed = rng.seed()
	if parent.kept != nil || rng.chance(.5) {
		oneOf(rng, stormMutators...)(sp, rng, s, sp.grow(rng, other))
	}
	s.setDuration(max(s.Load.Duration, s.end()+10*time.Millisecond))
	return s
}

// editFault changes all steps that have the same fault as one of them.
func (s *draft) editFault(like nemesis.Step, edit func(*nemesis.Step)) {
	s.steps = slices.Clone(s.steps)
	for i := range s.steps {
		if storm.SameFault(s.steps[i], like) {
			edit(&s.steps[i])
		}
	}
}

// outages are the ways to make a member unavailable to the others.
var outages = []nemesis.Step{
	{Fault: "partition", Shape: "isolate"},
	{Fault: "partition", Shape: "one-way-in"},
	{Fault: "partition", Shape: "one-way-out"},
	{Fault: "pause"},
	{Fault: "kill"},
	{Fault: "power-loss", Shape: "plain"},
	{Fault: "power-loss", Shape: "torn"},
}

func isOutage(step nemesis.Step) bool {
	return slices.Contains(outages, nemesis.Step{Fault: step.Fault, Shape: step.Shape}) && !step.Stays
}

// swapFault replaces one kind of outage with another one.
func swapFault(sp *Space, rng Random, s, _ *draft) {
	present := slices.DeleteFunc(slices.Clone(s.steps), func(step nemesis.Step) bool { return !isOutage(step) })
	if len(present) == 0 {
		return
	}
	old := oneOf(rng, present...)
	replacement, possible := sp.fit(rng, oneOf(rng, outages...), s.Target.Nodes)
	hitsAll := old.Target == "all" && !old.AwaitsSave()
	needsTime := !replacement.Does(history.Kills) // an immediate restart has an effect, but an equally short partition has none
	if !possible || needsTime && (hitsAll || old.For < sp.electionOf(s)/4) {
		return
	}
	s.editFault(old, func(step *nemesis.Step) { step.Fault, step.Shape = replacement.Fault, replacement.Shape })
}

// resizeFault makes one fault last between half and twice as long.
func resizeFault(_ *Space, rng Random, s, _ *draft) {
	factor := rng.scale(.5, 2)
	s.editFault(oneOf(rng, s.steps...), func(step *nemesis.Step) {
		step.For = max(time.Millisecond, time.Duration(factor*float64(step.For)).Truncate(time.Millisecond))
	})
}

// borrowFault adds one fault of the other storm, at the times that it has there.
func borrowFault(_ *Space, rng Random, s, other *draft) {
	if other == nil || len(other.steps) == 0 || other.Target.Nodes > s.Target.Nodes {
		return
	}
	like, end := oneOf(rng, other.steps...), s.end()
	for _, step := range other.steps {
		if storm.SameFault(step, like) && step.Storm && !step.Stays && step.At < end {
			step.For = min(step.For, end-step.At)
			s.add(step)
		}
	}
}

// changeRate makes the load lighter or heavier. That decides how much the members' logs differ, and how often they take snapshots.
func changeRate(_ *Space, rng Random, s, _ *draft) {
	s.scaleRates(oneOf(rng, .25, 4))
	s.limitWork(maxWorkWithPowerCuts)
}

// addMembers runs the storm on five members, unless the user has chosen their number.
func addMembers(_ *Space, _ Random, s, _ *draft) { s.Target.Nodes = max(s.Target.Nodes, 5) }
