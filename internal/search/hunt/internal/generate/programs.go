package generate

import (
	"cmp"
	"maps"
	"slices"

	"github.com/whitewater-kv/whitewater/cluster/profile"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/program"
	"github.com/whitewater-kv/whitewater/internal/search/hunt/internal/corpus"
	"github.com/whitewater-kv/whitewater/internal/search/hunt/internal/schedule"
	"github.com/whitewater-kv/whitewater/internal/search/internal/answers"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// programs draws test programs, repeats those of the corpus, and varies those that have reached rare code. The run itself draws the steps,
// because only the driver knows the store's requests and flags. So a hunt treats programs as lists of lines, whatever the store.
type programs struct {
	stateless
	repeated map[*corpus.Entry]bool // in this call
}

func newPrograms(s *Search) Generator { return programs{stateless{s}, map[*corpus.Entry]bool{}} }

// The values of Space.Programs.
const (
	AlsoPrograms = "also"
	OnlyPrograms = "only"
)

// Propose returns a new program, one that was kept, or a variation of one that has reached rare code.
func (g programs) Propose(rng Random) []Candidate {
	const undirectedOneIn = 4
	if g.space.Programs == "" {
		return nil
	}
	n := g.state.Shares[schedule.Programs].Runs + 1
	wish := program.Wish{Steps: 150, Without: g.space.impossibleSteps()}
	if n%undirectedOneIn != 0 {
		wish.About = g.change.words(rng)
	}
	if !g.opts.Simulated {
		wish.Steps = 60
	}
	var s *scenarios.Scenario
	if n%2 == 0 {
		s = g.space.adopt(g.nextKept(), wish)
	}
	if parent := g.parent(rng); s == nil && parent != nil && rng.chance(.4) {
		s = g.space.vary(rng, parent, g.parent(rng), wish)
	}
	if s == nil || !valid(s) {
		s = g.newProgram(rng, wish)
	}
	s.Seed = rng.seed()
	return []Candidate{{Scenario: s}}
}

func (g programs) Observe(r *Run) {
	if r.isProgram() && r.Exit() == reports.ExitPass && len(r.Blocks) > 0 {
		g.repeated[g.programs.Offer(portableProgram(r.Scenario), r.Functions, r.Blocks)] = true
	}
}

// portableProgram returns a scenario without what belongs to one hunt.
func portableProgram(s *scenarios.Scenario) *scenarios.Scenario {
	p, t := scenarios.Default(), s.Target
	t.Name, t.Binary, t.Etcd, t.Version, t.Client = p.Target.Name, "", "", "", ""
	p.Name, p.Target, p.Load.Program, p.Load.Level = history.HuntScenario, t, s.Load.Program, s.Load.Level
	return p
}

// nextKept returns the program of the corpus that comes closest to the change, of those that haven't had their turn, or nil.
func (g programs) nextKept() *scenarios.Scenario {
	waiting := slices.DeleteFunc(slices.Clone(g.programs.Entries), func(e *corpus.Entry) bool { return g.repeated[e] || len(e.Scenario.Load.Program) == 0 })
	if len(waiting) == 0 {
		return nil
	}
	best := slices.MaxFunc(waiting, func(a, b *corpus.Entry) int { return cmp.Compare(g.change.worthOf(a), g.change.worthOf(b)) })
	g.repeated[best] = true
	return best.Scenario
}

// parent returns a program to vary, or nil. Those that reach rare code, or code near the change, are likelier.
func (g programs) parent(rng Random) *scenarios.Scenario {
	const maxRarity, ofChange = 20, 100
	weights := make([]float64, len(g.programs.Entries))
	for i, e := range g.programs.Entries {
		if e.Blocks == nil {
			continue
		}
		runs, rarity := g.coverage.Tally.Runs, 0.0
		for _, block := range e.Blocks {
			rarity += 1 / float64(runs[block]*runs[block])
		}
		weights[i] = min(rarity, maxRarity) + ofChange*g.change.closeness(e.Blocks, runs)
	}
	if i := program.Weighted(rng.Rand, weights); i >= 0 {
		return g.programs.Entries[i].Scenario
	}
	return nil
}

// impossibleSteps returns the verbs of the cluster's life whose faults the hunt doesn't have.
func (sp *Space) impossibleSteps() (verbs []string) {
	for _, life := range program.Lives {
		if !sp.has(life.Fault) {
			verbs = append(verbs, life.Verb)
		}
	}
	return verbs
}

func (g programs) newProgram(rng Random, wish program.Wish) *scenarios.Scenario {
	sp := g.space
	s := sp.blank(rng)
	if s.Target.Nodes = oneOf(rng, 1, 3); g.givenUp(s.Target.Nodes) {
		s.Target.Nodes = 3
	}
	s.Target.Vary = true
	presets := []string{profile.QuickElections}
	if rng.chance(.3) {
		presets = append(presets, profile.SmallSegments)
	}
	if sp.Unknown && rng.chance(.6) { // etcd's driver finds those among its flags
		presets = append(presets, profile.FrequentSnapshots)
	}
	if sp.Edges && rng.chance(.25+.4*float64(wish.Fits("auth permission user role token"))) {
		s.Target.AuthToken = oneOf(rng, "simple", "simple", "jwt")
	}
	sp.use(rng, s, presets...)
	return sp.finishProgram(s, []program.Step{{Verb: program.Draw, Wish: wish}})
}

// finishProgram gives a draft its steps, and all that the hunt's scenarios share.
func (sp *Space) finishProgram(s *draft, steps []program.Step) *scenarios.Scenario {
	sp.applyUserSettings(s)
	base := sp.Base
	s.Name, s.Doc, s.Expect, s.Checks, s.Checker = history.HuntScenario, base.Doc, base.Expect, nil, base.Checker
	s.Claims, s.Abort, s.Hunt, s.Faults = nil, scenarios.Abort{}, scenarios.Hunting{}, scenarios.Default().Faults
	s.Load, s.Timing, s.Target.FileSystem = scenarios.Default().Load, scenarios.Timing{}, ""
	s.Load.MaxRate = sp.Base.Load.MaxRate
	s.Load.Level, s.Timing.Calm = base.Load.Level, sp.simulated // calm runs seldom differ by chance
	return answers.With(&s.Scenario, steps)
}

// adopt returns a kept program with the hunt's store, or nil if it is nil or needs what the hunt doesn't have.
func (sp *Space) adopt(kept *scenarios.Scenario, wish program.Wish) *scenarios.Scenario {
	if kept == nil || cmp.Or(sp.Nodes, kept.Target.Nodes) != kept.Target.Nodes {
		return nil
	}
	steps := answers.StepsOf(kept)
	if slices.ContainsFunc(steps, func(s program.Step) bool { return slices.Contains(wish.Without, s.Verb) }) {
		return nil
	}
	return sp.finishProgram(&draft{Scenario: *kept}, steps)
}

// vary returns a program with new steps in the middle, with a part of another one, or with other settings.
func (sp *Space) vary(rng Random, parent, other *scenarios.Scenario, wish program.Wish) *scenarios.Scenario {
	s, steps := &draft{Scenario: *parent}, answers.StepsOf(parent)
	part := func(of []program.Step) []program.Step {
		from := rng.IntN(len(of))
		return of[from:min(len(of), from+10+rng.IntN(60))]
	}
	for len(steps) > 2*wish.Steps { // generations mustn't grow
		from := rng.IntN(len(steps))
		steps = slices.Delete(steps, from, min(len(steps), from+40))
	}
	switch at := rng.IntN(len(steps)); rng.IntN(5) {
	case 0:
		s.Target.Vary, s.Target.Args = true, maps.Clone(sp.Base.Target.Args)
	case 1:
		if other.Target.Nodes > parent.Target.Nodes {
			other = parent
		}
		steps = slices.Insert(steps, at, slices.Clone(part(answers.StepsOf(other)))...)
	default:
		wish.Steps /= 2
		steps = append(steps[:max(at, rng.IntN(len(steps)))], program.Step{Verb: program.Draw, Wish: wish})
	}
	return sp.finishProgram(s, steps)
}
