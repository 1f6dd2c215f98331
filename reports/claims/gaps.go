package claims

import (
	"fmt"
	"math"
	"time"

	"github.com/whitewater-kv/whitewater/reports/latency"
)

// gap measures the longest time without a success. Only the part of it in which requests went unserved can miss a claim, and only the whole
// can meet one.
func (j *Judged) gap(f Facts, nothingSent string) {
	lower, upper, measured := f.longestGap(j.Claim)
	if !measured {
		j.unknown("%s", nothingSent)
		return
	}
	j.exactly(upper)
	j.Lo, j.AtMost = lower, IsLoose(time.Duration(lower), time.Duration(upper))
	j.spread = fmt.Sprintf("requests only went unserved for %s of that time; use a higher --rate", j.Show(lower))
	if math.IsInf(upper, 1) {
		j.Value, j.AtLeast, j.AtMost, j.spread = lower, true, false, "the load ended before requests succeeded again"
	}
}

// IsLoose reports whether the two bounds of a time are so far apart that the upper one must be marked as a bound.
func IsLoose(atLeast, atMost time.Duration) bool {
	return atMost-atLeast >= max(100*time.Millisecond, atMost/20)
}

// longestGap returns the bounds of the longest gap that a claim is about.
func (f Facts) longestGap(c Claim) (lower, upper float64, measured bool) {
	if f.Gaps == nil {
		return 0, 0, false
	}
	for _, gap := range f.Gaps(c) {
		lower, upper, measured = max(lower, gap.lower()), max(upper, gap.upper()), true
	}
	return lower, upper, measured
}

// provenOutage returns for how long the whole cluster is known to have served nothing in the claim's phase. It is 0 for a claim about only a
// part of the load.
func (j *Judged) provenOutage(f Facts) time.Duration {
	if j.Partial() {
		return 0
	}
	unavailable, _ := find("unavailable.max") // the table has it
	lower, _, _ := f.longestGap(Claim{Metric: unavailable, Op: latency.All, Phase: j.Phase})
	return time.Duration(lower)
}
