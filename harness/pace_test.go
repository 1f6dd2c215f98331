package harness

import "testing"

// The goal is the same for all runs that keep little. It grows with what is kept, and is lower where memory is short.
func TestMemoryGoal(t *testing.T) {
	for _, c := range []struct{ live, available, goal int64 }{
		{0, 0, 160}, {5, 8000, 160}, {70, 8000, 160}, {500, 8000, 1000}, {10, 200, 60}, {1000, 2000, 1532},
	} {
		if got := memoryGoal(c.live*mib, c.available*mib) / mib; got != c.goal {
			t.Errorf("%+v: %d MiB", c, got)
		}
	}
}
