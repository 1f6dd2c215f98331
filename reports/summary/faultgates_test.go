package summary

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/reports/claims"
)

// Polling is fine enough to decide limits of half and of twice the true time.
func TestFailoverAndCatchUpGatesDecide(t *testing.T) {
	for seed := range uint64(200) {
		rng := rand.New(rand.NewPCG(seed, 1))
		draw := func() time.Duration { return 500*time.Millisecond + time.Duration(rng.Int64N(int64(4*time.Second))) }
		failover, catchUp := draw(), draw()
		var options Options
		for name, truth := range map[string]time.Duration{"failover.max": failover, "catchup.max": catchUp} {
			for _, limit := range []time.Duration{2 * truth, truth / 2} {
				claim, err := claims.Parse(fmt.Sprint(name, " < ", limit))
				if err != nil {
					t.Fatal(err)
				}
				options.Claims = append(options.Claims, claim)
			}
		}
		for i, claim := range Summarise(killedLeader(rng, failover, catchUp), nil, options).Claims {
			if want := []claims.Verdict{claims.Met, claims.Missed}[i%2]; claim.Verdict != want {
				t.Errorf("seed %d: %s is %s: %s", seed, claim.Expr, claim.Verdict, claim.Why)
			}
		}
	}
}
