package nemesis

import (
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

const (
	crashDown  = 50 * time.Millisecond  // from a crash to the next start
	crashAlive = 500 * time.Millisecond // the longest time from a member's first answer to its next crash
)

// crashTargets are mostly overloaded minorities. The other members continue to write, so those always have changes to catch
// up with when they crash.
var crashTargets = []choice{
	{weight: 8, least: 3, target: "minority", shape: overloaded},
	{weight: 1, least: 3, target: "majority"},
	{weight: 1, least: 1, target: "all"},
}

// overloaded is the shape of a crash loop in which the processes get little CPU time until they crash.
const overloaded = "overloaded"

var crashLoop = Fault{
	Name: "crash-loop",
	Doc: "Repeatedly kill (SIGKILL) and restart the processes. Each process is killed again within 500 ms after it starts to respond. Heal by " +
		"leaving them running. overloaded: the processes also run only a tenth of the time, so that they fall behind.",
	Proof:  "the processes have exited at least once",
	Limits: "written data stays in the machine's page cache",
	Levers: []Lever{Processes}, Least: 1, Target: at("leader"),
	Shapes: []string{"plain", overloaded}, amounts: amounts{overloaded: aCPUShare},
	Phrases: map[string]string{"": "repeated kills"},
	Effects: func(shape string) []history.Effect {
		if shapeName(shape) == overloaded {
			return []history.Effect{history.Kills, history.Crashes, history.Slows}
		}
		return []history.Effect{history.Kills, history.Crashes}
	},
	draws: crashTargets,
	Hunts: HuntUse{Restarts: true},
	Inject: func(ctx context.Context, c *cluster.Cluster, hit Hit) (Heal, error) {
		if err := parallel.Try(hit.Nodes, endProcess(ctx, "kill", c.Process.Kill)); err != nil {
			return restarting(c, hit), err
		}
		return repeating(ctx, hit, restarting(c, hit), func(ctx context.Context) error {
			lives := map[history.NodeID]*rand.Rand{}
			for i, n := range hit.Nodes {
				lives[n] = rand.New(rand.NewPCG(hit.Seed, uint64(i)))
			}
			return parallel.Try(hit.Nodes, func(n history.NodeID) error { return crashAgain(ctx, c, n, lives[n], hit.Shape) })
		}), nil
	},
	Verify: inState("killed"),
}

// crashAgain starts a killed node and kills it again, until the context ends or an error occurs.
func crashAgain(ctx context.Context, c *cluster.Cluster, n history.NodeID, rng *rand.Rand, shape string) error {
	for sleep.For(ctx, crashDown) == nil {
		if err := endProcess(ctx, "start", c.Process.Start)(n); err != nil {
			return err
		}
		if c.Status != nil && slices.Contains(c.Nodes, n) && !awaitAnswer(ctx, c, n).Up { // proxies have no status
			return nil
		}
		if err := live(ctx, c, n, rng, shape); err != nil || ctx.Err() != nil {
			return err
		}
		if err := endProcess(ctx, "kill", c.Process.Kill)(n); err != nil {
			return err
		}
	}
	return nil
}

// live lets a node run for a random time, or until the context ends.
func live(ctx context.Context, c *cluster.Cluster, n history.NodeID, rng *rand.Rand, shape string) error {
	ctx, cancel := context.WithTimeout(ctx, time.Duration(rng.Int64N(int64(crashAlive))))
	defer cancel()
	if shapeName(shape) != overloaded {
		<-ctx.Done()
		return nil
	}
	return errors.Join(cycle(ctx, c.Process, []history.NodeID{n}, rng, aCPUShare.in(shape, usualDuty)), endProcess(ctx, "resume", c.Process.Resume)(n))
}

// repeating runs a loop in the background and returns a Heal that ends it, waits for it, and then heals what it left.
func repeating(ctx context.Context, hit Hit, rest Heal, loop func(context.Context) error) Heal {
	looping, stop := context.WithCancel(context.WithoutCancel(ctx))
	ended := make(chan error, 1)
	go func() { ended <- loop(looping) }()
	return func(ctx context.Context) error {
		stop()
		select {
		case err := <-ended:
			return errors.Join(err, rest(ctx))
		case <-ctx.Done():
			return fmt.Errorf("%s: the fault did not stop in time: %w", join(hit.Nodes), ctx.Err())
		}
	}
}
