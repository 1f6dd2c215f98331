package latency

import (
	"math"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/whitewater-kv/whitewater/history"
)

// The histograms' range and precision: nanoseconds from a microsecond to a century, three digits. No operation of a run
// lasts as long as that, so no latency is ever cut.
const (
	lowest  = int64(time.Microsecond)
	highest = int64(100 * 365 * 24 * time.Hour)
	digits  = 3
)

// Histogram is a distribution of durations, exact to three digits. It is not safe for concurrent use. Its time and memory
// only depend on the buckets that aren't empty, because reports and comparisons make thousands of histograms.
//
// Some of the durations may be those of operations that were never answered: they took at least as long as their client
// waited. A quantile that such operations reach is a lower bound, see Exact.
type Histogram struct {
	all      *hdrhistogram.PackedHistogram
	answered *hdrhistogram.PackedHistogram // without the unanswered; nil = there are none
	Clipped  int64                         // durations beyond a century, recorded as a century
}

// NewHistogram makes an empty one.
func NewHistogram() *Histogram {
	return &Histogram{all: hdrhistogram.NewPacked(lowest, highest, digits)}
}

// Record adds a duration. One beyond the range is recorded at its limit and counted in Clipped; a negative one is zero.
func (h *Histogram) Record(d time.Duration) {
	ns, over := inRange(d)
	if h.all.RecordValue(ns) != nil || over {
		h.Clipped++
	}
	if h.answered != nil {
		_ = h.answered.RecordValue(ns) // the same range
	}
}

// RecordUnanswered adds operations that were given up, or never sent, after waiting for so long.
func (h *Histogram) RecordUnanswered(waited time.Duration, count int64) {
	if count <= 0 {
		return
	}
	h.separate()
	ns, over := inRange(waited)
	if h.all.RecordValues(ns, count) != nil || over {
		h.Clipped += count
	}
}

// RecordOutcome adds an operation that ended so after that time.
func (h *Histogram) RecordOutcome(took time.Duration, outcome history.Outcome) {
	if outcome == history.Unknown {
		h.RecordUnanswered(took, 1)
		return
	}
	h.Record(took)
}

// separate begins to keep the answered operations apart.
func (h *Histogram) separate() {
	if h.answered == nil {
		h.answered = h.all.Clone()
	}
}

// inRange brings a duration into the histograms' range, and reports whether it was beyond it.
func inRange(d time.Duration) (ns int64, over bool) {
	return min(max(0, int64(d)), highest), int64(d) > highest
}

// Merge adds another histogram's durations.
func (h *Histogram) Merge(from *Histogram) {
	if from.answered != nil {
		h.separate()
	}
	h.all.Merge(from.all)
	if h.answered != nil {
		h.answered.Merge(from.onlyAnswered())
	}
	h.Clipped += from.Clipped
}

func (h *Histogram) onlyAnswered() *hdrhistogram.PackedHistogram {
	if h.answered != nil {
		return h.answered
	}
	return h.all
}

// Count is the number of durations recorded.
func (h *Histogram) Count() int64 { return h.all.TotalCount() }

// Unanswered is how many of them are waits that no answer ended.
func (h *Histogram) Unanswered() int64 { return h.Count() - h.onlyAnswered().TotalCount() }

// Quantile is the duration at a quantile from 0 to 1, and zero if there is none.
func (h *Histogram) Quantile(q float64) time.Duration { return quantile(h.all, q) }

// quantile goes by the nearest rank, as claims do. HdrHistogram would round the rank, and so leave out the slowest of a small tail.
func quantile(of *hdrhistogram.PackedHistogram, q float64) time.Duration {
	count := float64(max(1, of.TotalCount()))
	return time.Duration(of.ValueAtPercentile(100 * nearestRank(q, count) / count))
}

func nearestRank(q, count float64) float64 {
	return math.Ceil(q*count - 1e-6) // a whole number must not be rounded up for an error of its last digit
}

// LeastBeyond is how many durations must lie beyond a percentile. With fewer, it is the maximum by another name.
const LeastBeyond = 5

// Supports reports whether there are enough durations for a quantile. One is enough for the maximum.
func (h *Histogram) Supports(q float64) bool { return supports(h.Count(), q) }

func supports(count int64, q float64) bool {
	return q == 1 && count > 0 || float64(count)*(1-q) >= LeastBeyond-1e-6
}

// exactTo is how far a quantile may rise, had the unanswered operations waited for ever, and still count as exact.
const exactTo = 1.05

// Exact reports whether a quantile is known. It is not if the unanswered operations reach it: had they been answered in
// the end, it would be higher by an unknown amount. Quantile then returns a lower bound.
func (h *Histogram) Exact(q float64) bool {
	if h.answered == nil {
		return true
	}
	rank, answered := math.Ceil(q*float64(h.Count())), float64(h.answered.TotalCount())
	return rank <= answered && float64(quantile(h.answered, rank/answered)) <= exactTo*float64(h.Quantile(q))
}

// Max is the longest.
func (h *Histogram) Max() time.Duration {
	if h.Count() == 0 {
		return 0
	}
	return time.Duration(h.all.Max())
}

// Mean is the average.
func (h *Histogram) Mean() time.Duration {
	if h.Count() == 0 {
		return 0
	}
	return time.Duration(h.all.Mean())
}

// StdDev is the standard deviation.
func (h *Histogram) StdDev() time.Duration { return time.Duration(h.all.StdDev()) }
