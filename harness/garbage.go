package harness

import (
	"runtime/debug"
	"runtime/metrics"

	"github.com/whitewater-kv/whitewater/internal/room"
)

// Garbage collections are rare while a load is measured: a recorded history only grows, so looking through it again and
// again would find nothing, and take the processor from the members. But the memory must not fill up with garbage.
const (
	gcPercent    = 400
	garbageBytes = 1 << 30
)

// gcPace is so many bytes of garbage in percent of a heap, within bounds.
func gcPace(heapBytes, garbage uint64) int {
	return int(min(gcPercent, max(50, 100*garbage/max(heapBytes, 1))))
}

// paceGC is the observer that adapts the garbage collector to the size of the history.
func paceGC(batch) error {
	live := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	metrics.Read(live)
	garbage := uint64(garbageBytes)
	if m, known := room.MemoryNow(); known {
		garbage = min(garbage, uint64(m.Free)/4)
	}
	debug.SetGCPercent(gcPace(live[0].Value.Uint64(), garbage))
	return nil
}
