package reduce

import (
	"context"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/memkv"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/search/internal/lab"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// choking is a client of a store that finds no key any more once it has been sent a value of more than 300 bytes.
type choking struct {
	cluster.Client
	choked *atomic.Bool
}

func (c choking) Do(ctx context.Context, r history.Request) history.Result {
	result := c.Client.Do(ctx, r)
	if len(r.Value) > 300 {
		c.choked.Store(true)
	} else if r.Kind == history.Get && c.choked.Load() {
		result.KVs, result.Count = nil, 0
	}
	return result
}

var chokingDriver = cluster.Driver{Name: memkv.Driver.Name, Launch: func(ctx context.Context, spec cluster.Spec) (*cluster.Cluster, error) {
	c, err := memkv.Driver.Launch(ctx, spec)
	if err == nil {
		dial, choked := c.Dial, new(atomic.Bool)
		c.Dial = func(ctx context.Context, node history.NodeID) (cluster.Client, error) {
			client, err := dial(ctx, node)
			return choking{client, choked}, err
		}
	}
	return c, err
}}

// If a bug needs the write that Whitewater sends before a kill, the list has that write, about as short as it can be.
func TestListShowsProbes(t *testing.T) {
	tier.Slow(t, "it shrinks a long run")
	root := t.TempDir()
	run := func(s *scenarios.Scenario) *reports.Summary {
		var recorded *harness.Recorded
		var err error
		synctest.Test(t, func(t *testing.T) {
			recorded, err = harness.Run(t.Context(), harness.Config{Scenario: s, Driver: chokingDriver, Store: root})
		})
		if err != nil {
			t.Fatal(err)
		}
		sum, err := harness.Judge(t.Context(), recorded, s, harness.KeepNever, reports.Options{})
		if err != nil {
			t.Fatal(err)
		}
		return sum
	}
	s := planted("", "p1 n1 put x 1", "p1 n1 [900ms] put y 2")
	s.Checks, s.Faults.LastWrite = []string{"durable"}, 4000
	s.Faults.At = []scenarios.Step{{T: time.Second, For: time.Second, Do: "kill", Target: "n2", Provoke: true}}
	first := run(s)
	if len(first.Symptoms) == 0 {
		t.Fatal("no violation: ", first.Reason)
	}
	l := lab.New(func(job campaign.Job) campaign.Result { return campaign.Result{Job: job, Summary: run(job.Scenario)} })
	list := listOf(l, root, first.Meta.Run, s, &first.Symptoms[0])
	if list.Scenario == nil {
		t.Fatal(list.WhyNone)
	}
	requests := list.Scenario.Load.Requests
	i := slices.IndexFunc(requests, func(line string) bool { return strings.Contains(line, "put probe-last") })
	if i < 0 || len(requests[i]) > 700 || len(list.Scenario.Faults.At) > 0 && !list.Scenario.Faults.NoProbes {
		t.Errorf("got\n%s", list.Scenario.Brief())
	}
}
