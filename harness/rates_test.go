package harness

import (
	"context"
	"math"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/memkv"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/text/units"
	"github.com/whitewater-kv/whitewater/reports"
)

// slowClient takes a while for each operation.
type slowClient struct {
	cluster.Client
	delay time.Duration
}

func (c slowClient) Do(ctx context.Context, r history.Request) history.Result {
	time.Sleep(c.delay)
	return c.Client.Do(ctx, r)
}

func slowDriver(delay time.Duration) cluster.Driver {
	return withClients("slow", func(client cluster.Client) cluster.Client { return slowClient{client, delay} })
}

// withClients returns a driver for the in-memory store that wraps each of its clients.
func withClients(name string, wrap func(cluster.Client) cluster.Client) cluster.Driver {
	return cluster.Driver{Name: name, Launch: func(ctx context.Context, spec cluster.Spec) (*cluster.Cluster, error) {
		c, err := memkv.Driver.Launch(ctx, spec)
		if err != nil {
			return nil, err
		}
		dial := c.Dial
		c.Dial = func(ctx context.Context, node history.NodeID) (cluster.Client, error) {
			client, err := dial(ctx, node)
			return wrap(client), err
		}
		return c, nil
	}}
}

// The planned rate is the one that was asked for, however the load ends.
func TestPlannedRate(t *testing.T) {
	for name, test := range map[string]struct {
		rate                       float64
		total                      int
		duration, interrupt, delay time.Duration
	}{
		"one operation":               {rate: 1, duration: time.Second},
		"a total":                     {rate: 2, total: 3, duration: time.Minute},
		"a total, with a backlog":     {rate: 100, total: 200, duration: time.Minute, delay: 500 * time.Millisecond},
		"interrupted":                 {rate: 100, duration: time.Minute, interrupt: 5 * time.Second},
		"interrupted, with a backlog": {rate: 600, duration: time.Minute, interrupt: 5 * time.Second, delay: 500 * time.Millisecond},
	} {
		synctest.Test(t, func(t *testing.T) {
			s := small("register", 5)
			s.Faults.Random, s.Load.Warmup, s.Load.Arrival = nil, 0, "constant"
			s.Load.Rate, s.Load.Total, s.Load.Duration = units.Rate(test.rate), test.total, test.duration
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			if test.interrupt > 0 {
				time.AfterFunc(test.interrupt, cancel)
			}
			r, err := Run(ctx, Config{Scenario: s, Driver: slowDriver(test.delay), Store: t.TempDir()})
			if err != nil {
				t.Fatal(err)
			}
			sum := reports.Summarise(r.History, nil, reports.Options{})
			if got := sum.Latency.Offered; math.Abs(got/test.rate-1) > .01 {
				t.Errorf("%s: %.2f/s planned, want %v/s", name, got, test.rate)
			}
			if warned := strings.Contains(sum.Limited(), "--clients"); warned != (test.delay > 0) || sum.Backlog() != "" {
				t.Errorf("%s: %q", name, sum.Warnings)
			}
		})
	}
}
