package claims

import (
	"math"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/reporting/bounds"
	"github.com/whitewater-kv/whitewater/internal/search/figures"
	"github.com/whitewater-kv/whitewater/reports/latency"
)

// bias is something other than the store that may have made it look worse.
type bias struct {
	without float64 // what the figure might have been otherwise
	cause   bounds.Cause
	why     string
}

const (
	untrustworthy  = "the numbers cannot be trusted: "
	ownConnections = "the errors came from Whitewater's own connections; use fewer --clients, or raise the store's connection limit"
)

// bias notes what the figure might have been without something that isn't the store's doing.
func (j *Judged) bias(cause bounds.Cause, without float64, why string) {
	j.biases = append(j.biases, bias{without, cause, why})
}

// addUpBiases notes what the figure might have been without any bias. They add up, so they are one source of doubt, named after the largest.
func (j *Judged) addUpBiases(f Facts) {
	from := j.leastHarm()
	room := j.best(f) - from
	if room == 0 || math.IsInf(from, 0) {
		return
	}
	direction := math.Copysign(1, room)
	var sum, largest float64
	var named bias
	for _, b := range j.biases {
		size := direction * (b.without - from)
		if size > 0 {
			sum += size
		}
		if size > largest {
			largest, named = size, b
		}
	}
	if j.straddles() && sum < j.Value-from { // the two bounds of a time are the wider doubt
		return
	}
	unbiased := from + direction*min(sum, math.Abs(room))
	if j.Unit == Share { // a rounding error mustn't keep it from 100 %
		unbiased = complement(complement(unbiased))
	}
	if sum > 0 && (j.Unit != Rate || unbiased > j.evidence().Measured.Lo) { // a rate that is measured by its plan may be above its value
		j.doubt(named.cause, bounds.Exactly(unbiased), named.why)
	}
}

// leastHarm returns the value from which biases count. A time after a fault is shown as its upper bound, and has a lower one, too.
func (j *Judged) leastHarm() float64 {
	if (j.Unit == Duration || j.Unit == Elections) && j.Metric.Timeless {
		return j.Lo
	}
	return j.Value
}

// doubtResources allows for a lack of CPU time or connections in Whitewater.
func (j *Judged) doubtResources(f Facts) {
	j.bias(bounds.Whitewater, j.withoutErrors(f.OwnErrors, f.Recording), ownConnections)
	if f.Overworked != "" && j.Unit == Rate {
		j.bias(bounds.Whitewater, j.best(f), f.Overworked)
	}
	if f.Untrusted != "" && j.latency() {
		j.bias(bounds.Lateness, 0, untrustworthy+f.Untrusted)
		if !f.Recording.Open { // a closed loop that is held up puts less load on the store, which may then look faster
			j.doubt(bounds.Lateness, bounds.Unlimited, untrustworthy+f.Untrusted)
		}
	}
}

// lateness returns what sending requests late may have added to the claim's time. For a latency, that is at most its difference from the
// same figure from sending, which also has the waits for a client.
func (j *Judged) lateness(f Facts) time.Duration {
	slips, statistic := f.Recording.Slips, func(h *latency.Histogram) time.Duration { return h.Quantile(j.quantile()) }
	switch {
	case j.Metric.Timeless && j.Unit == Duration && f.Delays == nil: // nothing says when that was
		return max(f.LongestPause, slips.Max())
	case !j.latency():
		return 0
	case j.Metric.Name == "mean":
		statistic = (*latency.Histogram).Mean
	case j.Metric.Name == "stddev":
		statistic = (*latency.Histogram).StdDev
	}
	sent := f.Recording.Latency(j.Op, j.Phase, latency.Send)
	punctual := statistic(sent)
	if q := j.Metric.Quantile; q > 0 && sent.Count() > 0 { // a rejected operation still wouldn't have been served in time
		punctual = sent.Quantile(min(1, q*(1+float64(j.rejected(f))/float64(sent.Count()))))
	}
	late := min(statistic(slips), statistic(j.histogram(f))-punctual)
	metByEnough := f.LongestPause.Seconds() >= (1-j.quantile())*f.Recording.Length.Seconds()
	if metByEnough && j.Metric.Name != "stddev" {
		return max(late, f.LongestPause)
	}
	return late
}

// rejected counts the claim's operations that the store has rejected.
func (j *Judged) rejected(f Facts) int64 {
	return max(0, f.Recording.Count(j.filter(history.Fail))-f.OwnErrors)
}

// withoutErrors returns what the figure would have been if some of its failed operations had succeeded.
func (j *Judged) withoutErrors(errors int64, r *latency.Recording) float64 {
	failed := float64(r.Count(j.filter(history.Fail, history.Unknown)))
	own, all := min(failed, float64(errors)), float64(max(1, j.due(r)))
	switch {
	case !j.Metric.PerOp:
	case j.Unit == Share && j.Metric.Higher:
		return j.Value + own/all
	case j.Unit == Share:
		return j.Value - own/all
	case j.Unit == Rate && failed-own <= errorShare*all:
		return j.Value * all / max(1, all-own)
	}
	return j.Value
}

// best returns the figure of a perfect store. Even that can't answer more than was offered.
func (j *Judged) best(f Facts) float64 {
	r := f.Recording
	switch {
	case j.Unit == Share && j.Metric.Higher:
		return 1
	case j.Unit == Share || j.Unit == Duration || j.Unit == Elections:
		return 0
	case j.Unit != Rate:
		return j.Value
	case !r.Open || r.Span(j.Phase) == 0:
		return math.Inf(1)
	case j.HeldRate:
		return max(j.Value, j.Limit/figures.HeldShare)
	}
	return max(j.Value, j.dueRate(r), j.offered(f, r.Flow(j.Op, j.Phase))) * (1 + paceTolerance)
}
