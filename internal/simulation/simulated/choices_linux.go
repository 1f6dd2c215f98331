//go:build !whitewater_portable

package simulated

import (
	"cmp"
	"math/rand/v2"
	"time"

	"github.com/whitewater-kv/whitewater/internal/seed"
	"github.com/whitewater-kv/whitewater/internal/simulation/overlay/wire"
)

// choices are the ways in which a seed disturbs timing. Each seed has other ones, because each race needs its own.
type choices struct {
	seed   seed.Seed
	asked  *Disturbances
	timing wire.Timing // what all processes have in common
	// One in lateOneIn messages is late by up to twice lateMean; 0 = none is.
	lateOneIn int
	lateMean  time.Duration
	delays    *rand.Rand
}

// quickSync is how long a sync takes on the fastest disk.
const quickSync = 200 * time.Microsecond

func choose(s seed.Seed, asked *Disturbances) choices {
	rng := s.Stream("simulation choices")
	c := choices{
		seed: s, asked: asked, delays: s.Stream("simulation delays"),
		timing: wire.Timing{
			ShuffleOneIn: oneOf[uint64](rng, 2, 4, 16, 64),
			SlowOneIn:    oneOf[uint64](rng, 2, 4, 8, 16, 32, 64),
			SlowSeed:     rng.Uint64(),
			SlowMean:     int64(oneOf(rng, 500*time.Microsecond, 2*time.Millisecond, 2*time.Millisecond, 5*time.Millisecond)),
			SyncMean:     int64(oneOf(rng, quickSync, 700*time.Microsecond, 2*time.Millisecond)),
		},
		lateOneIn: oneOf(rng, 4, 16, 128),
		lateMean:  oneOf(rng, 500*time.Microsecond, time.Millisecond, 3*time.Millisecond),
	}
	if asked.Races {
		c.timing.RaceOneIn, c.timing.RaceHandovers = oneOf[uint64](rng, 1, 2, 4), oneOf[uint64](rng, 2, 2, 6)
		c.timing.RaceMean = int64(oneOf(rng, time.Millisecond, 3*time.Millisecond)) * int64(c.timing.RaceOneIn)
	}
	if asked.Calm {
		c.timing.SlowOneIn, c.timing.SyncMean, c.lateOneIn = 0, int64(quickSync), 0
	}
	if asked.Late > 0 {
		c.lateOneIn, c.lateMean = 2, time.Duration(asked.Late)
	}
	c.timing.SyncMean = cmp.Or(asked.Sync, c.timing.SyncMean)
	return c
}

func oneOf[T any](rng *rand.Rand, values ...T) T { return values[rng.IntN(len(values))] }

// seedOf returns the seed for everything random in a process.
func (c *choices) seedOf(p *Process) uint64 {
	return c.seed.Stream("simulation process", int(p.shownPID-firstPID)).Uint64()
}

// timingOf returns the timing of a process, with the places and holds that are asked for in its program.
func (c *choices) timingOf(p *Process) wire.Timing {
	timing, places := c.timing, 0
	for i := range c.asked.Slow {
		if slow := &c.asked.Slow[i]; says(slow.Program[:], p.program) {
			timing.Places[places] = slow.Place
			places++
		}
	}
	holds := timing.Holds[:0]
	for i := range c.asked.Holds {
		if h := &c.asked.Holds[i]; says(h.Program[:], p.program) && (h.Member[0] == 0 || says(h.Member[:], p.name)) {
			holds = append(holds, h.Hold)
		}
	}
	return timing
}

// delay draws how much later than usual a message arrives.
func (c *choices) delay() instant {
	if c.lateOneIn == 0 || c.delays.IntN(c.lateOneIn) != 0 {
		return 0
	}
	return instant(c.delays.Int64N(2 * int64(c.lateMean)))
}
