package reduce

import (
	"maps"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/internal/text/units"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/workloads"
)

// removeHolds ends the search for data races, whose pauses most other violations don't need, or else removes single holds.
func (r *Reducer) removeHolds() {
	r.tryEdit(func(c *Case) bool {
		had := c.Timing.Races
		c.Timing.Races, c.Timing.Holds = false, nil
		return had
	})
	for _, hold := range slices.Backward(r.Best.Timing.Holds) {
		r.tryEdit(func(c *Case) bool {
			c.Timing.Holds = slices.DeleteFunc(slices.Clone(c.Timing.Holds), func(h scenarios.Hold) bool { return h == hold })
			return true
		})
	}
}

// lightenLoad applies each edit of the load again and again, until the failure disappears. The edits that say the most about the cause
// come first, because a small load may pass by chance. Those that save the most time follow.
func (r *Reducer) lightenLoad() {
	l := r.Best.Load
	unusual := workloads.Unusual(l.Workloads, l.Mix)
	usual := slices.DeleteFunc(slices.Sorted(maps.Keys(l.Mix)), func(name string) bool { return slices.Contains(unusual, name) })
	for _, change := range slices.Concat(withoutWorkloads(l), withoutOperations(unusual), sizeEdits, withoutOperations(usual)) {
		for r.tryEdit(change) {
		}
	}
}

var sizeEdits = []edit{
	(*Case).makeSteady,
	func(c *Case) bool { return c.cutLoad(c.Load.Duration / 2) },
	(*Case).startSooner,
	func(c *Case) bool { return halve(&c.Load.Rate, 10) },
	func(c *Case) bool {
		l := &c.Load
		l.Clients = units.Count{N: l.Clients.For(c.Target.Nodes)}
		return halve(&l.Clients.N, max(2, len(l.Workloads)))
	},
	func(c *Case) bool {
		had := c.Load.Warmup > 0
		c.Load.Warmup = 0
		return had
	},
	func(c *Case) bool { return c.cutLoad(c.Load.Duration - time.Second) },
}

func halve[T ~int | ~float64](value *T, floor T) bool {
	half := max(floor, T(int(*value/2)))
	if half >= *value {
		return false
	}
	*value = half
	return true
}

// cutLoad ends the load earlier, and with it the faults that last longer.
func (c *Case) cutLoad(length time.Duration) bool {
	length = length.Truncate(100 * time.Millisecond)
	if length < time.Second || slices.ContainsFunc(c.Steps, func(s nemesis.Step) bool { return s.At >= length }) {
		return false
	}
	c.Load.Duration = length
	for i := range c.Steps {
		c.Steps[i].For = min(c.Steps[i].For, length-c.Steps[i].At)
	}
	return true
}

// startSooner leaves out half of the time before the first fault.
func (c *Case) startSooner() bool {
	if len(c.Steps) == 0 {
		return false
	}
	saved := (c.Steps.Sorted()[0].At / 2).Truncate(time.Second)
	c.Load.Duration -= saved
	for i := range c.Steps {
		c.Steps[i].At -= saved
	}
	return saved > 0
}
