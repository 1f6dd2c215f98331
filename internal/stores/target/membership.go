package target

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/winddown"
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
)

// ProposeRemoval implements cluster.Proposer.
func (o operator) ProposeRemoval(ctx context.Context, leader, id history.NodeID) error {
	p := o.probes[id]
	wasLeaving := p.leaving.Load()
	err := o.askToRemove(ctx, leader, id, o.removalTimeout())
	if _, rejected := errors.AsType[rejection](err); rejected && !wasLeaving {
		p.leaving.Store(false)
	}
	return err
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
		ctx, doublings = winddown.Context(ctx), maxDoublings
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
