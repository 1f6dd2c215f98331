package moments

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"
)

// Before returns all moments in order, and Bounds shows the same long gaps and the same last moment.
func TestBoundsShowTheSameGaps(t *testing.T) {
	const gap = 400
	gaps := func(all []time.Duration) (ends []time.Duration) {
		for i := range all {
			if i == 0 || all[i]-all[i-1] >= gap {
				ends = append(ends, all[max(0, i-1)], all[i])
			}
		}
		return append(ends, all[max(0, len(all)-1):]...)
	}
	for seed := range uint64(200) {
		rng := rand.New(rand.NewPCG(seed, 0))
		var whole, brief Sorter
		var added, sorted, bounds []time.Duration
		var now time.Duration
		spread := 1 + rng.Int64N(1000)
		for range 20 {
			for range rng.IntN(300) {
				if rng.IntN(500) == 0 {
					now += time.Duration(rng.IntN(2000))
				}
				now++
				at := now + time.Duration(rng.Int64N(spread))
				added = append(added, at)
				whole.Add(at)
				brief.Add(at)
			}
			sorted, bounds = append(sorted, whole.Before(now)...), append(bounds, brief.Bounds(now, gap)...)
		}
		slices.Sort(added)
		due, _ := slices.BinarySearch(added, now)
		if !slices.Equal(sorted, added[:due]) {
			t.Fatalf("seed %d: Before didn't return the moments in order", seed)
		}
		if got, want := gaps(bounds), gaps(sorted); !slices.Equal(got, want) {
			t.Fatalf("seed %d: got the gaps %v, want %v", seed, got, want)
		}
	}
}
