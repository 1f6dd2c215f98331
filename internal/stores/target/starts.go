package target

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/machine"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/container"
	"github.com/whitewater-kv/whitewater/internal/machine/sleep"
	"github.com/whitewater-kv/whitewater/internal/stores/described"
)

// processes is the cluster.Process lever. It follows each start with the file's request, and keeps faults from starting a member whose data
// is being erased.
type processes struct {
	cluster.Process
	system *system
}

// Start implements cluster.Process.
func (l processes) Start(ctx context.Context, id history.NodeID) error {
	p := l.system.probes[id]
	if p == nil {
		return l.Process.Start(ctx, id)
	}
	defer p.lock()()
	if p.retired.Load() {
		return nil
	}
	return l.system.startMember(p)
}

// Kill implements cluster.Process.
func (l processes) Kill(ctx context.Context, id history.NodeID) error {
	if p := l.system.probes[id]; p != nil {
		defer p.lock()()
	}
	return l.Process.Kill(ctx, id)
}

// lock takes the member's process for the caller. Time passes while it is held, which a sync.Mutex would prevent in virtual time.
func (p *prober) lock() (unlock func()) {
	p.turn <- struct{}{}
	return func() { <-p.turn }
}

// startMember starts a member, and gives it the arguments for all later starts.
func (r *system) startMember(p *prober) error {
	if err := r.startProcess(p.member); err != nil {
		return err
	}
	if p.restartArgs != nil {
		p.member.SetArgs(p.restartArgs)
	}
	start := p.starts.Add(1)
	if p.build().call(described.AfterStart) != nil && r.describerOf(p.member.ID(), described.AfterStart).call(described.AfterStart) != nil {
		p.unprepared.Store(new(errors.New("it hasn't responded to " + described.AfterStart)))
		r.background.Go(func() { r.followStart(p, start) })
	}
	return nil
}

// followStart sends the requests of AfterStart in order, each until it succeeds. They may not be idempotent, so a slow one gets time to
// finish, and one that has succeeded isn't repeated. It gives up when the process has ended, or the cluster is closed.
func (r *system) followStart(p *prober, start int64) {
	const pause = 20 * time.Millisecond
	id := p.member.ID()
	requests := r.describerOf(id, described.AfterStart).requests()
	steps := requests.Steps(described.AfterStart)
	for state := "running"; state == "running" || state == "paused"; state = p.member.State() {
		ctx, cancel := context.WithTimeout(r.lifetime, requestTimeout)
		_, err := r.send(ctx, steps[0], id, id, r.leader())
		cancel()
		switch {
		case p.starts.Load() != start:
			return
		case err != nil:
			p.unprepared.Store(new(fmt.Errorf("%s: %w", requests.Place(steps[0]), err)))
			if sleep.For(r.lifetime, pause) != nil {
				return
			}
		case len(steps) > 1:
			steps = steps[1:]
		default:
			p.unprepared.Store(nil)
			return
		}
	}
}

// retire ends a member's process, and keeps it from being started with its old data.
func (r *system) retire(ctx context.Context, p *prober) error {
	defer p.lock()()
	p.retired.Store(true)
	return r.group.Kill(ctx, p.member.ID())
}

// erase retires a member, and removes its data.
func (r *system) erase(ctx context.Context, p *prober) error {
	if err := r.retire(ctx, p); err != nil {
		return err
	}
	if p.member.Disk != nil {
		p.member.Disk.Settle() // a later power loss must not bring back old files
	}
	data := filepath.Join(p.member.Dir, machine.Data)
	files, err := os.ReadDir(data)
	for _, file := range files {
		err = errors.Join(err, os.RemoveAll(filepath.Join(data, file.Name())))
	}
	if r.Compose != nil {
		p.build().placement.NoteEnd()
		err = errors.Join(err, container.RemoveStates(p.member.Dir))
	}
	return err
}

// restartEmpty starts a member again without its data, with a new {serial}, and with the arguments for joining.
func (r *system) restartEmpty(ctx context.Context, p *prober, leader history.NodeID) error {
	if err := r.erase(ctx, p); err != nil {
		return err
	}
	defer p.lock()()
	p.rejoins.Add(1)
	args, err := r.configure(ctx, p, r.addresses.ledBy(leader), withoutData)
	if err != nil {
		return err
	}
	p.member.SetArgs(args.join)
	p.retired.Store(false)
	return r.startMember(p)
}

// close ends the cluster.
func (r *system) close() error {
	r.endLifetime()
	err := r.group.Close()
	r.background.Wait()
	r.lines.close()
	for _, p := range r.probes {
		err = errors.Join(err, r.removeSecrets(p))
	}
	return errors.Join(err, r.restoreMode())
}
