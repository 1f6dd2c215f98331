package hunt

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/internal/units"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/workloads"
)

// crowd is the opposite of an ordinary scenario. It sends many kinds of requests while members go through their rare activities, and looks for
// data races. Both sides of a race must be in the same run, which seldom happens if each run has only a few features.
func (sp *Space) crowd(d dice, s *scenarios.Scenario, election time.Duration) {
	if !sp.simulated || s.Target.Nodes < 3 || !sp.has("partition") {
		return
	}
	if sp.Etcd { // the run's length goes with this time
		election = min(election, 500*time.Millisecond)
		s.Target.Heartbeat, s.Target.Election = election/5, election
	}
	if sp.Etcd && scenarios.Minor(sp.version) >= 6 && d.chance(.4) { // checkpoints of leases need both of these, which chance seldom brings together
		s.Target.Variables = lowLimits[0]
		sp.prefer(s, map[string]string{"feature-gates": "LeaseCheckpoint=true"})
	}
	chosen := sp.variedWorkloads(d)
	l := &s.Load
	sendEverything(d, l, chosen...)
	s.Target.Nodes, s.Timing.Races = sp.atMost(s, 3), true
	l.Clients, l.Rate = units.Count{N: len(chosen) * 2 * s.Target.Nodes}, 100
	l.Hold = max(l.Hold, 200*time.Millisecond) // or the clients of locks would send most of the requests
	behind := sp.fallBehind(d, s, election)
	l.Timeout = oneOf(d, 200*time.Millisecond, election) // clients that wait for a member can't send it anything else
	schedule(s, sp.rareActivities(d, s, behind, election)...)
}

// rareActivities returns the faults of a crowded scenario. behind is one after which a member needs a snapshot.
func (sp *Space) rareActivities(d dice, s *scenarios.Scenario, behind nemesis.Step, election time.Duration) nemesis.Schedule {
	routine := []nemesis.Step{{Fault: "defrag", Target: "all"}, {Fault: "compact"}, {Fault: "move-leader"}}
	routine = some(d, routine, len(routine))
	if sp.Etcd && sp.has("lose") {
		// This is quicker, and surer than a partition, whose messages may arrive afterwards. The second snapshot comes from the next leader.
		s.Target.SnapshotCount, behind = 5, nemesis.Step{Fault: "lose", Shape: "appends", Target: "follower", For: 500 * time.Millisecond}
		routine = append(routine, behind)
	}
	var p sequel
	for _, step := range slices.Concat([]nemesis.Step{behind}, routine, []nemesis.Step{{Fault: "stop", Target: "leader"}}) {
		if step.For = cmp.Or(step.For, 100*time.Millisecond); sp.has(step.Fault) {
			p.at += d.span(election/2, election)
			p.then(step)
		}
	}
	return p.steps
}

// variedWorkloads draws one workload with many optional operations, one with watches, one whose clients hold leases, and any other.
func (sp *Space) variedWorkloads(d dice) (chosen []workloads.Workload) {
	left := some(d, sp.Workloads, len(sp.Workloads))
	for _, fits := range []func(workloads.Workload) bool{
		func(w workloads.Workload) bool { return w.Name == workloads.API.Name },
		func(w workloads.Workload) bool { return w.Watches != nil },
		func(w workloads.Workload) bool { return w.Closed },
		func(workloads.Workload) bool { return true },
	} {
		if i := slices.IndexFunc(left, fits); i >= 0 {
			chosen = append(chosen, left[i])
			left = slices.Delete(left, i, i+1)
		}
	}
	return chosen
}

// sendEverything gives a load all operations of some workloads, and most of the optional ones. Rare operations come as often as common ones.
func sendEverything(d dice, l *scenarios.Load, of ...workloads.Workload) {
	l.Workloads, l.Mix, l.Mixes, l.Keys.ValSize = nil, map[string]int{}, nil, 0
	for _, w := range of {
		l.Workloads = append(l.Workloads, w.Name)
		for _, operation := range slices.Sorted(maps.Keys(w.Params.Mix)) {
			if w.Params.Mix[operation] > 0 || d.chance(.75) {
				l.Mix[operation] = oneOf(d, 10, 10, 30)
			}
		}
	}
}
