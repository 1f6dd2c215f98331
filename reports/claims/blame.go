package claims

import (
	"cmp"
	"math"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/reports/latency"
)

// spareStore makes a verdict inconclusive that may come from a limit of Whitewater, and not from the store.
func (j *Judged) spareStore(f Facts) {
	why := ""
	switch {
	case j.Verdict == Inconclusive:
	case f.Overworked != "" && j.Unit == Rate && j.looksSlow(f.Recording):
		why = f.Overworked
	case f.FewClients != "" && j.needsMoreClients(f):
		why = f.FewClients
	case j.Verdict == Missed:
		if value, differs := j.withoutErrors(f.OwnErrors, f.Recording); differs && j.Holds(value) {
			why = ownConnections
		}
	}
	if why != "" {
		j.Verdict, j.Why, j.Longer, j.Limited = Inconclusive, why, 0, true
	}
}

const ownConnections = "the errors came from Whitewater's own connections; use fewer --clients, or raise the store's connection limit"

// withoutErrors returns what the figure would have been if some of its failed operations had succeeded, unless that makes no difference.
func (j *Judged) withoutErrors(errors int64, r *latency.Recording) (value float64, differs bool) {
	failed := float64(r.Count(j.filter(history.Fail, history.Unknown)))
	own, all := min(failed, float64(errors)), float64(max(1, j.due(r)))
	switch {
	case !j.Metric.PerOp || own == 0:
		return j.Value, false
	case j.Unit == Share && j.Metric.Higher:
		return min(1, j.Value+own/all), true
	case j.Unit == Share:
		return max(0, j.Value-own/all), true
	}
	return j.Value * all / max(1, all-own), j.Unit == Rate && failed-own <= errorShare*all
}

// highestRate returns what any store could have reached at best. It can't answer more than was offered.
func (j *Judged) highestRate(r *latency.Recording) float64 {
	if !r.Open || r.Span(j.Phase) == 0 {
		return math.Inf(1)
	}
	return max(j.Value, j.dueRate(r)*(1+paceTolerance))
}

// looksSlow reports whether the verdict is the one that a slower store would get, too.
func (j *Judged) looksSlow(r *latency.Recording) bool {
	if j.Verdict == Missed {
		return j.tooSlow(r)
	}
	return j.Unit == Rate && j.Holds(0) || j.Unit == Duration && !j.Holds(0)
}

// needsMoreClients reports whether the verdict might be another one if no operation had waited for a client.
func (j *Judged) needsMoreClients(f Facts) bool {
	r := f.Recording
	switch {
	case j.Metric.Gap: // clients that are stuck don't notice that the store is back, but only until they give up
		if !j.looksSlow(r) || !r.Delayed(latency.All, j.Phase) {
			return false
		}
		stuck := float64(r.Latency(latency.All, latency.All, latency.Send).Max())
		return j.Holds(max(0, j.Lo-2*stuck)) == j.Holds(0)
	case !j.Metric.PerOp:
		return false
	case j.Unit == Ratio:
		return r.Delayed(j.Op, latency.All)
	case !r.Delayed(j.Op, j.Phase):
		return false
	case j.Unit == Share: // fewer requests met the trouble than would have
		limit, value := j.Limit, j.Value
		if j.Metric.Higher {
			limit, value = 1-limit, 1-value
		}
		if j.exceedsBudgetAnyway(r, limit) {
			return false
		}
		return limit > 0 && (value > 0 || r.LeftShare() > errorShare)
	case j.Unit == Duration:
		least := max(j.withoutWaits(r), j.leastBySilence(f))
		return j.looksSlow(r) && j.Holds(float64(least)) != (j.Verdict == Met)
	}
	return j.looksSlow(r)
}

// withoutWaits returns the least that the claim's latency would have been with enough clients. It counts from sending, and as if
// the operations that were never sent had been the fastest. They can't have been much faster than the others, however: a few clients send
// the most while the store is fast.
func (j *Judged) withoutWaits(r *latency.Recording) time.Duration {
	all, sent := r.Latency(j.Op, j.Phase, latency.Due), r.Latency(j.Op, j.Phase, latency.Send)
	if j.Metric.Name == "mean" {
		return time.Duration(float64(sent.Mean()) * float64(sent.Count()) / float64(max(1, all.Count())))
	}
	if j.Metric.Name == "stddev" {
		return sent.StdDev()
	}
	const weightOfUnsent = 1.5 // at most
	beyond := (1 - cmp.Or(j.Metric.Quantile, 1)) * min(float64(all.Count()), weightOfUnsent*float64(sent.Count()))
	if beyond >= float64(sent.Count()) {
		return 0
	}
	return sent.Quantile(1 - beyond/float64(sent.Count()))
}

// leastBySilence returns the least that the claim's percentile is because of the longest time without a response, however many clients
// there had been. A fault may have kept clients stuck after the store was back, so the end of that time then doesn't count.
func (j *Judged) leastBySilence(f Facts) time.Duration {
	if f.Unavailable == nil || j.Metric.Quantile == 0 || j.Partial() {
		return 0
	}
	r := f.Recording
	silence, _ := f.Unavailable(j.Phase)
	if j.coversFault(r) {
		silence -= r.Latency(latency.All, latency.All, latency.Send).Max()
	}
	return silence - time.Duration((1-j.Metric.Quantile)*float64(r.Span(j.Phase)))
}

// exceedsBudgetAnyway reports whether the errors of the operations that were sent exceed an error budget by themselves.
func (j *Judged) exceedsBudgetAnyway(r *latency.Recording, budget float64) bool {
	if j.Metric.Name != "error_rate" && j.Metric.Name != "availability" {
		return false
	}
	return float64(r.Count(j.filter(history.Fail, history.Unknown))) > budget*float64(j.due(r))
}

// allowForOmission keeps a closed loop from meeting a claim by coordinated omission: while a fault stalls its clients, they don't send
// the requests that would have been slow or failed.
func (j *Judged) allowForOmission(f Facts) {
	if j.Verdict != Met || f.Recording.Open || !j.Metric.PerOp || !j.coversFault(f.Recording) {
		return
	}
	const stall = time.Second
	longest := j.histogram(f).Max()
	worst := 1.0
	if j.Metric.Higher {
		worst = 0
	}
	understated := j.Unit == Duration && !j.Holds(float64(longest)) || j.Unit == Share && j.Value != 1-worst && !j.Holds(worst)
	if understated && longest >= stall {
		j.inconclusive("a closed loop sends few requests while the store stalls, as it did for %s; use a --rate", ShowDuration(longest))
	}
}
