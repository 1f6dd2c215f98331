package harness

import (
	"runtime/debug"
	"runtime/metrics"
	"sync"
	"time"

	"github.com/whitewater-kv/whitewater/internal/room"
)

// Garbage collections are rare while a load is measured, because they take the processor from the members. Garbage may fill the memory up to
// a fixed size, also while the run is checked, so that a long run has the same peak as a short one.
const (
	gcPercent   = 1600
	steadyBytes = 160 << 20
)

// heap has the settings of the garbage collector, which all runs of this process share.
var heap heapSettings

type heapSettings struct {
	mu      sync.Mutex
	runs    int
	percent int    // before the first run
	limit   int64  // the same; the user's limit is never raised
	adapted bool   // for these runs
	cycles  uint64 // of the collector by then
}

// steadyHeap sets the garbage collector up for a load, until end is called.
func steadyHeap() (end func()) {
	heap.mu.Lock()
	if heap.runs++; heap.runs == 1 {
		heap.percent, heap.limit = debug.SetGCPercent(gcPercent), debug.SetMemoryLimit(-1)
		heap.adapted = false
	}
	heap.mu.Unlock()
	heap.adapt()
	return func() {
		heap.mu.Lock()
		defer heap.mu.Unlock()
		if heap.runs--; heap.runs == 0 {
			debug.SetGCPercent(heap.percent)
			debug.SetMemoryLimit(heap.limit)
		}
	}
}

// steadyChecks is steadyHeap for checks, whose memory can grow much faster than that of a load.
func steadyChecks() (end func()) {
	endHeap, done := steadyHeap(), make(chan struct{})
	var adapting sync.WaitGroup
	adapting.Go(func() {
		tick := time.NewTicker(50 * time.Millisecond)
		defer tick.Stop()
		for {
			select {
			case <-tick.C:
				heap.adapt()
			case <-done:
				return
			}
		}
	})
	return func() {
		close(done)
		adapting.Wait()
		endHeap()
	}
}

// paceGC is the observer that adapts the garbage collector to the memory that is in use.
func paceGC(batch) error {
	heap.adapt()
	return nil
}

// adapt sets the limit anew if there has been a collection since the last time.
func (h *heapSettings) adapt() {
	samples := []metrics.Sample{{Name: "/gc/cycles/total:gc-cycles"}, {Name: "/gc/heap/live:bytes"}, {Name: "/memory/classes/heap/stacks:bytes"}}
	metrics.Read(samples)
	cycles, live := samples[0].Value.Uint64(), int64(samples[1].Value.Uint64()+samples[2].Value.Uint64())
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.runs == 0 || h.adapted && cycles == h.cycles {
		return
	}
	m, _ := room.MemoryNow()
	debug.SetMemoryLimit(min(h.limit, memoryGoal(live, m.Used+m.Free)))
	h.adapted, h.cycles = true, cycles
}

// memoryGoal is how much memory Go may use, with live bytes in use. Garbage takes at most a quarter of what is available (0 = not known),
// but there is always enough room for it that the collector doesn't run all the time.
func memoryGoal(live, available int64) int64 {
	goal := max(steadyBytes, 2*live)
	if available > 0 {
		goal = min(goal, live+available/4)
	}
	return max(goal, live+live/2+steadyBytes/5)
}
