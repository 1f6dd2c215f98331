package etcd

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
)

// A member leaves and joins again, the store becomes full, and a cluster that has lost its majority is saved. What was written stays.
func TestUpkeep(t *testing.T) {
	t.Parallel()
	tier.Slow(t, "it waits for a cluster to lose members")
	c, ctx := launch(t, cluster.Spec{Nodes: 3}), bounded(t)
	n1 := dial(t, c, "n1")
	put := func(value string) history.Result {
		return n1.Do(ctx, history.Request{Kind: history.Put, Key: "k", Value: value})
	}
	check := func(when string) {
		t.Helper()
		for _, id := range c.Nodes {
			until(t, string(id)+" has the value "+when, func() bool {
				r := dial(t, c, id).Do(ctx, history.Request{Kind: history.Get, Key: "k"})
				return r.Outcome == history.OK && len(r.KVs) == 1 && r.KVs[0].Value == when
			})
		}
	}
	if err := c.Upkeep.Remove(ctx, "n3"); err != nil {
		t.Fatal(err)
	}
	until(t, "the removed member ends", func() bool { return c.Process.State("n3") == "exited" })
	until(t, "the others go on", func() bool { return put("while n3 is away").Outcome == history.OK })
	if err := c.Upkeep.Add(ctx, "n2", true); err == nil {
		t.Error("added a member that is there")
	}
	if err := c.Upkeep.(cluster.Fumbler).Fumble(ctx, "n3"); err != nil {
		t.Fatal(err)
	}
	if err := c.Upkeep.Add(ctx, "n3", true); err != nil {
		t.Fatal(err)
	}
	check("while n3 is away")

	if err := c.Upkeep.Fill(ctx, "n1"); err != nil {
		t.Fatal(err)
	}
	if full, err := c.Upkeep.Full(ctx, "n2"); !full || err != nil {
		t.Errorf("full: %v, %v", full, err)
	}
	until(t, "writes are refused", func() bool { return put("full").Error == "no space" })
	if err := c.Upkeep.MakeRoom(ctx, "n1"); err != nil {
		t.Fatal(err)
	}
	until(t, "writes are accepted", func() bool { return put("with room").Outcome == history.OK })

	last := c.Status(ctx, "n1").Leader
	for _, id := range c.Nodes {
		if id != last {
			if err := c.Process.Kill(ctx, id); err != nil {
				t.Fatal(err)
			}
		}
	}
	if err := c.Upkeep.Rescue(ctx, last); err != nil {
		t.Fatal(err)
	}
	until(t, "it leads alone", func() bool { return c.Status(ctx, last).Leader == last })
	for _, id := range c.Nodes {
		if id != last {
			if err := c.Upkeep.Add(ctx, id, true); err != nil {
				t.Fatal(err)
			}
		}
	}
	check("with room")
	all, err := c.Collect(ctx)
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range all {
		if away := e.Sent.Away; e.Node != last && (len(away) == 0 || away[len(away)-1].Votes == 0) {
			t.Errorf("%s was away: %+v", e.Node, away)
		}
	}
}

// A store goes on in a new cluster from a snapshot, with everything that was acknowledged.
func TestRestore(t *testing.T) {
	t.Parallel()
	tier.Slow(t, "it restores a cluster")
	c, ctx := launch(t, cluster.Spec{Nodes: 3, Snapshots: true}), bounded(t)
	client := dial(t, c, "n1")
	var last history.Result
	for range 50 {
		if last = client.Do(ctx, history.Request{Kind: history.Put, Key: "k", Value: "1"}); last.Outcome != history.OK {
			t.Fatal(last.Error)
		}
	}
	if err := c.Snapshots.Restore(ctx, c.Status(ctx, "n1").Leader); err != nil {
		t.Fatal(err)
	}
	for _, id := range c.Nodes {
		until(t, string(id)+" has everything", func() bool {
			r := dial(t, c, id).Do(ctx, history.Request{Kind: history.Get, Key: "k"})
			return r.Outcome == history.OK && r.Header.Revision == last.Header.Revision && r.KVs[0].Version == 50
		})
	}
	if s := c.Status(ctx, "n1"); s.Index >= 50 {
		t.Errorf("the log still has %d entries", s.Index)
	}
	all, err := c.Collect(ctx)
	if err != nil {
		t.Fatal(err)
	}
	elections := 0
	for _, e := range all {
		if len(e.Earlier) != 1 || len(e.Earlier[0].WAL.Entries) <= len(e.WAL.Entries) || len(e.WAL.Entries) == 0 {
			t.Fatalf("%s lacks the log from before or after the restore: %+v", e.Node, e)
		}
		elections += len(e.Earlier[0].Leads)
	}
	if elections == 0 {
		t.Error("the elections before the restore are missing")
	}
}

