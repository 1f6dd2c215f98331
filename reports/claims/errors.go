package claims

import (
	"fmt"
	"math"
	"slices"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/reporting/bounds"
	"github.com/whitewater-kv/whitewater/internal/text/units"
)

// proveByErrors bounds a figure about speed by the store's errors. A rejected operation has no latency, but it wasn't served within any
// limit. Otherwise, a slow store could escape its verdict by failing requests.
func (j *Judged) proveByErrors(f Facts) {
	r := f.Recording
	if !j.final || !j.Metric.PerOp || r.Untimed || f.Withheld != "" {
		return
	}
	due, rejected := float64(j.due(r))/(1-j.omitted.withheld), float64(j.rejected(f))
	switch {
	case j.Metric.Unit == Duration && j.Holds(0) && j.Metric.Name != "stddev":
		allowed := errorShare
		if j.Metric.Quantile > 0 {
			allowed = 1 - j.Metric.Quantile
		}
		// Slow operations come in bursts, so unless the rejections are a large part, the confidence interval has the last word.
		if rejected == 0 || !j.observed && 2*rejected <= allowed*due {
			return
		}
		why, late := units.ShowShare(rejected/due)+" were rejected", j.lateCount(f)
		if late > 0 {
			why += fmt.Sprintf(", and %s took longer", units.ShowShare(late/due))
		}
		if j.exceeds(rejected+late, allowed*due) {
			j.prove(bounds.AtLeast(math.Nextafter(j.Limit, math.Inf(1))), why)
		}
	case j.Metric.Name != "sustained" || j.basis == nil || j.Holds(0) || !j.Holds(j.best(f)): // the claim can't be tested
	case j.exceeds(rejected, errorShare*due):
		j.prove(bounds.AtMost(0), units.ShowShare(rejected/due)+" were rejected")
	case f.Overworked == "" && !slices.ContainsFunc(j.doubts, func(d bounds.Source) bool { return d.Cause == bounds.Machine && j.Holds(d.Hi) }):
		if errors := float64(r.Count(j.filter(history.Fail, history.Unknown)) - f.OwnErrors); j.exceeds(errors, errorShare*due) {
			j.prove(bounds.AtMost(0), units.ShowShare(errors/due)+" were rejected or got no response")
		}
	}
}

// lateCount returns how many operations the store is known to have kept waiting for longer than the limit of a percentile.
func (j *Judged) lateCount(f Facts) (count float64) {
	hasOtherDelays := f.Untrusted != "" || f.crowded() != "" || f.ownWaitsShare(j.Op, j.Phase) > 0
	if j.Metric.Quantile == 0 || j.Unit == Ratio || hasOtherDelays {
		return 0
	}
	late := j.lateness(f)
	for _, w := range j.undelayedLatencies(f) {
		if !j.Holds(w.ns - float64(late)) {
			count += float64(w.count)
		}
	}
	return count
}

// exceeds reports whether a count of operations is above a limit, and not just by chance.
func (j *Judged) exceeds(count, limit float64) bool {
	return count > limit && (j.observed || !byChance(count, limit))
}
