package claims

import (
	"cmp"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/reporting/bounds"
	"github.com/whitewater-kv/whitewater/reports/latency"
)

// This file says how much of a figure comes from having too few clients.

// decisiveSilence leaves a store clearly more than a second's worth of operations behind any rate.
const decisiveSilence = 1500 * time.Millisecond

// doubtClients allows for operations that waited for a free client.
func (j *Judged) doubtClients(f Facts) {
	r, op, phase := f.Recording, j.Op, j.Phase
	switch {
	case j.Metric.Name == "unavailable.max" && f.FewClients != "":
		j.bias(bounds.Whitewater, j.longestGapOfBothKinds(f), f.FewClients)
		return
	case !j.Metric.PerOp:
		return
	case j.Unit == Ratio:
		phase = latency.All
	}
	ours := f.ownWaitsShare(op, phase)
	if ours == 0 {
		return
	}
	without := j.Value
	switch {
	case j.Unit == Duration:
		without = min(j.Value, float64(max(j.withoutWaits(r), j.leastBySilence(f))))
	case j.Metric.Name == "sustained" && j.provenSilence(f) >= decisiveSilence:
	case j.Unit == Rate:
		without += ours * (j.best(f) - j.Value)
	case j.Unit == Ratio:
		j.doubt(bounds.Whitewater, bounds.Unlimited, f.FewClients)
	default:
		j.doubt(bounds.Whitewater, j.shareWithEnoughClients(r), f.FewClients)
	}
	j.bias(bounds.Whitewater, without, f.FewClients)
}

// longestGapOfBothKinds leaves out the gaps in which one kind of request may have had all clients, because the other kind may have been served.
func (j *Judged) longestGapOfBothKinds(f Facts) (longest float64) {
	for _, gap := range f.Gaps(j.Claim) {
		if !gap.OneKind {
			longest = max(longest, gap.lower())
		}
	}
	return longest
}

// ownWaitsShare returns the share of some operations whose waits for a client may be Whitewater's doing. Such a wait is only the store's if the
// load has found the store congested, and if requests of the same kind kept the clients busy.
func (f Facts) ownWaitsShare(selector, phase string) float64 {
	switch {
	case f.FewClients == "" || !f.Recording.Delayed(selector, phase):
		return 0
	case f.Congested:
		return heldUpShare(f.Recording, selector, phase)
	}
	return 1
}

// heldUpShare returns the share of some operations that are of a kind which waited for a client while a much slower kind had them all.
func heldUpShare(r *latency.Recording, selector, phase string) float64 {
	// A busy client is more likely to have a slow request than a fast one, so this weighs each latency by itself.
	holdingTime := func(op string) float64 {
		sent := r.Latency(op, phase, latency.Send)
		mean, deviation := float64(max(1, sent.Mean())), float64(sent.StdDev())
		return mean + deviation*deviation/mean
	}
	longest := 0.0
	for _, op := range r.Ops {
		longest = max(longest, holdingTime(op))
	}
	var heldUp, all int64
	for _, op := range latency.Included(selector, r.Ops) {
		count := r.Latency(op, phase, latency.Due).Count()
		all += count
		if holdingTime(op) < longest/2 && r.Delayed(op, phase) {
			heldUp += count
		}
	}
	return float64(heldUp) / float64(max(1, all))
}

// shareWithEnoughClients returns where a share may lie if fewer requests met the trouble than would have. The errors of those that were
// sent have happened in any case.
func (j *Judged) shareWithEnoughClients(r *latency.Recording) bounds.Range {
	errors := float64(r.Count(j.filter(history.Fail, history.Unknown))) / float64(max(1, j.due(r)))
	perfect := j.Value == 0 && !j.Metric.Higher || j.Value == 1 && j.Metric.Higher
	switch {
	case perfect && r.LeftShare() <= errorShare:
		return bounds.Exactly(j.Value)
	case j.Metric.Name == "availability":
		return bounds.Between(0, complement(errors))
	case j.Metric.Name == "error_rate":
		return bounds.Between(errors, 1)
	}
	return bounds.Between(0, 1)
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

// leastBySilence returns the least that the claim's percentile is because of the longest time without a response.
func (j *Judged) leastBySilence(f Facts) time.Duration {
	if j.Metric.Quantile == 0 {
		return 0
	}
	return j.provenSilence(f) - time.Duration((1-j.Metric.Quantile)*float64(f.Recording.Span(j.Phase)))
}

// provenSilence returns for how long the claim's operations would have got no response, however many clients there had been.
func (j *Judged) provenSilence(f Facts) time.Duration {
	if !f.ManyClients || heldUpShare(f.Recording, j.Op, j.Phase) > 0 {
		return 0
	}
	return j.provenOutage(f)
}
