package claims

import (
	"fmt"
	"math"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/reporting/bounds"
	"github.com/whitewater-kv/whitewater/internal/text/units"
	"github.com/whitewater-kv/whitewater/reports/latency"
)

func (j *Judged) filter(outcomes ...history.Outcome) latency.Filter {
	return latency.Filter{Op: j.Op, Phase: j.Phase, Outcomes: outcomes}
}

// histogram returns the latencies that the claim is about.
func (j *Judged) histogram(f Facts) *latency.Histogram {
	key := [2]string{j.Op, j.Phase}
	if h := f.histograms[key]; h != nil {
		return h
	}
	h := f.Recording.Latency(j.Op, j.Phase, latency.Due)
	if f.histograms != nil {
		f.histograms[key] = h
	}
	return h
}

// percentile needs a few latencies beyond the percentile: without them it is the maximum by another name.
//
// Operations that were never answered are counted twice. With the time that they waited, they give the value and the
// interval's lower end; and as if they had waited for ever, like those that were refused, its upper end. So a claim is
// missed if the waits alone exceed its limit, and never met if those without an answer could.
func (j *Judged) percentile(f Facts) {
	r := f.Recording
	h := j.histogram(f)
	if j.N = h.Count(); j.N == 0 {
		j.lackSamples("no %s completed in %s", j.opName(), j.place())
		return
	}
	q := j.Metric.Quantile
	j.AtLeast = !h.Exact(q)
	if j.valueOnly() {
		j.Value, j.unsupported = float64(h.Quantile(q)), !h.Supports(q)
		return
	}
	s := latencies(r, j.filter(), false)
	if tail := float64(j.N) * (1 - q); !h.Supports(q) {
		j.Value, j.unsupported = quantileOf(s.waits(), q), true
		j.lackSamples("%d samples are too few for %s", j.N, j.Metric.Name)
		j.wait(float64(len(s)) * (latency.LeastBeyond/tail - 1))
		return
	}
	j.estimate(s, quantile(q))
	j.centerOn(float64(h.Quantile(q)))
	if math.IsNaN(j.Lo) {
		return
	}
	j.Lo = max(j.Lo, quantileOf(s.waits(), surely(q)))
	if j.served(r) < 1 {
		most := latencies(r, j.filter(), true)
		if j.observed {
			j.Hi = quantileOf(most.waits(), q)
		} else {
			_, j.Hi = j.interval(most, quantile(q))
		}
	}
	if j.observed || math.IsInf(j.Hi, 1) {
		j.unserved(r)
	}
}

// centerOn moves an estimate to the value that reports show. A sample only has whole seconds for a rate, and for a latency, the lower ends of
// a histogram's buckets.
func (j *Judged) centerOn(figure float64) {
	shift := figure - j.Value
	j.Value, j.Lo, j.Hi = figure, max(0, j.Lo+shift), j.Hi+shift
}

// surely is a lower quantile of which the value is hardly ever above the true q-quantile, however unequal a phase's parts
// are: a share of 1-q is seen twenty times too large in one run of twenty at most (Markov's inequality). So a single long
// stall is enough to miss a claim by far.
func surely(q float64) float64 { return max(0, 1-(1-q)/(1-confidence)) }

// served is the share of the operations that were answered.
func (j *Judged) served(r *latency.Recording) float64 {
	return float64(r.Count(j.filter())) / float64(max(1, j.due(r)))
}

// due is how many operations the phase had, never sent ones included.
func (j *Judged) due(r *latency.Recording) int64 {
	all := r.Count(j.filter(latency.Every...))
	r.EachUnsent(j.filter(), func(_ int, _ time.Duration, count int64) { all += count })
	return all
}

// dueRate is due, per second of the phase.
func (j *Judged) dueRate(r *latency.Recording) float64 {
	return float64(j.due(r)) / r.Span(j.Phase).Seconds()
}

// offeredOnly says that the load was too light for the claim.
func (j *Judged) offeredOnly(rate float64) string {
	return fmt.Sprintf("the offered %s rate was only %.0f/s", j.opName(), rate)
}

func (j *Judged) unserved(r *latency.Recording) {
	j.spread, j.Longer = units.ShowShare(1-j.served(r))+" were rejected, got no response, or were never sent, so their latency is unknown", 0
}

