//go:build !whitewater_portable

package clocks

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/whitewater-kv/whitewater/cluster/levers"
	"github.com/whitewater-kv/whitewater/internal/machine/sleep"
)

// Supported returns why this machine can't change the clocks of a process, or nil.
func Supported() error { return nil }

// clocksOf has the clocks of each kind, as clock_gettime numbers them. The first is the one that most programs read.
var clocksOf = map[levers.ClockKind][]int64{levers.Date: {0, 5, 11}, levers.Monotonic: {1, 4, 6, 7}}

// Clock changes the clocks of one process. It isn't safe for concurrent use.
type Clock struct {
	process Process
	memory  *os.File
	page    page
	current settings
}

// Open prepares a process, whose clocks stay right at first. It returns when the process has read its clock once.
func Open(ctx context.Context, p Process) (*Clock, error) {
	memory, err := os.OpenFile(fmt.Sprintf("/proc/%d/mem", p.PID()), os.O_RDWR, 0)
	if err != nil {
		return nil, err
	}
	c := &Clock{process: p, memory: memory, current: unchanged()}
	if err := c.install(ctx); err != nil {
		return nil, errors.Join(err, memory.Close())
	}
	return c, nil
}

// Close leaves the clocks as they are.
func (c *Clock) Close() error { return c.memory.Close() }

// install has the process map the page, and then replaces the functions that read clocks.
func (c *Clock) install(ctx context.Context) error {
	v, at, err := find(ctx, c.process.PID(), c.memory)
	if err != nil {
		return err
	}
	c.page = page{memory: c.memory, at: at}
	reserve, gettime, timeofday, seconds := functions()
	if err := v.replace(ctx, c, []function{{"__vdso_clock_gettime", reserve}}); err != nil {
		return err
	}
	if err := sleep.Until(ctx, time.Millisecond, func() bool { return !c.page.missing() }); err != nil {
		return fmt.Errorf("the process doesn't read its clock: %w", err)
	}
	if err := c.page.use(c.current); err != nil {
		return err
	}
	return v.replace(ctx, c, []function{{"__vdso_clock_gettime", gettime}, {"__vdso_gettimeofday", timeofday}, {"__vdso_time", seconds}})
}

// Change changes the clocks of one kind.
func (c *Clock) Change(ctx context.Context, kind levers.ClockKind, change Change) error {
	if err := change.check(kind); err != nil {
		return err
	}
	return c.set(ctx, func(s *settings) {
		for _, id := range clocksOf[kind] {
			s[id] = s[id].changed(machine(id), change)
		}
	})
}

// Restore has all clocks run as fast as usual. The date is right again. Monotonic clocks keep their lead, because they can't go
// back.
func (c *Clock) Restore(ctx context.Context) error {
	return c.set(ctx, func(s *settings) {
		for _, id := range clocksOf[levers.Date] {
			s[id] = setting{Rate: normal}
		}
		for _, id := range clocksOf[levers.Monotonic] {
			s[id] = s[id].changed(machine(id), Change{Rate: 1})
		}
	})
}

// set changes the settings while no thread runs, so that a monotonic clock never goes back.
func (c *Clock) set(ctx context.Context, change func(*settings)) error {
	return c.process.Still(ctx, func() error {
		next := c.current
		change(&next)
		err := c.page.use(next)
		if err == nil {
			c.current = next
		}
		return err
	})
}

// Read returns what the process saw when it last read a clock of this kind.
func (c *Clock) Read(kind levers.ClockKind) (Reading, error) {
	return c.page.reading(clocksOf[kind][0])
}
