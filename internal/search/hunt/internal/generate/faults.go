package generate

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/cluster/profile"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/text/faultnames"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// events returns what faults can wait for in a cluster of some size, or of any size for 0.
func (sp *Space) events(nodes int) profile.Events {
	all := profile.Events{}
	for _, occasion := range profile.Occasions {
		all[occasion] = slices.DeleteFunc(slices.Concat(sp.profile().Events[occasion], sp.learned.events(occasion)), func(event string) bool {
			return nodes == 1 && isMessage(event)
		})
	}
	return all
}

// kindsOfFaults returns those that ordinary scenarios draw from. One that can do several things is in the list as many times. Faults that
// need other programs take long, so they are left to seeds.
func (sp *Space) kindsOfFaults(nodes int) (kinds []nemesis.Fault) {
	for _, f := range sp.Faults {
		if !needsProgram(f) {
			kinds = append(kinds, slices.Repeat([]nemesis.Fault{f}, f.Variety(nodes))...)
		}
	}
	return kinds
}

// drawFaults draws a schedule from a few kinds of faults.
func (sp *Space) drawFaults(rng Random, s *draft) {
	kinds, length := some(rng, sp.kindsOfFaults(s.Target.Nodes), oneOf(rng, 0, 1, 1, 2, 2, 2, 3, 3, 4)), s.Load.Duration
	p := sp.planner(rng, s)
	p.free = rng.span(300*time.Millisecond, length/4)
	for end := length - 500*time.Millisecond; len(kinds) > 0 && p.free < end; {
		p.draw(oneOf(rng, kinds...), length, end)
	}
	s.steps = p.steps.Sorted()
}

// shortFaults returns those that need nothing of the other members, so that one of those may already be missing.
func (sp *Space) shortFaults(nodes int) []nemesis.Fault {
	return slices.DeleteFunc(slices.Clone(sp.Faults), func(f nemesis.Fault) bool {
		needsOthers := f.Needs(nemesis.Admin, nemesis.Upkeep, nemesis.Files) || f.Hunts.Restarts
		return f.Least > nodes || needsOthers || needsProgram(f)
	})
}

// fit returns a step of a seed as the hunt can have it, or false if it can't. It draws what the step leaves open.
func (sp *Space) fit(rng Random, step nemesis.Step, nodes int) (nemesis.Step, bool) {
	events := sp.events(nodes)
	if list, isOccasion := events[step.On]; isOccasion && len(list) > 0 {
		step.On = oneOf(rng, list...)
	} else if isOccasion || isMessage(step.On) && !slices.ContainsFunc(events[profile.Steady], isMessage) {
		step.On = ""
	}
	if step.Fault == scenarios.AnyFault {
		short := sp.shortFaults(nodes)
		if len(short) == 0 {
			return step, false
		}
		drawn, _ := new(oneOf(rng, short...)).Draw(rng.Rand, nodes)
		if drawn.Target == "all" || drawn.Target == "majority" {
			drawn.Target, drawn.Shape = "one", ""
		}
		step.Fault, step.Shape, step.Target = drawn.Fault, drawn.Shape, cmp.Or(step.Target, drawn.Target)
	}
	if step.Shape == nemesis.Fumbled && !sp.profile().Fumbles {
		step.Shape = ""
	}
	f, _ := nemesis.Find(step.Fault)
	impossible := step.HoldsCalls() && !sp.simulated || step.Shape == nemesis.LostRename && !sp.offers(history.SurvivesPOSIX)
	lacksDisk := sp.NoDisks && nemesis.Schedule{step}.Needs(nemesis.Disks)
	allowed := sp.has(step.Fault) || faultnames.IsProbe(step.Fault)
	return sp.atOwnFile(rng, step), allowed && f.Least <= nodes && !impossible && !lacksDisk
}

// atOwnFile aims a power loss at one of the store's files, if its shape asks for a file.
func (sp *Space) atOwnFile(rng Random, step nemesis.Step) nemesis.Step {
	if !step.AtEtcdFile() {
		return step
	}
	files := sp.profile().Files
	if sp.learned != nil {
		files = slices.Concat(files, sp.learned.Files)
	}
	step.Shape = "torn"
	if step.On == "" && len(files) > 0 {
		step.On = nemesis.OnFile + oneOf(rng, files...)
	}
	return step
}

// planner adds one step after the other to a schedule. A fault comes after a pause, during the one before it, or while that one's member
// recovers.
type planner struct {
	Random
	space    *Space
	nodes    int
	election time.Duration // the timeout
	tempo    time.Duration // see Space.tempo
	events   profile.Events
	steps    nemesis.Schedule
	free     time.Duration // when all steps so far are healed
	slow     bool          // the last one changes the members or fills the store, and needs the cluster for itself
}

func (sp *Space) planner(rng Random, s *draft) *planner {
	return &planner{Random: rng, space: sp, nodes: s.Target.Nodes, election: sp.electionOf(s), tempo: sp.tempo(s), events: sp.events(s.Target.Nodes), steps: s.steps}
}

