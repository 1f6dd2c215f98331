package evidence

import (
	"context"
	"errors"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/memkv"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/machine/sleep"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// plantedBug is a bug of the in-memory store, which has etcd's whole API.
type plantedBug struct {
	name, workload string
	checks         []string               // that find it
	plant          func(*cluster.Cluster) // nil = it is one of memkv.Bugs
}

var plantedBugs = []plantedBug{
	{"hash-differs", "register", []string{"hashes"}, inFiles(func(e *history.Evidence) { e.Hash.Hash++ })},
	{"panic", "register", []string{"crashes"}, inFiles(func(e *history.Evidence) { e.Crashes = []history.LogLine{{Class: "panic", Line: "panic: oops"}} })},
	{"failed-assertion", "register", []string{"assertions"}, inFiles(func(e *history.Evidence) {
		e.Assertions = []history.Assertion{{Kind: history.AssertAlways, Message: "the log has no holes", Failed: true}}
	})},
	{"stall", "register", []string{"availability"}, stall},
	{"lost-write", "set", []string{"linearizable", "durable", "revisions", "set"}, nil},
	{"term-goes-back", "register", []string{"leader-terms"}, nil},
	{"wrong-version", "kv", []string{"serializable"}, nil},
	{"watch-gap", "watch", []string{"watch"}, nil},
	{"log-mismatch", "register", []string{"raft"}, nil},
	{"stale-compare", "append", []string{"transactions"}, nil},
	{"torn-read", "bank", []string{"bank"}, nil},
	{"lease-expires-early", "lease", []string{"lease"}, nil},
	{"lease-expires-early", "discovery", []string{"discovery"}, nil},
	{"lock-twice", "lock", []string{"lock"}, nil},
	{"elected-twice", "election", []string{"election"}, nil},
	{"lists-a-stranger", "api", []string{"lists"}, nil},
	{"permission-forgotten", "auth", []string{"auth"}, nil},
	{"stays-behind", "register", []string{"recovery"}, nil},
}

// checksWithOwnInput need more than the in-memory store gives them, such as disks or a client program. TestChecksWithoutInput has them.
var checksWithOwnInput = []string{"survival", "power-cuts", "objects", "client", "leaks", "program"}

// victim is the member whose evidence is lost.
const victim = "n3"

var driverLosses = []struct {
	name, cause string
	degrade     func(*cluster.Cluster)
}{
	{"responses/missing", ".", inResponses(func(_ context.Context, r *history.Result) { *r = history.Result{Error: history.DeadlineExceeded} })},
	{"responses/slow", ".", inResponses(func(ctx context.Context, _ *history.Result) { _ = sleep.For(ctx, 300*time.Millisecond) })},
	{"status.term/missing", "term", inStatuses(func(s *history.Status) { s.Term = 0 })},
	{"status.applied/missing", "applied|recover", inStatuses(func(s *history.Status) { s.Applied, s.Index, s.Revision = 0, 0, 0 })},
	{"hash/missing", "hash", inFiles(func(e *history.Evidence) { e.Hash = nil })},
	{"wal/missing", "write-ahead log", inFiles(func(e *history.Evidence) { e.WAL = nil })},
	{"files/missing", "log", func(c *cluster.Cluster) {
		c.Collect = func(context.Context) ([]history.Evidence, error) { return nil, nil }
	}},
	{"watches/missing", "watch", func(c *cluster.Cluster) {
		c.Watch = func(context.Context, history.Watch, func(history.WatchResponse)) error {
			return errors.New("connection refused")
		}
	}},
	{"faults/missing", "fault", func(c *cluster.Cluster) { c.Process = unkillable{c.Process} }},
}

func TestDriversWithBugs(t *testing.T) {
	t.Parallel()
	for i, bug := range plantedBugs {
		t.Run(bug.name, func(t *testing.T) {
			if i > 0 {
				tier.Slow(t, "it makes ten runs")
			}
			for _, c := range runInMemory(t, bug, nil).Checks {
				if slices.Contains(bug.checks, c.Checker) && c.Verdict != checker.Fail {
					t.Fatalf("%s misses the bug although it has all evidence: %s", c.Checker, c.Why)
				}
			}
			for _, loss := range driverLosses {
				t.Run(loss.name, func(t *testing.T) {
					expectNoSilentPass(t, runInMemory(t, bug, loss.degrade), loss.cause)
				})
			}
		})
	}
}

func TestCorrectDrivers(t *testing.T) {
	t.Parallel()
	for i, bug := range plantedBugs {
		if slices.ContainsFunc(plantedBugs[:i], func(other plantedBug) bool { return other.workload == bug.workload }) {
			continue
		}
		t.Run(bug.workload, func(t *testing.T) {
			if i > 0 {
				tier.Slow(t, "it makes ten runs")
			}
			correct := plantedBug{workload: bug.workload}
			expectExit(t, runInMemory(t, correct, nil), reports.ExitPass)
			for _, loss := range driverLosses {
				t.Run(loss.name, func(t *testing.T) { expectNoFalseAlarm(t, runInMemory(t, correct, loss.degrade)) })
			}
		})
	}
}

// A check that is asked for, and gets none of its input, keeps the run from passing.
func TestChecksWithoutInput(t *testing.T) {
	t.Parallel()
	sum := runInMemory(t, plantedBug{workload: "register"}, nil, append([]string{"linearizable"}, checksWithOwnInput...)...)
	if sum.Exit != reports.ExitUnknown {
		t.Errorf("exit code %d, %s", sum.Exit, sum.Reason)
	}
	for _, name := range checksWithOwnInput {
		if !slices.ContainsFunc(sum.Coverage(), func(c history.Coverage) bool { return c.Check == name && c.Blocks() }) {
			t.Errorf("the coverage record doesn't say that %s had nothing to check: %v", name, sum.Coverage())
		}
	}
}

// runInMemory makes a run in virtual time. degrade may be nil.
func runInMemory(t *testing.T, bug plantedBug, degrade func(*cluster.Cluster), checks ...string) (sum *reports.Summary) {
	s := scenarios.Default()
	s.Seed, s.Target.Name, s.Checks = 1, memkv.Driver.Name, checks
	s.Load.Workloads, s.Load.Rate = []string{bug.workload}, 30
	s.Load.Duration, s.Load.Warmup, s.Load.Timeout = 12*time.Second, 0, 3*time.Second
	s.Faults.Random, s.Faults.At = nil, []scenarios.Step{{T: 4 * time.Second, For: 500 * time.Millisecond, Do: "kill", Target: "follower"}}
	switch bug.workload {
	case "api": // few of its requests can show the bug
		s.Load.Rate *= 4
	case "discovery": // leases only expire early if they are seldom renewed
		s.Load.Rate /= 2
		s.Load.Duration *= 2
	}
	if bug.name == "stall" {
		s.Load.Duration = stallUntil + 2*time.Second
	}
	driver := memkv.Driver
	driver.Launch = func(_ context.Context, spec cluster.Spec) (*cluster.Cluster, error) {
		options := memkv.Options{Seed: 1, Since: spec.Since, Every: 2}
		if slices.Contains([]string{"stays-behind", "lease-expires-early", "lists-a-stranger"}, bug.name) { // they have few chances to strike
			options.Every = 1
		}
		if bug.plant == nil {
			options.Bug = bug.name
		}
		c, err := memkv.New(options)
		for _, change := range []func(*cluster.Cluster){bug.plant, degrade} {
			if change != nil && err == nil {
				change(c)
			}
		}
		return c, err
	}
	var recorded *harness.Recorded
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		var err error
		recorded, err = harness.Run(t.Context(), harness.Config{Scenario: s, Driver: driver, Store: dir})
		must(t, err)
		sum, err = recorded.Summarise(t.Context(), s, reports.Options{})
		must(t, err)
	})
	return sum
}

