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
	_, err := c.order(ctx, Order{Do: "shift clock", Clock: kind, Jump: jump, Rate: rate})
	return err
}

func (c clock) Read(kind levers.ClockKind) (shown, right time.Duration, err error) {
	r, err := c.ask(Order{Do: "read clock", Clock: kind})
	return r.Shown, r.Right, err
}

func (c clock) Restore(ctx context.Context) error {
	if _, ended := c.Exit(); ended {
		return nil
	}
	_, err := c.order(ctx, Order{Do: "restore clock"})
	return err
}
