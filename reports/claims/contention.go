package claims

import (
	"cmp"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/reports/latency"
)

// Contention is how the machine's CPU time was divided, in shares from 0 to 1. The zero value means that it isn't known.
type Contention struct {
	Own    float64 // the store and Whitewater, on average
	Others float64 // other programs and other virtual machines, at their peak
}

// allowForMachine makes a verdict inconclusive that a busy machine or a late load generator may have caused. Both can only make a store
// look slower, so a verdict that it is fast enough stands.
func (j *Judged) allowForMachine(f Facts) {
	switch {
	case j.Verdict == Inconclusive:
	case f.Untrusted != "" && j.latency() && (j.looksSlow(f.Recording) || !f.Recording.Open):
		// A closed loop that is held up puts less load on the store, which may then look faster.
		j.Verdict, j.Why, j.Longer = Inconclusive, "the numbers cannot be trusted: "+f.Untrusted, 0
	case f.Busy != "" && j.Verdict == Missed && j.tooSlow(f.Recording) && j.mayHoldIfIdle(f):
		j.Verdict, j.Why, j.Longer, j.Busy = Inconclusive, "the machine was busy: "+f.Busy, 0, true
	}
}

const (
	// wakeUps is how often a request is assumed to wait for a CPU on its way through a cluster.
	wakeUps = 10
	// timeSlice stands for one such wait in a closed loop, which doesn't measure how late it wakes up.
	timeSlice = 4 * time.Millisecond
	// sharedResources allows for the caches and disks that other programs use, too.
	sharedResources = 1.2
)

// mayHoldIfIdle reports whether a missed claim might have been met with the CPU time that other programs took. Under processor sharing,
// throughput is proportional to the available capacity, and a time is inversely proportional to the spare capacity.
func (j *Judged) mayHoldIfIdle(f Facts) bool {
	c := f.Contention
	switch {
	case strings.HasPrefix(j.Metric.Name, "failover.") && f.Recording.Open:
		// An election among running members consists of timeouts and a few messages, and needs little CPU time.
		return j.Holds((j.Lo - wakeUps*float64(f.Recording.Slips.Max())) / clearMargin)
	case c.Others == 0 || c.Others >= .5 || f.Untrusted != "":
		return true
	case j.Metric.Unit == Rate:
		return j.Holds(0) || j.Holds(j.Value*sharedResources/(1-c.Others))
	case j.Metric.Unit != Duration || j.Unit == Elections || c.Own+c.Others >= 1 || !j.Holds(0):
		return true
	}
	took, waited := j.Value, wakeUps*float64(j.schedulingDelay(f.Recording))
	if j.Confidence == 1 {
		took = j.Lo
	}
	if j.Unit == Ratio {
		waited /= j.baseValue
	}
	slowdown := sharedResources * (1 - c.Own) / (1 - c.Own - c.Others)
	return j.Holds((took - waited) / slowdown)
}

// schedulingDelay estimates how long a thread waited for a CPU, by how late the load generator woke up.
func (j *Judged) schedulingDelay(r *latency.Recording) time.Duration {
	if !r.Open {
		return timeSlice
	}
	// A request is slow if any of its wake-ups is, so their percentile lies further out than that of the claim.
	return r.Slips.Quantile(1 - (1-cmp.Or(j.Metric.Quantile, 1))/wakeUps)
}
