package target

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/levers"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/stores/described"
)

// removal is what is known of a member that was removed.
type removal struct {
	evidence string
	applied  uint64 // by the leader afterwards; 0 = not known
}

// These limits are multiples of history.Tempo.
const (
	answerPatience = 3 // for the first answer to a removal; a leader that is cut off may never give one
	againAfter     = 2 // until an accepted change that doesn't show is asked for again
	joinPatience   = 5 // until a member begins again whose joining was disturbed, and that makes no progress
)

// ProposeRemoval implements cluster.Proposer.
func (o operator) ProposeRemoval(ctx context.Context, leader, id history.NodeID) error {
	return o.askToRemove(ctx, leader, id, o.removalTimeout())
}

func (o operator) removalTimeout() time.Duration {
	return min(requestTimeout, answerPatience*o.tempo())
}

// attempts is what has come of the requests for one removal.
type attempts struct {
	refusals int // by the member to remove itself
	timeouts int
}

// awaitRemoval is ProposeRemoval for a store that may be slow to answer. The timeout doubles whenever it has run out. A member that is asked
// to leave gets the longest one at once, even if the load ends: it may exit afterwards, and can't be asked again.
func (o operator) awaitRemoval(ctx context.Context, leader, id history.NodeID, tried *attempts) error {
	const maxTimeout, maxDoublings = time.Minute, 3
	doublings := min(tried.timeouts, maxDoublings)
	if call := o.call(described.Remove); call != nil && call.To == ToMember {
		ctx, doublings = context.WithoutCancel(ctx), maxDoublings
	}
	err := o.askToRemove(ctx, leader, id, min(o.removalTimeout()<<doublings, maxTimeout))
	if _, late := errors.AsType[timeoutError](err); late {
		tried.timeouts++
	}
	return err
}

func (o operator) askToRemove(ctx context.Context, leader, id history.NodeID, timeout time.Duration) error {
	p := o.probes[id]
	p.leaving.Store(true)
	p.spared.Store(false)
	_, err := o.probes[leader].request(ctx, timeout, cluster.Question{F: cluster.AskRemove, Member: o.subject(id)})
	if err == nil {
		p.accepted.Store(&acceptance{leader, time.Now()})
	}
	return err
}

// acceptance is a leader's answer that it removes a member. Some stores give it before the change is committed.
type acceptance struct {
	by history.NodeID
	at time.Time
}

// Remove implements cluster.Upkeep. The member's process is left alone, so the store must cope with one that doesn't know of its removal.
func (o operator) Remove(ctx context.Context, id history.NodeID) error {
	var tried attempts
	err := o.persist(ctx, func(s survey) error { return o.advanceRemoval(ctx, s, id, &tried) })
	if err != nil && !errors.Is(err, errSpared) {
		return fmt.Errorf("remove %s: %w", id, err)
	}
	return nil
}

// advanceRemoval takes the next step of a removal, and returns nil if none is left.
func (o operator) advanceRemoval(ctx context.Context, s survey, id history.NodeID, tried *attempts) error {
	const mostRefusals = 2
	p, status := o.probes[id], s.said[s.leader]
	accepted, listing := p.accepted.Load(), len(status.Members) > 0
	if s.leader != id && (listing && !s.lists(id) || !listing && accepted != nil) {
		return o.confirmRemoval(s, id)
	}
	p.removal.Store(nil)
	if accepted != nil && accepted.by == s.leader && time.Since(accepted.at) < againAfter*o.tempo() {
		return fmt.Errorf("%s acknowledged the removal of %s, but its status doesn't show that", s.leader, id)
	}
	if s.leader == id && tried.refusals >= mostRefusals {
		if s.lastTwoAgree() {
			p.accepted.Store(nil)
			p.leaving.Store(false)
			p.spared.Store(true)
			return hopeless{errSpared}
		}
		tried.refusals = 0
		o.depose(ctx, s)
		return fmt.Errorf("%s is the leader, and doesn't remove itself", id)
	}
	if err := o.awaitRemoval(ctx, s.leader, id, tried); err != nil {
		if s.leader == id {
			tried.refusals++
		}
		return err
	}
	return fmt.Errorf("%s acknowledged the removal of %s, but no status shows that yet", s.leader, id)
}

// errSpared ends the removal of a leader that refuses it, and has only one follower. That one can hardly win an election, as its log is shorter.
var errSpared = errors.New("it is the leader of a two-member cluster, and refuses to remove itself")

// lastTwoAgree reports whether the cluster has two members, and both know that, and who leads. No removal is under way then.
func (s survey) lastTwoAgree() bool {
	members := s.said[s.leader].Members
	return len(members) == 2 && !slices.ContainsFunc(members, func(id history.NodeID) bool {
		said := s.said[id]
		return !slices.Equal(said.Members, members) || said.Term != s.said[s.leader].Term
	})
}

// confirmRemoval notes that a member is removed, unless too few of those that remain know it. A leader that is cut off may believe it alone.
func (o operator) confirmRemoval(s survey, id history.NodeID) error {
	p, status := o.probes[id], s.said[s.leader]
	knowing := 0
	for _, other := range status.Members {
		if said, answers := s.said[other]; answers && !slices.Contains(said.Members, id) {
			knowing++
		}
	}
	if len(status.Members) > 0 && 2*knowing <= len(status.Members) {
		return fmt.Errorf("%s lists the members %v, but most of them don't know that %s is removed", s.leader, status.Members, id)
	}
	gone := removal{evidence: fmt.Sprintf("no member acknowledged the removal of %s", id), applied: status.Applied}
	if accepted := p.accepted.Load(); accepted != nil {
		gone.evidence = fmt.Sprintf("%s acknowledged the removal of %s", accepted.by, id)
	}
	if len(status.Members) > 0 {
		gone.evidence += fmt.Sprintf(", and %s lists the members %v", s.leader, status.Members)
	}
	p.leaving.Store(true)
	p.removal.CompareAndSwap(nil, &gone)
	return nil
}

