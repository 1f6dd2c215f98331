package memkv

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"hash/crc32"

	"github.com/whitewater-kv/whitewater/history"
)

// admin is the cluster.Admin lever.
type admin struct{ *sim }

func (a admin) member(id history.NodeID) (*node, error) {
	n := a.node(id)
	if n == nil {
		return nil, fmt.Errorf("unknown member %s", id)
	}
	if !n.running() {
		return nil, fmt.Errorf("member %s: no answer", id)
	}
	return n, nil
}

func (a admin) Compact(ctx context.Context, id history.NodeID, revision int64) error {
	c, err := a.dial(ctx, id)
	if err != nil {
		return err
	}
	res := c.Do(ctx, history.Request{Kind: history.Compact, Revision: revision})
	if res.Outcome != history.OK {
		return errors.New(res.Error)
	}
	return nil
}

func (a admin) Defragment(_ context.Context, id history.NodeID) error {
	a.mu.Lock()
	defer a.mu.Unlock()
	_, err := a.member(id)
	return err
}

func (a admin) MoveLeader(_ context.Context, from, to history.NodeID) error {
	a.mu.Lock()
	defer a.mu.Unlock()
	if _, err := a.member(from); err != nil {
		return err
	}
	heir := a.node(to)
	switch {
	case a.leader == nil || a.leader.id != from:
		return fmt.Errorf("move leader from %s: it is not the leader", from)
	case !a.quorum(heir):
		return fmt.Errorf("move leader to %s: it has no majority", to)
	}
	a.elect(heir)
	return nil
}

func (a admin) HashKV(_ context.Context, id history.NodeID, revision int64) (history.HashKV, error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	n, err := a.member(id)
	if err != nil {
		return history.HashKV{}, err
	}
	revision = cmp.Or(revision, n.revision)
	if reason := a.store.checkRevision(revision, n.revision, n.compact); reason != "" {
		return history.HashKV{}, errors.New(reason)
	}
	return a.hash(n, revision), nil
}

// hash returns a hash of what the member stores up to a revision.
func (s *sim) hash(n *node, revision int64) history.HashKV {
	sum := crc32.NewIEEE()
	for _, key := range s.store.keys {
		for _, v := range s.store.versions[key] {
			if v.Mod <= revision && !n.skips[v.Mod] {
				fmt.Fprintln(sum, v)
			}
		}
	}
	return history.HashKV{Revision: revision, Compact: n.compact, Hash: sum.Sum32()}
}

// status returns a member's status, bypassing the links. If the member isn't running, Up is false.
func (s *sim) status(_ context.Context, id history.NodeID) history.Status {
	s.mu.Lock()
	defer s.mu.Unlock()
	st := history.Status{At: s.opts.Since(), Node: id}
	n := s.node(id)
	if n == nil {
		return st
	}
	if st.State = n.state; !n.running() {
		return st
	}
	st.Up, st.Member, st.Leader, st.Term = true, n.member, n.leader, n.term
	st.Index, st.Applied, st.Revision = uint64(n.applied), uint64(n.applied), n.revision
	st.DBBytes = 4096 * int64(len(s.store.keys)+1)
	if s.bug.status != nil {
		s.bug.status(s, &st)
	}
	return st
}
