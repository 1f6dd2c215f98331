package generate

import (
	"math"
	"math/rand/v2"
	"time"

	"github.com/whitewater-kv/whitewater/internal/seed"
)

// Random draws the parts of a scenario.
type Random struct{ *rand.Rand }

// newRandom returns the random numbers for the nth scenario of one kind in a hunt.
func newRandom(hunt uint64, kind string, n int) Random {
	return Random{seed.Seed(hunt).Stream(kind, n)}
}

func (rng Random) chance(p float64) bool { return rng.Float64() < p }

func (rng Random) seed() uint64 { return 1 + rng.Uint64N(999_999_999) }

// scale draws a number so that every order of magnitude is equally likely.
func (rng Random) scale(low, high float64) float64 { return low * math.Pow(high/low, rng.Float64()) }

// span draws a time in hundredths of a second.
func (rng Random) span(low, high time.Duration) time.Duration {
	return (low + time.Duration(rng.Int64N(int64(high-low)+1))).Truncate(10 * time.Millisecond)
}

func oneOf[T any](rng Random, from ...T) T { return from[rng.IntN(len(from))] }

// some draws n different items, or all if there are fewer.
func some[T any](rng Random, from []T, n int) (picked []T) {
	for _, i := range rng.Perm(len(from))[:min(n, len(from))] {
		picked = append(picked, from[i])
	}
	return picked
}