// rate is of answers, whenever the operations were due: what a store works off of a backlog counts.
func (j *Judged) rate(f Facts) {
	r := f.Recording
	var s sample
	for _, n := range r.Seconds(j.Phase, true) {
		answered := r.Answered(j.Op, n)
		s = append(s, second{total: answered})
		j.N += answered
	}
	switch {
	case j.N == 0 && j.due(r) == 0:
		j.lackSamples("no %s was sent in %s", j.opName(), j.place())
		return
	case j.observed && j.Sign != "==": // for "== 0/s", answers that were in flight when the phase began don't count
		j.exactly(r.Rate(j.Op, j.Phase))
		j.allowForDraw(f)
	case len(s) == 0:
		j.lackSeconds("less than a second was measured in %s", j.place())
		return
	default:
		j.estimate(s, sample.mean)
		if j.final && j.Sign != "==" {
			j.centerOn(r.Rate(j.Op, j.Phase))
		}
	}
	if j.valueOnly() {
		return
	}
	if r.Open && !j.Holds(j.Value) {
		j.explainMissedRate(f)
	}
	if j.straddles() && len(s) >= block && j.neverReached(r) {
		j.restOn(bounds.Exactly(j.Value))
	}
	if !j.Holds(j.Lo) || !j.Holds(j.Hi) {
		j.acceptPlannedRate(f)
		j.measureByBacklog(f)
	}
}

// restOn replaces the confidence interval with a range that is known in another way.
func (j *Judged) restOn(measured bounds.Range) {
	j.basis, j.Lo, j.Hi = &measured, math.NaN(), math.NaN()
}

// explainMissedRate says whether the store fell behind an open loop, or the load was too light to reach the claimed rate.
func (j *Judged) explainMissedRate(f Facts) {
	switch r := f.Recording; {
	case r.LeftShare() > errorShare || r.Flow(j.Op, j.Phase).Growing():
		j.Why = fmt.Sprintf("the store handled about %s/s of the %s/s that were planned", Thousands(round(j.Value)), Thousands(round(r.Offered)))
	case !j.Holds(0) && !j.Holds(j.best(f)):
		j.Why = j.offeredOnly(j.dueRate(r))
	}
}

// neverReached reports whether the store was behind its load all the time, and did not answer as much as is claimed in any
// second of it.
func (j *Judged) neverReached(r *latency.Recording) bool {
	for _, n := range r.Seconds(j.Phase, true) {
		if j.Holds(float64(r.Answered(j.Op, n))) || r.Left(j.Op, n) == 0 {
			return false
		}
	}
	return true
}

// mean is the average latency. It has no upper bound if an operation got no answer. A few refusals are forgiven.
func (j *Judged) mean(f Facts) {
	r := f.Recording
	h := j.histogram(f)
	j.N, j.AtLeast = h.Count(), h.Unanswered() > 0
	if j.N == 0 {
		j.lackSamples("no %s completed in %s", j.opName(), j.place())
		return
	}
	if j.valueOnly() {
		j.Value = float64(h.Mean())
		return
	}
	s := latencies(r, j.filter(), false)
	j.estimate(s, sample.average)
	j.centerOn(float64(h.Mean()))
	if math.IsNaN(j.Lo) || !j.AtLeast && j.served(r) >= 1-errorShare {
		return
	}
	j.Hi = math.Inf(1)
	j.unserved(r)
}

// observedLatency measures a statistic that the slowest operations dominate, so one without an answer may have raised it by any amount. A few
// refusals are forgiven.
func observedLatency(statistic func(*latency.Histogram) time.Duration) measure {
	return func(j *Judged, f Facts) {
		h := j.histogram(f)
		if j.N = h.Count(); j.N == 0 {
			j.lackSamples("no %s completed in %s", j.opName(), j.place())
			return
		}
		j.exactly(float64(statistic(h)))
		refused := f.Recording.Count(j.filter(history.Fail))
		if j.AtLeast = !h.Exact(1); !j.AtLeast && float64(refused) <= errorShare*float64(j.N+refused) {
			return
		}
		j.Hi = math.Inf(1)
		j.unserved(f.Recording)
	}
}
