package nemesis

import (
	"cmp"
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

var lostQuorum = Fault{
	Name: "lost-quorum",
	Doc: "Permanently lose all members except the leader. Recover as an operator would: force a new cluster from the leader's data, and add the " +
		"other members to it without any data.",
	Proof: "the former leader leads a cluster in which it is the only member",
	// Only the leader is certain to have every acknowledged write. So if leadership has just moved, all members are restarted, and the
	// fault is tried again with the new leader.
	Levers: []Lever{Processes, Upkeep}, Least: 3, Target: at("all"), Can: reportsStatus,
	Effects: does(history.Kills, history.Replaces), Patience: rollPatience, heals: 20 * time.Second,
	Inject: func(ctx context.Context, c *cluster.Cluster, hit Hit) (Heal, error) {
		var lost []history.NodeID
		again := restarting(c, Hit{Nodes: c.Nodes})
		last, err := fromLeader(ctx, c, func(leader history.NodeID) error {
			lost = others(c.Nodes, []history.NodeID{leader})
			if err := parallel.Try(lost, endProcess(ctx, "kill", c.Process.Kill)); err != nil {
				return err
			}
			err := c.Upkeep.Rescue(ctx, leader)
			if errors.Is(err, cluster.ErrBehind) {
				return cmp.Or(again(ctx), err)
			}
			return err
		})
		if err != nil {
			return again, err
		}
		hit.Count.Store(int64(slices.Index(c.Nodes, last)))
		heal := func(ctx context.Context) error { return addAgain(ctx, c, lost, true) }
		if err := sleep.Until(ctx, askEvery, func() bool { return c.Status(ctx, last).Leader == last }); err != nil {
			return heal, fmt.Errorf("%s doesn't lead its own cluster: %w", last, err)
		}
		return heal, nil
	},
	Verify: func(ctx context.Context, c *cluster.Cluster, hit Hit) (string, bool) {
		lost := slices.DeleteFunc(slices.Clone(hit.Nodes), func(n history.NodeID) bool { return c.Process.State(n) == "running" })
		s := c.Status(ctx, c.Nodes[hit.Count.Load()])
		return fmt.Sprintf("%s is the leader in term %d, and %s are lost", s.Node, s.Term, join(lost)), s.Up && s.Leader == s.Node && len(lost) == len(hit.Nodes)-1
	},
}

var restore = Fault{
	Name: "restore",
	Doc: "Save a snapshot, and restore it into a new cluster of the same members. To make sure that the snapshot has every acknowledged write, a " +
		"majority is paused first, and the snapshot is taken from the last leader.",
	Proof:  "the Raft log is too short for the store's revision",
	Limits: "this only works with etcd",
	Levers: []Lever{Processes, Upkeep, Snapshots}, Least: 3, Target: at("all"), Can: reportsStatus, Patience: rollPatience,
	Phrases: map[string]string{"": "a restore from a backup"},
	Effects: does(history.Kills, history.Replaces, history.ResetsTerms), heals: 8 * time.Second,
	Inject: func(ctx context.Context, c *cluster.Cluster, hit Hit) (Heal, error) {
		_, err := fromLeader(ctx, c, func(leader history.NodeID) error {
			hit.Count.Store(surplus(awaitAnswer(ctx, c, leader)))
			return c.Snapshots.Restore(ctx, leader)
		})
		return restarting(c, hit), err
	},
	Verify: func(ctx context.Context, c *cluster.Cluster, hit Hit) (string, bool) {
		s := c.Status(ctx, hit.Nodes[0])
		return fmt.Sprintf("%s is at revision %d, and its log has %d entries", s.Node, s.Revision, s.Index), s.Up && surplus(s) < hit.Count.Load()
	},
}

// surplus is how many more log entries than revisions a member has. Each revision needs an entry, so it falls only when the log begins again.
func surplus(s history.Status) int64 { return int64(s.Index) - s.Revision }

// fromLeader makes a new cluster from the leader, and returns that member. Leadership can move at any moment, and only the driver can tell,
// once the other members have stopped, whether the chosen one has everything. If it doesn't, the next leader is tried.
func fromLeader(ctx context.Context, c *cluster.Cluster, rebuild func(leader history.NodeID) error) (history.NodeID, error) {
	err := ErrNoLeader
	for {
		if leader, _ := findLeader(ctx, c); leader != "" {
			if err = rebuild(leader); !errors.Is(err, cluster.ErrBehind) {
				return leader, err
			}
		}
		if sleep.For(ctx, askEvery) != nil {
			return "", err
		}
	}
}

var quota = Fault{
	Name: "quota",
	Doc: "Make the store run out of space, so that it rejects writes. Heal as an operator would: compact the store, defragment every member, and " +
		"clear the alarm. alarm: the alarm is raised directly, as if a database had reached its quota. reached: the fault waits until the load " +
		"really fills a database, which needs a small quota in `target.args`.",
	Proof:  "the members report the alarm",
	Levers: []Lever{Admin, Upkeep}, Least: 1, Target: at("one"), Can: reportsStatus,
	Shapes: []string{"alarm", "reached"}, Effects: does(history.Fills, history.Compacts, history.Slows), Patience: rollPatience,
	Inject: func(ctx context.Context, c *cluster.Cluster, hit Hit) (Heal, error) {
		heal := func(ctx context.Context) error {
			for { // an operator would try again if a member is restarting
				_, err := compactNow(ctx, c, hit)
				if errors.Is(err, errNothingToCompact) { // a full store gets no new revisions, so an automatic compaction can catch up
					err = nil
				}
				if err = errors.Join(err, c.Upkeep.MakeRoom(ctx, hit.Nodes[0])); err == nil || sleep.For(ctx, time.Second) != nil {
					return err
				}
			}
		}
		awaitAnswer(ctx, c, hit.Nodes[0])
		if hit.Shape != "reached" {
			return heal, c.Upkeep.Fill(ctx, hit.Nodes[0])
		}
		for {
			full, err := c.Upkeep.Full(ctx, hit.Nodes[0])
			if full || err != nil {
				return heal, err
			}
			if err := sleep.For(ctx, askEvery); err != nil {
				return nil, fmt.Errorf("the quota wasn't reached: %w", err)
			}
		}
	},
	Verify: func(ctx context.Context, c *cluster.Cluster, hit Hit) (string, bool) {
		full, err := c.Upkeep.Full(ctx, hit.Nodes[0])
		if err != nil {
			return err.Error(), false
		}
		status := c.Status(ctx, hit.Nodes[0])
		return fmt.Sprintf("%s reports %v", hit.Nodes[0], slices.Compact(status.Errors)), full
	},
}
