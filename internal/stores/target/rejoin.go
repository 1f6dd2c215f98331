package target

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/levers"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/rejoin"
	"github.com/whitewater-kv/whitewater/internal/stores/described"
)

// These limits are multiples of history.Tempo, and only count while the cluster is healthy.
const (
	abandonAfter = 5 // until a removal that doesn't show has failed
	joinPatience = 5 // until a member starts over whose join was interrupted, and that makes no progress
)

// Add implements cluster.Upkeep and cluster.Proposer.
func (o operator) Add(ctx context.Context, id history.NodeID, learner bool) error {
	_, err := o.Rejoin(ctx, rejoin.Request{Node: id, Learner: learner})
	return err
}

// Rejoin implements rejoin.Driver. The member is started before it is added, because some stores can only add a member that runs.
func (o operator) Rejoin(ctx context.Context, req rejoin.Request) (outcome rejoin.Outcome, err error) {
	p := o.probes[req.Node]
	if !p.leaving.Load() {
		return outcome, fmt.Errorf("add %s: it wasn't removed", req.Node)
	}
	if req.MayAbandon {
		outcome.Abandoned, err = o.awaitOutcome(ctx, req)
	}
	if err == nil && !outcome.Abandoned {
		err = o.replace(ctx, req, &outcome)
	}
	if err == nil || errors.Is(err, errSpared) {
		return outcome, nil
	}
	if !errors.Is(err, errNoLeader) { // whether it is a member isn't known, so checks must expect nothing of it
		p.stranded.Store(true)
	}
	return outcome, fmt.Errorf("add %s: %w", req.Node, err)
}

// awaitOutcome waits until a requested removal has taken effect, or a healthy cluster has shown that it never will. If nothing can show
// that, it returns at once, and the removal has to be completed.
func (o operator) awaitOutcome(ctx context.Context, req rejoin.Request) (abandoned bool, err error) {
	if call := o.call(described.Remove); call != nil && call.To == ToMember { // the member may take any time to leave
		return false, nil
	}
	id, p, patience := req.Node, o.probes[req.Node], abandonAfter*o.tempo()
	var leader history.NodeID
	var term uint64
	var listedSince time.Time // by that leader
	err = o.persist(ctx, func(s survey) error {
		status := s.said[s.leader]
		switch {
		case len(status.Members) == 0, p.member.State() == "exited", p.retired.Load(), s.leader == id && s.followerOmits(id):
			return nil
		case s.leader != id && !s.lists(id):
			leader = ""
			return o.confirmRemoval(s, id)
		case s.leader != leader || status.Term != term:
			leader, term, listedSince = s.leader, status.Term, time.Now()
		}
		if time.Since(listedSince) < patience || !req.HealthyFor(patience) {
			return fmt.Errorf("%s still lists %s", leader, id)
		}
		abandoned = true
		p.forgetRemoval()
		return nil
	})
	return abandoned, err
}

// followerOmits reports whether a member that lists others leaves out one member.
func (s survey) followerOmits(id history.NodeID) bool {
	for speaker, said := range s.said {
		if speaker != id && len(said.Members) > 1 && !slices.Contains(said.Members, id) {
			return true
		}
	}
	return false
}

// forgetRemoval has the member count as part of the cluster again.
func (p *prober) forgetRemoval() {
	p.removal.Store(nil)
	p.accepted.Store(nil)
	p.leaving.Store(false)
	p.stranded.Store(false)
}

// replace has a member leave, and join without its data. Members do that one at a time, because each must be able to vote before the
// next one may join.
func (o operator) replace(ctx context.Context, req rejoin.Request, outcome *rejoin.Outcome) error {
	select {
	case o.joining <- struct{}{}:
		defer func() { <-o.joining }()
	case <-ctx.Done():
		return fmt.Errorf("another member is still joining: %w", ctx.Err())
	}
	p := o.probes[req.Node]
	for {
		evidence, err := o.renew(ctx, p)
		outcome.Removal = cmp.Or(outcome.Removal, evidence)
		if err != nil {
			return err
		}
		levers.Announce(ctx, levers.Started)
		levers.Announce(ctx, levers.Adding)
		if err = o.admit(ctx, p, req, outcome); !errors.Is(err, errInterrupted) {
			return err
		}
		outcome.Wiped = true
	}
}

// renew completes a member's removal, and starts it again without its data. It returns the evidence of the removal.
func (o operator) renew(ctx context.Context, p *prober) (evidence string, err error) {
	id, tried := p.member.ID(), map[history.NodeID]*attempts{}
	var last survey
	var departed []*prober
	err = o.persist(ctx, func(s survey) error {
		last, departed = s, o.departedWith(s, id)
		for _, q := range departed {
			node := q.member.ID()
			tried[node] = cmp.Or(tried[node], new(attempts))
			if err := o.advanceRemoval(ctx, s, node, tried[node]); err != nil {
				return err
			}
			if state := q.member.State(); state != "running" && state != "exited" && !q.retired.Load() {
				return fmt.Errorf("a fault is still active on the process of %s, which is %s", node, state)
			}
		}
		return o.allKnow(s, id)
	})
	if gone := p.removal.Load(); gone != nil {
		evidence = gone.evidence
	}
	if err != nil {
		return evidence, err
	}
	for _, q := range departed { // one that doesn't know of its own removal could win the vote of a member without a log
		if q.member.State() == "running" {
			err = errors.Join(err, o.retire(ctx, q))
		}
	}
	if err = errors.Join(err, o.restartEmpty(ctx, p, last.leader)); err != nil {
		return evidence, err
	}
	p.forgetRemoval()
	return evidence, nil
}

// departedWith returns a member, and all others whose removal has been requested, unless the leader shows that they are still members.
func (o operator) departedWith(s survey, id history.NodeID) []*prober {
	departed := []*prober{o.probes[id]}
	for _, other := range o.addresses.all {
		if q := o.probes[other.id]; other.id != id && other.id != s.leader && q.leaving.Load() && !s.lists(other.id) {
			departed = append(departed, q)
		}
	}
	return departed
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
func (o operator) admit(ctx context.Context, p *prober, req rejoin.Request, outcome *rejoin.Outcome) error {
	type setting struct {
		leader history.NodeID
		term   uint64
		starts int64
	}
	id, member, advanced := p.member.ID(), o.subject(p.member.ID()), time.Now()
	member.Learner = req.Learner
	var first, accepted setting
	var applied uint64
	disturbed, announced := false, false
	confirm := func(s survey) error {
		outcome.Join = rejoin.Join{Applied: s.said[s.leader].Applied, Listed: !o.reportsVotes() && (!req.Learner || o.omitsLearners.Load())}
		return o.joined(s, id, accepted != setting{})
	}
	return o.persist(ctx, func(s survey) error {
		now := setting{s.leader, s.said[s.leader].Term, p.starts.Load()}
		if first == (setting{}) {
			first = now
		}
		disturbed = disturbed || now != first
		if s.said[id].Applied > applied {
			applied, advanced = s.said[id].Applied, time.Now()
		}
		err := confirm(s)
		if err == nil {
			return nil
		}
		stuck := time.Since(advanced) > joinPatience*o.tempo() && req.HealthyFor(joinPatience*o.tempo())
		if disturbed && stuck && len(s.said[s.leader].Members) > 0 {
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
		return confirm(o.survey(ctx)) // at once, so that a fault can strike before the new member has heard of its addition
	})
}

// joined returns an error unless a member is part of the cluster. accepted says that a request to add it has succeeded.
func (o operator) joined(s survey, id history.NodeID, accepted bool) error {
	switch {
	case s.leader == "":
		return errNoLeader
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
