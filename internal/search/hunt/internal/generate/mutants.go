package generate

import (
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/internal/fit"
	"github.com/whitewater-kv/whitewater/internal/search/hunt/internal/schedule"
	"github.com/whitewater-kv/whitewater/internal/stores/traits"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// mutants are seeds or entries of the corpus with another fault, other requests, other settings, or the faults of a second one.
type mutants struct{ stateless }

func newMutants(s *Search) Generator { return mutants{stateless{s}} }

var mutantFeature = schedule.Feature{Name: "a mutant", Worth: 12, Runs: 6}

func (g mutants) Propose(rng Random) (all []Candidate) {
	const candidates = 3
	parents := withoutStorms(slices.Concat(g.seeds, g.keptTemplates()))
	for range candidates {
		if d := g.space.mutant(rng, parents); d != nil {
			all = append(all, g.candidate(d, mutantFeature))
		}
	}
	return all
}

// mutators vary the draft of a seed, or of a run of the corpus. other is the draft of a second one.
var mutators = []func(sp *Space, rng Random, s, other *draft){addFault, addFault, replaceFault, joinFaults, otherRequests, otherSettings, quietLoad}

// mutant returns a draft that one or two mutators have changed, or nil if it has drawn a template that the hunt can't use.
func (sp *Space) mutant(rng Random, from []*template) *draft {
	s, other := sp.grow(rng, oneOf(rng, from...)), sp.grow(rng, oneOf(rng, from...))
	if s == nil || !sp.mutate(rng, s, other) {
		return nil
	}
	return s
}

// mutate applies one or two mutators, and reports whether it could. other may be nil.
func (sp *Space) mutate(rng Random, s, other *draft) bool {
	if other == nil || s.immutable() || other.immutable() {
		return false
	}
	for _, mutate := range some(rng, mutators, oneOf(rng, 1, 1, 2)) {
		mutate(sp, rng, s, other)
	}
	s.setDuration(max(s.Load.Duration, s.end()+sp.tempo(s)))
	s.limitWork(maxWork)
	return true
}

// immutable reports whether a draft only works as it is. Upgrades have an order.
func (s *draft) immutable() bool { return s.steps.Needs(nemesis.Releases) || s.needsItsLoad() }

// needsItsLoad reports whether a draft only works with its own requests. With others, or with more time, large values would fill the store
// for good. A workload that draws calls must be alone.
func (s *draft) needsItsLoad() bool {
	return s.steps.Needs(nemesis.Snapshots) || s.Load.Keys.ValSize >= largeValue || drawsCalls(s.Load)
}

// drawsCalls reports whether a load has a workload that may change anything.
func drawsCalls(l scenarios.Load) bool {
	return fit.AnyWorkload(l.Workloads, func(t traits.Workload) bool { return t.DrawsCalls })
}

// addFault has another fault strike during the last one, while that one's member recovers, or afterwards.
func addFault(sp *Space, rng Random, s, _ *draft) {
	if kinds := sp.kindsOfFaults(s.Target.Nodes); len(kinds) > 0 {
		p := sp.planner(rng, s)
		p.free, p.slow = max(s.end(), p.election), slices.ContainsFunc(s.steps, nemesis.Step.HoldsCalls) || s.steps.Needs(nemesis.Upkeep)
		p.draw(oneOf(rng, kinds...), 8*p.election, p.free+8*p.tempo)
		s.steps = p.steps.Sorted()
	}
}

// replaceFault has another fault strike at the moment of one.
func replaceFault(sp *Space, rng Random, s, _ *draft) {
	if len(s.steps) == 0 {
		return
	}
	i, before := rng.IntN(len(s.steps)), s.steps
	free := nemesis.Step{Fault: scenarios.AnyFault, At: before[i].At, For: min(before[i].For, 3*sp.electionOf(s)), On: before[i].On}
	step, possible := sp.fit(rng, free, s.Target.Nodes)
	if s.steps = slices.Delete(slices.Clone(before), i, i+1); !possible || !s.add(step) {
		s.steps = before
	}
}

// joinFaults has the faults of the other draft follow, with the presets that those are meant for.
func joinFaults(sp *Space, rng Random, s, other *draft) {
	sp.use(rng, s, other.Hunt.Presets...)
	after := s.end()
	for _, step := range other.steps {
		step.At += after
		if step, possible := sp.fit(rng, step, s.Target.Nodes); possible && !step.Trapped() {
			s.add(step)
		}
	}
}

func otherRequests(sp *Space, rng Random, s, _ *draft) { sp.drawRequests(rng, s, sp.Workloads) }

// otherSettings also changes the seed, which chooses the settings that vary, and the timing.
func otherSettings(sp *Space, rng Random, s, _ *draft) {
	s.Seed = rng.seed()
	sp.drawSettings(rng, s)
}

// quietLoad has requests end some time before a fault, and begin again after it. A later write often makes up for a mistake.
func quietLoad(sp *Space, rng Random, s, _ *draft) {
	if len(s.steps) == 0 {
		return
	}
	step, l := oneOf(rng, s.steps...), &s.Load
	from := max(step.At/2, step.At-rng.span(0, 3*sp.electionOf(s)))
	l.Stages = []scenarios.Stage{{For: from, Rate: l.Rate}, {}, {For: step.At + min(step.For, time.Second) - from}, {Rate: l.Rate}}
}
