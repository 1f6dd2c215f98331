package footprint

import (
	"context"
	"sync"
	"time"

	"github.com/whitewater-kv/whitewater/internal/machine/sleep"
)

const (
	wakeEvery = 5 * time.Millisecond
	// minLateness is above the millisecond by which Go's timers may be late in an idle process.
	minLateness = 2 * time.Millisecond
)

// lateness measures for how long this process can't run, by how late a timer wakes it. That shows a suspension, a CPU quota, garbage
// collection, and busy neighbors alike.
type lateness struct {
	mu           sync.Mutex
	due          time.Duration // of the next wakeup; 0 = there is none
	sum, longest time.Duration // since the last drain
}

// watch measures until ctx ends.
func (l *lateness) watch(ctx context.Context, now func() time.Duration) {
	for ok := true; ok; ok = sleep.For(ctx, wakeEvery) == nil {
		l.mu.Lock()
		at := now()
		l.count(at)
		l.due = at + wakeEvery
		l.mu.Unlock()
	}
}

func (l *lateness) count(at time.Duration) {
	if late := at - l.due; l.due > 0 && late >= minLateness {
		l.sum, l.longest, l.due = l.sum+late, max(l.longest, late), at
	}
}

// drain returns the lateness up to a moment. After a pause, its caller may be woken before watch is.
func (l *lateness) drain(at time.Duration) (sum, longest time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.count(at)
	sum, longest, l.sum, l.longest = l.sum, l.longest, 0, 0
	return sum, longest
}
