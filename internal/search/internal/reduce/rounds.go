package reduce

import (
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/internal/search/storm"
	"github.com/whitewater-kv/whitewater/nemesis"
)

// foldRounds finds out whether a storm repeats the same faults with varied timing, as textbook scenarios and their mutants do. It then
// keeps the round that has led to the failure, and repeats that one. A window around the failure would often cut through the pattern.
func (r *Reducer) foldRounds() {
	rounds := splitRounds(r.Best.Steps)
	if len(rounds) < 2 {
		return
	}
	const attempts = 10
	rng, moments, whole := r.stream("fold rounds"), r.evidence().moments, r.Best.clone()
	r.redraw(attempts, func(int) (Case, bool) {
		i := rng.IntN(len(rounds))
		if len(moments) > 0 {
			i = roundAt(rounds, moments[rng.IntN(len(moments))])
		}
		c := whole
		c.Steps = rounds[i]
		return c.fitRounds(), len(r.Best.Steps) == len(whole.Steps)
	})
}

// splitRounds divides steps into the shortest parts that all have the same faults in the same order. It returns nil if there are no such parts.
func splitRounds(steps nemesis.Schedule) []nemesis.Schedule {
	for size := 1; size <= len(steps)/2; size++ {
		if len(steps)%size == 0 && slices.EqualFunc(steps[size:], steps[:len(steps)-size], storm.SameFault) {
			return slices.Collect(slices.Chunk(steps, size))
		}
	}
	return nil
}

// roundAt returns the index of the last round that has begun at some time, or 0.
func roundAt(rounds []nemesis.Schedule, at time.Duration) (index int) {
	for i, round := range rounds {
		if round[0].At <= at {
			index = i
		}
	}
	return index
}
