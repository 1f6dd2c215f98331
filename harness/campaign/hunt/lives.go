package hunt

import (
	"maps"
	"reflect"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/units"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/workloads"
)

// lives are the parts of a cluster's life that ordinary scenarios are too short or too even for. Each changes an ordinary scenario, if the
// space allows that. share is that of the scenarios that get it. The opening repeats a life more often if it has a high weight, which is for
// those that need luck to show a bug that no other scenario can.
var lives = []struct {
	share, weight float64
	change        func(sp *Space, d dice, s *scenarios.Scenario, election time.Duration)
}{
	{.04, 3, (*Space).outage},
	{.06, 2, (*Space).catchUp},
	{.03, 1, (*Space).duringElection},
	{.05, 3, (*Space).quietPowerLoss},
	{.04, 3, (*Space).lostRename},
	{.06, 1, (*Space).duringUpkeep},
	{.03, 1, (*Space).brokenMinority},
	{.06, 1, (*Space).oneRequest},
	{.05, 1, (*Space).tornWrites},
	{.012, 16, sweep(eachError, 1)},
	{.006, 1, sweep(eachError, 3)},
	{.006, 4, sweep(eachCrash, 1)},
	{.006, 1, sweep(eachCrash, 3)},
	{.01, 1, (*Space).fillUp},
	{.01, 4, (*Space).afterCleanup},
	{.04, 8, (*Space).crowd},
	{.02, 1, (*Space).shrinkAndGrow},
	{.015, 1, (*Space).otherRelease},
	{.01, 1, (*Space).restored},
	{.01, 1, (*Space).rest},
	{.01, 1, (*Space).largeValues},
	{.02, 1, (*Space).manyRequests},
}

// A life is known by its place in that list. These two numbers stand for none, and for one that is drawn by the shares.
const noLife, anyLife = -1, -2

// live gives a scenario a life, and returns it. That is noLife if the scenario or the space doesn't allow it, so that the faults stay the same.
func (sp *Space) live(d dice, s *scenarios.Scenario, election time.Duration, life int) int {
	if sp.onlyOtherPrograms() { // no ordinary scenario has those
		oneOf(d, sp.otherRelease, sp.restored)(d, s, election)
		return noLife
	}
	if life == anyLife {
		life = drawLife(d)
	}
	before := s.Faults.At
	if life != noLife {
		lives[life].change(sp, d, s, election)
	}
	if reflect.DeepEqual(before, s.Faults.At) {
		return noLife
	}
	return life
}

func drawLife(d dice) int {
	left := d.Float64()
	for i, life := range lives {
		if left -= life.share; left < 0 {
			return i
		}
	}
	return noLife
}

// schedule makes some steps the faults of a scenario, and has its load last a little longer. It leaves out steps that interfere with others.
func schedule(s *scenarios.Scenario, steps ...nemesis.Step) {
	var p sequel
	for _, step := range steps {
		p.add(step)
	}
	s.Faults.At, s.Target.TLS = stepsOf(p.steps), false // faults can't read encrypted messages
	s.Load.Stages = nil
	lastFor(&s.Load, p.at+2*history.Tempo(s.Target.Election))
	s.Load.Rate = min(s.Load.Rate, units.Rate(int(mostWorkWithPowerCuts/s.Load.Duration.Seconds())/s.Target.Nodes))
}

// short draws a short fault that needs nothing of the other members, and false if the space has none.
func (sp *Space) short(d dice, nodes int, election time.Duration) (nemesis.Step, bool) {
	possible := slices.DeleteFunc(slices.Clone(sp.Faults), func(f nemesis.Fault) bool {
		return f.Least > nodes || f.Needs(nemesis.Admin, nemesis.Upkeep, nemesis.Files) || needsProgram(f) || f.Name == "crash-loop"
	})
	if len(possible) == 0 {
		return nemesis.Step{}, false
	}
	fault := oneOf(d, possible...)
	step, _ := fault.Draw(d.Rand, nodes)
	if step.For = d.span(election/2, 3*election); step.Target == "all" || step.Target == "majority" { // one member is already missing
		step.Target, step.Shape = "one", ""
	}
	return sp.atOwnFile(d, step), true
}

// writing makes the first workload of a scenario one that mostly writes, if the space has one.
func (sp *Space) writing(s *scenarios.Scenario) bool {
	if !slices.ContainsFunc(sp.Workloads, func(w workloads.Workload) bool { return w.Name == workloads.Register.Name && w.Params.Mix["write"] > 0 }) {
		return false
	}
	l := &s.Load
	l.Workloads, l.Mix, l.Mixes, l.Stages = []string{workloads.Register.Name}, map[string]int{"write": 90, "read": 10}, nil, nil
	return true
}

