package harness

import (
	"runtime"
	"runtime/debug"
	"testing"
	"time"
)

// The goal is the same for all runs that keep little. It grows with what is kept, and is lower where memory is short.
func TestMemoryGoal(t *testing.T) {
	for _, c := range []struct{ live, available, steps, goal int64 }{
		{0, 0, 99, 160}, {5, 8000, 99, 160}, {70, 8000, 99, 160}, {500, 8000, 99, 1000}, {10, 200, 99, 60}, {1000, 2000, 99, 1532},
		{4, 8000, 0, 40}, {4, 8000, 3, 49}, {30, 8000, 0, 90},
	} {
		if got := memoryGoal(c.live*mib, c.available*mib, c.steps) / mib; got != c.goal {
			t.Errorf("%+v: %d MiB", c, got)
		}
	}
}

// The limit follows what is in use without anybody asking for that.
func TestSteadyHeap(t *testing.T) {
	end := steadyHeap()
	defer end()
	large := make([]byte, 2*steadyBytes)
	for tries := 0; debug.SetMemoryLimit(-1) <= int64(len(large)); tries++ {
		if tries == 1000 {
			t.Fatalf("the limit stays at %d MiB", debug.SetMemoryLimit(-1)>>20)
		}
		runtime.GC()
		time.Sleep(10 * time.Millisecond)
	}
	runtime.KeepAlive(large)
}
