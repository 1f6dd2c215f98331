package compare

import (
	"math/rand/v2"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/simulation/work"
)

// Work that has grown by exactly its tolerance may be red in 2.5 % of the comparisons, however often they are looked at.
func TestRepeatedLooks(t *testing.T) {
	const trials, mostPairs, tolerance = 400, 60, .01
	random, red := rand.New(rand.NewPCG(1, 0)), 0
	for range trials {
		var changes []float64
		for len(changes) < mostPairs {
			changes = append(changes, tolerance*(1+3*random.NormFloat64()))
			mean := work.Mean(changes)
			if r := (Row{Change: mean.Mean, Lo: mean.Mean - mean.Margin, Tolerance: tolerance}); len(changes) >= LeastRuns && !r.barelyWorse() {
				red++
				break
			}
		}
	}
	if t.Logf("%d of %d comparisons are red", red, trials); red > trials/40 {
		t.Fail()
	}
}
