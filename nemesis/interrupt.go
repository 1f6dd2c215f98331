package nemesis

import (
	"context"
	"math/rand/v2"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/parallel"
	"github.com/whitewater-kv/whitewater/internal/machine/sleep"
)

// interruptWithin is the maximum time from the start of the maintenance to the kill. In a store of a normal run, the
// maintenance takes less, and about as long again until everything is on disk.
const interruptWithin = 150 * time.Millisecond

const interruptProof = "the processes no longer exist"

// interruptTargets are mostly members without which the others can continue to write: while nothing is written, no bug shows.
var interruptTargets = []choice{
	{weight: 2, least: 1, target: "leader"},
	{weight: 2, least: 3, target: "follower"},
	{weight: 4, least: 3, target: "minority"},
	{weight: 1, least: 3, target: "majority"},
	{weight: 1, least: 2, target: "all"},
}

var killDefrag = Fault{
	Name:   "kill-defrag",
	Doc:    "Start a defragmentation on the targets, and kill them within 150 ms. Heal by restarting them.",
	Proof:  interruptProof,
	Levers: []Lever{Processes, Admin}, Least: 1, Target: at("leader"),
	Phrases: map[string]string{"": "a kill during a defragmentation"},
	Effects: does(history.Kills, history.Crashes, history.Defragments), draws: interruptTargets,
	Requests: []string{cluster.AskMaintain},
	Inject: func(ctx context.Context, c *cluster.Cluster, hit Hit) (Heal, error) {
		return restarting(c, hit), interrupt(ctx, c, hit, c.Admin.Defragment)
	},
	Verify: inState("killed"),
}

var killCompact = Fault{
	Name:   "kill-compact",
	Doc:    "Start a compaction of the store to its last 100 revisions, and kill the targets within 150 ms. Heal by restarting them.",
	Proof:  interruptProof,
	Levers: []Lever{Processes, Admin}, Least: 1, Can: reportsStatus, Target: at("leader"),
	Phrases: map[string]string{"": "a kill during a compaction"},
	Effects: does(history.Kills, history.Compacts, history.Crashes), draws: interruptTargets,
	Inject: func(ctx context.Context, c *cluster.Cluster, hit Hit) (Heal, error) {
		revision, err := compactTo(ctx, c, hit)
		if err != nil {
			return nil, err
		}
		// Deleting many revisions takes long. Most of them go first, so that the kill can come at any point of the second
		// compaction, and not only at its beginning.
		if most := revision - compactKeeps; most > 0 {
			_ = c.Admin.Compact(ctx, hit.Nodes[0], most) // fails if it's compacted already
		}
		return restarting(c, hit), interrupt(ctx, c, hit, func(ctx context.Context, n history.NodeID) error {
			if n != hit.Nodes[0] {
				return nil // one request compacts all members
			}
			return c.Admin.Compact(ctx, n, revision)
		})
	},
	Verify: inState("killed"),
}

// interrupt starts maintenance on every target and kills it a random time later. The result of the maintenance is ignored,
// because a killed member doesn't answer.
func interrupt(ctx context.Context, c *cluster.Cluster, hit Hit, maintenance func(context.Context, history.NodeID) error) error {
	rng := rand.New(rand.NewPCG(hit.Seed, 2))
	after := map[history.NodeID]time.Duration{}
	for _, n := range hit.Nodes {
		after[n] = time.Duration(rng.Int64N(int64(interruptWithin)))
	}
	return parallel.Try(hit.Nodes, func(n history.NodeID) error {
		stop := parallel.Start(ctx, func(ctx context.Context) { _ = maintenance(ctx, n) })
		defer stop()
		if err := sleep.For(ctx, after[n]); err != nil {
			return err
		}
		return endProcess(ctx, "kill", c.Process.Kill)(n)
	})
}
