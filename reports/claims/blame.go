package claims

import (
	"cmp"
	"fmt"
	"math"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/reports/internal/bounds"
	"github.com/whitewater-kv/whitewater/reports/latency"
)

// doubtOwnLimits adds what the figure might have been if Whitewater had had enough CPU time, clients, and connections.
func (j *Judged) doubtOwnLimits(f Facts) {
	r := f.Recording
	if f.Overworked != "" && j.Unit == Rate {
		j.doubt(bounds.Whitewater, bounds.Exactly(j.highestRate(r)), f.Overworked)
	}
	if f.FewClients != "" {
		if where, differs := j.withEnoughClients(f); differs {
			j.doubt(bounds.Whitewater, where, f.FewClients)
		}
	}
	if value, differs := j.withoutErrors(f.OwnErrors, r); differs {
		j.doubt(bounds.Whitewater, bounds.Exactly(value), ownConnections)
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
	if !r.Open || r.Span(j.Phase) == 0 || j.HeldRate {
		return math.Inf(1)
	}
	return max(j.Value, j.dueRate(r)*(1+paceTolerance))
}

// withEnoughClients returns where the figure might lie if no operation had waited for a client, unless that makes no difference.
func (j *Judged) withEnoughClients(f Facts) (where bounds.Range, differs bool) {
	r := f.Recording
	switch {
	case j.Metric.Gap: // clients that are stuck don't notice that the store is back, but only until they give up
		stuck := float64(r.Latency(latency.All, latency.All, latency.Send).Max())
		return bounds.Exactly(max(0, j.Lo-2*stuck)), r.Delayed(latency.All, j.Phase)
	case !j.Metric.PerOp:
		return where, false
	case j.Unit == Ratio:
		return bounds.Unlimited, r.Delayed(j.Op, latency.All)
	case !r.Delayed(j.Op, j.Phase):
		return where, false
	case j.Unit == Duration:
		return bounds.Exactly(min(j.Value, float64(max(j.withoutWaits(r), j.leastBySilence(f))))), true
	case j.Unit == Rate:
		return bounds.Exactly(j.highestRate(r)), true
	}
	// Fewer requests met the trouble than would have, but the errors of those that were sent have happened.
	errors := float64(r.Count(j.filter(history.Fail, history.Unknown))) / float64(max(1, j.due(r)))
	switch j.Metric.Name {
	case "availability":
		return bounds.Between(0, complement(errors)), j.Value < 1 || r.LeftShare() > errorShare
	case "error_rate":
		return bounds.Between(errors, 1), j.Value > 0 || r.LeftShare() > errorShare
	}
	return bounds.Between(0, 1), j.Value > 0 || r.LeftShare() > errorShare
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

// doubtOmission allows for coordinated omission: while a fault stalls the clients of a closed loop, they don't send the requests that would
// have been slow or failed.
func (j *Judged) doubtOmission(f Facts) {
	const stall = time.Second
	if f.Recording.Open || !j.Metric.PerOp || !j.coversFault(f.Recording) {
		return
	}
	longest := j.histogram(f).Max()
	why := fmt.Sprintf("a closed loop sends few requests while the store stalls, as it did for %s; use a --rate", ShowDuration(longest))
	switch {
	case longest < stall:
	case j.Unit == Duration:
		j.doubt(bounds.Scope, bounds.Exactly(float64(longest)), why)
	case j.Unit == Share && j.Metric.Higher && j.Value < 1:
		j.doubt(bounds.Scope, bounds.Exactly(0), why)
	case j.Unit == Share && !j.Metric.Higher && j.Value > 0:
		j.doubt(bounds.Scope, bounds.Exactly(1), why)
	}
}
