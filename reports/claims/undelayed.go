package claims

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/delay"
	"github.com/whitewater-kv/whitewater/reports/latency"
)

// This file estimates what a metric would have been at best if the machine had caused no delay.

// DelayedShare returns the share of a figure, from 0 to 1, that the machine and the load generator may have caused. For a rate, that is the
// share of the true rate that is missing. It returns false if the figure wasn't measured.
func DelayedShare(c Claim, f Facts) (share float64, measured bool) {
	f = c.narrow(f)
	j := c.measure(f)
	switch {
	case math.IsNaN(j.Value) || math.IsInf(j.Value, 0):
		return 0, false
	case j.Value == 0 && j.Unit != Rate:
		return 0, true
	case j.Unit == Share: // a delay can make requests time out, and an outage last longer
		share = j.lostShare(f) + float64(j.stalledTimeouts(f))/float64(max(1, j.due(f.Recording)))/j.Value
	case j.Unit == Rate:
		share = 1 - j.Value/j.undelayed(f)
	default:
		share = 1 - min(j.undelayed(f), j.Value-float64(j.lateness(f)))/j.Value
	}
	return min(max(share, 0), 1), !math.IsNaN(share)
}

// undelayed returns the best value that the claim's metric might have had. It is the measured value if no delay affects the metric.
func (j *Judged) undelayed(f Facts) float64 {
	m := j.Metric
	timing := slices.IndexFunc(faultTimings, func(t faultTiming) bool { return strings.HasPrefix(m.Name, t.name+".") })
	switch {
	case m.Counted || m.Unit != Duration && m.Unit != Rate:
		return j.Value
	case m.Unit == Rate:
		return j.undelayedRate(f)
	case timing >= 0:
		t := faultTimings[timing]
		value, _ := t.statistic(m, t.trials(f), func(r Recovery) float64 { return undelayedEvent(f, r.From, r.lower()) })
		return value
	case m.Timeless && !m.WholeRun:
		return j.undelayedGap(f)
	case !m.PerOp || m.Name == "stddev": // nothing says in which seconds the slow ones were
		r := f.Recording
		d, value := f.Delays.During(r.Start, r.Start+r.Length), time.Duration(j.Value)
		if m.Name == "members.cpu_per_op" { // waiting takes no CPU time
			return j.Value / (1 + (sharedResources-1)*min(1, d.Share(d.Others)))
		}
		if m.Quantile == 0 && !m.PerOp { // a mean
			return j.Value * (1 - d.Share(d.Requests))
		}
		if m.Name == "stddev" { // a pause only delays the requests that meet it
			d.LongestLate = time.Duration(float64(d.LongestLate) * math.Sqrt(d.Share(max(d.Late, d.LongestLate))))
		}
		added := d.Of(delay.Request{Latency: value, Quantile: j.quantile(), Slower: 1 - j.quantile(), Rate: r.Offered})
		return max(0, float64(value-added))
	case m.Name == "mean":
		return meanOf(j.undelayedLatencies(f))
	}
	// Without its delay, a rejected operation still wouldn't have been served in time.
	return quantileOf(append(j.undelayedLatencies(f), wait{j.Value, j.rejected(f)}), j.quantile())
}

// quantile returns the quantile of the latencies that dominate the claim's metric.
func (j *Judged) quantile() float64 {
	if j.Metric.Name == "mean" {
		return .75
	}
	return cmp.Or(j.Metric.Quantile, 1)
}

// undelayedEvent shortens a time such as a recovery by the time for which a member or Whitewater was held up during it.
func undelayedEvent(f Facts, from time.Duration, took float64) float64 {
	if math.IsInf(took, 1) {
		return took
	}
	return max(0, took-float64(f.Delays.During(from, from+time.Duration(took)).Member))
}

func (j *Judged) undelayedGap(f Facts) (longest float64) {
	if f.Gaps == nil {
		return j.Value
	}
	for _, gap := range f.Gaps(j.Claim) {
		longest = max(longest, undelayedEvent(f, gap.From, gap.lower()))
	}
	if j.Unit == Elections {
		return longest / float64(f.ElectionTimeout)
	}
	return longest
}

