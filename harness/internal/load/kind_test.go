package load_test

import (
	"context"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/whitewater-kv/whitewater/cluster/memkv"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/harness/internal/live"
	"github.com/whitewater-kv/whitewater/harness/internal/load"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/sleep"
	"github.com/whitewater-kv/whitewater/internal/plans"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// relay is a kind of load that the harness doesn't know. Each member in turn reads a key, and overwrites it.
type relay struct {
	run     *live.Run
	senders map[history.NodeID][]*live.Sender
	calls   []string
}

func (r *relay) Traits() load.Traits { return load.Traits{} }

func (r *relay) Open(ctx, _ context.Context) error {
	r.calls = append(r.calls, "open")
	r.senders = r.run.Senders(ctx, nil, r.run.Cluster.Nodes, "the relay")
	return nil
}

func (r *relay) Prepare(_, _ context.Context) error {
	r.calls = append(r.calls, "prepare")
	return nil
}

func (r *relay) Send(ctx context.Context) {
	r.calls = append(r.calls, "send")
	nodes := r.run.Cluster.Nodes
	for n := 0; sleep.For(ctx, 20*time.Millisecond) == nil && r.run.Rec.Now() < r.run.LoadEnd(); n++ {
		sender := r.senders[nodes[n%len(nodes)]][0]
		sender.Now(ctx, history.Load, history.Request{Kind: history.Get, Key: "baton"})
		sender.Now(ctx, history.Load, history.Request{Kind: history.Put, Key: "baton", Value: strconv.Itoa(n)})
	}
}

func (r *relay) Close() error {
	r.calls = append(r.calls, "close")
	for _, senders := range r.senders {
		senders[0].Client.Close()
	}
	return nil
}

// A kind of load only needs a line in All. Its runs then get faults, final reads, and a verdict that a planted bug turns red.
func TestANewKindOfLoad(t *testing.T) {
	var kind *relay
	known := load.All
	defer func() { load.All = known }()
	load.All = append(known[:len(known):len(known)], load.Choice{
		Takes: func(p *plans.Plan) bool { return p.Meta.Scenario == "relay" },
		New: func(usual *load.Workloads) load.Kind {
			kind = &relay{run: usual.Run}
			return kind
		},
	})
	for bug, want := range map[string]int{"": reports.ExitPass, "stale-read": reports.ExitViolation} {
		synctest.Test(t, func(t *testing.T) {
			s := scenarios.Default()
			s.Name, s.Seed, s.Target.Binary = "relay", 1, bug
			s.Load.Duration, s.Load.Warmup, s.Load.Rate, s.Load.Timeout = 8*time.Second, 0, 0, 200*time.Millisecond
			s.Faults.Random, s.Faults.NoProbes = nil, true
			s.Faults.At = []scenarios.Step{{T: time.Second, For: 3 * time.Second, Do: "partition", Target: "follower"}}
			r, err := harness.Run(t.Context(), harness.Config{Scenario: s, Driver: memkv.Driver, Store: t.TempDir()})
			if err != nil {
				t.Fatal(err)
			}
			sum, err := r.Summarise(t.Context(), s, reports.Options{})
			if err != nil {
				t.Fatal(err)
			}
			if sum.Exit != want || !r.History.Faults[0].TookEffect {
				t.Errorf("with the bug %q: %s: %s; the fault: %+v", bug, sum.Verdict, sum.Reason, r.History.Faults[0])
			}
			if got := strings.Join(kind.calls, " "); got != "open prepare send close" {
				t.Errorf("the calls were: %s", got)
			}
			stages := map[history.Stage]int{}
			for _, op := range r.History.Ops {
				if op.Request.Key == "baton" {
					stages[op.Stage]++
				} else if op.Stage == history.Load {
					t.Fatalf("another load has sent %v", op)
				}
			}
			if stages[history.Load] < 100 || stages[history.Final] != len(r.History.Meta.Nodes) {
				t.Errorf("the relay's key has these operations in each stage: %v", stages)
			}
		})
	}
}
