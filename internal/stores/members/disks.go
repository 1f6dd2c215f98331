package members

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/levers"
	"github.com/whitewater-kv/whitewater/cluster/machine"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/sleep"
	"github.com/whitewater-kv/whitewater/internal/machine/writelog"
)

// addDisks gives each member a disk of its own, if the spec asks for that. If a machine has none, faults that need them say so.
func (g *Group) addDisks(ctx context.Context) error {
	if !g.spec.Disks && g.spec.Written == nil {
		return nil
	}
	disks := make([]machine.Disk, len(g.order))
	for i, m := range g.order {
		var err error
		disks[i], err = m.Machine.Disk(ctx, m.Name, g.recorder(m.ID()))
		switch {
		case err == nil:
			continue
		case g.spec.Written != nil:
			return fmt.Errorf("launch: power cuts of %s aren't possible: %w", m.Name, err)
		case !errors.Is(err, errors.ErrUnsupported):
			g.spec.Log.Warn("disk faults aren't possible", "machine", m.Machine.Describe().Name, "err", err)
		}
		return nil
	}
	for i, m := range g.order {
		m.Disk = disks[i]
		m.Disk.UseFileSystem(g.spec.FileSystem)
	}
	return nil
}

// recorder returns what reports a member's file operations to Spec.Written and to the tracer, or nil.
func (g *Group) recorder(id history.NodeID) func(writelog.Op) {
	if g.spec.Written == nil && g.tracer == nil {
		return nil
	}
	return func(op writelog.Op) {
		op.Node, op.At = id, g.spec.Since()
		g.tracer.FileOp(op)
		if g.spec.Written != nil {
			g.spec.Written(op)
		}
	}
}

// diskLever implements cluster.Disks and cluster.Traps.
type diskLever struct{ members Processes }

// settledDisks returns the lever for members that are ready. What they wrote to get ready is durable, even if they never sync: it would be on any
// disk within a minute, and a member that forgets how it was set up can't show what else it forgot.
func (p Processes) settledDisks() diskLever {
	for _, m := range p {
		if strict, ok := m.Disk.(interface{ SettleStrictly() }); ok { // the shape lost-rename also tests how a member was set up
			strict.SettleStrictly()
		} else if m.Disk != nil {
			m.Disk.Settle()
		}
	}
	return diskLever{p}
}

func (d diskLever) of(id history.NodeID) (machine.Disk, error) {
	m, ok := d.members[id]
	if !ok || m.Disk == nil {
		return nil, fmt.Errorf("%s: it has no disk of its own", id)
	}
	return m.Disk, nil
}

func (d diskLever) Break(id history.NodeID, f cluster.DiskFault) error {
	own, err := d.of(id)
	if err == nil {
		own.Break(f)
	}
	return err
}

// trapper is a disk that can have traps.
type trapper interface {
	Catch(context.Context, levers.Trap) (*levers.Caught, error)
	Holds() bool
}

func (d diskLever) haveTraps() bool {
	for _, m := range d.members {
		if _, can := m.Disk.(trapper); m.Disk != nil && !can {
			return false
		}
	}
	return true
}

func (d diskLever) Catch(ctx context.Context, id history.NodeID, t levers.Trap) (*levers.Caught, error) {
	own, err := d.of(id)
	if err != nil {
		return nil, err
	}
	return own.(trapper).Catch(ctx, t)
}

// stallBeforeKill is how long the last operations seem slow to the members before they end. Answers that they send too early arrive.
const stallBeforeKill = 50 * time.Millisecond

const killTimeout = 20 * time.Second

func (d diskLever) CutPower(ctx context.Context, ids []history.NodeID, cut cluster.PowerCut) error {
	var cutting sync.WaitGroup
	failed, fail := context.WithCancel(context.Background())
	defer fail()
	for _, id := range ids {
		own, err := d.of(id)
		if err != nil {
			return err
		}
		cutting.Go(func() {
			own.Darken(ctx, cut, failed.Done())
			fail()
		})
	}
	cutting.Wait()
	_ = sleep.For(ctx, stallBeforeKill)
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), killTimeout) // a member without power must end
	defer cancel()
	errs := make([]error, len(ids))
	for i, id := range ids {
		own := cut
		own.Seed += uint64(i + 1)
		cutting.Go(func() {
			// It can't be paused first: a thread that waits for the disk may be the one that gets the signal.
			errs[i] = d.members.do(id, func(proc machine.Process) error { return proc.Kill(ctx) })
			if errs[i] == nil {
				errs[i] = d.members[id].losePower(own)
			}
		})
	}
	cutting.Wait()
	return errors.Join(errs...)
}

// losePower drops what a member that has ended hadn't synced.
func (m *Member) losePower(cut cluster.PowerCut) error {
	err := m.Disk.Lose(cut)
	if m.tracer != nil {
		m.tracer.PowerLoss(m.ID(), m.Disk.Events().Cut)
	}
	return err
}

func (d diskLever) Events(id history.NodeID) cluster.DiskEvents {
	own, err := d.of(id)
	if err != nil {
		return cluster.DiskEvents{}
	}
	return own.Events()
}