// undelayedLatencies returns the claim's latencies, each without what the machine may have added in its second.
func (j *Judged) undelayedLatencies(f Facts) (undelayed []wait) {
	r := f.Recording
	s, at := latencies(r, j.filter(), false), places(r, j.Phase)
	numbers := slices.Sorted(maps.Keys(at))
	step := time.Duration(max(1, r.Step)) * time.Second
	queued := queuedByMachine(f, numbers, s)
	for i, number := range numbers {
		due := r.Start + time.Duration(number)*time.Second
		brief := f.Delays.During(due-drainTime, due+step+drainTime)
		waits := s[i : i+1].waits()
		all, slower := sortWaits(waits), int64(0)
		for _, w := range slices.Backward(waits) {
			took, d := time.Duration(w.ns), brief
			if took > drainTime {
				d = f.Delays.During(due-drainTime, due+step+took)
			}
			rank := float64(slower+w.count/2) / float64(all)
			added := d.Of(delay.Request{Latency: took, Quantile: j.quantile(), Slower: rank * d.Share(step), Rate: r.Offered})
			slower += w.count
			// The waits that made the queue grow in this second are among those that were added.
			excused := max(queued[i]+added, queued[i+1])
			undelayed = append(undelayed, wait{float64(max(0, took-excused)), w.count})
		}
	}
	return undelayed
}

// drainTime is how long a stall may still delay new requests without leaving a standing queue.
const drainTime = 250 * time.Millisecond

// queuedByMachine returns for the start of each second, and for the end of the last, how long a request may have queued behind work that the
// machine had held up earlier. Even the fastest request of a second waits in a standing queue, so that one shows its length (Nichols and
// Jacobson 2012, "Controlling Queue Delay").
func queuedByMachine(f Facts, numbers []int, s sample) []time.Duration {
	r, queued := f.Recording, make([]time.Duration, len(numbers)+1)
	if !r.Open { // a closed loop has no backlog
		return queued
	}
	fastest, unqueued := make([]time.Duration, len(numbers)), time.Duration(math.MaxInt64)
	for i, second := range s {
		if fastest[i] = second.fastest(); fastest[i] > 0 {
			unqueued = min(unqueued, fastest[i])
		}
	}
	if r.Flow(latency.All, latency.All).Growing() { // the queue may be older than the load
		unqueued = 0
	}
	// The machine is only blamed for as much of the queue's growth as it has delayed the store at that time.
	var standing, carried, since time.Duration
	for i, number := range numbers {
		from := r.Start + time.Duration(number)*time.Second
		if fastest[i] > 0 { // timeouts don't show how long a queue is
			growth := max(0, fastest[i]-unqueued-standing)
			standing = fastest[i] - unqueued
			carried, since = min(standing, carried+min(growth, f.Delays.During(since, from+time.Second).Member)), from
		}
		queued[i+1] = carried
	}
	return queued
}

// fastest returns the latency of the second's fastest successful operation, or 0 if there is none.
func (s second) fastest() (least time.Duration) {
	succeeded := slices.DeleteFunc(slices.Clone(s.measured), func(slice *latency.Slice) bool { return slice.Outcome != history.OK })
	latency.Buckets(succeeded, latency.Due, func(ns, _ int64) { least = min(cmp.Or(least, math.MaxInt64), time.Duration(ns)) })
	return least
}

// undelayedRate returns the highest rate that the store might have reached.
func (j *Judged) undelayedRate(f Facts) float64 {
	r := f.Recording
	if !r.Open {
		return j.Value / max(0, 1-sharedResources*j.lostShare(f))
	}
	// A store that could serve the load on an idle machine falls behind by no more than the share of its time that it loses.
	flow := r.Flow(j.Op, j.Phase)
	regained := 0.0
	for i, number := range flow.Seconds {
		from := r.Start + time.Duration(number)*time.Second
		d := f.Delays.During(from, from+time.Second)
		answers := min(max(0, flow.Due[i]-flow.Answered[i]-flow.Errors[i]), flow.Due[i]*sharedResources*d.Share(d.Member))
		flow.Answered[i] += answers
		regained += answers
	}
	if regained == 0 {
		return j.Value
	}
	if j.Metric.Name != "sustained" {
		return j.Value*(1+paceTolerance) + regained/float64(len(flow.Seconds))
	}
	if short, fellBehind := j.shortfall(flow); fellBehind {
		return max(j.Value, short.Rate())
	}
	return j.offered(f, flow) * (1 + paceTolerance)
}

// sharedResources allows for the caches and the hardware threads that other programs use, too. No wait shows that.
const sharedResources = 1.2

// lostShare returns the share of its capacity that the run lost to the machine in the claim's phase.
func (j *Judged) lostShare(f Facts) float64 {
	r := f.Recording
	var lost, all time.Duration
	for seconds := r.Seconds(j.Phase, false); len(seconds) > 0; {
		n := 1
		for n < len(seconds) && seconds[n] == seconds[0]+n {
			n++
		}
		from := time.Duration(seconds[0]) * time.Second
		d := f.Delays.During(r.Start+from, r.Start+min(r.Length, from+time.Duration(n)*time.Second))
		lost, all, seconds = lost+d.Capacity, all+d.Span, seconds[n:]
	}
	return float64(lost) / float64(max(1, all))
}
