package calibration

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// A run that is as much longer as the advice says usually decides the claim, and one with a tenth of that length hardly ever does.
func TestAdvice(t *testing.T) {
	tier.Slow(t, "it carries out many runs")
	const longest = 5 * time.Minute
	var advised, followed, decided, excessive int
	for number := range tier.Rounds(t, 30, 300) {
		rng := rand.New(rand.NewPCG(uint64(number), 3))
		m := model{seed: uint64(number + 1), members: 3, median: seconds(between(rng, .002, .05)), spread: oneOf(rng, .5, 1)}
		length := oneOf(rng, 6*time.Second, 8*time.Second, 12*time.Second, 20*time.Second)
		const load = "rate: 30/s, warmup: 0s, timeout: 1h, duration: "
		short, long := m.scenario(t, load+length.String()), m.scenario(t, load+longest.String())
		want := truthOf(m, long.Load)
		for _, p := range quantiles[:2] {
			for _, factor := range []float64{.5, .85, 1.2, 2} {
				limit := time.Duration(factor * float64(want.quantile(p.q)))
				short.Claims = append(short.Claims, scenarios.Claim{Expr: fmt.Sprintf("write.%s < %s", p.name, limit)})
			}
		}
		// Parts of one long run with another seed stand for the runs that a user would make next.
		var isAdvised []bool
		judgeAfter := func(c claims.Judged, d time.Duration, asAdvised bool) {
			expr := fmt.Sprintf("write.%s{0s..%s} < %s", c.Metric.Name, d.Truncate(time.Second), time.Duration(c.Limit))
			long.Claims, isAdvised = append(long.Claims, scenarios.Claim{Expr: expr}), append(isAdvised, asAdvised)
		}
		for _, claim := range m.measure(t, short).Claims {
			if claim.Advice() == "" {
				continue
			}
			advised++
			total := length + claim.Longer
			if total <= longest {
				judgeAfter(claim, total, true)
			}
			if total/10 > length {
				judgeAfter(claim, min(longest, total/10), false)
			}
		}
		m.seed += 1000
		for i, claim := range m.measure(t, long).Claims {
			isDecided := claim.Verdict != claims.Inconclusive
			if isAdvised[i] {
				followed++
			}
			if isDecided && isAdvised[i] {
				decided++
			} else if isDecided {
				excessive++
			}
		}
	}
	t.Logf("advice was given %d times; it decided %d of the %d claims for which it was followed; %d times a tenth was enough",
		advised, decided, followed, excessive)
	if followed < advised/2 || decided < followed*3/4 || excessive > advised/20 {
		t.Error("the advice isn't good enough")
	}
}
