package target

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/levers"
	"github.com/whitewater-kv/whitewater/cluster/machine"
	"github.com/whitewater-kv/whitewater/history"
)

// retryPause is the time between two attempts at a change of the members.
const retryPause = 200 * time.Millisecond

// removal is what is known of a member that was removed.
type removal struct {
	evidence string
	applied  uint64 // by the leader afterwards; 0 = not known
}

// Remove implements cluster.Upkeep. The member's process is left alone, so the store must cope with one that doesn't know of its removal.
func (o operator) Remove(ctx context.Context, id history.NodeID) error {
	var by history.NodeID
	err := retry(ctx, func() (err error) {
		by, err = o.askLeader(ctx, cluster.Question{F: cluster.AskRemove, Member: o.subject(id)})
		return err
	})
	if err != nil {
		return fmt.Errorf("remove %s: %w", id, err)
	}
	gone := removal{evidence: fmt.Sprintf("%s answered that %s is removed", by, id)}
	o.probes[id].removal.Store(&gone)
	err = retry(ctx, func() error {
		leader, said, err := o.findLeader(ctx)
		switch {
		case err != nil:
			return err
		case slices.Contains(said.Members, id):
			return fmt.Errorf("%s, but %s still lists it", gone.evidence, leader)
		}
		confirmed := removal{gone.evidence, said.Applied}
		if len(said.Members) > 0 {
			confirmed.evidence += fmt.Sprintf(", and %s lists the members %v", leader, said.Members)
		}
		o.probes[id].removal.Store(&confirmed)
		return nil
	})
	if err != nil {
		o.probes[id].removal.Store(nil)
		return fmt.Errorf("remove %s: %w", id, err)
	}
	return nil
}

// Removed implements cluster.Receipts.
func (o operator) Removed(id history.NodeID) (string, bool) {
	if gone := o.probes[id].removal.Load(); gone != nil {
		return gone.evidence, true
	}
	return string(id) + " is a member", false
}

// Add implements cluster.Upkeep. The member is started before it is added, because some stores can only add a member that runs.
func (o operator) Add(ctx context.Context, id history.NodeID, learner bool) error {
	p := o.probes[id]
	gone := p.removal.Load()
	if gone == nil {
		return fmt.Errorf("add %s: it wasn't removed", id)
	}
	err := retry(ctx, func() error { return o.allKnow(ctx, id, gone) })
	if err == nil {
		err = o.restartEmpty(ctx, p)
	}
	if p.removal.Store(nil); err == nil {
		levers.Announce(ctx, levers.Started)
		levers.Announce(ctx, levers.Adding)
		member := o.subject(id)
		member.Learner = learner
		err = retry(ctx, func() error {
			if state := p.member.State(); state != "running" {
				return fmt.Errorf("its process is %s", state)
			}
			_, err := o.askLeader(ctx, cluster.Question{F: cluster.AskAdd, Member: member})
			return err
		})
	}
	if err != nil {
		return fmt.Errorf("add %s: %w", id, err)
	}
	levers.Announce(ctx, levers.Added)
	return nil
}

// allKnow returns an error if a member may not know of a removal yet. The removed member comes back with its old name, so such a member
// could count its vote although it has forgotten its log. No store could be blamed for the writes that would be lost.
func (o operator) allKnow(ctx context.Context, id history.NodeID, gone *removal) error {
	for _, other := range o.addresses.all {
		p := o.probes[other.id]
		if p.removal.Load() != nil {
			continue
		}
		said, err := p.status(ctx, p.member.State())
		switch {
		case err != nil:
			return fmt.Errorf("%s may not know of the removal: %w", other.id, err)
		case slices.Contains(said.Members, id) || said.Applied < gone.applied:
			return fmt.Errorf("%s hasn't applied the removal", other.id)
		}
	}
	return nil
}

// restartEmpty starts a member again without its data, and with the arguments for joining.
func (o operator) restartEmpty(ctx context.Context, p *prober) error {
	m := p.member
	if err := o.group.Kill(ctx, m.ID()); err != nil {
		return err
	}
	if m.Disk != nil {
		m.Disk.Settle() // a later power loss must not bring back old files
	}
	data := filepath.Join(m.Dir, machine.Data)
	files, err := os.ReadDir(data)
	for _, file := range files {
		err = errors.Join(err, os.RemoveAll(filepath.Join(data, file.Name())))
	}
	if err != nil {
		return err
	}
	m.SetArgs(p.joinArgs)
	return p.start()
}

// askLeader sends a request to the leader, and returns its name.
func (o operator) askLeader(ctx context.Context, q cluster.Question) (history.NodeID, error) {
	leader, _, err := o.findLeader(ctx)
	if err == nil {
		_, err = o.probes[leader].request(ctx, requestTimeout, q)
	}
	return leader, err
}

// findLeader returns the member that says that it leads, in the highest term, and its status.
func (o operator) findLeader(ctx context.Context) (leader history.NodeID, status cluster.Reply, err error) {
	for _, other := range o.addresses.all {
		p := o.probes[other.id]
		said, err := p.status(ctx, p.member.State())
		if err == nil && o.leaderKnownTo(ctx, p, said) == other.id && said.Term >= status.Term {
			leader, status = other.id, said
		}
	}
	if leader == "" {
		return "", status, errors.New("no leader")
	}
	return leader, status, nil
}

// retry calls try until it succeeds. When the context ends, it returns the last error that isn't just due to that.
func retry(ctx context.Context, try func() error) (last error) {
	for {
		err := try()
		if err == nil {
			return nil
		}
		if last == nil || ctx.Err() == nil {
			last = err
		}
		select {
		case <-time.After(retryPause):
		case <-ctx.Done():
			return fmt.Errorf("%w: %w", last, ctx.Err())
		}
	}
}
