package hunt

import (
	"cmp"
	"maps"
	"slices"

	"github.com/whitewater-kv/whitewater/cluster/profile"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/harness/campaign/internal/answers"
	"github.com/whitewater-kv/whitewater/internal/program"
	"github.com/whitewater-kv/whitewater/internal/seed"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// This file chooses a hunt's programs. The run itself draws the steps, because only the driver knows the store's requests
// and flags. So a hunt treats programs as lists of lines, whatever the store.

// The values of Space.Programs.
const (
	AlsoPrograms = "also"
	OnlyPrograms = "only"
)

// programIsDue reports whether the next scenario is a program. They are counted, so that the choice doesn't depend on the machine.
func (h *Hunt) programIsDue() bool {
	programs, others := h.state.Programs.Begun, h.state.Begun
	switch {
	case h.space.Programs != AlsoPrograms:
		return h.space.Programs == OnlyPrograms
	case !h.opts.Simulated: // each takes as long as several other runs
		return 8*(programs+1) <= others
	case h.opts.Gate != nil:
		return programs <= others
	}
	return 2*(programs+1) <= others
}

// nextProgram returns a new program, one that was kept, or a variation of one that has reached rare code.
func (h *Hunt) nextProgram() campaign.Job {
	h.state.Programs.Begun++
	n := h.state.Programs.Begun
	d := dice{seed.Seed(h.state.Seed).Stream("program", n)}
	wish := program.Wish{Steps: 150, Without: h.space.impossibleSteps()}
	if h.aim != nil && n%unaimedOneIn != 0 {
		wish.About = h.aim.words(d)
	}
	if !h.opts.Simulated {
		wish.Steps = 60
	}
	var s *scenarios.Scenario
	if n%2 == 0 {
		s = h.space.adopt(h.library.nextKept(h.aim), wish)
	}
	if parent := h.library.parent(d, h.aim); s == nil && parent != nil && d.chance(.4) {
		s = h.space.vary(d, parent, h.library.parent(d, h.aim), wish)
	}
	if s == nil || !valid(s) {
		s = h.newProgram(d, wish)
	}
	s.Seed = d.seed()
	return campaign.Job{Scenario: s, Fleeting: true}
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

func (h *Hunt) newProgram(d dice, wish program.Wish) *scenarios.Scenario {
	sp := h.space
	s := sp.blank(d)
	if s.Target.Nodes = oneOf(d, 1, 3); h.givenUp(s.Target.Nodes) {
		s.Target.Nodes = 3
	}
	s.Target.Vary = true
	presets := []string{profile.QuickElections}
	if d.chance(.3) {
		presets = append(presets, profile.SmallSegments)
	}
	if sp.Unknown && d.chance(.6) { // etcd's driver finds those among its flags
		presets = append(presets, profile.FrequentSnapshots)
	}
	if sp.Edges && d.chance(.25+.4*float64(wish.Fits("auth permission user role token"))) {
		s.Target.AuthToken = oneOf(d, "simple", "simple", "jwt")
	}
	sp.use(d, s, presets...)
	return sp.finishProgram(s, []program.Step{{Verb: program.Draw, Wish: wish}})
}

// finishProgram gives a draft its steps, and all that the hunt's scenarios share.
func (sp *Space) finishProgram(s *draft, steps []program.Step) *scenarios.Scenario {
	sp.keepGiven(s)
	base := sp.Base
	s.Name, s.Doc, s.Expect, s.Checks, s.Checker = scenarioName, base.Doc, base.Expect, nil, base.Checker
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
func (sp *Space) vary(d dice, parent, other *scenarios.Scenario, wish program.Wish) *scenarios.Scenario {
	s, steps := &draft{Scenario: *parent}, answers.StepsOf(parent)
	part := func(of []program.Step) []program.Step {
		from := d.IntN(len(of))
		return of[from:min(len(of), from+10+d.IntN(60))]
	}
	for len(steps) > 2*wish.Steps { // generations mustn't grow
		from := d.IntN(len(steps))
		steps = slices.Delete(steps, from, min(len(steps), from+40))
	}
	switch at := d.IntN(len(steps)); d.IntN(5) {
	case 0:
		s.Target.Vary, s.Target.Args = true, maps.Clone(sp.Base.Target.Args)
	case 1:
		if other.Target.Nodes > parent.Target.Nodes {
			other = parent
		}
		steps = slices.Insert(steps, at, slices.Clone(part(answers.StepsOf(other)))...)
	default:
		wish.Steps /= 2
		steps = append(steps[:max(at, d.IntN(len(steps)))], program.Step{Verb: program.Draw, Wish: wish})
	}
	return sp.finishProgram(s, steps)
}
