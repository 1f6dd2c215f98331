//go:build !whitewater_portable

package simulated

import (
	"context"
	"math"
	"time"

	"github.com/whitewater-kv/whitewater/cluster/levers"
	"github.com/whitewater-kv/whitewater/internal/simulation/overlay/wire"
)

// clock is the time as one process sees it.
type clock struct {
	monotonic, date dial
}

// dial is one of the two clocks: it showed this at an instant, and runs at a rate since then.
type dial struct {
	since, shown instant
	rate         float64
}

func newClock() clock {
	right := dial{since: now(), rate: 1}
	right.shown = right.since
	return clock{right, right}
}

func (d *dial) at(i instant) instant { return d.shown + instant(float64(i-d.since)*d.rate) }

func (d *dial) set(shown instant, rate float64) { d.since, d.shown, d.rate = now(), shown, rate }

// turn returns the times of a turn on this clock.
func (c *clock) turn(start, end instant) wire.Turn {
	shown := c.monotonic.at(start)
	return wire.Turn{Now: int64(shown), End: int64(c.monotonic.at(end)), DateOffset: int64(c.date.at(start) - shown), Lag: int64(start - shown)}
}

// when returns the instant at which the monotonic clock shows a time; 0 is never.
func (c *clock) when(shown int64) instant {
	const far = 1e18 // 30 years: timers that never fire would overflow
	wait := math.Ceil(float64(instant(shown)-c.monotonic.shown) / c.monotonic.rate)
	if shown == 0 || wait > far {
		return never
	}
	return c.monotonic.since + instant(wait)
}

func (c *clock) of(kind levers.ClockKind) *dial {
	if kind == levers.Monotonic {
		return &c.monotonic
	}
	return &c.date
}

// processClock implements machine.Clock. After a change, the process gets a turn, in which it says again when its next timer is due.
type processClock struct{ *Process }

func (p processClock) Shift(_ context.Context, kind levers.ClockKind, jump time.Duration, rate float64) error {
	return p.change(func() {
		d := p.clock.of(kind)
		d.set(d.at(now())+instant(jump), rate)
		p.next = now()
	})
}

// Read needn't wait until the process looks at its clock: it would see this.
func (p processClock) Read(kind levers.ClockKind) (shown, right time.Duration, err error) {
	p.conductor.mu.Lock()
	defer p.conductor.mu.Unlock()
	at := now()
	return time.Duration(p.clock.of(kind).at(at)), time.Duration(at), nil
}

func (p processClock) Restore(context.Context) error {
	_ = p.change(func() { // a process that has ended has no clock
		p.clock.monotonic.set(p.clock.monotonic.at(now()), 1)
		p.clock.date.set(now(), 1)
		p.next = now()
	})
	return nil
}
