package members

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/machine"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/sleep"
)

// Processes is the cluster.Process lever of these members.
type Processes map[history.NodeID]*Member

// newest returns a member's newest process.
func (p Processes) newest(id history.NodeID) (machine.Process, error) {
	m, ok := p[id]
	if !ok {
		return nil, fmt.Errorf("%s: no such member", id)
	}
	return m.Process()
}

func (p Processes) do(id history.NodeID, f func(machine.Process) error) error {
	proc, err := p.newest(id)
	if err != nil {
		return err
	}
	return f(proc)
}

// pauseBeforeKill is how long a process is paused before it is killed. Clients receive the answers that are on their way in that time.
// Otherwise nobody could say whether the process had kept its promises when it died.
const pauseBeforeKill = 20 * time.Millisecond

// end ends a process. If ctx ends first, the process is killed before it returns: otherwise, it would end later, when nobody starts it again.
func end(ctx context.Context, proc machine.Process, by func(context.Context) error) error {
	err := by(ctx)
	if err == nil || ctx.Err() == nil {
		return err
	}
	killing, cancel := context.WithTimeout(context.WithoutCancel(ctx), killTimeout)
	defer cancel()
	return errors.Join(err, proc.Kill(killing))
}

// Kill implements cluster.Process.
func (p Processes) Kill(ctx context.Context, id history.NodeID) error {
	return p.do(id, func(proc machine.Process) error {
		if !p.waitsInTrap(id) && p.pause(ctx, id, proc) == nil {
			_ = sleep.For(ctx, pauseBeforeKill)
		}
		return end(ctx, proc, proc.Kill)
	})
}

// Stop implements cluster.Process.
func (p Processes) Stop(ctx context.Context, id history.NodeID) error {
	return p.do(id, func(proc machine.Process) error {
		return end(ctx, proc, func(ctx context.Context) error {
			asked := time.Now()
			err := proc.Stop(ctx)
			if err != nil && ctx.Err() != nil {
				p[id].noteShutdown(proc, asked)
			}
			return err
		})
	})
}

// Pause implements cluster.Process.
func (p Processes) Pause(ctx context.Context, id history.NodeID) error {
	return p.do(id, func(proc machine.Process) error { return p.pause(ctx, id, proc) })
}

// pause doesn't wait for a thread whose file operation is stalled. The kernel only stops that thread when the operation returns.
func (p Processes) pause(ctx context.Context, id history.NodeID, proc machine.Process) error {
	if _, hasTraps := p[id].Disk.(trapper); !hasTraps {
		return proc.Pause(ctx)
	}
	const lookEvery = 50 * time.Millisecond
	for {
		briefly, cancel := context.WithTimeout(ctx, lookEvery)
		err := proc.Pause(briefly)
		cancel()
		switch {
		case !errors.Is(err, context.DeadlineExceeded) || ctx.Err() != nil:
			return err
		case p.waitsInTrap(id):
			return nil
		}
	}
}

// waitsInTrap reports whether a trap holds one of the member's file operations.
func (p Processes) waitsInTrap(id history.NodeID) bool {
	own, hasTraps := p[id].Disk.(trapper)
	return hasTraps && own.Holds()
}

// Resume implements cluster.Process.
func (p Processes) Resume(ctx context.Context, id history.NodeID) error {
	return p.do(id, func(proc machine.Process) error { return proc.Resume(ctx) })
}

// Start implements cluster.Process.
func (p Processes) Start(_ context.Context, id history.NodeID) error {
	m, ok := p[id]
	if !ok {
		return fmt.Errorf("%s: no such member", id)
	}
	return m.Start()
}

// State implements cluster.Process.
func (p Processes) State(id history.NodeID) string {
	if m, ok := p[id]; ok {
		return m.State()
	}
	return ""
}

// clockLever implements cluster.Clock. A member's next process has the machine's clock again.
type clockLever struct{ members Processes }

func (c clockLever) Shift(ctx context.Context, id history.NodeID, kind cluster.ClockKind, jump time.Duration, rate float64) error {
	return c.members.do(id, func(p machine.Process) error {
		if kind == cluster.Date {
			c.members[id].date.shift(p, jump, rate)
		}
		return p.Clock().Shift(ctx, kind, jump, rate)
	})
}

func (c clockLever) Read(id history.NodeID, kind cluster.ClockKind) (shown, right time.Duration, err error) {
	p, err := c.members.newest(id)
	if err != nil {
		return 0, 0, err
	}
	return p.Clock().Read(kind)
}

func (c clockLever) Restore(ctx context.Context, id history.NodeID) error {
	return c.members.do(id, func(p machine.Process) error {
		c.members[id].date.restore(p)
		return p.Clock().Restore(ctx)
	})
}

// limitLever implements cluster.Limits.
type limitLever struct{ members Processes }

func (l limitLever) Limit(id history.NodeID, r cluster.Resource) error {
	return l.members.do(id, func(p machine.Process) error { return p.Limits().Limit(r) })
}

func (l limitLever) Use(id history.NodeID, r cluster.Resource) (has, most uint64, err error) {
	p, err := l.members.newest(id)
	if err != nil {
		return 0, 0, err
	}
	return p.Limits().Use(r)
}

func (l limitLever) Lift(id history.NodeID) error {
	return l.members.do(id, func(p machine.Process) error { return p.Limits().Lift() })
}
