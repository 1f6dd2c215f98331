package delay

import (
	"cmp"
	"sort"
	"time"
)

// Delay is what the machine took from a run within a span of time. It leaves out what the run's own processes took from each other.
type Delay struct {
	Span time.Duration

	// The following are parts of Span, and each includes Stalled.

	// Stalled is the time in which the disk or Whitewater stood still.
	Stalled time.Duration
	// Member is the time for which the slowest member was held up.
	Member time.Duration
	// Capacity is the time in which the run could have done more work.
	Capacity time.Duration
	// Requests is the time for which a request may have been held up if it lasted for the whole span. It includes the queues that waits cause.
	Requests time.Duration

	// MemberPeak is the share of the worst interval for which a member was held up.
	MemberPeak float64
	// Waited is the sum of all threads' waits for a CPU.
	Waited time.Duration
	// Wakeup is the mean wait for a CPU in the worst interval.
	Wakeup time.Duration
	// LongestSync and LongestLate are the longest times for which the disk and Whitewater stood still.
	LongestSync, LongestLate time.Duration
	// Others is the CPU time of other programs, and Stolen that of other virtual machines.
	Others, Stolen time.Duration
	// Late is the part of Stalled in which Whitewater couldn't run.
	Late time.Duration
}

// These factors were fitted to the first half of the recordings in harness/internal/calibration/testdata.
const (
	// queueing is by how much queues amplify the time that threads wait for a CPU.
	queueing = 2
	// wakeupsPerRequest is how often a request is assumed to wait for a CPU on its way through a cluster.
	wakeupsPerRequest = 10
	// batching is how many times as long a request may wait for the requests that are served before it or with it.
	batching = 10
	// tailFactor is how many times longer than the mean the slowest of those waits are.
	tailFactor = 20
	// stallsPerRequest is how often a request may wait for a stalled disk: behind an earlier write, on the leader, and on a follower.
	stallsPerRequest = 3
	// shortestPause is the least lateness that is more than a few time slices, and that leaves a queue behind.
	shortestPause = 20 * time.Millisecond
)

// heavyTraffic is the number of bytes per second from which a run may stall the disk by itself.
const heavyTraffic = 32 << 20

// During returns the delay between two moments on the run's clock.
func (r *Record) During(from, to time.Duration) Delay {
	sum := Delay{Span: max(0, to-from)}
	if r == nil {
		return sum
	}
	first := sort.Search(len(r.Intervals), func(i int) bool { return r.Intervals[i].To > from })
	for _, in := range r.Intervals[first:] {
		overlap := min(to, in.To) - max(from, in.From)
		if overlap <= 0 {
			break
		}
		sum.add(in.delay(r.Cores), overlap)
	}
	return sum
}

// add adds a part of an interval. Waits for a CPU are spread evenly over it, but its longest stall may lie anywhere.
func (d *Delay) add(in Delay, overlap time.Duration) {
	part := in.Share(overlap)
	stalled := min(in.Stalled, overlap, scale(in.Stalled, part)+2*max(in.LongestSync, in.LongestLate))
	withStall := func(lost time.Duration) time.Duration { return min(overlap, stalled+scale(lost-in.Stalled, part)) }
	d.Stalled += stalled
	d.Late += min(in.Late, stalled)
	d.Member += withStall(in.Member)
	d.Capacity += withStall(in.Capacity)
	d.Requests += withStall(in.Requests)
	d.Waited += scale(in.Waited, part)
	d.Others += scale(in.Others, part)
	d.Stolen += scale(in.Stolen, part)
	d.Wakeup, d.MemberPeak = max(d.Wakeup, in.Wakeup), max(d.MemberPeak, in.Share(in.Member))
	d.LongestSync, d.LongestLate = max(d.LongestSync, in.LongestSync), max(d.LongestLate, in.LongestLate)
}

