package simulation

import (
	"slices"
	"sync"

	"github.com/whitewater-kv/whitewater/internal/machine/procs"
)

// processors gives each simulation a processor of its own. Its processes wake each other a thousand times in a simulated second, which is
// much cheaper on one processor than across several.
type processors struct {
	mu    sync.Mutex
	taken []int
}

// anyProcessor leaves the choice to the kernel.
const anyProcessor = -1

// take returns one of the allowed processors, or anyProcessor, for a simulation that begins. release must be called at its end.
// It prefers the caller's current processor: the kernel has chosen that one, and knows which ones other programs use.
func (p *processors) take(allowed []int, current int) (number int, release func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	number = anyProcessor
	free := slices.DeleteFunc(slices.Clone(allowed), func(n int) bool { return slices.Contains(p.taken, n) })
	if len(free) > 0 {
		number = free[max(0, slices.Index(free, current))]
		p.taken = append(p.taken, number)
	}
	return number, func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.taken = slices.DeleteFunc(p.taken, func(n int) bool { return n == number })
	}
}

// nthProcessor returns one of the processors that this process may use, or anyProcessor.
func nthProcessor(n int) int {
	allowed := procs.Processors()
	if len(allowed) == 0 {
		return anyProcessor
	}
	return allowed[n%len(allowed)]
}
