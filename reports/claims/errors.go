package claims

import (
	"fmt"
	"math"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/text/units"
)

// missByErrors decides an inconclusive claim about speed if the store's errors alone rule it out. A rejected operation has no latency, but it
// wasn't served within any limit. Otherwise, a slow store could escape its verdict by failing requests.
func (j *Judged) missByErrors(f Facts) {
	r := f.Recording
	if j.Verdict != Inconclusive || !j.final || !j.Metric.PerOp || r.Untimed {
		return
	}
	due := float64(j.due(r))
	// count leaves out the errors that Whitewater's own connections have caused.
	count := func(outcomes ...history.Outcome) float64 {
		return float64(max(0, r.Count(j.filter(outcomes...))-f.OwnErrors))
	}
	switch {
	case j.Metric.Unit == Duration && j.Holds(0) && j.Metric.Name != "stddev":
		allowed := errorShare
		if j.Metric.Quantile > 0 {
			allowed = 1 - j.Metric.Quantile
		}
		rejected := count(history.Fail)
		// Slow operations come in bursts, so unless the rejections are a large part, the confidence interval has the last word.
		if rejected == 0 || !j.observed && 2*rejected <= allowed*due {
			return
		}
		if late := j.lateCount(f); j.exceeds(rejected+late, allowed*due) {
			j.missBecause(fmt.Sprintf("%s were rejected", units.ShowShare(rejected/due)))
			if late > 0 {
				j.Why += fmt.Sprintf(", and %s took longer", units.ShowShare(late/due))
			}
		}
	case j.Metric.Name == "sustained" && j.Busy:
		if rejected := count(history.Fail); j.exceeds(rejected, errorShare*due) {
			j.missBecause(units.ShowShare(rejected/due) + " were rejected")
		}
	case j.Metric.Name == "sustained" && j.Limited && f.Overworked == "":
		if errors := count(history.Fail, history.Unknown); j.exceeds(errors, errorShare*due) {
			j.missBecause(units.ShowShare(errors/due) + " were rejected or got no response")
		}
	}
}

// lateCount returns how many operations the store is known to have kept waiting for longer than the limit of a percentile.
func (j *Judged) lateCount(f Facts) (count float64) {
	if j.Metric.Quantile == 0 || j.Unit == Ratio || f.Untrusted != "" || f.FewClients != "" {
		return 0
	}
	for _, w := range j.undelayedLatencies(f) {
		if !j.Holds(w.ns) {
			count += float64(w.count)
		}
	}
	return count
}

// exceeds reports whether a count of operations is above a limit, and not just by chance.
func (j *Judged) exceeds(count, limit float64) bool {
	return count > limit && (j.observed || !byChance(count, limit))
}

func (j *Judged) missBecause(why string) {
	j.Verdict, j.Why, j.Longer, j.Busy, j.Limited = Missed, why, 0, false, false
	j.Lo, j.Hi = math.NaN(), math.NaN() // not what it rests on
}
