package nemesis

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/levers"
	"github.com/whitewater-kv/whitewater/history"
)

// Fumbled is the shape of a removal after which an operator makes mistakes.
const Fumbled = "fumbled"

var removeMember = Fault{
	Name: "remove",
	Doc: "Remove the targets from the cluster while they are running. Heal by adding them again without any data. learner: they rejoin as " +
		"learners, and are promoted when they have caught up. voter: they rejoin as voting members at once. fumbled: before they rejoin as " +
		"learners, a learner with a wrong address is added, changed in ways that etcd must accept or refuse, and removed.",
	Proof:  "the processes exit by themselves, as removed members do",
	Levers: []Lever{Processes, Upkeep}, Least: 3, Target: at("follower"), Can: reportsStatus,
	Shapes: []string{"learner", "voter", Fumbled}, Effects: does(history.Removes, history.Replaces), Patience: rollPatience,
	draws: []choice{
		{weight: 2, least: 3, target: "follower", shape: "learner"},
		{weight: 1, least: 3, target: "follower", shape: "voter"},
		{weight: 1, least: 3, target: "leader", shape: "learner"},
	},
	heals: 8 * time.Second,
	Inject: func(ctx context.Context, c *cluster.Cluster, hit Hit) (Heal, error) {
		fumbler, can := c.Upkeep.(cluster.Fumbler)
		if hit.Shape == Fumbled && !can {
			return nil, errors.New("the shape " + Fumbled + " only works with etcd")
		}
		var gone []history.NodeID
		heal := func(ctx context.Context) (err error) {
			if hit.Shape == Fumbled && len(gone) > 0 {
				err = fumbler.Fumble(ctx, gone[0])
			}
			return errors.Join(err, addAgain(ctx, c, gone, hit.Shape != "voter"))
		}
		for _, n := range hit.Nodes {
			levers.Announce(ctx, levers.Removing)
			if err := c.Upkeep.Remove(ctx, n); err != nil {
				return heal, err
			}
			gone = append(gone, n)
			levers.Announce(ctx, levers.Removed)
		}
		return heal, nil
	},
	Verify: func(ctx context.Context, c *cluster.Cluster, hit Hit) (string, bool) {
		if c.Receipts != nil {
			return ofAll(hit.Nodes, "; ", c.Receipts.Removed)
		}
		return inState("exited")(ctx, c, hit)
	},
}

// addAgain adds removed members again, one after the other, because each must be able to vote before the next one may join.
func addAgain(ctx context.Context, c *cluster.Cluster, gone []history.NodeID, learner bool) error {
	for _, n := range gone {
		if err := c.Upkeep.Add(ctx, n, learner); err != nil {
			return err
		}
		levers.Announce(ctx, levers.Completed)
		if !follows(ctx, c, n, 0) {
			return fmt.Errorf("%s doesn't answer after it was added", n)
		}
	}
	return nil
}

var lostQuorum = Fault{
	Name: "lost-quorum",
	Doc: "Permanently lose all members except the leader. Recover as an operator would: force a new cluster from the leader's data, and add the " +
		"other members to it without any data.",
	Proof: "the former leader leads a cluster in which it is the only member",
	Limits: "only the leader is certain to have every acknowledged write. So if leadership has just moved, all members are restarted, and the fault " +
		"is tried again with the new leader",
	Levers: []Lever{Processes, Upkeep}, Least: 3, Target: at("all"), Can: reportsStatus,
	Effects: does(history.Kills, history.Replaces), Patience: rollPatience, heals: 20 * time.Second,
	Inject: func(ctx context.Context, c *cluster.Cluster, hit Hit) (Heal, error) {
		var lost []history.NodeID
		again := restarting(c, Hit{Nodes: c.Nodes})
		last, err := fromLeader(ctx, c, func(leader history.NodeID) error {
			lost = slices.DeleteFunc(slices.Clone(c.Nodes), func(n history.NodeID) bool { return n == leader })
			if err := each(lost, endProcess(ctx, "kill", c.Process.Kill)); err != nil {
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
		for c.Status(ctx, last).Leader != last {
			if err := sleep(ctx, askEvery); err != nil {
				return heal, fmt.Errorf("%s doesn't lead a cluster of its own: %w", last, err)
			}
		}
		return heal, nil
	},
	Verify: func(ctx context.Context, c *cluster.Cluster, hit Hit) (string, bool) {
		lost := slices.DeleteFunc(slices.Clone(hit.Nodes), func(n history.NodeID) bool { return c.Process.State(n) == "running" })
		s := c.Status(ctx, c.Nodes[hit.Count.Load()])
		return fmt.Sprintf("%s leads in term %d, and %s are lost", s.Node, s.Term, join(lost)), s.Up && s.Leader == s.Node && len(lost) == len(hit.Nodes)-1
	},
}

var restore = Fault{
	Name: "restore",
	Doc: "Save a snapshot, and restore it into a new cluster of the same members. To make sure that the snapshot has every acknowledged write, a " +
		"majority is paused first, and the snapshot is taken from the last leader.",
	Proof:  "the Raft log is too short for the store's revision",
	Limits: "this only works with etcd. The tool that restores snapshots is built when it is first needed",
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
		if sleep(ctx, askEvery) != nil {
			return "", err
		}
	}
}

var quota = Fault{
	Name: "quota",
	Doc: "Make the store run out of space, so that it refuses writes. Heal as an operator would: compact the store, defragment every member, and " +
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
				if err = errors.Join(err, c.Upkeep.MakeRoom(ctx, hit.Nodes[0])); err == nil || sleep(ctx, time.Second) != nil {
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
			if err := sleep(ctx, askEvery); err != nil {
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
