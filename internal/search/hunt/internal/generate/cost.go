package generate

import (
	"cmp"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/workloads"
)

// runCost estimates what any run of the search costs, in seconds. In real time, that is mostly waiting.
func (s *Search) runCost(scenario *scenarios.Scenario) float64 {
	const toStartAndEnd = 5
	if s.opts.Simulated {
		return simulatedCost(scenario)
	}
	return toStartAndEnd + scenario.Load.Duration.Seconds()
}

func simulatedCost(s *scenarios.Scenario) float64 {
	const ofProgram = 1
	if len(s.Load.Program) > 0 {
		return ofProgram
	}
	if s.Faults.HasStorm() { // drawing its steps would take longer than all else
		return (&draft{Scenario: *s}).cost()
	}
	return draftOf(s).cost()
}

// costWithBuilds is that of a draft with the builds that it needs. The longer a hunt has gone on, the less a build matters.
func (s *Search) costWithBuilds(d *draft) float64 {
	const compiling, halvedAfter = 60.0, 20
	unbuilt := slices.ContainsFunc(d.steps, func(step nemesis.Step) bool {
		return nemesis.Schedule{step}.Needs(nemesis.Releases, nemesis.Snapshots) && !slices.Contains(s.state.Situations, step.Fault)
	})
	cost := d.cost()
	if cost > d.forced { // a mutator may have made it cheaper since
		cost -= d.forced
	}
	if unbuilt {
		cost += compiling * halvedAfter / float64(halvedAfter+s.state.Begun)
	}
	return cost
}

// cost estimates the CPU time of a run. Only the ratios matter, but the numbers are about the seconds of a simulated etcd. A measurement
// would make the choice of scenarios depend on the machine.
func (s *draft) cost() float64 {
	const start, perMemberSecond, perHeartbeat, perWork = .5, .008, .0017, .0004
	length, heartbeat := s.Load.Duration, cmp.Or(s.Target.Heartbeat, 100*time.Millisecond)
	if s.steps.Needs(nemesis.Upkeep, nemesis.Files) { // changes of the members go into overtime
		length += 5 * time.Second
	}
	if s.Faults.Storm.Trials { // most of their time is spent waiting for progress
		length *= 3
	}
	idle := (perMemberSecond + perHeartbeat/heartbeat.Seconds()) * length.Seconds() * float64(s.Target.Nodes)
	return start + idle + perWork*(s.work()*(1+float64(s.Load.Keys.ValSize)/2048)+s.closedWork())
}

// closedWork estimates the work for the clients that wait for locks or leases, which the rate of the load doesn't include.
func (s *draft) closedWork() (work float64) {
	const rateOfClient = 10
	l := &s.Load
	for _, name := range l.Workloads {
		if w, err := workloads.Find(name); err == nil && w.Closed {
			work += rateOfClient * float64(l.Clients.For(s.Target.Nodes)/len(l.Workloads)*s.Target.Nodes) * l.Duration.Seconds()
		}
	}
	return work
}
