package generate

import (
	"fmt"
	"maps"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/internal/search/hunt/internal/schedule"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// keptScenarios repeats the cheapest runs that have entered the server's rare functions, in this hunt or in earlier ones. The directory
// corpus has those that come with Whitewater, by the names of their stores.
type keptScenarios struct{ *Search }

func newKeptScenarios(s *Search) Generator { return keptScenarios{s} }

func (g keptScenarios) Propose(rng Random) (all []Candidate) {
	for _, t := range withoutStorms(g.keptTemplates()) {
		if d := g.space.grow(rng, t); d != nil {
			all = append(all, g.candidate(d, g.keptFeature(t)))
		}
	}
	return all
}

func (s *Search) keptTemplates() (all []*template) {
	for _, e := range s.scenarios.Entries {
		all = append(all, &template{name: e.Name, first: e.Scenario, kept: e})
	}
	return all
}

// keptFeature says how much an entry of the corpus promises to reach that the hunt has hardly reached yet.
func (s *Search) keptFeature(t *template) schedule.Feature {
	const ofFunction = .2
	worth := 1.0
	for _, function := range t.kept.Functions {
		if runs, has := s.coverage.Entered[function]; has {
			worth += ofFunction / float64((1+runs)*(1+runs))
		}
	}
	if !s.state.Tried(t.name) {
		worth += s.change.worthOf(t.kept)
	}
	return schedule.Feature{Name: t.name, Worth: worth, Runs: 1}
}

func (g keptScenarios) Observe(r *Run) {
	if !r.reusable() || len(r.Functions) == 0 {
		return
	}
	d := draftOf(r.Scenario)
	if d.steps.Needs(nemesis.Releases, nemesis.Snapshots) { // the other programs that it needs depend on the release
		return
	}
	if e := g.scenarios.Offer(g.space.portable(d), r.Functions, r.Blocks); e != nil {
		g.state.Count(schedule.Repeats{Runs: 1}, schedule.Feature{Name: e.Name})
	}
}

// portable returns the scenario of a draft without what belongs to one command: the store and its build, the user's flags, and the checks.
func (sp *Space) portable(d *draft) *scenarios.Scenario {
	kept, t := d.Scenario, d.Target
	kept.Target = scenarios.Target{
		Name: scenarios.Default().Target.Name, Nodes: t.Nodes, Args: maps.Clone(t.Args), Variables: t.Variables, Heartbeat: t.Heartbeat, Election: t.Election,
		SnapshotCount: t.SnapshotCount, Vary: t.Vary, TLS: t.TLS, Assertions: t.Assertions, AuthToken: t.AuthToken, Front: t.Front, FileSystem: t.FileSystem,
	}
	maps.DeleteFunc(kept.Target.Args, func(name, _ string) bool { return sp.Base.Target.Args[name] != "" || sp.profile().Own.Args[name] != "" })
	kept.Checks, kept.Load.Level, kept.Timing = nil, "", scenarios.Timing{Disturbances: scenarios.Disturbances{Races: d.Timing.Races}}
	kept.Load.MaxRate, kept.Load.Adaptive = 0, false
	kept.Faults.At = d.timedFaults()
	return &kept
}

// Notes says what is in the directory of the corpus.
func (g keptScenarios) Notes() [][]string {
	kept, seeds := g.scenarios.Stored(), len(g.ownSeeds)
	if kept+seeds == 0 {
		return nil
	}
	text := fmt.Sprintf("%s has %s and %s of yours", g.space.Corpus, verdict.Count(kept, "kept scenario"), verdict.Count(seeds, "seed file"))
	return [][]string{{"corpus", text}}
}

// KeptProgram returns the name under which the corpus keeps a test program, or "" if it doesn't.
func (s *Search) KeptProgram(program *scenarios.Scenario) string {
	if e := s.programs.Find(portableProgram(program)); e != nil {
		return e.Name
	}
	return ""
}

// KeptPrograms returns the names of all test programs in the corpus.
func (s *Search) KeptPrograms() (names []string) {
	for _, e := range s.programs.Entries {
		names = append(names, e.Name)
	}
	return names
}
