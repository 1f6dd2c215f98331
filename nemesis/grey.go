package nemesis

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/parallel"
	"github.com/whitewater-kv/whitewater/internal/machine/sleep"
)

// The times of the fault for an election timeout of one second; they scale with it.
const (
	greyDelay   = 350 // ms: maximum delay of a link before it is cut
	greySlow    = 800 // ms: time from the first delays to the first cut
	greyWindow  = 600 // ms: maximum time between the first and the last cut
	greyFreeze  = 500 // ms: minimum time from the first possible cut to the pause
	greyWiden   = 400 // ms: maximum additional time before the pause
	greyRelease = 60  // ms: maximum time between two links when healing
)

var greyLeader = Fault{
	Name: "grey-leader",
	Doc: "Make the leader fail gradually. Each direction of each of its links is first delayed and then cut, at different times. Finally, the " +
		"process is paused. Heal by resuming it and reopening the links one by one in random order. The old leader then receives acknowledgments " +
		"that were sent before it was replaced, which rarely happens after a sudden partition.",
	Proof: "the operating system reports the process as stopped, and bytes are buffered in its proxies",
	// A link is reopened as a whole, not message by message.
	Levers: []Lever{Processes, Links}, Least: 3, Target: at("leader"),
	Effects: does(history.Slows, history.CutsLinks, history.Isolates, history.Freezes),
	Inject: func(ctx context.Context, c *cluster.Cluster, hit Hit) (Heal, error) {
		plan := planGrey(hit, cmp.Or(c.ElectionTimeout, time.Second)/1000)
		return plan.heal(c), plan.inject(ctx, c)
	},
	Verify: func(ctx context.Context, c *cluster.Cluster, hit Hit) (string, bool) {
		paused, ok := inState("paused")(ctx, c, hit)
		held, full := stuck(c.Network, linksOf(hit))
		return paused + "; " + held, ok && full
	},
}

// slowCut delays a link from the start and cuts it later.
type slowCut struct {
	link
	delay, at time.Duration
}

// greyPlan is the complete course of the fault, chosen in advance.
type greyPlan struct {
	nodes    []history.NodeID
	cuts     []slowCut // by time
	pause    time.Duration
	releases []link          // in this order
	gaps     []time.Duration // before each release
}

// planGrey draws the course of the fault. ms is a thousandth of the election timeout.
func planGrey(hit Hit, ms time.Duration) greyPlan {
	rng := rand.New(rand.NewPCG(hit.Seed, 1))
	within := func(n int) time.Duration { return time.Duration(rng.IntN(n+1)) * ms }
	p := greyPlan{nodes: hit.Nodes}
	hit.listed = false                                        // each target is isolated, also from the other targets
	window := []int{greyWindow, greyWindow / 10}[rng.IntN(2)] // one by one, or almost at the same time
	for _, l := range linksOf(hit) {
		p.cuts = append(p.cuts, slowCut{link: l, delay: within(greyDelay), at: greySlow*ms + within(window)})
		p.releases = append(p.releases, l)
		p.gaps = append(p.gaps, within(greyRelease))
	}
	p.pause = (greySlow+greyFreeze)*ms + within(greyWiden)
	slices.SortStableFunc(p.cuts, func(a, b slowCut) int { return cmp.Compare(a.at, b.at) })
	rng.Shuffle(len(p.releases), func(i, j int) { p.releases[i], p.releases[j] = p.releases[j], p.releases[i] })
	return p
}

func (p greyPlan) inject(ctx context.Context, c *cluster.Cluster) error {
	for _, l := range p.cuts {
		if err := c.Network.Delay(l.from, l.to, l.delay, 0); err != nil {
			return fmt.Errorf("delay %s to %s: %w", l.from, l.to, err)
		}
	}
	var now time.Duration
	for _, l := range p.cuts {
		at := min(l.at, p.pause) // when the process is paused, all links must be cut
		if err := sleep.For(ctx, at-now); err != nil {
			return err
		}
		now = at
		if err := c.Network.Cut(l.from, l.to); err != nil {
			return fmt.Errorf("cut %s to %s: %w", l.from, l.to, err)
		}
	}
	if err := sleep.For(ctx, p.pause-now); err != nil {
		return err
	}
	return parallel.Try(p.nodes, func(n history.NodeID) error { return c.Process.Pause(ctx, n) })
}

// heal opens every link, whatever else fails. If ctx ends early, only the gaps between the links are left out.
func (p greyPlan) heal(c *cluster.Cluster) Heal {
	return func(ctx context.Context) error {
		var errs []error
		for _, l := range p.cuts {
			errs = append(errs, c.Network.Delay(l.from, l.to, 0, 0))
		}
		errs = append(errs, parallel.Try(p.nodes, func(n history.NodeID) error { return c.Process.Resume(ctx, n) }))
		for i, l := range p.releases {
			_ = sleep.For(ctx, p.gaps[i])
			errs = append(errs, c.Network.Mend(l.from, l.to))
		}
		return errors.Join(errs...)
	}
}
