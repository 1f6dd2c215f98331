package simulated

import (
	"math/rand/v2"
	"time"

	"github.com/whitewater-kv/whitewater/internal/overlay/wire"
	"github.com/whitewater-kv/whitewater/internal/seed"
)

// choices are the ways in which a seed disturbs timing. Each seed has other ones, because each race needs its own.
type choices struct {
	start wire.Start // what all processes have in common
	// One in lateOneIn messages is late by up to twice lateMean.
	lateOneIn int
	lateMean  time.Duration
}

func choose(s seed.Seed) choices {
	rng := s.Stream("simulation choices")
	return choices{
		start: wire.Start{
			Magic:        wire.Magic,
			Guest:        true,
			ShuffleOneIn: oneOf[uint64](rng, 2, 4, 16, 64),
			SlowOneIn:    oneOf[uint64](rng, 2, 4, 8, 16, 32, 64),
			SlowSeed:     rng.Uint64(),
			SlowMean:     int64(oneOf(rng, 500*time.Microsecond, 2*time.Millisecond, 2*time.Millisecond, 5*time.Millisecond)),
			SyncMean:     int64(oneOf(rng, 200*time.Microsecond, 700*time.Microsecond, 2*time.Millisecond)),
		},
		lateOneIn: oneOf(rng, 4, 16, 128),
		lateMean:  oneOf(rng, 500*time.Microsecond, time.Millisecond, 3*time.Millisecond),
	}
}

func oneOf[T any](rng *rand.Rand, values ...T) T { return values[rng.IntN(len(values))] }

// delay draws how much later than usual a message arrives.
func (c choices) delay(rng *rand.Rand) instant {
	if rng.IntN(c.lateOneIn) != 0 {
		return 0
	}
	return instant(rng.Int64N(2 * int64(c.lateMean)))
}
