package harness

import (
	"errors"
	"testing"
)

func TestJudgeable(t *testing.T) {
	const gib = 1 << 30
	for _, c := range []struct {
		used, free int64
		fits       bool
	}{
		{gib / 2, gib / 4, true}, // no history of that size is a problem
		{3 * gib, 4 * gib, true},
		{4 * gib, 3 * gib, false},
		{4 * gib, 0, true}, // not known
	} {
		if err := judgeable(c.used, c.free); errors.Is(err, errHistoryTooLarge) == c.fits {
			t.Errorf("%d MiB used, %d MiB free: %v", c.used>>20, c.free>>20, err)
		}
	}
	if n := kilobytes([]byte("MemTotal:       24683612 kB\nMemAvailable:   23000000 kB\n"), "MemAvailable:"); n != 23000000 {
		t.Errorf("got %d", n)
	}
}
