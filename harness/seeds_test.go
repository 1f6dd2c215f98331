package harness

import (
	"iter"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/dev/tier"
)

// seeds are as many seeds as a test can afford in the current tier.
func seeds(t *testing.T, n int) iter.Seq[uint64] {
	last := uint64(tier.Rounds(t, n, 25*n))
	return func(yield func(uint64) bool) {
		for seed := uint64(1); seed <= last; seed++ {
			if !yield(seed) {
				return
			}
		}
	}
}
