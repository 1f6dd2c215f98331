package harness

import (
	"runtime/debug"
	"runtime/metrics"
)

// Garbage collections are rare while a load is measured: a recorded history only grows, so looking through it again and
// again would find nothing, and take the processor from the members. But the memory must not fill up with garbage.
const (
	gcPercent    = 400
	garbageBytes = 1 << 30
)

// gcPace is how much garbage may gather, in percent of a heap.
func gcPace(heapBytes uint64) int {
	return int(min(gcPercent, max(50, 100*garbageBytes/max(heapBytes, 1))))
}

// paceGC is the observer that adapts the garbage collector to the size of the history.
func paceGC(batch) error {
	live := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	metrics.Read(live)
	debug.SetGCPercent(gcPace(live[0].Value.Uint64()))
	return nil
}
