package nemesis

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/parallel"
)

const (
	upgradeProof = "each target's process runs the other build"
	// atOnce is the shape in which no two builds run together.
	atOnce = "at-once"
)

var upgradeShapes = []string{"rolling", atOnce}

var upgrade = Fault{
	Name: "upgrade",
	Doc: "Restart the targets with the next build: from `target.upgrade-from` to the target's own, and then through `target.upgrades`. Members " +
		"that aren't targets keep theirs, so the cluster is mixed. Healing doesn't undo an upgrade. rolling: one after the other, with the " +
		"leader last; each must catch up before the next is stopped. at-once: all are stopped before any is started.",
	Proof:  upgradeProof,
	Limits: "in a random step, or one with `provoke`, a member that needs more than a second to shut down is killed",
	Levers: []Lever{Processes, Releases}, Least: 1, Target: at("all"), Can: reportsStatus, Shapes: upgradeShapes,
	Phrases: map[string]string{"": "an upgrade"},
	Effects: does(history.Kills, history.Finishes),
	Inject:  changeBuilds(1), Patience: rollPatience,
	Verify: runNewBuild,
}

var downgrade = Fault{
	Name:   "downgrade",
	Doc:    "Restart the targets with the previous build, in the same ways as `upgrade`. Healing doesn't undo a downgrade.",
	Proof:  upgradeProof,
	Limits: "etcd can only be downgraded to 3.5 and later",
	Levers: []Lever{Processes, Releases}, Least: 1, Target: at("all"), Can: reportsStatus, Shapes: upgradeShapes,
	Phrases: map[string]string{"": "a downgrade"},
	Effects: does(history.Kills, history.Migrates, history.Finishes),
	Inject:  changeBuilds(-1), Patience: rollPatience,
	Verify: runNewBuild,
}

// buildChange moves some members to a neighboring build.
type buildChange struct {
	*cluster.Cluster
	hit      Hit
	from, to int // places in Releases.Names
}

// changeBuilds returns an Inject function that moves by one build, forwards or backwards. If the targets have different builds, it only
// moves those that lag behind in that direction.
func changeBuilds(by int) func(context.Context, *cluster.Cluster, Hit) (Heal, error) {
	return func(ctx context.Context, c *cluster.Cluster, hit Hit) (Heal, error) {
		names, current := c.Releases.Names(), c.Releases.Current
		from := current(slices.MinFunc(hit.Nodes, func(a, b history.NodeID) int { return by * (current(a) - current(b)) }))
		change := buildChange{Cluster: c, hit: hit, from: from, to: from + by}
		if change.to < 0 || change.to >= len(names) {
			return nil, fmt.Errorf("%s already runs %s, and there is no other build to go to; the builds are %s",
				hit.Nodes[0], names[from], strings.Join(names, ", "))
		}
		hit.Count.Store(int64(change.to))
		if by < 0 {
			if err := c.Releases.AllowDowngrade(ctx, hit.Nodes[0], change.to); err != nil {
				return nil, err
			}
		}
		lagging := slices.DeleteFunc(leaderLast(hit), func(n history.NodeID) bool { return current(n) != from })
		together := 1
		if hit.Shape == atOnce {
			together = len(lagging)
		}
		for group := range slices.Chunk(lagging, together) {
			if err := change.restart(ctx, group); err != nil {
				return restarting(c, hit), err
			}
		}
		hit.notes.release = names[change.to]
		return nothing, nil
	}
}

// restart stops some members, starts them with the other build, and waits until they are healthy.
func (b buildChange) restart(ctx context.Context, nodes []history.NodeID) error {
	end, patience := shutDown, stopPatience
	if b.hit.KeepsLoad {
		end, patience = stopGracefully, gracePeriod
	}
	endDowntime := map[history.NodeID]func(){}
	for _, n := range nodes {
		endDowntime[n] = b.hit.beginDowntime(n)
	}
	if err := parallel.Try(nodes, func(n history.NodeID) error { return end(ctx, b.Cluster, b.hit, n, patience) }); err != nil {
		return err
	}
	names := b.Releases.Names()
	for _, n := range nodes {
		if err := b.Releases.Use(n, b.to); err != nil {
			return err
		}
		endDowntime[n]()
		b.hit.notes.switches = append(b.hit.notes.switches,
			history.Switch{Node: n, At: b.hit.now(), From: names[b.from], To: names[b.to], Back: b.to < b.from})
	}
	return parallel.Try(nodes, func(n history.NodeID) error {
		err := b.Process.Start(ctx, n)
		if err == nil {
			err = awaitHealth(ctx, b.Cluster, n)
		}
		if err != nil {
			return fmt.Errorf("with %s: %w", names[b.to], err)
		}
		return nil
	})
}

// runNewBuild checks that the members which Inject has moved run the build that it has chosen.
func runNewBuild(ctx context.Context, c *cluster.Cluster, hit Hit) (string, bool) {
	want := c.Releases.Names()[hit.Count.Load()]
	var moved []string
	for _, s := range hit.notes.switches {
		moved = append(moved, string(s.Node))
	}
	slices.Sort(moved)
	for _, n := range moved {
		running, err := c.Releases.Running(ctx, history.NodeID(n))
		if err != nil {
			return err.Error(), false
		}
		if running != want {
			return fmt.Sprintf("%s runs %s, not %s", n, running, want), false
		}
	}
	switch len(moved) {
	case len(c.Nodes):
		return "all members run " + want, true
	case 1:
		return moved[0] + " runs " + want, true
	}
	return strings.Join(moved, ", ") + " run " + want, true
}

// GoesBack reports whether a fault gives its targets an older build.
func (f *Fault) GoesBack() bool { return f.Name == downgrade.Name }

// WithoutUpgrades returns the schedule with a restart in place of each change of builds.
func (s Schedule) WithoutUpgrades() Schedule {
	plain := slices.Clone(s)
	for i, step := range plain {
		if !(Schedule{step}).Needs(Releases) {
			continue
		}
		plain[i].Fault, plain[i].Shape = rollingRestart.Name, ""
		if step.Shape == atOnce {
			plain[i].Fault = restart.Name
		}
		if step.Target == "" {
			plain[i].Target = "all"
		}
	}
	return plain
}
