package claims

import (
	"cmp"
	"math"
	"time"

	"github.com/whitewater-kv/whitewater/internal/reporting/bounds"
	"github.com/whitewater-kv/whitewater/internal/search/figures"
	"github.com/whitewater-kv/whitewater/reports/latency"
)

// Arrival times and kinds of operations are drawn at random, so a run offers a little more or less than its plan. This file keeps that
// draw from deciding a claim.

// maxDeviations is how many standard deviations a count may differ from its mean. Chance exceeds that in fewer than one run of 100,000.
const maxDeviations = 4.5

// plannedRate returns the average rate that was asked for in some seconds, or 0 if any part of it is unknown.
func (j *Judged) plannedRate(f Facts, seconds []int) (rate float64) {
	if f.Planned == nil || !f.Recording.Open || f.Recording.OmitsConflicts(j.Op) {
		return 0
	}
	ops := latency.Included(j.Op, f.Recording.Ops)
	if len(ops) == len(f.Recording.Ops) {
		ops = []string{""}
	}
	for _, second := range seconds {
		from := j.From + time.Duration(second)*time.Second
		for _, op := range ops {
			planned := f.Planned(op, from, from+time.Second)
			if math.IsNaN(planned) {
				return 0
			}
			rate += planned
		}
	}
	return rate / float64(max(1, len(seconds)))
}

// byChance reports whether the draw explains a count of operations.
func byChance(count, expected float64) bool {
	return count > 0 && math.Abs(count-expected) <= maxDeviations*math.Sqrt(expected)
}

// offered returns the planned rate if the draw explains what was due, and otherwise the rate that was due.
func (j *Judged) offered(f Facts, flow latency.Flow) float64 {
	whole, planned := flow.Whole(), j.plannedRate(f, flow.Seconds)
	if byChance(whole.Due, planned*float64(whole.Seconds)) {
		return planned
	}
	return whole.Due / float64(max(1, whole.Seconds))
}

// allowForDraw widens an observed rate up to what it may have been with exactly the planned load.
func (j *Judged) allowForDraw(f Facts) {
	r := f.Recording
	due, expected := float64(j.due(r)), j.plannedRate(f, r.Seconds(j.Phase, false))*r.Span(j.Phase).Seconds()
	if !byChance(due, expected) {
		servedAll := f.Planned != nil && r.Open && j.served(r) >= 1-errorShare
		if j.Holds(j.Value) || !servedAll {
			return
		}
		expected = due + maxDeviations*math.Sqrt(due) // the true mean is unknown, and may be this high
	}
	scaled := j.Value * expected / due
	j.Lo, j.Hi = min(j.Value, scaled), max(j.Value, scaled)
	j.spread = "the result depends on the random arrival times; use --arrival constant, or a claim about availability"
}

// acceptPlannedRate measures a rate by the plan if the store has kept up with at least the claim. An open loop's throughput can't exceed
// what is offered, so no confidence interval would ever show that.
func (j *Judged) acceptPlannedRate(f Facts) {
	held := *j
	held.sustained(f)
	keptUp := len(held.doubts) == len(j.doubts) && j.Holds(held.basis.Lo)
	if !keptUp || held.Value*(1+1e-9) < j.Limit || j.served(f.Recording) < 1-errorShare {
		return
	}
	flow := f.Recording.Flow(j.Op, j.Phase)
	whole := flow.Whole()
	longEnough := j.observed || whole.Seconds >= block
	// The backlog may differ between the start and the end, but not by more than chance explains.
	if longEnough && whole.Growth() <= min(flow.Noise+paceTolerance*whole.Due, doubtfulShare*whole.Due) {
		j.Why = "kept up with the planned " + j.Show(held.Value)
		j.restOn(*held.basis)
	}
}

// measureByBacklog measures the claim that --find-max has added by the share of the load that the store has served. Random arrivals make
// the rate's interval wide and may fall short of the plan, and neither says anything about the store.
func (j *Judged) measureByBacklog(f Facts) {
	if !j.HeldRate || j.basis != nil && j.Holds(j.basis.Lo) {
		return
	}
	r := f.Recording
	flow := r.Flow(latency.All, latency.All)
	worst := flow.Trend()
	if worst.Due == 0 || len(flow.Seconds) < block {
		return
	}
	// The trend misses an outage in the first or last seconds. The whole flow has that, apart from what was rightly in flight at its end.
	if worst.Answered >= figures.HeldShare*worst.Due {
		worst = flow.Whole()
		worst.Answered += flow.Noise + r.Offered*r.Latency(latency.All, latency.All, latency.Send).Quantile(.5).Seconds()
	}
	served := j.Limit / figures.HeldShare * worst.Answered / worst.Due
	j.restOn(bounds.Exactly(served))
	if j.Holds(served) {
		j.Why = "the store served nearly all of the planned load" // its backlog may still have grown
		return
	}
	j.Why = cmp.Or(j.Why, "the store did not keep up with the planned rate")
	if d := f.Delays.During(r.Start+time.Duration(worst.From)*time.Second, r.Start+time.Duration(worst.To)*time.Second); d.Member > 0 {
		j.doubt(bounds.Machine, bounds.Exactly(served/(1-d.Share(d.Member))), MachineBusy+DescribeDelay(d))
	}
}