// A simple token names an entry of the old log, which the restored cluster may never reach.
func TestClientsLogInAgainAfterARestore(t *testing.T) {
	t.Parallel()
	tier.Slow(t, "it restores a cluster")
	c, ctx := launch(t, cluster.Spec{Nodes: 3, Snapshots: true, AuthToken: "simple"}), bounded(t)
	client := dial(t, c, "n1")
	put := history.Request{Kind: history.Put, Key: "k", Value: "1"}
	get := history.Request{Kind: history.Get, Key: "k", User: "root:root"} // it has a login of its own, which comes last
	for _, request := range append(slices.Repeat([]history.Request{put}, 100), get) {
		if r := client.Do(ctx, request); r.Outcome != history.OK {
			t.Fatal(r.Error)
		}
	}
	if err := c.Snapshots.Restore(ctx, c.Status(ctx, "n1").Leader); err != nil {
		t.Fatal(err)
	}
	if r := dial(t, c, "n1").Do(ctx, get); r.Outcome != history.OK {
		t.Error(r.Error)
	}
}

// A follower may not know of the last commits, so no new cluster is made from it, and the old one goes on.
func TestNoNewClusterFromAFollower(t *testing.T) {
	t.Parallel()
	tier.Slow(t, "it restores a cluster")
	c, ctx := launch(t, cluster.Spec{Nodes: 3, Snapshots: true}), bounded(t)
	put := func() bool {
		return dial(t, c, "n1").Do(ctx, history.Request{Kind: history.Put, Key: "k", Value: "1"}).Outcome == history.OK
	}
	follower := func() history.NodeID {
		until(t, "a write succeeds", put)
		if c.Status(ctx, "n1").Leader == "n1" {
			return "n2"
		}
		return "n1"
	}
	if err := c.Snapshots.Restore(ctx, follower()); !errors.Is(err, cluster.ErrBehind) {
		t.Fatalf("restore from a follower: %v", err)
	}
	last := follower()
	for _, id := range c.Nodes {
		if id != last {
			if err := c.Process.Kill(ctx, id); err != nil {
				t.Fatal(err)
			}
		}
	}
	if err := c.Upkeep.Rescue(ctx, last); !errors.Is(err, cluster.ErrBehind) {
		t.Fatalf("rescue of a follower: %v", err)
	}
	for _, id := range c.Nodes {
		if err := c.Process.Start(ctx, id); err != nil {
			t.Fatal(err)
		}
	}
	until(t, "the old cluster goes on", put)
}

// A member that loses its leader ends the watches that need one.
func TestWatchNeedsLeader(t *testing.T) {
	t.Parallel()
	tier.Slow(t, "it waits for a cluster to lose members")
	c, ctx := launch(t, cluster.Spec{Nodes: 3}), bounded(t)
	if err := errors.Join(c.Process.Kill(ctx, "n2"), c.Process.Kill(ctx, "n3")); err != nil {
		t.Fatal(err)
	}
	err := c.Watch(ctx, history.Watch{Node: "n1", Key: "k", NeedsLeader: true}, func(history.WatchResponse) {})
	if err == nil || !strings.Contains(err.Error(), "no leader") {
		t.Errorf("the watch ended with %v", err)
	}
}

// A new member ends if the member that it asks hasn't applied its addition yet.
func TestNewMemberWaitsUntilAllListIt(t *testing.T) {
	t.Parallel()
	tier.Slow(t, "it waits for a cluster to lose members")
	c, ctx := launch(t, cluster.Spec{Nodes: 5, Heartbeat: 100 * time.Millisecond, Election: time.Second}), bounded(t)
	if err := c.Upkeep.Remove(ctx, "n5"); err != nil {
		t.Fatal(err)
	}
	leader := c.Status(ctx, "n1").Leader
	late := map[bool]history.NodeID{false: "n4", true: "n3"}[leader == "n4"]
	if err := c.Network.Delay(leader, late, 400*time.Millisecond, 0); err != nil {
		t.Fatal(err)
	}
	if err := c.Upkeep.Add(ctx, "n5", false); err != nil {
		t.Fatal(err)
	}
	u := c.Upkeep.(upkeep)
	if u.lacks(ctx, late, u.s.nodes["n5"].member.Load()) || !u.lacks(ctx, late, 1) {
		t.Errorf("%s doesn't list the new member, or lists one that doesn't exist", late)
	}
}
