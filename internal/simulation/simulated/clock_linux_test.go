//go:build !whitewater_portable

package simulated

import "testing"

// A timer of a process whose clock runs four times as fast is due after a quarter of the time, and its date is independent of that.
func TestFastClock(t *testing.T) {
	c := clock{monotonic: dial{since: 1000, shown: 5000, rate: 4}, date: dial{since: 1000, shown: 1000, rate: 1}}
	if turn := c.turn(1100, 1200); turn.Now != 5400 || turn.End != 5800 || turn.Now+turn.DateOffset != 1100 {
		t.Errorf("the turn is %+v", turn)
	}
	for shown, want := range map[int64]instant{5400: 1100, 5401: 1101, 0: never, 1<<63 - 1: never} {
		if got := c.when(shown); got != want {
			t.Errorf("it shows %d at %d, want %d", shown, got, want)
		}
	}
}