// catchUp leaves a member so far behind that it needs a snapshot, and strikes while it gets one.
func (sp *Space) catchUp(d dice, s *scenarios.Scenario, election time.Duration) {
	again, possible := sp.short(d, s.Target.Nodes, election)
	awaited := sp.events(s.Target.Nodes).catchUp
	if !possible || s.Target.Nodes < 3 || !sp.has("partition") || len(awaited) == 0 || d.chance(.5) && !sp.writing(s) {
		return
	}
	away := sp.fallBehind(d, s, election)
	again.Target, again.At, again.On = away.Target, away.At+away.For, oneOf(d, awaited...)
	if again.On == "Snap" && sp.has("kill") { // that message is often sent during a partition, before the step waits for it
		away.Fault, away.Shape = "kill", ""
	}
	if s.Checker.PowerCuts = sp.PowerCuts && d.chance(.4); s.Checker.PowerCuts { // that check strikes at every moment
		schedule(s, away)
	} else {
		schedule(s, away, again)
	}
}

// fallBehind returns a fault after which a member needs a snapshot, and gives the scenario the settings and the load for that.
func (sp *Space) fallBehind(d dice, s *scenarios.Scenario, election time.Duration) nemesis.Step {
	if s.Target.Vary = true; sp.Etcd {
		s.Target.SnapshotCount = oneOf(d, 5, 20)
	}
	s.Load.Rate, s.Load.Timeout = max(s.Load.Rate, 80), 100*time.Millisecond
	return nemesis.Step{Fault: "partition", Shape: "isolate", Target: "n2", At: d.span(election/2, 2*election), For: time.Second + 2*election}
}

// pause returns the stages of a time without requests, after which the load has a rate again.
func pause(length time.Duration, after units.Rate) []scenarios.Stage {
	return []scenarios.Stage{{}, {For: length}, {Rate: after}}
}

// duringUpkeep has a fault strike while the cluster shrinks or grows, or while the store is full.
func (sp *Space) duringUpkeep(d dice, s *scenarios.Scenario, election time.Duration) {
	upkeep := oneOf(d, nemesis.Step{Fault: "quota"}, nemesis.Step{Fault: "remove", Target: "follower"}, nemesis.Step{Fault: "remove", Target: "minority", Shape: "voter"})
	other, possible := sp.short(d, s.Target.Nodes, election)
	if !possible || !sp.has(upkeep.Fault) || upkeep.Fault == "remove" && s.Target.Nodes < 3 {
		return
	}
	upkeep.At, upkeep.For = d.span(election, 3*election), d.span(2*election, 6*election)
	other.At = d.span(upkeep.At, upkeep.At+upkeep.For-10*time.Millisecond)
	schedule(s, upkeep, other)
}

// fillUp writes until a database reaches a small quota. From then on, writes are so rare that the healed store doesn't fill up again.
func (sp *Space) fillUp(d dice, s *scenarios.Scenario, election time.Duration) {
	const quotaFlag, filling = "quota-backend-bytes", 3 * time.Second
	if !sp.Etcd || !sp.simulated || !sp.has("quota") || s.Target.Args[quotaFlag] != "" || !sp.writing(s) {
		return
	}
	sp.prefer(s, map[string]string{quotaFlag: "1000000", "auto-compaction-retention": "0"})
	s.Target.Nodes = sp.atMost(s, 3)
	steps := []nemesis.Step{{Fault: "quota", Shape: "reached", At: 500 * time.Millisecond, For: filling}}
	if restart, possible := sp.restart(d, d.span(filling, filling+3*election)); possible {
		steps = append(steps, restart)
	}
	schedule(s, steps...)
	l := &s.Load
	l.Rate, l.Keys.Live, l.Keys.ValSize, l.Timeout = 2*leastRate, 3, 16<<10, time.Second
	l.Mixes = []scenarios.MixChange{{T: filling, Mix: map[string]int{"write": 5, "read": 95}}}
}

// duringElection pauses the leader twice, and has another fault strike at a different step of each election.
func (sp *Space) duringElection(d dice, s *scenarios.Scenario, election time.Duration) {
	awaited := sp.events(s.Target.Nodes).election
	other, possible := sp.short(d, s.Target.Nodes, election)
	if !possible || s.Target.Nodes < 3 || !sp.has("pause") || len(awaited) == 0 {
		return
	}
	away := nemesis.Step{Fault: "pause", Target: "leader", At: d.span(election, 2*election), For: 3 * election}
	var steps []nemesis.Step
	for _, event := range some(d, awaited, 2) {
		other.Target, other.At, other.On = "one", away.At+10*time.Millisecond, event
		steps = append(steps, away, other)
		away.At += away.For + other.For + 2*election
	}
	schedule(s, steps...)
}

// shrinkAndGrow removes a majority of the members, one after the other, and lets the cluster grow again after an operator's mistakes. A
// restart may follow.
func (sp *Space) shrinkAndGrow(d dice, s *scenarios.Scenario, election time.Duration) {
	if sp.Etcd && sp.has("remove") && s.Target.Nodes >= 3 {
		step := nemesis.Step{Fault: "remove", Target: "majority", Shape: nemesis.Fumbled, At: d.span(election, 3*election), For: d.span(election, 4*election)}
		steps := []nemesis.Step{step}
		if restart, possible := sp.restart(d, step.At+step.For); possible {
			steps = append(steps, restart)
		}
		schedule(s, steps...)
	}
}

