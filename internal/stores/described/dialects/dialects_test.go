package dialects

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/fit/storeclient"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
)

func TestDialects(t *testing.T) {
	old := debug.SetGCPercent(800) // each run allocates its buffers, and hardly keeps anything
	t.Cleanup(func() { debug.SetGCPercent(old) })
	for seed := range uint64(tier.Rounds(t, 100, 1000)) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			rng := rand.New(rand.NewPCG(seed, 0))
			d := draw(rng)
			careful := d.describe(rng)
			careless, bug := careful.withOmission(rng), pick(rng, bugs...)
			if r := run(t, d, careful, "", seed); r.Exit != reports.ExitPass {
				t.Errorf("a correct store with a careful description doesn't pass: %s", r)
			}
			if r := run(t, d, careless, "", seed); r.accuses() {
				t.Errorf("a correct store gets a plain violation: %s", r)
			}
			if seed%2 == 0 {
				if r := run(t, d, careless, bug, seed); r.Exit == reports.ExitPass {
					t.Errorf("a store passes despite a %s: %s", bug, r)
				}
			} else if r := run(t, d, careful, bug, seed); r.Exit != reports.ExitViolation {
				t.Errorf("a %s with a careful description isn't a violation: %s", bug, r)
			}
		})
	}
}

// result is that of a run, with what is needed to understand it.
type result struct {
	*reports.Summary
	dialect *dialect
	file    string
}

// accuses reports whether a violation doesn't name a line of the target file.
func (r result) accuses() bool {
	namesLine := func(note string) bool { return strings.Contains(note, " in line ") }
	return slices.ContainsFunc(r.Checks, func(c checker.Result) bool {
		plain := func(c checker.Counterexample) bool { return !slices.ContainsFunc(c.Notes, namesLine) }
		return c.Verdict == checker.Fail && (len(c.Counterexample) == 0 || slices.ContainsFunc(c.Counterexample, plain))
	})
}

func (r result) String() string {
	return fmt.Sprintf("exit code %d: %s\n%s\n%s\n%s", r.Exit, r.Reason, strings.Join(slices.Concat(r.Details, r.Warnings), "\n"), r.file, r.dialect)
}

// Requests are far enough apart to come one at a time, because the model's answers take no virtual time.
const scenario = `
version: 1
seed: %d
target: { name: model.yaml, nodes: 3 }
load: { workload: %s, clients: 3, rate: 60/s, duration: 2s, warmup: 0s, timeout: 1s }
faults: { probes: false, at: [{ t: 1200ms, do: kill, target: %s, for: 200ms }] }
`

// run starts a model, and has the harness test it. The members answer in real time, over TCP, while the harness has virtual time.
func run(t *testing.T, d *dialect, file description, bug string, seed uint64) result {
	r := result{dialect: d, file: d.targetFile(file)}
	store, err := scenarios.ParseTarget("model.yaml", []byte(r.file), scenarios.Names{})
	if err != nil {
		t.Fatal(err, r.file)
	}
	s, err := scenarios.Parse("dialect.yaml", fmt.Appendf(nil, scenario, seed+1, d.load(), d.victim()), scenarios.Names{})
	if err != nil {
		t.Fatal(err)
	}
	client, err := storeclient.Of(s, store)
	if err != nil {
		t.Fatal(err)
	}
	outside := newRealTime()
	defer close(outside.jobs)
	client.BuiltIn.GRPC = outside.dial(client.BuiltIn.GRPC)
	m, stop := start(t, d, bug, seed)
	defer stop()
	synctest.Test(t, func(t *testing.T) {
		recorded, err := harness.Run(t.Context(), harness.Config{Scenario: s, Driver: m.driver(), Store: t.TempDir(), Client: &client})
		if err != nil {
			t.Fatal(err)
		}
		defer recorded.Run.Finish()
		if r.Summary, err = recorded.Summarise(t.Context(), s, reports.Options{}); err != nil {
			t.Fatal(err)
		}
	})
	if r.Summary == nil {
		t.FailNow()
	}
	return r
}

// victim returns the target of the kill. Only the members' refusals show who leads, so a store that forwards requests has no known leader.
func (d *dialect) victim() string {
	if d.forwards {
		return "one"
	}
	return "leader"
}

// load returns a workload with its settings. A store with rules for keys gets one whose keys have slashes.
func (d *dialect) load() string {
	switch {
	case d.forbidden == "/":
		return "records, keys: { key-space: 3, val-size: 20 }, mix: { read: 50, write: 50 }"
	case d.blind() || d.protocol == "maelstrom":
		return "register, keys: { live: 2 }, mix: { read: 50, write: 30, cas: 20 }"
	}
	return "register, keys: { live: 2 }, mix: { read: 50, write: 25, cas: 20, delete: 5 }"
}

func start(t *testing.T, d *dialect, bug string, seed uint64) (m *model, stop func()) {
	m = &model{
		dialect: d, bug: bug, rng: rand.New(rand.NewPCG(seed, 1)), leader: nodes[0], term: 1, addresses: map[history.NodeID]string{},
		values: map[string]string{}, previous: map[string]string{}, killed: map[history.NodeID]bool{}, crashed: map[history.NodeID]int{},
	}
	var listeners []net.Listener
	for _, node := range nodes {
		listener, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		listeners, m.addresses[node] = append(listeners, listener), listener.Addr().String()
	}
	var serving sync.WaitGroup
	for i, listener := range listeners {
		serving.Go(func() {
			if d.protocol == "grpc" {
				m.serveGRPC(nodes[i], listener)
				return
			}
			for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
				serving.Go(func() { m.converse(nodes[i], conn) })
			}
		})
	}
	return m, func() {
		for _, listener := range listeners {
			listener.Close()
		}
		serving.Wait()
	}
}

// driver launches nothing, because the model is already running.
func (m *model) driver() cluster.Driver {
	owners := map[string]history.NodeID{}
	for node, address := range m.addresses {
		owners[address] = node
	}
	return cluster.Driver{Name: "model", Launch: func(context.Context, cluster.Spec) (*cluster.Cluster, error) {
		return &cluster.Cluster{
			Driver: "model", Nodes: nodes, Addresses: owners, Leaderless: true, ElectionTimeout: 100 * time.Millisecond, Process: m,
			Reach: func(node history.NodeID) (cluster.Way, error) {
				return cluster.Way{Endpoint: m.addresses[node], Addresses: owners}, nil
			},
			Status: func(_ context.Context, node history.NodeID) history.Status {
				return history.Status{Up: m.State(node) == "running"}
			},
			Close: func() error { return nil },
		}, nil
	}}
}
