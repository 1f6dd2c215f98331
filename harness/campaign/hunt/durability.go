package hunt

import (
	"maps"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/units"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/workloads"
)

// These lives test what a member's files are worth after a crash or an error.

// quietPowerLoss has a member catch up while there are no requests, and cuts its power when they begin again. Under load, the sync of the
// next write would make up for any that the member has left out.
func (sp *Space) quietPowerLoss(d dice, s *scenarios.Scenario, election time.Duration) {
	if s.Target.Nodes < 3 || !sp.has("partition") || !sp.has("power-loss") || !sp.writing(s) {
		return
	}
	away := sp.fallBehind(d, s, election)
	sp.prefer(s, map[string]string{"auto-compaction-retention": "0", "pre-vote": "true"}) // compactions and elections write, too
	// Requests only begin once the member has lost its leader. Earlier ones would wait in its links, and be written when it is back.
	first, busy := away.At+4*election, 1500*time.Millisecond
	away.For += 4*election + time.Second
	cut := nemesis.Step{Fault: "power-loss", Target: away.Target, At: away.At + away.For + time.Second + 2*election, For: 100 * time.Millisecond}
	schedule(s, away, cut)
	s.Load.Rate = 80
	s.Load.Stages = slices.Concat(pause(first, s.Load.Rate), []scenarios.Stage{{For: busy, Rate: s.Load.Rate}}, pause(cut.At+cut.For-first-busy, s.Load.Rate))
}

// lostRename has members replace files, go on writing, and then lose power on a file system that promises no more than POSIX does. Only
// etcd gets this, because it is written for such file systems. Other stores may rely on what the common ones add.
func (sp *Space) lostRename(d dice, s *scenarios.Scenario, election time.Duration) {
	if !sp.Etcd || !sp.has("power-loss") || !sp.has("defrag") || !sp.writing(s) {
		return
	}
	s.Target.SnapshotCount, s.Load.Keys.ValSize = oneOf(d, 5, 20), 1<<10
	first := nemesis.Step{Fault: "defrag", Target: "n1", At: d.span(election, 2*election), For: 100 * time.Millisecond}
	if s.Target.Nodes >= 3 && sp.has("partition") && d.chance(.3) {
		first = sp.fallBehind(d, s, election)
	}
	at := first.At + first.For + d.span(time.Second, 2*time.Second)
	schedule(s, first, nemesis.Step{Fault: "power-loss", Target: "all", Shape: nemesis.LostRename, At: at, For: 100 * time.Millisecond})
}

// tornWrites cuts the power several times while members write values of many sectors, of which only some survive.
func (sp *Space) tornWrites(d dice, s *scenarios.Scenario, election time.Duration) {
	if !sp.has("power-loss") || !sp.writing(s) {
		return
	}
	s.Target.Nodes, s.Load.Keys.ValSize = sp.atMost(s, oneOf(d, 1, 3)), oneOf[units.Size](d, 1<<10, 3<<10, 9<<10)
	var steps []nemesis.Step
	for at := d.span(election, 2*election); len(steps) < 3; at += d.span(3*election, 4*election) {
		steps = append(steps, nemesis.Step{Fault: "power-loss", Target: "all", Shape: "torn", At: at, For: 50 * time.Millisecond})
	}
	schedule(s, steps...)
}

// sweep returns a life in which a fault strikes one member at each kind of its file operations. A member that is alone can't get back from
// others what it has lost, and one of three also receives snapshots.
func sweep(step nemesis.Step, nodes int) func(*Space, dice, *scenarios.Scenario, time.Duration) {
	return func(sp *Space, d dice, s *scenarios.Scenario, election time.Duration) {
		t, l, drawn, step := &s.Target, &s.Load, s.Load, step
		if !sp.simulated || !sp.has(step.Fault) || !sp.has("power-loss") || !sp.writing(s) { // every sweep also cuts the power
			return
		}
		// Other workloads have other things to lose. Clients that must hold a lease hardly get anything done between the crashes.
		if d.chance(.6) && !sp.runs(drawn, func(w workloads.Workload) bool { return w.Closed }) {
			l.Workloads = union(l.Workloads, drawn.Workloads)
			maps.Copy(l.Mix, drawn.Mix)
		}
		if t.Nodes, t.Vary = sp.atMost(s, nodes), true; sp.Etcd {
			t.Heartbeat, t.Election, t.SnapshotCount, t.Variables = 40*time.Millisecond, 200*time.Millisecond, oneOf(d, 5, 5, 20), lowLimits[0]
		}
		tempo := history.Tempo(election)
		step.Target, step.At, step.For = "n1", tempo, d.span(20*tempo, 30*tempo)
		if t.Nodes > 1 {
			step.For /= 2
		}
		schedule(s, step)
		l.Rate, l.Clients, l.Timeout, l.Keys.ValSize = 2*leastRate, units.Count{N: 4 * len(l.Workloads)}, tempo/2, oneOf[units.Size](d, 1<<10, 2<<10)
	}
}

// The faults of sweeps.
var eachError, eachCrash = nemesis.Step{Fault: "disk", Shape: nemesis.EachError}, nemesis.Step{Fault: "power-loss", Shape: nemesis.EachCall}

// cleanupEvery is how often etcd removes old segments and snapshots.
const cleanupEvery = 30 * time.Second

// afterCleanup has members keep as few old files as they can. Requests end, the members remove what they no longer need, and then they crash.
// What has taken the place of those files must be saved by then, without the help of a later write.
func (sp *Space) afterCleanup(d dice, s *scenarios.Scenario, _ time.Duration) {
	crash := nemesis.Step{Fault: "kill"}
	if d.chance(.25) { // a plain power loss would bring all removed files back
		crash = nemesis.Step{Fault: "power-loss", Shape: "torn"}
	}
	if !sp.Etcd || !sp.simulated || !sp.has(crash.Fault) || !sp.writing(s) {
		return
	}
	t, l := &s.Target, &s.Load
	t.Nodes, t.Vary, t.SnapshotCount, t.Variables = sp.atMost(s, 3), false, 1, lowLimits[0]
	t.Heartbeat, t.Election = 200*time.Millisecond, time.Second
	sp.prefer(s, map[string]string{"max-wals": "1", "max-snapshots": "1"})
	busy := d.span(time.Second, 2*time.Second)
	crash.Target, crash.At, crash.For = "all", busy+cleanupEvery, 100*time.Millisecond
	schedule(s, crash)
	l.Rate, l.Keys.ValSize, l.Timeout = leastRate, 17<<10, 2*time.Second
	l.Stages = append([]scenarios.Stage{{For: busy, Rate: l.Rate}}, pause(cleanupEvery+t.Election, l.Rate)...)
}

// prefer gives a simulated etcd some flags, unless the user has set them.
func (sp *Space) prefer(s *scenarios.Scenario, flags map[string]string) {
	if sp.Etcd && sp.simulated {
		maps.Copy(flags, s.Target.Args)
		s.Target.Args = flags
	}
}
