package target

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/stores/described"
	"github.com/whitewater-kv/whitewater/internal/stores/keyprefix"
	"github.com/whitewater-kv/whitewater/internal/stores/trial"
)

// arguments are those of one member on each occasion.
type arguments struct {
	first   []string // for its first start in this launch
	join    []string // when it has been removed, and comes back without its data
	restart []string // nil = those of the start before
}

// prepend puts a word before the arguments of all occasions.
func (a *arguments) prepend(word string) {
	for _, words := range []*[]string{&a.first, &a.join, &a.restart} {
		if *words != nil {
			*words = append([]string{word}, *words...)
		}
	}
}

// withData returns the arguments of a member that is started again with its data.
func (a *arguments) withData(hasRejoined bool) []string {
	switch {
	case a.restart != nil:
		return a.restart
	case hasRejoined:
		return a.join
	}
	return a.first
}

// argumentsOf returns the arguments of a member, whose placeholders full replaces.
func (r *system) argumentsOf(b *Store, firstMember bool, full func(string) string) arguments {
	or := func(words, otherwise []string) []string {
		if words == nil {
			return otherwise
		}
		expanded := []string{}
		for _, word := range words {
			if word == "{peers}" && b.Peers.Join == " " {
				expanded = append(expanded, strings.Fields(full(word))...)
			} else {
				expanded = append(expanded, full(word))
			}
		}
		return expanded
	}
	usual := or(b.Command[1:], nil)
	a := arguments{first: usual, join: or(b.JoinArgs, usual), restart: or(b.RestartArgs, nil)}
	switch {
	case r.resumed && a.restart != nil:
		a.first = a.restart
	case firstMember:
		a.first = or(b.FirstArgs, usual)
	}
	return a
}

// startOrder returns the members by their numbers, unless a Compose file has dependencies between them.
func (r *system) startOrder() (order []place) {
	if r.Compose == nil {
		return r.addresses.all
	}
	for _, i := range r.Compose.StartOrder {
		order = append(order, r.addresses.all[i])
	}
	return order
}

// startMembers starts all members. Those of a cluster that already exists are started at once, because none of them can work alone.
// It calls started as soon as they can begin to form the cluster.
func (r *system) startMembers(ctx context.Context, started func()) error {
	inOrder := !r.resumed && (r.Start == InOrder || r.Start == "" && r.FirstArgs != nil && r.call(described.Join) == nil && r.Join.Command == nil)
	for i, p := range r.order {
		if i > 0 && inOrder {
			if err := r.awaitTurn(ctx); err != nil {
				return err
			}
		}
		if err := r.awaitDependencies(ctx, r.service(p.id)); err != nil {
			return err
		}
		r.probes[p.id].retired.Store(false)
		if err := r.startMember(r.probes[p.id]); err != nil {
			if e := new(cluster.EnvironmentError); errors.As(err, &e) && strings.Contains(err.Error(), exec.ErrNotFound.Error()) {
				e.Hint = "programs outside of {here} must be installed where the members run"
			}
			return err
		}
		r.started++
		if inOrder && i == 0 || !inOrder && r.started == len(r.addresses.all) {
			started()
		}
	}
	return nil
}

// awaitTurn waits until the next member can join: the last one is ready, and there is a leader to take it in. If members don't say which
// one leads, only a write shows that.
func (r *system) awaitTurn(ctx context.Context) error {
	started := r.order[:r.started]
	last := started[len(started)-1].id
	err := r.await(ctx, func(ctx context.Context) error {
		if err := r.probes[last].isReady(ctx); err != nil {
			return fmt.Errorf("%s isn't ready: %w", last, err)
		}
		var unanswered error
		for _, p := range started {
			if _, err := r.explainedStatus(ctx, p.id); err != nil && !r.needsSetup() { // a status may need the setup, which comes last
				unanswered = fmt.Errorf("the status of %s: %w", p.id, err)
			}
		}
		if unanswered == nil && !r.leaderless() && r.leader() == "" {
			return errors.New("there is no leader, or more than one")
		}
		return unanswered
	})
	if err != nil || len(started) > 1 || !r.leaderless() {
		return err
	}
	return r.awaitWrite(ctx)
}

func (r *system) needsSetup() bool {
	hasJobs := r.Compose != nil && len(r.Compose.Jobs) > 0
	return hasJobs || r.Setup != nil || r.call(described.Init) != nil || r.spec.Program != nil && slices.Contains(r.spec.Program.Supports, cluster.AskSetup)
}

// awaitWrite waits until the first member acknowledges a write. It doesn't if the store can't take one before its setup, or if ranges would
// show the key.
func (r *system) awaitWrite(ctx context.Context) error {
	program, first := r.spec.Program, r.order[0]
	if program == nil || program.Dial == nil || r.needsSetup() || slices.Contains(program.Supports, history.Range.Function()) {
		return nil
	}
	hint := ""
	if r.Described != nil {
		hint = "check " + r.Described.Place(described.Write) + "; or " + r.hint()
	}
	endpoints := map[history.NodeID]string{}
	for _, p := range r.addresses.all {
		endpoint, err := r.bypass(p.id, p.near)
		if err != nil {
			return err
		}
		endpoints[p.id] = endpoint
	}
	client, err := program.Dial(ctx, first.id, cluster.Way{Endpoint: endpoints[first.id], Members: endpoints})
	if err != nil {
		return err
	}
	defer client.Close()
	write := trial.Write(r.Described != nil)
	write.Key = keyprefix.New() // the store may have started with data
	return r.insist(ctx, hint, func(ctx context.Context) error {
		_, err := deliver(ctx, client, first.id, write)
		return err
	})
}
