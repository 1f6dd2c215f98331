package findmax

import (
	"fmt"
	"time"

	"github.com/whitewater-kv/whitewater/internal/text/units"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/reports/claims"
)

// minAdvisedDuration is the shortest --duration that is worth suggesting.
const minAdvisedDuration = 20 * time.Second

// whyInconclusive returns the reason of a run's first inconclusive claim.
func whyInconclusive(sum *reports.Summary) string {
	for _, c := range sum.Claims {
		if c.Verdict == claims.Inconclusive {
			return c.Why
		}
	}
	return sum.Reason
}

// deadEnd says what to do about a claim that a lower rate would leave inconclusive, too. It returns "" if the run has no such claim.
func deadEnd(sum *reports.Summary) string {
	const tooShort = "the runs are too short to evaluate the claims; use a longer --duration, such as "
	for _, c := range sum.Claims {
		switch {
		case c.Verdict != claims.Inconclusive || c.Limited:
		case c.NeededRate > 0:
			return fmt.Sprintf("the rate is too low to evaluate the claims; start from a --rate of at least %.0f/s", c.NeededRate)
		case c.TooShort:
			return tooShort + longerDuration(sum, c)
		case lacksSamples(c):
			return tooShort + longerDuration(sum, c) + ", or a higher --rate"
		case c.N == 0: // nothing was measured for it
			return "the claims can't be evaluated: " + c.Why
		}
	}
	return ""
}

func lacksSamples(c claims.Judged) bool {
	cannotResolveShare := c.Unit == claims.Share && c.Value == 0 && c.Longer > 0
	return c.TooFew || cannotResolveShare
}

// longerDuration returns a duration that may decide a claim. It is always longer than the run was.
func longerDuration(sum *reports.Summary, c claims.Judged) string {
	length := sum.Latency.Length.Round(time.Second)
	enough := 2 * length
	if c.Longer > 0 {
		enough = length + c.Longer
	}
	return units.FormatDuration(max(enough, minAdvisedDuration))
}
