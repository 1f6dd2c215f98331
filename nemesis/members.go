package nemesis

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/sleep"
)

const (
	upgradeProof = "every member reports the release"
	rollPatience = 90 * time.Second
)

var upgrade = Fault{
	Name: "upgrade",
	Doc: "Upgrade all members to the next release in `target.upgrades`, one after the other, with the leader last. The upgrade isn't undone when " +
		"the fault is healed.",
	Proof:  upgradeProof,
	Limits: "in a random step, or one with `provoke`, a member that needs more than a second to shut down is killed",
	Levers: []Lever{Processes, Releases}, Least: 1, Target: at("all"), Can: reportsStatus,
	Phrases: map[string]string{"": "an upgrade"},
	Effects: does(history.Kills, history.Finishes),
	Inject:  rolling(1), Patience: rollPatience,
	Verify: runsRelease,
}

var downgrade = Fault{
	Name: "downgrade",
	Doc: "Downgrade all members to the previous release, one after the other, with the leader last. The downgrade isn't undone when the fault is " +
		"healed.",
	Proof:  upgradeProof,
	Limits: "etcd can only be downgraded to 3.5 and later",
	Levers: []Lever{Processes, Releases}, Least: 1, Target: at("all"), Can: reportsStatus,
	Phrases: map[string]string{"": "a downgrade"},
	Effects: does(history.Kills, history.Migrates, history.Finishes),
	Inject:  rolling(-1), Patience: rollPatience,
	Verify: runsRelease,
}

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

// rolling returns an Inject function that moves all members by so many releases.
func rolling(by int) func(context.Context, *cluster.Cluster, Hit) (Heal, error) {
	return func(ctx context.Context, c *cluster.Cluster, hit Hit) (Heal, error) {
		names := c.Releases.Names()
		now, err := releaseOf(ctx, c, hit.Nodes[0])
		if err != nil {
			return nil, err
		}
		next := now + by
		hit.Count.Store(int64(next))
		if next < 0 || next >= len(names) {
			return nil, fmt.Errorf("there is no release after %s; target.upgrades: %s", names[now], strings.Join(names, ", "))
		}
		if by < 0 {
			if err := c.Releases.AllowDowngrade(ctx, hit.Nodes[0], next); err != nil {
				return nil, err
			}
		}
		for _, n := range leaderLast(hit) {
			if err := replace(ctx, c, hit, n, next); err != nil {
				return func(ctx context.Context) error { return back(ctx, c, n, now) }, err
			}
		}
		hit.notes.release = names[next]
		return nothing, nil
	}
}

// back starts a member again with the release that it had, if it doesn't run.
func back(ctx context.Context, c *cluster.Cluster, n history.NodeID, release int) error {
	if c.Process.State(n) == "running" {
		return nil
	}
	return errors.Join(c.Releases.Use(n, release), c.Process.Start(ctx, n))
}

// releaseOf returns the place of the release that a member runs.
func releaseOf(ctx context.Context, c *cluster.Cluster, n history.NodeID) (int, error) {
	version, err := c.Releases.Running(ctx, n)
	if err != nil {
		return 0, err
	}
	at := slices.Index(c.Releases.Names(), version)
	if at < 0 {
		return 0, fmt.Errorf("%s runs %s, which is none of %s", n, version, strings.Join(c.Releases.Names(), ", "))
	}
	return at, nil
}

// replace restarts a member with another release, and waits until it answers and knows a leader.
func replace(ctx context.Context, c *cluster.Cluster, hit Hit, n history.NodeID, release int) error {
	end, patience := shutDown, stopPatience
	if hit.KeepsLoad {
		end, patience = stopGracefully, gracePeriod
	}
	endDowntime := hit.beginDowntime(n)
	if err := end(ctx, c, hit, n, patience); err != nil {
		return err
	}
	endDowntime()
	if err := errors.Join(c.Releases.Use(n, release), c.Process.Start(ctx, n)); err != nil {
		return err
	}
	for {
		if s := c.Status(ctx, n); s.Up && s.Leader != "" {
			return nil
		}
		if state := c.Process.State(n); state != "running" {
			return fmt.Errorf("%s with release %s has %s", n, c.Releases.Names()[release], state)
		}
		if err := sleep.For(ctx, askEvery); err != nil {
			return fmt.Errorf("%s with release %s doesn't respond: %w", n, c.Releases.Names()[release], err)
		}
	}
}

// runsRelease checks that all members run the release that Inject has chosen.
func runsRelease(ctx context.Context, c *cluster.Cluster, hit Hit) (string, bool) {
	want := c.Releases.Names()[hit.Count.Load()]
	for _, n := range hit.Nodes {
		version, err := c.Releases.Running(ctx, n)
		if err != nil {
			return err.Error(), false
		}
		if version != want {
			return fmt.Sprintf("%s runs %s, not %s", n, version, want), false
		}
	}
	return "all members run " + want, true
}
