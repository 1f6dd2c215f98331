package claims

import (
	"fmt"
	"math"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/reporting/bounds"
	"github.com/whitewater-kv/whitewater/internal/text/units"
	"github.com/whitewater-kv/whitewater/reports/latency"
)

// The limits of a rate that is held: "2k+ reads/s" means that they came, and that they were answered.
const (
	errorShare   = .001 // of what was sent in the phase: failed or unknown; a share that no claim minds
	leastSeconds = 10   // fewer full seconds say too little
	// A pace is a setting, not a measurement: arrivals at random come to within half a percent of it.
	paceTolerance = .005
	// doubtfulShare is how far the answers may fall short of the claim by chance. Beyond that, a longer run has to decide.
	doubtfulShare = .05
)

// sustained is the planned rate if the store kept up with it, however long each answer took. If the backlog kept growing, or if the
// answers fell more than a second's worth behind the claim, it is the throughput of that time.
func (j *Judged) sustained(f Facts) {
	flow := f.Recording.Flow(j.Op, j.Phase)
	whole := flow.Whole()
	j.N = int64(whole.Seconds)
	switch {
	case !f.Recording.Open:
		j.unknown("a closed loop has no planned rate")
		j.adviseRate(f, flow.Seconds)
		return
	case whole.Due == 0:
		j.unknown("no %s was planned in any full second of %s", j.opName(), j.place())
		return
	}
	offered := j.offered(f, flow)
	if j.valueOnly() {
		j.Limit = offered
	}
	j.Value, j.Why = offered, fmt.Sprintf("kept up for %d s", whole.Seconds)
	held := offered * (1 + paceTolerance)
	if short, fellBehind := j.shortfall(flow); fellBehind {
		j.Value, held = min(short.Rate(), offered), min(short.Rate(), held)
		j.Why = fmt.Sprintf("from %d s to %d s, the store completed %s of %s planned operations",
			short.From, short.To, Thousands(round(short.Answered)), Thousands(round(short.Due)))
	}
	j.Lo, j.Hi, j.Confidence = j.Value, j.Value, 1
	j.basis = new(bounds.Exactly(held))

	sent := j.filter(latency.Every...)
	sent.FullOnly = true
	switch errors := whole.Errors / float64(max(1, f.Recording.Count(sent))); {
	case j.valueOnly():
		if errors > errorShare {
			j.Value = min(j.Value, whole.Rate())
		}
	case !strings.HasPrefix(j.Sign, ">"):
		j.unknown("sustained is a lower bound: the claim must be > or >=")
	case !j.Holds(offered * (1 + paceTolerance)):
		j.unknown("%s", j.offeredOnly(offered))
		j.adviseRate(f, flow.Seconds)
	case !j.Holds(held): // the shortfall has happened, however short the load was
	case errors > errorShare: // no rate is sustained with that many errors
		j.basis, j.Why = new(bounds.Exactly(0)), units.ShowShare(errors)+" were rejected or got no response"
	case whole.Seconds < leastSeconds && j.Metric.Name == "sustained":
		j.lackSeconds("only %d s were measured in %s", whole.Seconds, j.place())
		j.wait(float64(leastSeconds - whole.Seconds))
	case flow.Growing() && !j.Holds(whole.Rate()):
		j.unknown("the store fell behind its load, and only reached that throughput at times")
		j.wait(float64(whole.Seconds))
	case j.mayFallBehind(flow):
		j.unknown("the backlog grew, but too little to rule out chance")
		j.wait(float64(whole.Seconds))
	}
}

// adviseRate sets NeededRate to the total rate at which the claim's operations reach its threshold, given their share of the load.
func (j *Judged) adviseRate(f Facts, seconds []int) {
	if j.valueOnly() || !strings.HasPrefix(j.Sign, ">") {
		return
	}
	total := *j
	total.Op = latency.All
	share := j.plannedRate(f, seconds) / total.plannedRate(f, seconds)
	if math.IsNaN(share) || share == 0 { // there is no plan, so the share is estimated, with a margin for sampling error
		count := float64(j.due(f.Recording))
		share = count / float64(total.due(f.Recording))
		if share < 1 {
			share /= 1 + doubtfulShare + 2/math.Sqrt(count)
		}
	}
	if share > 0 {
		j.NeededRate = math.Ceil(j.Limit/share - 1e-6) // a rounding error mustn't turn 2000 into 2001
	}
}

// shortfall returns the stretch in which the store surely didn't keep up, if there is one.
func (j *Judged) shortfall(flow latency.Flow) (latency.Stretch, bool) {
	noise := flow.Noise
	if flow.Growing() { // most operations in flight are queued, so the store is never idle by chance
		noise = min(noise, math.Sqrt(j.Limit)/2)
	}
	if outage, behind := flow.Outage(j.Limit); behind > j.Limit+noise {
		return outage, true
	}
	return flow.Trend(), flow.Growing()
}

// mayFallBehind reports whether the claim would be missed without the allowance for chance.
func (j *Judged) mayFallBehind(flow latency.Flow) bool {
	if _, behind := flow.Outage(j.Limit); behind > j.Limit {
		return true
	}
	trend := flow.Trend()
	return trend.Growth() > doubtfulShare*trend.Due && !j.Holds(trend.Rate())
}
