package hosts

import (
	"context"
	"fmt"
	"time"

	"github.com/whitewater-kv/whitewater/cluster/levers"
	"github.com/whitewater-kv/whitewater/cluster/machine"
	"github.com/whitewater-kv/whitewater/internal/machine/parallel"
	"github.com/whitewater-kv/whitewater/internal/machine/probes"
	"github.com/whitewater-kv/whitewater/internal/machine/sleep"
	"github.com/whitewater-kv/whitewater/internal/machine/writelog"
)

// Disk implements machine.Machine. It returns an error if the host doesn't allow such disks.
func (h *Host) Disk(ctx context.Context, member string, record func(writelog.Op)) (machine.Disk, error) {
	if record != nil {
		return nil, ErrPowerCuts
	}
	if _, err := call[None](ctx, h, "OpenDisk", member); err != nil {
		return nil, err
	}
	return hostDisk{h, member}, nil
}

// hostDisk implements machine.Disk. A fault without an effect is noticed, because every fault of a disk looks at its events, so only Lose
// returns errors.
type hostDisk struct {
	host   *Host
	member string
}

func (d hostDisk) Start(c machine.Command) (machine.Process, error) {
	return d.host.start(Command{Command: c, OnDisk: true})
}

func (d hostDisk) UseFileSystem(name string) {
	_, _ = d.use(Power{Do: "file system", FileSystem: name}) // if the host is gone, the member can't start
}

func (d hostDisk) Break(f levers.DiskFault) { _, _ = d.use(Power{Do: "break", Fault: f}) }

func (d hostDisk) Events() levers.DiskEvents {
	e, _ := d.use(Power{Do: "events"})
	return e
}

func (d hostDisk) Settle() { _, _ = d.use(Power{Do: "settle"}) }

func (d hostDisk) Lose(c levers.PowerCut) error {
	_, err := d.use(Power{Do: "lose", Cut: c})
	return err
}

// Close does nothing: the agent removes the files.
func (hostDisk) Close() error { return nil }

func (d hostDisk) use(p Power) (levers.DiskEvents, error) {
	p.Member = d.member
	return callWithin[levers.DiskEvents](d.host, signalTimeout, "UseDisk", p)
}

// hurryEvery is how often a host is told that the power has failed elsewhere, until it has failed there, too.
const hurryEvery = 20 * time.Millisecond

func (d hostDisk) Darken(ctx context.Context, c levers.PowerCut, others <-chan struct{}) {
	stopHurrying := parallel.Start(context.Background(), func(hurrying context.Context) {
		select {
		case <-others:
		case <-hurrying.Done():
		}
		for hurrying.Err() == nil {
			_, _ = callWithin[None](d.host, signalTimeout, "Hurry", Power{Member: d.member})
			_ = sleep.For(hurrying, hurryEvery)
		}
	})
	_, _ = call[None](ctx, d.host, "CutPower", Power{Member: d.member, Cut: c, Within: within(ctx)})
	stopHurrying()
}

// Power is a question about a member's disk, or a change of it.
type Power struct {
	Member     string
	Do         string // see Agent.UseDisk
	FileSystem string
	Fault      levers.DiskFault
	Cut        levers.PowerCut
	Within     time.Duration
}

// OpenDisk gives a member a disk of its own, after trying whether the host allows that.
func (a *Agent) OpenDisk(member string, _ *None) error {
	ctx, cancel := context.WithTimeout(context.Background(), signalTimeout)
	defer cancel()
	if err := probes.Disks(); err != nil {
		return err
	}
	own, err := a.host.Disk(ctx, member, nil)
	if err != nil {
		return err
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	a.disks[member] = own
	return nil
}

func (a *Agent) disk(member string) (machine.Disk, error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.disks[member] == nil {
		return nil, fmt.Errorf("%s has no disk of its own", member)
	}
	return a.disks[member], nil
}

// UseDisk calls one of the methods of a disk that return at once.
func (a *Agent) UseDisk(p Power, e *levers.DiskEvents) error {
	own, err := a.disk(p.Member)
	if err != nil {
		return err
	}
	switch p.Do {
	case "file system":
		own.UseFileSystem(p.FileSystem)
	case "break":
		own.Break(p.Fault)
	case "events":
		*e = own.Events()
	case "settle":
		own.Settle()
	case "lose":
		err = own.Lose(p.Cut)
	default:
		err = fmt.Errorf("unknown disk operation: %q", p.Do)
	}
	return err
}

// CutPower makes the power of a disk fail, and returns when it has.
func (a *Agent) CutPower(p Power, _ *None) error {
	own, err := a.disk(p.Member)
	if err != nil {
		return err
	}
	others := make(chan struct{})
	a.mu.Lock()
	a.hurried[p.Member] = others
	a.mu.Unlock()
	ctx, cancel := context.WithTimeout(context.Background(), p.Within)
	defer cancel()
	own.Darken(ctx, p.Cut, others)
	return nil
}

// Hurry says that the power has failed on another host.
func (a *Agent) Hurry(p Power, _ *None) error {
	a.mu.Lock()
	defer a.mu.Unlock()
	if others := a.hurried[p.Member]; others != nil {
		close(others)
		delete(a.hurried, p.Member)
	}
	return nil
}
