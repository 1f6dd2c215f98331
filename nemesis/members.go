package nemesis

import (
	"context"
	"fmt"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
)

const rollPatience = 90 * time.Second

var replaceMember = Fault{
	Name: "replace",
	Doc: "Replace the targets as if their machines were lost. Each is removed from the cluster, added again as a learner without any data, and " +
		"promoted when it has caught up.",
	Proof:  "the member reports a new ID",
	Limits: "the new member has the same address as the old one",
	Levers: []Lever{Processes, Files}, Least: 3, Target: at("follower"), Can: reportsStatus, Patience: rollPatience,
	Effects: does(history.Kills, history.Removes, history.Replaces, history.Finishes), heals: 8 * time.Second,
	Inject: func(ctx context.Context, c *cluster.Cluster, hit Hit) (Heal, error) {
		hit.Count.Store(int64(c.Status(ctx, hit.Nodes[0]).Member))
		for _, n := range hit.Nodes { // never two at once, which could cost the majority
			if err := c.Files.Replace(ctx, n); err != nil { // a member that was removed can't start until it is added again
				return func(ctx context.Context) error { return doing("replace", n, c.Files.Replace(ctx, n)) }, doing("replace", n, err)
			}
			if !follows(ctx, c, n, 0) {
				return restarting(c, hit), fmt.Errorf("%s doesn't respond after it was replaced", n)
			}
		}
		return nothing, nil
	},
	Verify: func(ctx context.Context, c *cluster.Cluster, hit Hit) (string, bool) {
		s := c.Status(ctx, hit.Nodes[0])
		return fmt.Sprintf("%s had the member ID %x, and now has %x", s.Node, uint64(hit.Count.Load()), s.Member), s.Up && s.Member != uint64(hit.Count.Load())
	},
}