// draw adds a step of a fault to a load of some length, so that it is over by the end.
func (p *planner) draw(fault nemesis.Fault, length, end time.Duration) {
	step, healing := fault.Draw(p.Rand, p.nodes)
	step.At, step.For = p.free, p.hold(length)
	if fault.Hunts.ExtraShape != "" && p.chance(.2) {
		step.Shape = fault.Hunts.ExtraShape
	}
	p.add(step, healing, end)
}

// hold draws the length of a fault: too short to be noticed, long enough for an election, or a large part of the load.
func (p *planner) hold(length time.Duration) time.Duration {
	switch p.IntN(5) {
	case 0, 1:
		return p.span(50*time.Millisecond, max(50*time.Millisecond, p.election/2))
	case 2, 3:
		return p.span(3*p.election/2, 4*p.election)
	}
	return p.span(length/3, 3*length/4)
}

// add places a step, so that it is over by the end. It leaves out one that would interfere with others.
func (p *planner) add(step nemesis.Step, healing, end time.Duration) {
	steps := slices.Clone(p.steps)
	slow, byRole := healing > 0 || step.Does(history.Fills), step.Does(history.MovesLeader) // only a follower can become the leader
	var last *nemesis.Step
	if len(steps) > 0 && !p.slow && !slow {
		last = &steps[len(steps)-1]
	}
	switch way := p.IntN(10); {
	case last != nil && last.Target == "leader" && p.away(last) && len(p.events[profile.Election]) > 0 && !byRole && p.chance(.35):
		step.At, step.On = last.At+10*time.Millisecond, oneOf(p.Random, p.events[profile.Election]...)
		if step.Target == "leader" || step.Target == "follower" { // these are only known after the election
			step.Target = "one"
		}
	case last != nil && way < 4 && p.single(last.Target) && p.single(step.Target) && !byRole && !last.Does(history.MovesLeader):
		p.hitAgain(last, &step)
	case last != nil && way < 6:
		step.At = p.span(last.At, last.At+last.For)
	default:
		if len(steps) > 0 {
			step.At += p.span(200*time.Millisecond, p.tempo*3/2)
		}
		if len(p.events[profile.Steady]) > 0 && p.chance(.2) {
			step.On = oneOf(p.Random, p.events[profile.Steady]...)
		}
	}
	step.For = min(step.For, end-step.At)
	steps = append(steps, p.space.atOwnFile(p.Random, step))
	if steps.Sorted().Check() != nil || p.crowded(steps) {
		p.free += 100 * time.Millisecond
		return
	}
	p.steps, p.free, p.slow = steps, max(p.free, step.At+step.For+healing), slow
}

// crowded reports whether the last step needs a process that an earlier one still has. A crash loop starts its members again and again, so
// they would be chosen twice.
func (p *planner) crowded(steps nemesis.Schedule) bool {
	last, taken, looping := steps[len(steps)-1], 0, false
	for i, s := range steps {
		if s.At >= last.At+last.For || s.At+s.For <= last.At || !steps[i:i+1].Needs(nemesis.Processes) {
			continue
		}
		taken += p.size(s.Target)
		if f, _ := nemesis.Find(s.Fault); i < len(steps)-1 && f.Hunts.Restarts {
			looping = true
		}
	}
	return steps[len(steps)-1:].Needs(nemesis.Processes) && (looping || taken > p.nodes)
}

// size returns how many members a target has.
func (p *planner) size(t nemesis.Target) int {
	switch t {
	case "all":
		return p.nodes
	case "majority":
		return p.nodes/2 + 1
	case "minority":
		return p.nodes / 2
	}
	return 1
}

// hitAgain aims two steps at the same member, the second while it recovers from the first.
func (p *planner) hitAgain(first, second *nemesis.Step) {
	if slices.Contains(nemesis.Targets, first.Target) {
		first.Target = nemesis.Target(fmt.Sprint("n", 1+p.IntN(p.nodes)))
	}
	second.Target = first.Target
	var expected []string // waiting for an event that doesn't come would hold up the later faults
	if first.Does(history.Kills) {
		expected = p.events[profile.Restart]
	}
	if p.away(first) {
		expected = slices.Concat(expected, p.events[profile.CatchUp])
	}
	if len(expected) > 0 && p.chance(.6) {
		second.On = oneOf(p.Random, expected...)
	} else {
		second.At += p.span(0, 300*time.Millisecond)
	}
}

// away reports whether a step keeps its target from the others for so long that they go on without it.
func (p *planner) away(s *nemesis.Step) bool {
	return p.nodes > 1 && s.For > p.election && s.Does(history.Kills, history.Freezes, history.Isolates, history.StallsDisk)
}

// single reports whether a target is one member.
func (p *planner) single(t nemesis.Target) bool { return p.size(t) == 1 }
