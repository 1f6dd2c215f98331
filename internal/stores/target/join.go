package target

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/stores/described"
)

// Joining says how each member but the first joins a new cluster. A request for that is one of the store's calls.
type Joining struct {
	Command []string // is run with the member's placeholders, in place of a request
	To      string   // who gets the request: the first member, unless this is ToMember
}

// ToMember sends a request about a member to that member.
const ToMember = "member"

// formPatience is how long one step of forming a cluster is repeated.
const formPatience = 30 * time.Second

// form sends the file's request init to the first member, and has the others join one by one.
func (r *system) form(ctx context.Context) error {
	if r.resumed {
		return nil
	}
	if err := r.initialize(ctx); err != nil {
		return err
	}
	hint := "check join.command in the target file"
	if r.call(described.Join) != nil {
		hint = "check " + r.requests().Place(described.Join)
	} else if r.Join.Command == nil {
		return nil
	}
	for _, p := range r.addresses.all[1:] {
		if err := r.await(ctx, r.probes[p.id].connect); err != nil {
			return err
		}
		if err := r.insist(ctx, hint, r.joinStep(p.id)); err != nil {
			return err
		}
	}
	return nil
}

// initialize sends the requests of init to the first member, each until it succeeds.
func (r *system) initialize(ctx context.Context) error {
	if r.call(described.Init) == nil {
		return nil
	}
	first := r.addresses.all[0].id
	if err := r.await(ctx, r.probes[first].connect); err != nil {
		return err
	}
	for _, step := range r.requests().Steps(described.Init) {
		var response described.Trace
		hint := "check " + r.requests().Place(step)
		err := r.insist(ctx, hint, func(ctx context.Context) (err error) {
			response, err = r.send(ctx, step, first, first, first)
			return err
		})
		if unprepared := r.probes[first].unprepared.Load(); err != nil && step != described.Init && unprepared != nil {
			return fmt.Errorf("%w; %w", *unprepared, err)
		}
		if err != nil {
			return err
		}
		if response.Uncaptured != nil {
			return &cluster.EnvironmentError{Doing: "launch " + r.Name, Err: response.Uncaptured, Hint: hint}
		}
	}
	return nil
}

// joinStep returns a step that succeeds when a member has joined a new cluster. If a status shows that, it waits for it, and asks
// again after a restart, which may have made the member forget the request.
func (r *system) joinStep(id history.NodeID) func(context.Context) error {
	p, askedAt := r.probes[id], int64(0)
	return func(ctx context.Context) (err error) {
		if start := p.starts.Load(); start != askedAt {
			leader := r.survey(ctx).leader // before the setup, there may be none
			if leader == "" || leader == id {
				leader = r.addresses.all[0].id
			}
			if err = r.askToJoin(ctx, id, leader); err == nil {
				askedAt = start
			}
		}
		if !r.reportsVotes() {
			return err
		}
		if unjoined := p.votes(ctx); unjoined == nil || err == nil {
			return unjoined
		}
		return err
	}
}

// reportsVotes reports whether a status shows that a member has fully joined.
func (s *Store) reportsVotes() bool { return s.requests() != nil && s.requests().Report.Votes != nil }

// votes returns an error if a member's status doesn't show that.
func (p *prober) votes(ctx context.Context) error {
	said, err := p.ownStatus(ctx)
	if err == nil && said.Joining {
		err = fmt.Errorf("%s isn't a voter yet", p.member.ID())
	}
	return err
}

// askToJoin sends the file's request join for a member, or runs its command. It does nothing if there is neither.
func (r *system) askToJoin(ctx context.Context, id, leader history.NodeID) error {
	if r.call(described.Join) != nil {
		return r.sendAbout(ctx, described.Join, id, leader)
	}
	p := r.probes[id]
	texts := r.fillerFor(ctx, p.member, p.build(), r.addresses.ledBy(leader))
	if p.build().Join.Command == nil {
		return nil
	}
	command := Probe{Command: p.build().Join.Command}.with(texts.full)
	if texts.wrong != nil {
		return texts.wrong
	}
	_, err := p.run(ctx, command)
	return err
}

// insist repeats a step until it succeeds, and gives up sooner than a launch does.
func (r *system) insist(ctx context.Context, hint string, step func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, formPatience+2*r.Election)
	defer cancel()
	err := r.await(ctx, func(ctx context.Context) error {
		ctx, cancel := context.WithTimeout(ctx, requestTimeout)
		defer cancel()
		return step(ctx)
	})
	if failed, ok := errors.AsType[*cluster.EnvironmentError](err); ok && ctx.Err() != nil && hint != "" {
		failed.Hint = hint
	}
	return err
}
