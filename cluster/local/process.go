package local

import (
	"context"
	"fmt"
	"sync"
	"syscall"
	"time"

	"github.com/whitewater-kv/whitewater/cluster/levers"
	"github.com/whitewater-kv/whitewater/cluster/machine"
	"github.com/whitewater-kv/whitewater/internal/machine/clocks"
	"github.com/whitewater-kv/whitewater/internal/machine/procs"
)

// Process implements machine.Process.
type Process struct {
	*procs.Process
	name  string
	clock changedClock
}

// Spent implements machine.Process.
func (p *Process) Spent() time.Duration {
	usage, _ := procs.ReadOwnUsage() // only Linux has it
	return usage.Spent(procs.Usage{}, p.PID())
}

// Quit implements machine.Process.
func (p *Process) Quit(context.Context) error { return p.Signal(syscall.SIGQUIT) }

// Limits implements machine.Process.
func (p *Process) Limits() machine.Limits { return p.Process }

// Clock implements machine.Process.
func (p *Process) Clock() machine.Clock { return processClock{p} }

// changedClock is the clock of a process from its first change on.
type changedClock struct {
	sync.Mutex
	open *clocks.Clock // nil = the process has the machine's clock
}

func (c *changedClock) close() {
	c.Lock()
	defer c.Unlock()
	if c.open != nil {
		c.open.Close()
		c.open = nil
	}
}

// processClock implements machine.Clock.
type processClock struct{ *Process }

func (p processClock) Shift(ctx context.Context, kind levers.ClockKind, jump time.Duration, rate float64) error {
	p.clock.Lock()
	defer p.clock.Unlock()
	if p.clock.open == nil {
		open, err := clocks.Open(ctx, p.Process.Process)
		if err != nil {
			return err
		}
		p.clock.open = open
	}
	return p.clock.open.Change(ctx, kind, clocks.Change{Jump: jump, Rate: rate})
}

func (p processClock) Read(kind levers.ClockKind) (shown, right time.Duration, err error) {
	p.clock.Lock()
	defer p.clock.Unlock()
	if p.clock.open == nil {
		return 0, 0, fmt.Errorf("%s uses the machine's unmodified clock", p.name)
	}
	reading, err := p.clock.open.Read(kind)
	return reading.Shown, reading.Right, err
}

func (p processClock) Restore(ctx context.Context) error {
	p.clock.Lock()
	defer p.clock.Unlock()
	if _, ended := p.Exit(); ended || p.clock.open == nil {
		return nil
	}
	return p.clock.open.Restore(ctx)
}
