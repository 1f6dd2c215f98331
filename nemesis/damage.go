package nemesis

import (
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

// noticeTime is how long a member with damaged files may take until it follows the leader. After that, it is replaced.
const noticeTime = 10 * time.Second

// forgets is how long a member runs between the copy of its files and their loss, in the shape "old".
const forgets = time.Second

// damages are the shapes.
var damages = map[string]cluster.Damage{
	"log-flip":       {File: cluster.Log, How: cluster.Flip},
	"log-cut":        {File: cluster.Log, How: cluster.Cut},
	"log-zeros":      {File: cluster.Log, How: cluster.Zeros},
	"snapshot-flip":  {File: cluster.Snapshot, How: cluster.Flip},
	"snapshot-cut":   {File: cluster.Snapshot, How: cluster.Cut},
	"snapshot-zeros": {File: cluster.Snapshot, How: cluster.Zeros},
	"database-flip":  {File: cluster.Database, How: cluster.Flip},
	"database-cut":   {File: cluster.Database, How: cluster.Cut},
	"database-zeros": {File: cluster.Database, How: cluster.Zeros},
	"old":            {How: cluster.Old},
	"value":          {How: cluster.Value},
}

var damage = Fault{
	Name: "damage",
	Doc: "Kill a minority (SIGKILL), and corrupt its files: the newest log file, the newest snapshot, or the beginning of the database. " +
		"Heal by restarting the members. If a member notices the damage and exits, it is removed from the cluster and added again without any " +
		"data. *-flip: one bit of the file is flipped. *-cut: the file is truncated. *-zeros: a part of the file is overwritten with zeros. old: " +
		"all files are rolled back to their state from a second earlier. value: one bit of one value in the database is flipped. etcd doesn't notice " +
		"that, so Whitewater reports wrong data.",
	Proof:  "the processes are gone, and the position of the damage is recorded",
	Levers: []Lever{Processes, Files}, Least: 3, Can: reportsStatus, Target: at("minority"),
	Shapes: []string{"log-flip", "log-cut", "log-zeros", "snapshot-flip", "snapshot-cut", "snapshot-zeros",
		"database-flip", "database-cut", "database-zeros", "old", "value"},
	Phrases: map[string]string{"": "damaged files"},
	Effects: does(history.Kills, history.BreaksDisk, history.Replaces),
	draws:   damageDraws(), heals: 8 * time.Second,
	Hunts: HuntUse{Never: true},
	Inject: func(ctx context.Context, c *cluster.Cluster, hit Hit) (Heal, error) {
		if most := (len(c.Nodes) - 1) / 2; len(hit.Nodes) > most {
			return nil, fmt.Errorf("only a minority can be damaged without data loss: %d of %d members", most, len(c.Nodes))
		}
		return noticing(c, hit), parallel.Try(hit.Nodes, func(n history.NodeID) error { return damageNode(ctx, c, hit, n) })
	},
	Verify: inState("killed"),
}

// damageDraws are all shapes that a healthy store notices or repairs.
func damageDraws() (draws []choice) {
	for _, shape := range []string{"log-flip", "log-cut", "log-zeros", "snapshot-flip", "snapshot-cut", "snapshot-zeros", "database-flip", "database-cut", "database-zeros", "old"} {
		draws = append(draws, choice{weight: 1, least: 3, target: "minority", shape: shape})
	}
	return draws
}

func damageNode(ctx context.Context, c *cluster.Cluster, hit Hit, n history.NodeID) error {
	kill := endProcess(ctx, "kill", c.Process.Kill)
	if err := kill(n); err != nil {
		return err
	}
	d := damages[hit.Shape]
	if d.Seed = hit.Seed; d.How == cluster.Old {
		err := c.Files.Save(n)
		if err == nil {
			err = doing("start", n, c.Process.Start(ctx, n))
		}
		if err != nil {
			return err
		}
		if !follows(ctx, c, n, awaitAnswer(ctx, c, hit.Others[0]).Revision) {
			return fmt.Errorf("%s didn't come back after its files were copied", n)
		}
		if err := errors.Join(sleep.For(ctx, forgets), kill(n)); err != nil {
			return err
		}
	}
	what, err := c.Files.Damage(n, d)
	if err == nil {
		hit.say("%s's files were damaged: %s", n, what)
	}
	return err
}

// noticing returns a Heal that starts the members, and replaces those that notice the damage.
func noticing(c *cluster.Cluster, hit Hit) Heal {
	return func(ctx context.Context) error {
		awaitAgreement(ctx, c, hit.Others)
		revision := awaitAnswer(ctx, c, hit.Others[0]).Revision
		return parallel.Try(hit.Nodes, func(n history.NodeID) error {
			if c.Process.State(n) != "running" {
				if err := c.Process.Start(ctx, n); err != nil {
					return doing("start", n, err)
				}
			}
			noticing, cancel := context.WithTimeout(ctx, noticeTime)
			defer cancel()
			if follows(noticing, c, n, revision) {
				hit.say("%s restarted with the damaged files", n)
				return nil
			}
			hit.say("%s detected the damage, and was replaced", n)
			return doing("replace", n, c.Files.Replace(ctx, n))
		})
	}
}

// awaitAgreement waits until these members have a leader among them, and all have its last committed entry. Before that, a member that has
// forgotten an acknowledged write could help elect one that never got it, and the fault would have lost the write.
func awaitAgreement(ctx context.Context, c *cluster.Cluster, nodes []history.NodeID) {
	ctx, cancel := context.WithTimeout(ctx, noticeTime)
	defer cancel()
	_ = sleep.Until(ctx, askEvery, func() bool {
		leader, term := findLeader(ctx, c)
		if !slices.Contains(nodes, leader) {
			return false
		}
		committed := c.Status(ctx, leader).Index
		return sleep.For(ctx, askEvery) == nil && !slices.ContainsFunc(nodes, func(n history.NodeID) bool {
			s := c.Status(ctx, n)
			return !s.Up || s.Leader != leader || s.Term != term || s.Index < committed
		})
	})
}

// follows waits until a member has all changes up to a revision, and reports whether it does before its process or ctx ends.
func follows(ctx context.Context, c *cluster.Cluster, n history.NodeID, revision int64) bool {
	for c.Process.State(n) == "running" {
		if s := c.Status(ctx, n); s.Up && s.Leader != "" && s.Revision >= revision {
			return true
		}
		if sleep.For(ctx, askEvery) != nil {
			return false
		}
	}
	return false
}
