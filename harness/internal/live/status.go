package live

import (
	"context"
	"fmt"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/parallel"
)

// The times of the requests for statuses.
const (
	StatusEvery   = 200 * time.Millisecond
	StatusTimeout = 500 * time.Millisecond
)

// PollStatuses asks every member about itself, over and over, until ctx ends.
func (r *Run) PollStatuses(ctx context.Context) {
	parallel.Do(r.Cluster.Nodes, func(_ int, node history.NodeID) {
		var meter usageMeter
		var late time.Duration
		for {
			used := meter.due(ctx, r, node)
			status := r.Status(ctx, node)
			status.Usage = used
			if late >= history.NotablyLate {
				status.Late = late
			}
			if status.Up || r.Lease.Shortage() == "" { // otherwise, the request may never have left
				r.Rec.AddStatus(status)
				r.Polls.add(&status, len(r.Cluster.Nodes))
				r.Reigns.SeeStatus(&status)
			}
			next := r.Rec.Now() + r.PollPeriod(r.statusPeriod())
			if r.Until(ctx, next) != nil {
				return
			}
			late = r.Rec.Now() - next
		}
	})
}

// statusPeriod returns the time between two requests for a member's status. A storm aims at the leader, so it must know a new one soon.
func (r *Run) statusPeriod() time.Duration {
	const perElection = 6
	switch {
	case !r.Stormy:
		return r.Slowed(StatusEvery)
	case r.Cluster.Leaderless: // its statuses say little
		return mostSlowdown * StatusEvery
	}
	return min(StatusEvery, r.ElectionTimeout()/perElection)
}

// Status asks a member about itself, and the operating system about its process.
func (r *Run) Status(ctx context.Context, node history.NodeID) history.Status {
	ctx, cancel := context.WithTimeout(ctx, StatusTimeout)
	defer cancel()
	s := r.Cluster.Status(ctx, node)
	s.Node, s.At = node, r.Rec.Now()
	if r.Cluster.Process != nil {
		s.State = r.Cluster.Process.State(node)
	}
	return s
}

// Statuses asks all members about themselves at once.
func (r *Run) Statuses(ctx context.Context) []history.Status {
	return parallel.Map(r.Cluster.Nodes, func(node history.NodeID) history.Status { return r.Status(ctx, node) })
}

// lostAfter is for how long no member of a borrowed cluster may accept a connection before the run gives it up.
const lostAfter = 5 * time.Second

// AwaitLoss returns the reason once the cluster is lost, or nil when ctx ends. Only a cluster that somebody else runs can be.
func (r *Run) AwaitLoss(ctx context.Context) error {
	var since time.Duration
	for {
		err := r.Cluster.Lost(ctx)
		now := r.Rec.Now()
		switch {
		case ctx.Err() != nil:
			return nil
		case err == nil:
			since = 0
		case since == 0:
			since = now
		case now-since >= lostAfter:
			return fmt.Errorf("the cluster is unreachable: no member accepted a connection for %v: %w", lostAfter, err)
		}
		if r.Until(ctx, now+time.Second) != nil {
			return nil
		}
	}
}

// usageMeter asks what one member has used, once in each second of the measured load.
type usageMeter struct {
	last time.Duration // when it asked; 0 = not yet
	next time.Duration
}

// due returns what the member used since the last look if a second has ended since then, and otherwise nil.
func (m *usageMeter) due(ctx context.Context, r *Run, node history.NodeID) *history.Usage {
	start, now := time.Duration(r.measuredFrom.Load()), r.Rec.Now()
	if r.Cluster.Usage == nil || start == 0 || now < max(start, m.next) || m.last >= start+r.Plan.Duration {
		return nil
	}
	used := r.Cluster.Usage(ctx, node)
	used.From, used.To = m.last, now
	m.last, m.next = now, start+(now-start).Truncate(time.Second)+time.Second
	if used.From == 0 { // it includes the launch
		return nil
	}
	return &used
}

// NewestLeader returns the status of the member that says that it leads, in the highest term. Its Node is "" if there is none.
func NewestLeader(statuses []history.Status) (leader history.Status) {
	for _, s := range statuses {
		if s.Succeeds(leader) {
			leader = s
		}
	}
	return leader
}
