package workloads

import (
	"math/rand/v2"
	"sync"
	"time"
)

// Constant returns a pace with equal intervals, for rate operations per second. A rate of 0 or less is a closed loop.
func Constant(rate float64) Pace {
	if rate <= 0 {
		return nil
	}
	return func(n int) time.Duration { return time.Duration(float64(n) / rate * float64(time.Second)) }
}

// Poisson returns a pace with random intervals, for rate operations per second on average. The n-th operation has the same time for every
// caller. A rate of 0 or less is a closed loop.
func Poisson(rate float64, rng *rand.Rand) Pace {
	if rate <= 0 {
		return nil
	}
	p := &poisson{rate: rate, seed: rng.Uint64(), starts: []float64{0}}
	return p.due
}

// poisson draws times in blocks. It keeps only some, because each can be drawn again from its number and its start.
type poisson struct {
	rate float64
	seed uint64

	mu     sync.Mutex
	starts []float64 // of each block, in seconds
	recent [64]poissonBlock
}

type poissonBlock struct {
	number int
	due    []time.Duration
}

// blockTimes is the number of times in a block.
const blockTimes = 2048

func (p *poisson) due(n int) time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	for len(p.starts) <= n/blockTimes {
		p.block(len(p.starts) - 1)
	}
	return p.block(n / blockTimes)[n%blockTimes]
}

// block returns the times of a block whose start is known.
func (p *poisson) block(number int) []time.Duration {
	b := &p.recent[number%len(p.recent)]
	if b.due != nil && b.number == number {
		return b.due
	}
	b.number, b.due = number, b.due[:0]
	rng, last := rand.New(rand.NewPCG(p.seed, uint64(number))), p.starts[number]
	for range blockTimes {
		last += rng.ExpFloat64() / p.rate
		b.due = append(b.due, time.Duration(last*float64(time.Second)))
	}
	if number == len(p.starts)-1 {
		p.starts = append(p.starts, last)
	}
	return b.due
}
