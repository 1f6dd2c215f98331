package nemesis

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/parallel"
	"github.com/whitewater-kv/whitewater/internal/machine/sleep"
)

const (
	restartProof = "the processes have exited, and new ones are running"
	// restartPatience limits the restart of all targets, including the waits until they are healthy.
	restartPatience = 10 * time.Minute
)

var restart = Fault{
	Name: "restart",
	Doc: "Stop the targets gracefully, all at once, and start each again as soon as it has exited. The fault is over when they are healthy, " +
		"regardless of its configured duration. To keep a member down for a while, use `stop`.",
	Proof:  restartProof,
	Levers: []Lever{Processes}, Least: 1, Target: at("leader"), Can: reportsStatus,
	Phrases: stop.Phrases,
	Effects: does(history.Kills, history.Finishes), Patience: restartPatience, heals: 2 * time.Second,
	Hunts: HuntUse{Never: true},
	Inject: func(ctx context.Context, c *cluster.Cluster, hit Hit) (Heal, error) {
		return healAfterFailure(c, hit, parallel.Try(hit.Nodes, func(n history.NodeID) error { return restartMember(ctx, c, hit, n) }))
	},
	Verify: wereRestarted,
}

var rollingRestart = Fault{
	Name: "rolling-restart",
	Doc: "Restart the targets gracefully, one after the other, with the leader last. Each must be healthy before the next is stopped, which means " +
		"that it responds, knows a leader, and has caught up. The fault is over when the last one is healthy, regardless of its configured duration.",
	Proof:  restartProof,
	Limits: "if a store's status has no leader or no applied index, that part of a member's health isn't awaited",
	Levers: []Lever{Processes}, Least: 1, Target: at("all"), Can: reportsStatus,
	Phrases: stop.Phrases,
	Effects: does(history.Kills, history.Finishes), Patience: restartPatience, heals: 5 * time.Second,
	Hunts: HuntUse{Never: true},
	Inject: func(ctx context.Context, c *cluster.Cluster, hit Hit) (Heal, error) {
		// An earlier fault may have left a member behind.
		if err := parallel.Try(hit.Nodes, func(n history.NodeID) error { return awaitHealth(ctx, c, n) }); err != nil {
			return nil, err
		}
		for _, n := range leaderLast(hit) {
			if err := restartMember(ctx, c, hit, n); err != nil {
				return healAfterFailure(c, hit, err)
			}
		}
		return nothing, nil
	},
	Verify: wereRestarted,
}

// healAfterFailure completes the result of an Inject that leaves a member down only if it fails.
func healAfterFailure(c *cluster.Cluster, hit Hit, err error) (Heal, error) {
	if err != nil {
		return restarting(c, hit), err
	}
	return nothing, nil
}

// leaderLast returns the targets in the order that needs the fewest elections.
func leaderLast(hit Hit) []history.NodeID {
	order := others(hit.Nodes, []history.NodeID{hit.Leader})
	if len(order) < len(hit.Nodes) {
		order = append(order, hit.Leader)
	}
	return order
}

// restartMember stops a member gracefully, starts it again, and waits until it is healthy.
func restartMember(ctx context.Context, c *cluster.Cluster, hit Hit, n history.NodeID) error {
	if err := ctx.Err(); err != nil {
		return doing("restart", n, err)
	}
	endDowntime := hit.beginDowntime(n)
	if err := stopGracefully(ctx, c, hit, n, gracePeriod); err != nil {
		return err
	}
	if c.Process.State(n) != "running" {
		hit.Count.Add(1)
	}
	endDowntime()
	if err := c.Process.Start(ctx, n); err != nil {
		return doing("start", n, err)
	}
	return awaitHealth(ctx, c, n)
}

// beginDowntime notes that a member is about to be stopped. Call the result just before it is started again.
func (h Hit) beginDowntime(n history.NodeID) (end func()) {
	from := h.now()
	return func() {
		h.notes.mu.Lock()
		defer h.notes.mu.Unlock()
		h.notes.downtimes = append(h.notes.downtimes, history.Downtime{Node: n, From: from, To: h.now()})
	}
}

// awaitHealth waits until a member answers, knows a leader, and has applied what that leader had when the member first named it.
func awaitHealth(ctx context.Context, c *cluster.Cluster, n history.NodeID) error {
	if slices.Contains(c.Proxies, n) { // it has no status
		return nil
	}
	var goal history.Status
	for {
		s := c.Status(ctx, n)
		if s.Leader != "" && !goal.Up {
			goal = c.Status(ctx, s.Leader)
		}
		caughtUp := s.Leader != "" && goal.Up && s.Has(goal)
		if s.Up && (caughtUp || c.Leaderless) {
			return nil
		}
		if c.Process.State(n) != "running" {
			return fmt.Errorf("%s is no longer running", n)
		}
		if err := sleep.For(ctx, askEvery); err != nil {
			return fmt.Errorf("%s wasn't healthy again in time (if the load ended first, add --overtime 5m): %w", n, err)
		}
	}
}

func wereRestarted(_ context.Context, _ *cluster.Cluster, hit Hit) (string, bool) {
	n := int(hit.Count.Load())
	return fmt.Sprintf("restarted %d of %d", n, len(hit.Nodes)), n == len(hit.Nodes)
}
