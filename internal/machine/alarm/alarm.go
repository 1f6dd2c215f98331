// Package alarm makes Go's timers fire on time.
//
// On Linux, an idle Go program waits for its next timer in epoll_wait, whose timeout is in whole milliseconds. Timers therefore fire
// about half a millisecond late. A timerfd among the polled descriptors ends that wait at the right moment, and the scheduler then runs the
// timers that are due. Callers still wait on ordinary timers, so an alarm that fails only costs precision.
package alarm

import (
	"slices"
	"sync"
	"time"
)

// minInterval is the shortest time for which the kernel's timer is set. At high rates, deadlines then share a wakeup.
const minInterval = 50 * time.Microsecond

// Clock wakes Go's scheduler at any number of deadlines, with one file descriptor.
type Clock struct {
	timer kernelTimer

	mu        sync.Mutex
	deadlines []time.Time // in ascending order; the timer is set for the first
}

type kernelTimer interface {
	set(after time.Duration)
	close()
}

// Open returns nil in virtual time, and if the system has no suitable timer.
func Open() *Clock {
	if VirtualTime() {
		return nil
	}
	timer := openTimer()
	if timer == nil {
		return nil
	}
	return &Clock{timer: timer}
}

// VirtualTime reports whether the clock is that of testing/synctest, the only one without a monotonic reading.
func VirtualTime() bool {
	now := time.Now()
	return now == now.Round(0)
}

// Add announces the deadline of a timer that the caller is about to start. When that has fired, the caller must call Advance.
func (c *Clock) Add(deadline time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	at, _ := slices.BinarySearchFunc(c.deadlines, deadline, time.Time.Compare)
	c.deadlines = slices.Insert(c.deadlines, at, deadline)
	if at == 0 {
		c.timer.set(max(time.Until(deadline), minInterval))
	}
}

// Advance drops the deadlines that have passed, and sets the alarm for the next one.
func (c *Clock) Advance() {
	c.mu.Lock()
	defer c.mu.Unlock()
	now, before := time.Now(), len(c.deadlines)
	for len(c.deadlines) > 0 && !c.deadlines[0].After(now) {
		c.deadlines = c.deadlines[1:]
	}
	if left := len(c.deadlines); left > 0 && left < before {
		c.timer.set(max(c.deadlines[0].Sub(now), minInterval))
	}
}

// Close releases the descriptor. The Clock must no longer be in use, and may be nil.
func (c *Clock) Close() {
	if c != nil {
		c.timer.close()
	}
}
