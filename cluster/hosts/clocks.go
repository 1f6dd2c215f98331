package hosts

import (
	"context"
	"time"

	"github.com/whitewater-kv/whitewater/cluster/levers"
	"github.com/whitewater-kv/whitewater/cluster/machine"
)

// Clock implements machine.Process.
func (p *process) Clock() machine.Clock { return clock{p} }

// clock implements machine.Clock.
type clock struct{ *process }

func (c clock) Shift(ctx context.Context, kind levers.ClockKind, jump time.Duration, rate float64) error {
	_, err := call[None](ctx, c.host, "Shift", Shift{Process: c.number, Kind: kind, Jump: jump, Rate: rate, Within: within(ctx)})
	return err
}

func (c clock) Read(kind levers.ClockKind) (shown, right time.Duration, err error) {
	r, err := callBriefly[Reading](c.host, "ReadClock", Shift{Process: c.number, Kind: kind})
	return r.Shown, r.Right, err
}

func (c clock) Restore(ctx context.Context) error {
	if _, ended := c.Exit(); ended {
		return nil
	}
	_, err := call[None](ctx, c.host, "RestoreClock", Shift{Process: c.number, Within: within(ctx)})
	return err
}

// Shift is a change of a process's clock, and how long it may take.
type Shift struct {
	Process int
	Kind    levers.ClockKind
	Jump    time.Duration
	Rate    float64
	Within  time.Duration
}

// Reading is what a process saw on its clock, and the host's time at that moment.
type Reading struct{ Shown, Right time.Duration }

// Shift changes a process's clock.
func (a *Agent) Shift(s Shift, _ *None) error {
	p, err := a.process(s.Process)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(context.Background(), s.Within)
	defer cancel()
	return p.Clock().Shift(ctx, s.Kind, s.Jump, s.Rate)
}

// ReadClock returns what a process saw when it last read a clock that was changed.
func (a *Agent) ReadClock(s Shift, r *Reading) error {
	p, err := a.process(s.Process)
	if err == nil {
		r.Shown, r.Right, err = p.Clock().Read(s.Kind)
	}
	return err
}

// RestoreClock restores a process's clocks, if they were changed.
func (a *Agent) RestoreClock(s Shift, _ *None) error {
	p, err := a.process(s.Process)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(context.Background(), s.Within)
	defer cancel()
	return p.Clock().Restore(ctx)
}
