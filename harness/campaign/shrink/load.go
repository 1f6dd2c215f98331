package shrink

import (
	"maps"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/internal/text/units"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/workloads"
)

// candidate is a run that may show the violation.
type candidate struct {
	scenario scenarios.Scenario
	steps    nemesis.Schedule
}

// reduction makes a candidate smaller in one way, and reports whether it could.
type reduction func(*candidate) bool

// withoutRaces ends the search for data races, whose pauses most other violations don't need.
func (c *candidate) withoutRaces() bool {
	had := c.scenario.Timing.Races
	c.scenario.Timing.Races, c.scenario.Timing.Holds = false, nil
	return had
}

// withoutHolds returns reductions that each leave out one hold, beginning with the last.
func withoutHolds(holds []scenarios.Hold) (all []reduction) {
	for _, hold := range slices.Backward(holds) {
		all = append(all, func(c *candidate) bool {
			had := c.scenario.Timing.Holds
			c.scenario.Timing.Holds = slices.DeleteFunc(slices.Clone(had), func(h scenarios.Hold) bool { return h == hold })
			return len(c.scenario.Timing.Holds) < len(had)
		})
	}
	return all
}

// reductionsOf returns those of a load. The ones that save the most time come first, after those that say the most about the cause:
// a small load may miss the violation by chance.
func reductionsOf(l scenarios.Load) []reduction {
	if len(l.Requests) > 0 { // none of them changes what a list sends
		return nil
	}
	unusual := workloads.Unusual(l.Workloads, l.Mix)
	usual := slices.DeleteFunc(slices.Sorted(maps.Keys(l.Mix)), func(name string) bool { return slices.Contains(unusual, name) })
	return slices.Concat(withoutWorkloads(l), withoutOperations(unusual), ofSize, withoutOperations(usual))
}

var ofSize = []reduction{
	(*candidate).steady,
	func(c *candidate) bool { return c.cut(c.scenario.Load.Duration / 2) },
	(*candidate).beginSooner,
	func(c *candidate) bool { return halve(&c.scenario.Load.Rate, 10) },
	func(c *candidate) bool {
		l := &c.scenario.Load
		l.Clients = units.Count{N: l.Clients.For(c.scenario.Target.Nodes)}
		return halve(&l.Clients.N, max(2, len(l.Workloads)))
	},
	func(c *candidate) bool {
		had := c.scenario.Load.Warmup > 0
		c.scenario.Load.Warmup = 0
		return had
	},
	func(c *candidate) bool { return c.cut(c.scenario.Load.Duration - time.Second) },
}

func halve[T ~int | ~float64](value *T, least T) bool {
	half := max(least, T(int(*value/2)))
	if half >= *value {
		return false
	}
	*value = half
	return true
}

// cut ends the load earlier, and with it the faults that last longer.
func (c *candidate) cut(length time.Duration) bool {
	length = length.Truncate(100 * time.Millisecond)
	if length < time.Second || slices.ContainsFunc(c.steps, func(s nemesis.Step) bool { return s.At >= length }) {
		return false
	}
	c.scenario.Load.Duration = length
	for i := range c.steps {
		c.steps[i].For = min(c.steps[i].For, length-c.steps[i].At)
	}
	return true
}

// beginSooner leaves out half of the time before the first fault.
func (c *candidate) beginSooner() bool {
	if len(c.steps) == 0 {
		return false
	}
	saved := (c.steps.Sorted()[0].At / 2).Truncate(time.Second)
	c.scenario.Load.Duration -= saved
	for i := range c.steps {
		c.steps[i].At -= saved
	}
	return saved > 0
}

// settled returns the candidate's scenario with its steps as the only faults, so that the file alone is the run.
func (c *candidate) settled() *scenarios.Scenario {
	s := c.scenario
	s.Load, s.Faults.Random, s.Faults.At, s.Faults.Storm = within(s.Load), nil, nil, scenarios.Storm{}
	for _, step := range c.steps {
		if step.Fault == "stop" && step.KeepsLoad && step.Shape == "" { // in a scenario, that would mean a graceful one
			step.Shape = "brief"
		}
		if !step.Beside && step.At+step.For <= s.Load.Duration {
			s.Faults.At = append(s.Faults.At, harness.StepOf(step))
		}
	}
	return &s
}
