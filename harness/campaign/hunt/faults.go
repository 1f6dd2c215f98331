package hunt

import (
	"fmt"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// events are those at which faults strike: the ones of a cluster at work, of one that has lost its leader, of a member that starts again, and
// of one that was away for long.
type events struct{ steady, election, restart, catchUp []string }

var (
	raftEvents = events{
		steady:   []string{"App", "AppResp", "Heartbeat", "HeartbeatResp", "ReadIndex", "ReadIndexResp", "Prop"},
		election: []string{"Vote|PreVote", "VoteResp|PreVoteResp"},
		restart:  []string{"App", "AppResp"},
		catchUp:  []string{"App", "Snap", "Snap"},
	}
	// Any line, or one about a rare step of etcd. Those of other stores are learned.
	logEvents = events{
		steady:   []string{nemesis.OnLog + ".", nemesis.OnLog + "snapshot", nemesis.OnLog + "compact"},
		election: []string{nemesis.OnLog + "leader"},
		restart:  []string{nemesis.OnLog + "recover|restor|replay"},
		catchUp:  []string{nemesis.OnLog + "snapshot"},
	}
)

// all returns each event once, in order.
func (e events) all() []string { return union(e.steady, e.election, e.restart, e.catchUp) }

// events returns those that a cluster of the space shows; nodes is 0 for any size.
func (sp *Space) events(nodes int) (all events) {
	if sp.learned != nil {
		return sp.learned.events()
	}
	if sp.Etcd && nodes != 1 {
		all = raftEvents
	}
	if sp.Etcd {
		all = events{slices.Concat(all.steady, logEvents.steady), slices.Concat(all.election, logEvents.election),
			slices.Concat(all.restart, logEvents.restart), slices.Concat(all.catchUp, logEvents.catchUp)}
	}
	return all
}

// faults draws a schedule from a few kinds of faults. A fault comes after a pause, during the one before it, or while that one's member
// recovers.
func (sp *Space) faults(d dice, nodes int, election, length time.Duration) (steps []scenarios.Step) {
	var possible []nemesis.Fault
	for _, f := range sp.Faults { // one that can do several things is drawn as often as that many others
		if !needsProgram(f) { // those take long, so they are left to a few lives
			possible = append(possible, slices.Repeat([]nemesis.Fault{f}, f.Variety(nodes))...)
		}
	}
	kinds := some(d, possible, oneOf(d, 0, 1, 1, 2, 2, 2, 3, 3, 4))
	if len(kinds) == 0 {
		return nil
	}
	p := planner{dice: d, nodes: nodes, election: election, events: sp.events(nodes), free: d.span(300*time.Millisecond, length/4)}
	for end := length - 500*time.Millisecond; p.free < end; {
		fault := oneOf(d, kinds...)
		step, healing := fault.Draw(d.Rand, nodes)
		step.At, step.For = p.free, p.hold(length)
		if step.Fault == "stop" && d.chance(.2) {
			step.Shape = "patient"
		}
		p.add(step, healing, end)
	}
	for _, step := range p.steps.Sorted() {
		steps = append(steps, harness.StepOf(sp.atOwnFile(d, step)))
	}
	return steps
}

// withStep returns a schedule with one more step, and whether that step interferes with no other.
func withStep(steps nemesis.Schedule, step nemesis.Step) (nemesis.Schedule, bool) {
	with := append(slices.Clone(steps), step).Sorted()
	return with, with.Check() == nil
}

// stepsOf returns a schedule as the faults of a scenario.
func stepsOf(schedule nemesis.Schedule) (steps []scenarios.Step) {
	for _, step := range schedule {
		steps = append(steps, harness.StepOf(step))
	}
	return steps
}

// atOwnFile aims a power loss at a file that the store has written, if its shape names one of etcd's.
func (sp *Space) atOwnFile(d dice, step nemesis.Step) nemesis.Step {
	if sp.learned == nil || !step.AtEtcdFile() {
		return step
	}
	if step.Shape = "torn"; step.On == "" && len(sp.learned.Files) > 0 {
		step.On = nemesis.OnFile + oneOf(d, sp.learned.Files...)
	}
	return step
}

// planner adds one step after the other to a schedule.
type planner struct {
	dice
	nodes    int
	election time.Duration // the timeout
	events   events
	steps    nemesis.Schedule
	free     time.Duration // when all steps so far are healed
	slow     bool          // the last one changes the members or fills the store, and needs the cluster for itself
}

// hold draws the length of a fault: too short to be noticed, long enough for an election, or a large part of the load.
func (p *planner) hold(length time.Duration) time.Duration {
	switch p.IntN(5) {
	case 0, 1:
		return p.span(50*time.Millisecond, p.election/2)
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
	case last != nil && last.Target == "leader" && p.away(last) && p.events.election != nil && !byRole && p.chance(.35):
		step.At, step.On = last.At+10*time.Millisecond, oneOf(p.dice, p.events.election...)
		if step.Target == "leader" || step.Target == "follower" { // these are only known after the election
			step.Target = "one"
		}
	case last != nil && way < 4 && p.single(last.Target) && p.single(step.Target) && !byRole && !last.Does(history.MovesLeader):
		p.strikeAgain(last, &step)
	case last != nil && way < 6:
		step.At = p.span(last.At, last.At+last.For)
	default:
		if len(steps) > 0 {
			step.At += p.span(200*time.Millisecond, history.Tempo(p.election)*3/2)
		}
		if p.events.steady != nil && p.chance(.2) {
			step.On = oneOf(p.dice, p.events.steady...)
		}
	}
	step.For = min(step.For, end-step.At)
	if steps = append(steps, step); steps.Sorted().Check() != nil || p.crowded(steps) {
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
		if taken += p.size(s.Target); i < len(steps)-1 && s.Fault == "crash-loop" {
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

// strikeAgain aims two steps at the same member, the second while it recovers from the first.
func (p *planner) strikeAgain(first, second *nemesis.Step) {
	if slices.Contains(nemesis.Targets, first.Target) {
		first.Target = nemesis.Target(fmt.Sprint("n", 1+p.IntN(p.nodes)))
	}
	second.Target = first.Target
	var expected []string // waiting for an event that doesn't come would hold up the later faults
	if first.Does(history.Kills) {
		expected = p.events.restart
	}
	if p.away(first) {
		expected = slices.Concat(expected, p.events.catchUp)
	}
	if len(expected) > 0 && p.chance(.6) {
		second.On = oneOf(p.dice, expected...)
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