// delay attributes the waits of an interval. Whoever used the CPUs or the disk has caused them, in proportion.
func (in Interval) delay(cores int) Delay {
	d := Delay{Span: in.To - in.From, Others: in.Others, Stolen: in.Stolen}
	if d.Span <= 0 {
		return Delay{}
	}
	if in.Unmeasured {
		in.Waited, in.MemberWaited = 0, 0
	}
	cpuBlame, diskBlame := float64(in.Others)/float64(max(1, in.Others+in.Own)), 1.0
	if float64(in.OwnBytes) > heavyTraffic*d.Span.Seconds() {
		const journaled = 2 // the file system writes about as much again for the run
		diskBlame = max(0, 1-journaled*float64(in.OwnBytes)/float64(max(1, in.AllBytes)))
	}
	stolen := in.Stolen / time.Duration(max(1, cores))
	spare := max(0, d.Span-in.Own/time.Duration(max(1, cores))) // no time is lost while the run keeps all CPUs busy
	d.Late, d.LongestLate = min(in.Late, spare), cmp.Or(in.LongestLate, in.Late)
	if d.LongestLate < shortestPause { // as far as the run has used the CPUs, it has only waited for its own turn
		d.Late, d.LongestLate = scale(d.Late, d.Share(spare)), scale(d.LongestLate, d.Share(spare))
	}
	// Whitewater is also late while it waits for a CPU, so those two don't add up.
	lost := func(waited time.Duration) time.Duration {
		return min(d.Span, scale(in.Disk, diskBlame)+max(d.Late, waited))
	}
	d.Stalled = lost(0)
	d.Waited = scale(in.Waited, cpuBlame)
	d.Member = lost(stolen + scale(min(in.MemberWaited, d.Span), cpuBlame))
	d.Capacity = lost(stolen + scale(min(in.Waited, d.Span), cpuBlame))
	d.Requests = lost(scale(stolen+min(d.Waited, in.Others), queueing))
	d.Wakeup = d.Waited / time.Duration(max(1, in.Wakeups))
	d.LongestSync = scale(in.LongestSync, diskBlame)
	return d
}

// Share returns a time as a share of the span.
func (d Delay) Share(lost time.Duration) float64 { return float64(lost) / float64(max(1, d.Span)) }

// Request describes a request within a span.
type Request struct {
	Latency time.Duration
	// Quantile is the one that the latency stands for: the slowest requests are those that happened to wait longest.
	Quantile float64
	Slower   float64 // the share of the span's requests that took longer
	Rate     float64 // of all requests, per second
}

// Of returns the most that the machine may have added to a request's latency.
func (d Delay) Of(r Request) time.Duration {
	waits := scale(d.Wakeup, wakeupsPerRequest*min(tailFactor, .5/(1-r.Quantile)))
	queued := scale(r.Latency, d.Share(d.Requests-d.Stalled))
	// Time on the network or in a timer doesn't grow on a busy machine, so the request's own waits limit that.
	queued = min(queued, scale(waits, batching)+scale(time.Second, d.Share(d.Waited)/max(1, r.Rate))+scale(r.Latency, d.Share(d.Stolen)))
	added := waits + queued + scale(r.Latency, d.Share(d.Stalled))
	// Only the slowest requests can have met a stall, or the queue that it has left.
	if r.Slower <= d.Share(stallsPerRequest*(d.Stalled-d.Late)+unprobed+r.Latency) {
		added += stallsPerRequest * d.LongestSync
	}
	affected := max(d.Late, d.LongestLate)
	if d.LongestLate >= shortestPause {
		affected *= stallsPerRequest
	}
	if r.Slower <= d.Share(affected+r.Latency) {
		added += d.LongestLate
	}
	return min(r.Latency, added, d.measuredWhileOpen(r.Latency)+min(waits, d.Waited))
}

// measuredWhileOpen returns for how long a member or Whitewater may have been held up while a request was open. Delays are recorded by
// the second, so that includes all of those in its first and last one.
func (d Delay) measuredWhileOpen(latency time.Duration) time.Duration {
	heldUp := min(d.Member, scale(latency+2*time.Second, d.MemberPeak))
	return max(heldUp, d.LongestSync, d.LongestLate)
}

// unprobed is the time between two syncs of the disk probe, in which other requests may have met the same trouble.
const unprobed = 100 * time.Millisecond
