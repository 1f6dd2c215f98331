package harness

import (
	"context"
	"errors"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
)

// aim finds the leader, if the plan's clients connect to it. They stay with that member even if it loses its leadership.
func (d *drive) aim(ctx context.Context) error {
	if !d.plan.toLeader {
		return nil
	}
	var term uint64
	for _, s := range d.statuses(ctx) {
		if s.Up && s.Leader == s.Node && s.Term >= term {
			d.plan.leader, term = s.Node, s.Term
		}
	}
	if d.plan.leader == "" {
		return &cluster.EnvironmentError{Doing: "find the leader for load.target-leader", Err: errors.New("no member says that it is the leader")}
	}
	return nil
}

// targets returns the members that get the load.
func (p *Plan) targets(c *cluster.Cluster) []history.NodeID {
	if p.leader != "" {
		return []history.NodeID{p.leader}
	}
	return c.Nodes
}
