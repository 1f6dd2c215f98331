package nemesis

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/parallel"
	"github.com/whitewater-kv/whitewater/internal/machine/sleep"
	"github.com/whitewater-kv/whitewater/internal/machine/winddown"
	"github.com/whitewater-kv/whitewater/internal/text/faultnames"
)

// The targets of random faults that end processes, and of those that pause them.
var (
	killTargets = []choice{
		{weight: 5, least: 1, target: "leader"},
		{weight: 1, least: 3, target: "follower"},
		{weight: 2, least: 3, target: "minority"},
		{weight: 1, least: 3, target: "majority"},
		{weight: 1, least: 2, target: "all"},
	}
	pauseTargets = []choice{
		{weight: 6, least: 1, target: "leader"},
		{weight: 1, least: 3, target: "follower"},
		{weight: 1, least: 3, target: "minority"},
		{weight: 1, least: 3, target: "majority"},
	}
)

var kill = Fault{
	Name:   "kill",
	Doc:    "Kill the processes (SIGKILL). Heal by restarting them with their data.",
	Proof:  "the processes no longer exist, and the member answers no new request",
	Limits: "written data stays in the machine's page cache, so this is a crash and not a power loss",
	Levers: []Lever{Processes}, Least: 1, Target: at("leader"),
	Effects: does(history.Kills, history.Crashes), draws: killTargets,
	inStorms: true, whileForming: true,
	Inject: func(ctx context.Context, c *cluster.Cluster, hit Hit) (Heal, error) {
		return restarting(c, hit), parallel.Try(hit.Nodes, endProcess(ctx, "kill", c.Process.Kill))
	},
	Verify: inState("killed"), Silences: everyShape,
}

// stopPatience is how long a brief stop lets a process shut down. etcd waits up to 7 s for clients to end their watches.
const stopPatience = time.Second

// gracePeriod is how long a graceful stop waits, like the default of Kubernetes.
const gracePeriod = 30 * time.Second

// patient is the shape of stop that waits long enough to tell whether a shutdown hangs.
const patient = "patient"

var stop = Fault{
	Name: "stop",
	Doc: "Shut down the processes (SIGTERM), which lets a leader transfer its leadership first. Heal by restarting them. By default, " +
		"a stop is graceful, except in hunts, provoking steps, and schedule files, where it is brief. brief: a process that still runs after a " +
		"second is killed. graceful: Whitewater closes its watches so that the server can drain, and kills it only after 30 s. patient: " +
		"watches stay open, and a process gets a minute to exit, so that `recovery` can report a shutdown that hangs.",
	Proof:  "the processes no longer exist, and the member answers no new request",
	Levers: []Lever{Processes}, Least: 1, Target: at("leader"),
	Shapes: []string{"brief", faultnames.Graceful, patient}, amounts: amounts{"brief": aDuration, faultnames.Graceful: aDuration},
	Phrases: map[string]string{"": "an orderly restart"},
	Effects: does(history.Kills), draws: killTargets,
	Hunts: HuntUse{ExtraShape: patient},
	Inject: func(ctx context.Context, c *cluster.Cluster, hit Hit) (Heal, error) {
		return restarting(c, hit), parallel.Try(hit.Nodes, func(n history.NodeID) error {
			switch shapeName(hit.Shape) {
			case faultnames.Graceful:
				return stopGracefully(ctx, c, hit, n, aDuration.in(hit.Shape, gracePeriod))
			case patient:
				return shutDown(ctx, c, hit, n, stopPatience+history.TimeToShutDown)
			}
			return shutDown(ctx, c, hit, n, aDuration.in(hit.Shape, stopPatience))
		})
	},
	Verify: func(_ context.Context, c *cluster.Cluster, hit Hit) (string, bool) {
		return ofAll(hit.Nodes, ", ", func(n history.NodeID) (string, bool) {
			if slices.Contains(hit.notes.crashedInStop, n) {
				return fmt.Sprintf("%s crashed in its shutdown", n), true
			}
			state := c.Process.State(n)
			return fmt.Sprintf("%s is %s", n, state), state == "stopped" || state == "killed"
		})
	},
	Silences: everyShape,
}

// stopGracefully is shutDown without any stream of ours that the server would wait for.
func stopGracefully(ctx context.Context, c *cluster.Cluster, hit Hit, n history.NodeID, patience time.Duration) error {
	if hit.drain != nil {
		resume := hit.drain(n)
		defer resume()
	}
	return shutDown(ctx, c, hit, n, patience)
}

// shutDown stops a process, and kills it if that takes too long. Like endProcess, it goes on when the run ends.
func shutDown(ctx context.Context, c *cluster.Cluster, hit Hit, n history.NodeID, patience time.Duration) error {
	waiting, cancel := context.WithTimeout(winddown.Context(ctx), patience)
	defer cancel()
	hadExited := c.Process.State(n) == "exited"
	err := c.Process.Stop(waiting, n)
	if !hadExited && c.Process.State(n) == "exited" {
		hit.notes.add(&hit.notes.crashedInStop, n)
	}
	if waiting.Err() == nil {
		return doing("stop", n, err)
	}
	hit.notes.add(&hit.notes.killed, n)
	return endProcess(ctx, "stop", c.Process.Kill)(n)
}

