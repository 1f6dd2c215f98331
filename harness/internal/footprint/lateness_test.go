package footprint

import (
	"testing"
	"time"
)

// A pause counts once, in the interval in which it ends, even if that is drained before the probe wakes up.
func TestLatenessCountsWhenItHappens(t *testing.T) {
	const ms = time.Millisecond
	l := lateness{due: 5 * ms}
	l.count(6 * ms)
	if sum, _ := l.drain(6 * ms); sum != 0 {
		t.Errorf("a timer's usual millisecond counts as %v", sum)
	}
	l.count(15 * ms)
	l.due = 20 * ms
	if sum, longest := l.drain(220 * ms); sum != 210*ms || longest != 200*ms {
		t.Errorf("after pauses of 10 ms and 200 ms: %v in all, and %v at most", sum, longest)
	}
	l.count(221 * ms)
	if sum, longest := l.drain(221 * ms); sum != 0 || longest != 0 {
		t.Errorf("the same pause counts again: %v in all, and %v at most", sum, longest)
	}
}
