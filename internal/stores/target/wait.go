package target

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"syscall"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
)

// patience is how a launch waits for its members.
type patience struct {
	quiet time.Duration // before it says what it is waiting for
	again time.Duration // between two such messages
	deaf  time.Duration // before it gives up on a member that doesn't listen and is idle
}

// usualPatience is a variable so that tests needn't wait that long.
var usualPatience = patience{quiet: 3 * time.Second, again: 9 * time.Second, deaf: 30 * time.Second}

// idleShare is the share of a processor below which a member isn't busy with its start, as a compiler or a virtual machine would be.
const idleShare = .05

// wait is the wait for the members of one launch.
type wait struct {
	*system
	patience
	began  time.Time
	next   time.Duration                    // when the next message is due
	spent  map[history.NodeID]time.Duration // processor time at the last message
	looked time.Time                        // when that was
}

func (r *system) newWait(p patience) *wait {
	return &wait{system: r, patience: p, began: time.Now(), next: p.quiet}
}

// goOn says from time to time what is missing. It returns an error if there is no point in waiting any longer.
func (w *wait) goOn(ctx context.Context, missing error) error {
	waited := time.Since(w.began)
	if waited < w.next || ctx.Err() != nil {
		return nil
	}
	if problem := w.unreadableRole(ctx); problem != "" {
		isOverdue := w.next >= w.quiet+w.again && waited >= electionsForRole*cmp.Or(w.spec.Election, w.Election)
		mayComeLater := w.needsSetup() || w.Compose != nil && w.started < len(w.order)
		if isOverdue && !mayComeLater {
			return &cluster.EnvironmentError{Doing: "launch " + w.Name, Err: fmt.Errorf("no member's status says who leads after %.0f s: %s", waited.Seconds(), problem),
				Hint: "correct that field of status; if the store leaves it out until there is a leader, set election to its election timeout, or use start: together"}
		}
		missing = errors.New("no member's status says who leads: " + problem)
	}
	spent := map[history.NodeID]time.Duration{}
	for _, p := range w.order[:w.started] {
		proc, _ := w.group.Processes[p.id].Process() // it was started
		spent[p.id] = proc.Spent()                   // where it isn't known, every member counts as idle
		if w.next >= w.deaf && w.idle(spent[p.id]-w.spent[p.id]) && w.probes[p.id].refuses(ctx) {
			hint := "the command in the target file must make it listen on {address}"
			if s := w.service(p.id); s != nil {
				hint = "it is the service " + s.Name + "; if it serves clients on another port, add ports: [client=NUMBER] to the target file"
			}
			return &cluster.EnvironmentError{Doing: "launch " + string(p.id), Tail: w.group.Processes[p.id].Tail(3), Hint: hint,
				Err: fmt.Errorf("it doesn't listen on %s after %.0f s: %w", w.probes[p.id].address, waited.Seconds(), syscall.ECONNREFUSED)}
		}
	}
	w.next += w.again
	w.spent, w.looked = spent, time.Now()
	if w.spec.Waiting != nil {
		w.spec.Waiting("waiting: " + missing.Error())
	}
	return nil
}

// electionsForRole is how many election timeouts a status may lack the field for the leader, which some stores omit while there is none.
const electionsForRole = 10

// unreadableRole says why the statuses don't show who leads, if that is so for every member.
func (w *wait) unreadableRole(ctx context.Context) (problem string) {
	if w.leaderless() || w.leader() != "" || w.disturbed.Load() {
		return ""
	}
	for _, p := range w.order[:w.started] {
		status, err := w.explainedStatus(ctx, p.id)
		if err != nil || !slices.Contains(status.Unreadable, "leader") {
			return ""
		}
		problem = status.Problem
	}
	return problem
}

// idle reports whether a member has hardly used a processor since the last message. Less than nothing means that one of its processes
// has ended.
func (w *wait) idle(spent time.Duration) bool {
	return spent >= 0 && spent.Seconds() < idleShare*time.Since(w.looked).Seconds()
}

// refuses reports whether nothing listens on the member's port for clients.
func (p *prober) refuses(ctx context.Context) bool {
	return errors.Is(p.connect(ctx), syscall.ECONNREFUSED)
}