var pause = Fault{
	Name: "pause",
	Doc: "Pause the processes (SIGSTOP) with their connections open, as in a long garbage collection or on a stalled machine. Heal by resuming " +
		"them.",
	Proof:  "the operating system reports the processes as stopped, and the member answers no new request",
	Limits: "the kernel still accepts connections and bytes for a paused process",
	Levers: []Lever{Processes}, Least: 1, Target: at("leader"),
	Effects: does(history.Freezes), draws: pauseTargets,
	inStorms: true, whileForming: true,
	Inject: func(ctx context.Context, c *cluster.Cluster, hit Hit) (Heal, error) {
		return resuming(c, hit), parallel.Try(hit.Nodes, func(n history.NodeID) error { return doing("pause", n, c.Process.Pause(ctx, n)) })
	},
	Verify: inState("paused"), Silences: everyShape,
}

// A slowed process runs for a random time between these, and is then paused for so long that it runs for its share of the time.
const (
	usualDuty  = 10 // percent
	leastSlice = 5 * time.Millisecond
	mostSlice  = 25 * time.Millisecond
)

var duty = Fault{
	Name: "duty",
	Doc: "Let the processes run only a tenth of the time, in slices of 5 to 25 ms, as on an overloaded machine. To change that fraction, " +
		"set the fault's `shape` parameter, for example to 50%.",
	Proof:  "the operating system reports the processes as stopped at least once",
	Limits: "the processes run at full speed between pauses, whereas an overloaded machine would slow them down all the time",
	Levers: []Lever{Processes}, Least: 1, Target: at("leader"),
	Effects: does(history.Slows, history.Stutters), draws: pauseTargets, amounts: amounts{"": aCPUShare},
	Inject: func(ctx context.Context, c *cluster.Cluster, hit Hit) (Heal, error) {
		return repeating(ctx, hit, resuming(c, hit), func(ctx context.Context) error {
			return cycle(ctx, c.Process, hit.Nodes, rand.New(rand.NewPCG(hit.Seed, 3)), aCPUShare.in(hit.Shape, usualDuty))
		}), nil
	},
	Verify: inState("paused"),
}

// cycle slows the nodes down by pausing and resuming them until the context ends or an error occurs. The nodes may be paused when it returns.
func cycle(ctx context.Context, p cluster.Process, nodes []history.NodeID, rng *rand.Rand, percent float64) error {
	move := func(lever func(context.Context, history.NodeID) error) error {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), injectTimeout)
		defer cancel()
		return parallel.Try(nodes, func(n history.NodeID) error { return lever(ctx, n) })
	}
	for {
		slice := leastSlice + time.Duration(rng.Int64N(int64(mostSlice-leastSlice)))
		if err := move(p.Pause); err != nil {
			return err
		}
		if sleep.For(ctx, time.Duration(float64(slice)*(100-percent)/percent)) != nil {
			return nil
		}
		if err := move(p.Resume); err != nil {
			return err
		}
		if sleep.For(ctx, slice) != nil {
			return nil
		}
	}
}

// endProcess returns a function that ends a node's process, even if the run ends first: if the process were still shutting
// down when the fault is healed, nothing would start it again.
func endProcess(ctx context.Context, what string, end func(context.Context, history.NodeID) error) func(history.NodeID) error {
	return func(n history.NodeID) error {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), injectTimeout)
		defer cancel()
		return doing(what, n, end(ctx, n))
	}
}

// restarting returns a Heal that starts all targets whose processes have ended. A paused one is left to the fault that has paused it.
func restarting(c *cluster.Cluster, hit Hit) Heal {
	return func(ctx context.Context) error {
		return parallel.Try(hit.Nodes, func(n history.NodeID) error {
			if state := c.Process.State(n); state == "running" || state == "paused" {
				return nil
			}
			return doing("start", n, c.Process.Start(ctx, n))
		})
	}
}

func resuming(c *cluster.Cluster, hit Hit) Heal {
	return func(ctx context.Context) error {
		return parallel.Try(hit.Nodes, func(n history.NodeID) error { return doing("resume", n, c.Process.Resume(ctx, n)) })
	}
}

// inState returns a Verify that expects every target's process in this state.
func inState(want ...string) func(context.Context, *cluster.Cluster, Hit) (string, bool) {
	return func(_ context.Context, c *cluster.Cluster, hit Hit) (string, bool) {
		return ofAll(hit.Nodes, ", ", func(n history.NodeID) (string, bool) {
			state := c.Process.State(n)
			return fmt.Sprintf("%s is %s", n, state), slices.Contains(want, state)
		})
	}
}
