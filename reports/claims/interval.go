package claims

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/simulation/work"
	"github.com/whitewater-kv/whitewater/reports/latency"
)

// An interval comes from how much a few long parts of a phase differ (batch means: Schmeiser 1982, "Batch Size Effects in
// the Analysis of Simulation Output"). Single seconds must not be taken for independent ones, because those of a stall or
// a compaction resemble one another; parts that are longer than such an episode differ as much as two runs would.
const (
	confidence = .95
	block      = 5 // seconds of a phase, at least, before it is cut into parts and judged

	twoParts  = 20 // seconds: a shorter phase has two parts
	partAtMin = 30 // seconds in each of more than three parts
	mostParts = 10

	// clearMargin is the factor between a value and its limit from which even a short phase may be cut into mostParts.
	clearMargin = 1.5
	veryShort   = 8 // seconds: one disturbance can cover all of a shorter phase, so that needs a wider margin

	// Neighbouring parts still resemble one another a little: by about a tenth where every second is half the one before.
	likeness = 1.1
)

// parts is into how many parts a phase of so many seconds is cut.
func parts(seconds int) int {
	if seconds < twoParts {
		return 2
	}
	return max(3, min(mostParts, seconds/partAtMin))
}

// interval is the confidence interval of a statistic of the sample, from k parts. Where the parts have nothing to compare, it
// is NaN; above a value that is not known (+Inf) there is no bound.
func (s sample) interval(statistic func(sample) float64, k int) (lo, hi float64) {
	of, value := s.batches(statistic, k), statistic(s)
	switch {
	case len(of) < 2 || math.IsNaN(value):
		return math.NaN(), math.NaN()
	case math.IsInf(value, 1) || math.IsInf(slices.Max(of), 1):
		return 0, math.Inf(1)
	case slices.Min(of) > 0: // what is positive varies by a factor
		reach := math.Exp(spread(of, value, math.Log))
		return value / reach, value * reach
	}
	reach := spread(of, value, func(v float64) float64 { return v })
	return max(0, value-reach), value + reach
}

// batches returns the statistic of each of k parts of the sample that has one.
func (s sample) batches(statistic func(sample) float64, k int) (of []float64) {
	for i := range k {
		if v := statistic(s[i*len(s)/k : (i+1)*len(s)/k]); !math.IsNaN(v) {
			of = append(of, v)
		}
	}
	return of
}

// spread is how far the interval reaches to each side of the value, on a scale.
func spread(parts []float64, value float64, scale func(float64) float64) float64 {
	squares := 0.0
	for _, v := range parts {
		squares += math.Pow(scale(v)-scale(value), 2)
	}
	k := float64(len(parts))
	return likeness * work.Student(len(parts)-1) * math.Sqrt(squares/(k-1)/k)
}

// second is one second of a phase: its latencies, and what else is counted.
type second struct {
	measured []*latency.Slice
	others   []wait
	total    int64
	part     int64 // of total: the failed, the unknown, …
}

// wait is a latency that wasn't measured, and how many operations had it.
type wait struct {
	ns    float64
	count int64
}

// sample is the seconds of a phase, or of a part of it.
type sample []second

// latencies gathers a phase's latencies second by second. An operation without an answer took as long as its client
// waited, and one that was refused is left out; or, at the most, both took for ever.
func latencies(r *latency.Recording, f latency.Filter, atMost bool) sample {
	at := places(r, f.Phase)
	s := make(sample, len(at))
	f.Outcomes = latency.Every
	for i := range r.Slices {
		slice := &r.Slices[i]
		if !f.Match(slice) || slice.Outcome == history.Fail && !atMost {
			continue
		}
		if sec := &s[at[slice.Second]]; slice.Outcome != history.OK && atMost {
			sec.others = append(sec.others, wait{math.Inf(1), slice.Count})
		} else {
			sec.measured = append(sec.measured, slice)
		}
	}
	r.EachUnsent(f, func(of int, waited time.Duration, count int64) {
		ns, sec := float64(waited), &s[at[of]]
		if atMost {
			ns = math.Inf(1)
		}
		sec.others = append(sec.others, wait{ns, count})
	})
	return s
}

// counts gathers how many operations a phase's seconds had, and how many of them are in part. The unsent ones count for both.
func counts(r *latency.Recording, whole, part latency.Filter, unsent map[int]int64) sample {
	at := places(r, whole.Phase)
	s := make(sample, len(at))
	for n, count := range unsent {
		s[at[n]] = second{total: count, part: count}
	}
	for i := range r.Slices {
		slice := &r.Slices[i]
		if whole.Match(slice) {
			s[at[slice.Second]].total += slice.Count
		}
		if part.Match(slice) {
			s[at[slice.Second]].part += slice.Count
		}
	}
	return s
}

// places says where each second that a phase has a part of, or operations of, stands in the sample.
func places(r *latency.Recording, phase string) map[int]int {
	seconds := r.Seconds(phase, false)
	for i := range r.Slices { // what waited while a fault began was due in a second without one
		if s := &r.Slices[i]; phase == latency.All || phase == s.Phase {
			seconds = append(seconds, s.Second)
		}
	}
	r.EachUnsent(latency.Filter{Phase: phase}, func(second int, _ time.Duration, _ int64) { seconds = append(seconds, second) })
	slices.Sort(seconds)
	at := map[int]int{}
	for i, n := range slices.Compact(seconds) {
		at[n] = i
	}
	return at
}

// quantile returns the statistic that is the q-quantile of a sample's latencies; NaN if there is none.
func quantile(q float64) func(sample) float64 {
	return func(s sample) float64 { return quantileOf(s.waits(), q) }
}

// sortWaits sorts latencies in ascending order, and returns how many operations had them.
func sortWaits(waits []wait) (total int64) {
	slices.SortFunc(waits, func(a, b wait) int { return cmp.Compare(a.ns, b.ns) })
	for _, w := range waits {
		total += w.count
	}
	return total
}

func quantileOf(waits []wait, q float64) float64 {
	rank := max(1, int64(math.Ceil(q*float64(sortWaits(waits)))))
	for _, w := range waits {
		if rank -= w.count; rank <= 0 {
			return w.ns
		}
	}
	return math.NaN()
}

// average is the mean latency; NaN if there is none.
func (s sample) average() float64 { return meanOf(s.waits()) }

func meanOf(waits []wait) float64 {
	var sum, count float64
	for _, w := range waits {
		sum += w.ns * float64(w.count)
		count += float64(w.count)
	}
	return sum / count
}

func (s sample) waits() (waits []wait) {
	var measured []*latency.Slice
	for _, sec := range s {
		measured, waits = append(measured, sec.measured...), append(waits, sec.others...)
	}
	latency.Buckets(measured, latency.Due, func(ns, count int64) { waits = append(waits, wait{float64(ns), count}) })
	return waits
}

// sums adds up the counts of all seconds.
func (s sample) sums() (part, total float64) {
	for _, sec := range s {
		part += float64(sec.part)
		total += float64(sec.total)
	}
	return part, total
}

// mean is the average per second.
func (s sample) mean() float64 {
	_, total := s.sums()
	return total / float64(len(s))
}

// share is the part of the whole; 0 if there is none.
func (s sample) share() float64 {
	part, total := s.sums()
	return part / max(1, total)
}
