package target

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/parallel"
	"github.com/whitewater-kv/whitewater/internal/machine/sleep"
)

// survey is what all members say at about the same time, even those that were removed.
type survey struct {
	leader history.NodeID // says so itself, in the highest term; "" = none does
	said   map[history.NodeID]cluster.Reply
	silent map[history.NodeID]error
}

var errNoLeader = errors.New("no leader")

// survey asks all members for their statuses.
func (r *system) survey(ctx context.Context) survey {
	all := r.addresses.all
	said, errs, leads := make([]cluster.Reply, len(all)), make([]error, len(all)), make([]bool, len(all))
	parallel.Do(all, func(i int, other place) {
		p := r.probes[other.id]
		said[i], errs[i] = p.ownStatus(ctx)
		leads[i] = errs[i] == nil && r.claimsLead(ctx, p, said[i])
	})
	s := survey{said: map[history.NodeID]cluster.Reply{}, silent: map[history.NodeID]error{}}
	for i, other := range all {
		if errs[i] != nil {
			s.silent[other.id] = errs[i]
			continue
		}
		s.said[other.id] = said[i]
		highest := s.said[s.leader].Term
		if leads[i] && (said[i].Term > highest || said[i].Term == highest && r.probes[other.id].removal.Load() == nil) {
			s.leader = other.id
		}
	}
	return s
}

// claimsLead reports whether a member says that it leads.
func (r *system) claimsLead(ctx context.Context, p *prober, said cluster.Reply) bool {
	if leader := p.build().leader; !leader.zero() {
		return p.ask(ctx, leader) == nil
	}
	return said.Leader == p.member.ID()
}

// lists reports whether the leader names a member as part of the cluster.
func (s survey) lists(id history.NodeID) bool { return slices.Contains(s.said[s.leader].Members, id) }

// depose tries to make another member the leader, for stores whose leader refuses to remove itself. Without a request for that, it pauses
// the leader for about an election.
func (o operator) depose(ctx context.Context, s survey) {
	const elections = 2
	p := o.probes[s.leader]
	for _, other := range o.addresses.all {
		_, answers := s.said[other.id]
		successor := answers && other.id != s.leader && !o.probes[other.id].leaving.Load()
		if successor && slices.Contains(p.supports, cluster.AskTransfer) && o.MoveLeader(ctx, s.leader, other.id) == nil {
			return
		}
	}
	if o.group.State(s.leader) != "running" || o.group.Pause(ctx, s.leader) != nil {
		return
	}
	waiting, cancel := context.WithTimeout(ctx, elections*o.tempo())
	defer cancel()
	// The caller sees whether another member has taken over.
	_ = sleep.Until(waiting, retryPause, func() bool { return o.survey(waiting).leader != "" })
	_ = o.group.Resume(context.WithoutCancel(ctx), s.leader) // a fault may have killed it
}

// tempo returns the unit of the driver's waits.
func (r *system) tempo() time.Duration {
	return history.Tempo(cmp.Or(r.spec.Election, r.Election))
}

// These limits end a change of the members that can't succeed. They are multiples of history.Tempo.
const (
	crashPatience      = 5  // with a member that has exited by itself
	leaderlessPatience = 20 // without a leader
)

// persist is retry for a change of the members. It gives try a survey with a leader, and gives up early if the cluster is broken.
func (r *system) persist(ctx context.Context, try func(survey) error) error {
	whole, led := time.Now(), time.Now()
	return retry(ctx, func() error {
		crashed := slices.IndexFunc(r.addresses.all, func(p place) bool {
			return r.group.State(p.id) == "exited" && !r.probes[p.id].leaving.Load()
		})
		if crashed < 0 {
			whole = time.Now()
		} else if time.Since(whole) > crashPatience*r.tempo() {
			return hopeless{fmt.Errorf("the process of %s has exited", r.addresses.all[crashed].id)}
		}
		s := r.survey(ctx)
		switch {
		case s.leader != "":
			err := try(s)
			led = time.Now()
			return err
		case time.Since(led) > leaderlessPatience*r.tempo():
			return hopeless{errNoLeader}
		}
		return errNoLeader
	})
}

// hopeless is an error after which nothing is tried again.
type hopeless struct{ error }

func (h hopeless) Unwrap() error { return h.error }

// retryPause is the time between two attempts at a change of the members.
const retryPause = 100 * time.Millisecond

// retry calls try until it succeeds, or is hopeless. When the context ends, it returns the last error that isn't just due to that.
func retry(ctx context.Context, try func() error) (last error) {
	for {
		err := try()
		if _, final := errors.AsType[hopeless](err); err == nil || final {
			return err
		}
		if last == nil || ctx.Err() == nil {
			last = err
		}
		if sleep.For(ctx, retryPause) != nil {
			return fmt.Errorf("%w: %w", last, ctx.Err())
		}
	}
}