// Removed implements cluster.Receipts.
func (o operator) Removed(id history.NodeID) (string, bool) {
	if gone := o.probes[id].removal.Load(); gone != nil {
		return gone.evidence, true
	}
	if o.probes[id].spared.Load() { // so others were removed before it
		return fmt.Sprintf("%s stays: %v", id, errSpared), true
	}
	return string(id) + " is a member", false
}

// Add implements cluster.Upkeep and cluster.Proposer. The member is started before it is added, because some stores can only add a
// member that runs.
func (o operator) Add(ctx context.Context, id history.NodeID, learner bool) error {
	p := o.probes[id]
	if !p.leaving.Load() {
		return fmt.Errorf("add %s: it wasn't removed", id)
	}
	err := errInterrupted
	for errors.Is(err, errInterrupted) {
		if err = o.renew(ctx, p); err == nil {
			levers.Announce(ctx, levers.Started)
			levers.Announce(ctx, levers.Adding)
			err = o.admit(ctx, p, learner)
		}
	}
	if err == nil || errors.Is(err, errSpared) {
		return nil
	}
	if !errors.Is(err, errNoLeader) { // whether it is a member isn't known, so checks must expect nothing of it
		p.stranded.Store(true)
	}
	return fmt.Errorf("add %s: %w", id, err)
}

// renew completes a member's removal, and starts it again without its data.
func (o operator) renew(ctx context.Context, p *prober) error {
	id, tried := p.member.ID(), attempts{}
	var last survey
	err := o.persist(ctx, func(s survey) error {
		last = s
		if err := o.advanceRemoval(ctx, s, id, &tried); err != nil {
			return err
		}
		if state := p.member.State(); state != "running" && state != "exited" && !p.retired.Load() {
			return fmt.Errorf("a fault is still active on its process, which is %s", state)
		}
		return o.allKnow(s, id)
	})
	if err != nil {
		return err
	}
	for _, other := range o.addresses.all { // one that doesn't know of its own removal could win the vote of a member without a log
		if q := o.probes[other.id]; q.removal.Load() != nil && !last.lists(other.id) && q.member.State() == "running" {
			err = errors.Join(err, o.retire(ctx, q))
		}
	}
	if err = errors.Join(err, o.restartEmpty(ctx, p, last.leader)); err != nil {
		return err
	}
	p.removal.Store(nil)
	p.accepted.Store(nil)
	p.leaving.Store(false)
	p.stranded.Store(false)
	return nil
}

// allKnow returns an error if a member may not know of a removal yet. The removed member comes back with its old address, so such a member
// could count its vote although it has forgotten its log. No store could be blamed for the writes that would be lost.
func (o operator) allKnow(s survey, id history.NodeID) error {
	gone := o.probes[id].removal.Load()
	for _, other := range o.addresses.all {
		said, q := s.said[other.id], o.probes[other.id]
		switch out := q.removal.Load() != nil || q.leaving.Load() && len(s.said[s.leader].Members) > 0; {
		case out && !s.lists(other.id):
		case s.silent[other.id] != nil:
			return fmt.Errorf("%s may not know of the removal: %w", other.id, s.silent[other.id])
		case slices.Contains(said.Members, id) || said.Applied < gone.applied:
			return fmt.Errorf("%s hasn't applied the removal", other.id)
		}
	}
	return nil
}

// errInterrupted says that a fault has kept a member from joining. Few stores promise that such a member can go on.
var errInterrupted = errors.New("it was interrupted while joining")

// admit asks for a member that has been started without data to be added, and waits until it is.
func (o operator) admit(ctx context.Context, p *prober, learner bool) error {
	type setting struct {
		leader history.NodeID
		term   uint64
		starts int64
	}
	id, member, advanced := p.member.ID(), o.subject(p.member.ID()), time.Now()
	member.Learner = learner
	var first, accepted setting
	var applied uint64
	disturbed, announced := false, false
	return o.persist(ctx, func(s survey) error {
		now := setting{s.leader, s.said[s.leader].Term, p.starts.Load()}
		if first == (setting{}) {
			first = now
		}
		disturbed = disturbed || now != first
		if s.said[id].Applied > applied {
			applied, advanced = s.said[id].Applied, time.Now()
		}
		err := o.joined(s, id, accepted != setting{})
		if err == nil {
			return nil
		}
		if disturbed && len(s.said[s.leader].Members) > 0 && time.Since(advanced) > joinPatience*o.tempo() {
			return hopeless{errInterrupted}
		}
		if accepted == now || p.member.State() != "running" {
			return err
		}
		if _, err := o.probes[s.leader].request(ctx, requestTimeout, cluster.Question{F: cluster.AskAdd, Member: member}); err != nil {
			return err
		}
		if accepted = now; !announced {
			announced = true
			levers.Announce(ctx, levers.Added)
		}
		return err
	})
}

// joined returns an error unless a member is part of the cluster. accepted says that a request to add it has succeeded.
func (o operator) joined(s survey, id history.NodeID, accepted bool) error {
	switch {
	case s.silent[id] != nil:
		return s.silent[id]
	case !accepted && !o.reportsVotes():
		return fmt.Errorf("no request to add %s has succeeded", id)
	case len(s.said[s.leader].Members) > 0 && !s.lists(id):
		return fmt.Errorf("%s doesn't list %s", s.leader, id)
	case s.said[id].Joining:
		return fmt.Errorf("%s isn't a voter yet", id)
	}
	return nil
}