// inFiles changes what is collected from the victim after the run.
func inFiles(change func(*history.Evidence)) func(*cluster.Cluster) {
	return func(c *cluster.Cluster) {
		collect := c.Collect
		c.Collect = func(ctx context.Context) ([]history.Evidence, error) {
			all, err := collect(ctx)
			for i := range all {
				if all[i].Node == victim {
					change(&all[i])
				}
			}
			return all, err
		}
	}
}

// inStatuses changes all statuses but the first few.
func inStatuses(change func(*history.Status)) func(*cluster.Cluster) {
	return func(c *cluster.Cluster) {
		status, began := c.Status, time.Now()
		c.Status = func(ctx context.Context, node history.NodeID) history.Status {
			s := status(ctx, node)
			if time.Since(began) > 100*time.Millisecond {
				change(&s)
			}
			return s
		}
	}
}

// inResponses changes every fifth response, once the workload is set up.
func inResponses(change func(context.Context, *history.Result)) func(*cluster.Cluster) {
	return func(c *cluster.Cluster) {
		var responses atomic.Int64
		wrapClients(c, func(ctx context.Context, client cluster.Client, r history.Request, age time.Duration) history.Result {
			result := client.Do(ctx, r)
			if age > time.Second && responses.Add(1)%5 == 0 {
				change(ctx, &result)
			}
			return result
		})
	}
}

const stallFrom, stallUntil = 10 * time.Second, 40 * time.Second

// stall has all members refuse requests for a long time, without any fault.
func stall(c *cluster.Cluster) {
	wrapClients(c, func(ctx context.Context, client cluster.Client, r history.Request, age time.Duration) history.Result {
		if stallFrom < age && age < stallUntil {
			return history.Result{Outcome: history.Fail, Error: "no leader"}
		}
		return client.Do(ctx, r)
	})
}

// interceptor stands between the harness and a client. It also gets the time since the cluster's launch.
type interceptor func(context.Context, cluster.Client, history.Request, time.Duration) history.Result

func wrapClients(c *cluster.Cluster, intercept interceptor) {
	dial, launched := c.Dial, time.Now()
	c.Dial = func(ctx context.Context, node history.NodeID) (cluster.Client, error) {
		client, err := dial(ctx, node)
		if err != nil {
			return nil, err
		}
		return wrappedClient{client, intercept, launched}, nil
	}
}

type wrappedClient struct {
	cluster.Client
	intercept interceptor
	launched  time.Time
}

func (c wrappedClient) Do(ctx context.Context, r history.Request) history.Result {
	return c.intercept(ctx, c.Client, r, time.Since(c.launched))
}

// unkillable reports that kills and restarts have succeeded, and does nothing.
type unkillable struct{ cluster.Process }

func (unkillable) Kill(context.Context, history.NodeID) error  { return nil }
func (unkillable) Start(context.Context, history.NodeID) error { return nil }