// brokenMinority keeps one member away for the whole load, while other faults strike.
func (sp *Space) brokenMinority(d dice, s *scenarios.Scenario, election time.Duration) {
	if s.Target.Nodes < 3 || !sp.has("kill") {
		return
	}
	steps, at := []nemesis.Step{{Fault: "kill", Target: "n1", At: 100 * time.Millisecond}}, 3*election
	for range 3 {
		if step, possible := sp.short(d, s.Target.Nodes, election); possible {
			step.At, at = at, at+step.For+d.span(2*election, 4*election)
			steps = append(steps, step)
		}
	}
	steps[0].For = at
	schedule(s, steps...)
}

// restart draws a fault after which members start from their files, and false if the space has none.
func (sp *Space) restart(d dice, at time.Duration) (nemesis.Step, bool) {
	step := nemesis.Step{Fault: oneOf(d, "kill", "kill", "stop"), Target: oneOf[nemesis.Target](d, "one", "leader", "all"), At: at, For: 200 * time.Millisecond}
	return step, sp.has(step.Fault)
}

// oneRequest sends a single kind of operation until members restart. Other requests would make up for what that one fails to store.
func (sp *Space) oneRequest(d dice, s *scenarios.Scenario, election time.Duration) {
	tempo := history.Tempo(election)
	w, from := oneOf(d, sp.Workloads...), d.span(tempo, 2*tempo)
	step, possible := sp.restart(d, from+d.span(tempo/2, 2*tempo))
	if !possible || w.Closed || len(w.Params.Mix) == 0 {
		return
	}
	l := &s.Load
	l.Workloads, l.Mix = []string{w.Name}, mix(d, []workloads.Workload{w})
	only := oneOf(d, slices.Sorted(maps.Keys(l.Mix))...)
	l.Mixes = []scenarios.MixChange{{T: from, Mix: map[string]int{only: 1}}, {T: step.At + tempo/2, Mix: l.Mix}}
	schedule(s, step)
}

// manyRequests sends a single member every operation of one workload, many times over. Most wrong answers need a rare combination of requests
// rather than a cluster, and a single member answers several times as many in the same CPU time.
func (sp *Space) manyRequests(d dice, s *scenarios.Scenario, election time.Duration) {
	var weighted []workloads.Workload
	for _, w := range sp.Workloads {
		if !w.Closed { // there are combinations for each pair of operations
			weighted = append(weighted, slices.Repeat([]workloads.Workload{w}, len(w.Params.Mix)*len(w.Params.Mix))...)
		}
	}
	step, possible := sp.restart(d, 3*history.Tempo(election))
	if !possible || len(weighted) == 0 || sp.Nodes > 1 {
		return
	}
	if s.Target.Nodes = 1; sp.Etcd {
		s.Target.SnapshotCount = 100
	}
	schedule(s, step)
	l := &s.Load
	sendEverything(d, l, oneOf(d, weighted...))
	l.Rate, l.Clients, l.Timeout = units.Rate(int(manyOperations/l.Duration.Seconds())), units.Count{N: 12}, time.Second
}

const manyOperations = 2000

// rest has minutes without requests, in which a store's long timers run out. A restart may come right after them.
func (sp *Space) rest(d dice, s *scenarios.Scenario, election time.Duration) {
	if sp.Etcd { // idle members cost as much as they send heartbeats
		election = 4 * time.Second
	}
	busy, idle := 3*history.Tempo(election), time.Duration(d.scale(60, 330))*time.Second
	step, possible := sp.restart(d, busy+idle-time.Second)
	if !possible || !sp.simulated || sp.runs(s.Load, func(w workloads.Workload) bool { return w.Closed }) {
		return
	}
	if sp.Etcd {
		s.Target.Heartbeat, s.Target.Election = election/5, election
	}
	l := &s.Load
	l.Rate, l.Duration, l.Mixes = leastRate, 2*busy+idle, nil
	l.Stages = append([]scenarios.Stage{{For: busy, Rate: l.Rate}}, pause(idle, l.Rate)...)
	s.Faults.At = some(d, []scenarios.Step{harness.StepOf(step)}, oneOf(d, 0, 1, 1))
}

// largeValues writes enough to fill a segment of a log, and to make a database grow several times. One member keeps that affordable.
func (sp *Space) largeValues(d dice, s *scenarios.Scenario, _ time.Duration) {
	step, possible := sp.restart(d, d.span(4*time.Second, 5*time.Second))
	if !possible || !sp.Etcd || sp.Nodes > 1 || !sp.writing(s) {
		return
	}
	s.Target.Nodes, s.Target.SnapshotCount, s.Target.Assertions, s.Target.Front, s.Target.Variables = 1, 5, false, "", nil
	s.Load.Keys.ValSize, s.Load.Keys.Live, s.Load.Rate, s.Load.Clients = largeValue, 8, leastRate, units.Count{N: 4}
	schedule(s, step)
}

const largeValue = 900 << 10
