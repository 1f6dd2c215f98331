package harness

import (
	"context"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// filling makes an in-memory store look like an existing cluster, whose database grows with every write.
type filling struct {
	reported    cluster.Capacity // without the growth; a DBBytes of 0 stays 0
	commitEvery time.Duration    // the reported size is only updated this often
	fullAt      int64            // writes are refused once this much was written; 0 = never
	compacts    bool             // the database doesn't grow, because old revisions make room

	mu                 sync.Mutex
	written, committed int64
	committedAt        time.Time
	refused            int
}

type fillingClient struct {
	cluster.Client
	*filling
}

func (c fillingClient) Do(ctx context.Context, r history.Request) history.Result {
	c.mu.Lock()
	if c.fullAt > 0 && c.written >= c.fullAt && !r.ReadOnly() {
		c.refused++
		c.mu.Unlock()
		return history.Result{Error: "no space"}
	}
	verdict.EachPut(&r, func(put verdict.Pair) { c.written += 2 * int64(len(put.Key)+len(put.Value)) })
	c.mu.Unlock()
	return c.Client.Do(ctx, r)
}

func (f *filling) capacity(context.Context, history.NodeID) (cluster.Capacity, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if time.Since(f.committedAt) >= f.commitEvery {
		f.committed, f.committedAt = f.written, time.Now()
	}
	c := f.reported
	if f.compacts {
		c.InUseBytes = c.DBBytes - f.committed%4093
	} else if c.DBBytes > 0 {
		c.DBBytes += f.committed
	}
	return c, nil
}

// run carries out a benchmark with values of 1 KiB on the cluster, in fake time.
func (f *filling) run(t *testing.T, quota Quota, change func(*scenarios.Load)) *reports.Summary {
	s := small("puts", 1)
	s.Target.Direct, s.Faults.Random, s.Load.Rate, s.Load.Keys.ValSize, s.Load.Keys.KeySpace = true, nil, 0, 1<<10, 100
	if change != nil {
		change(&s.Load)
	}
	filling := withClients("memkv", func(client cluster.Client) cluster.Client { return fillingClient{client, f} })
	driver := cluster.Driver{Name: filling.Name, Launch: func(ctx context.Context, spec cluster.Spec) (*cluster.Cluster, error) {
		c, err := filling.Launch(ctx, spec)
		if err != nil {
			return nil, err
		}
		c.Capacity = f.capacity
		return c, nil
	}}
	var r *Recorded
	root := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		var err error
		if r, err = Run(t.Context(), Config{Scenario: s, Driver: driver, Store: root, Quota: quota}); err != nil {
			t.Fatal(err)
		}
	})
	var opts reports.Options
	opts.Reproduce.Commands.Etcdctl, opts.Reproduce.Commands.Replay, opts.Reproduce.Commands.Changed = "etcdctl", "replay", "run"
	sum, err := Judge(context.Background(), r, s, KeepNever, opts)
	if err != nil {
		t.Fatal(err)
	}
	return sum
}

// A load on an existing cluster writes no more than there is room for, and the result says what happened and what to do.
func TestQuota(t *testing.T) {
	tier.Slow(t, "it carries out many runs")
	const mib = 1 << 20
	empty := cluster.Capacity{DBBytes: 1, QuotaBytes: 5 * mib}
	steady := func(l *scenarios.Load) { l.Rate = 200 }
	for _, test := range []struct {
		name        string
		cluster     *filling
		quota       Quota
		change      func(*scenarios.Load)
		least, most int64 // written
		says, next  string
	}{
		{name: "closed loop", cluster: &filling{reported: empty}, least: 2 * mib, most: 4 * mib,
			says: "the load ended early", next: "defrag --cluster"},
		{name: "size lags behind", cluster: &filling{reported: empty, commitEvery: time.Hour}, least: 2 * mib, most: 4 * mib,
			says: "the load ended early", next: "defrag --cluster"},
		{name: "smaller quota given", cluster: &filling{reported: empty}, quota: Quota{Bytes: mib}, least: 1, most: mib * 8 / 10,
			says: "quota of 1.0 MiB", next: "defrag --cluster"},
		{name: "space is reused", cluster: &filling{reported: cluster.Capacity{DBBytes: 2 * mib, QuotaBytes: 5 * mib}, compacts: true},
			change: func(l *scenarios.Load) {
				l.Rate, l.Duration = 2, 6*time.Minute // the forecast ends after five minutes
				l.Stages = []scenarios.Stage{{For: 5 * time.Minute, Rate: 2}, {For: time.Minute, Rate: 150}}
			},
			least: 5 * mib, most: 20 * mib, says: "checks passed"},
		{name: "load can't fit", cluster: &filling{reported: cluster.Capacity{DBBytes: 1, QuotaBytes: 2 * mib}}, change: steady,
			says: "wasn't started, because it needs up to", next: "run --val-size 128"},
		{name: "preload can't fit", cluster: &filling{reported: empty},
			change: func(l *scenarios.Load) { l.Workloads, l.Keys.KeySpace = []string{"reads"}, 1_000_000 },
			says:   "wasn't started, because it needs up to", next: "replay"},
		{name: "preload only fits without overhead", cluster: &filling{reported: empty},
			change: func(l *scenarios.Load) { l.Workloads, l.Keys.KeySpace = []string{"reads"}, 3000 },
			says:   "wasn't started, because it needs up to", next: "run --val-size 512"},
		{name: "nearly full", cluster: &filling{reported: cluster.Capacity{DBBytes: 9 * mib, QuotaBytes: 10 * mib}},
			says: "wasn't started, because the database is nearly full", next: "defrag --cluster"},
		{name: "quota unknown", cluster: &filling{reported: cluster.Capacity{DBBytes: 3 << 30}},
			says: "so 2.0 GiB is assumed", next: "replay"},
		{name: "quota unknown, but given", cluster: &filling{reported: cluster.Capacity{DBBytes: 3 << 30}}, quota: Quota{Bytes: 8 << 30},
			change: steady, least: 1, most: 10 * mib, says: "the database grew by 6."},
		{name: "size unknown, late in a series", cluster: &filling{}, quota: Quota{Bytes: 100 * mib, WrittenBytes: 4 * mib}, least: 1, most: mib,
			says: "doesn't report the size of its database, so a benchmark writes at most 5%", next: "defrag --cluster"},
		{name: "no space", cluster: &filling{reported: empty, fullAt: mib}, least: mib, most: 2 * mib,
			says: "NOSPACE alarm", next: "alarm disarm"},
	} {
		t.Run(test.name, func(t *testing.T) {
			sum := test.cluster.run(t, test.quota, test.change)
			if got := test.cluster.written; got < test.least || got > test.most {
				t.Errorf("%d bytes were written, want %d to %d", got, test.least, test.most)
			}
			if n := test.cluster.refused; n > sum.Meta.Clients {
				t.Errorf("the load went on after the first refusal: %d writes were refused", n)
			}
			said := append(sum.Space.Notes("etcdctl"), sum.Reason)
			if !strings.Contains(strings.Join(said, "\n"), test.says) {
				t.Errorf("got %q, want %q", said, test.says)
			}
			if next := sum.Next(); test.next == "" && sum.Exit != reports.ExitPass {
				t.Errorf("%s: %s", sum.Verdict, sum.Reason)
			} else if test.next != "" {
				if sum.Exit != reports.ExitEnvironment || !strings.HasSuffix(next.Command, test.next) {
					t.Fatalf("%s, next %+v, want ENVIRONMENT and %q", sum.Verdict, next, test.next)
				}
			}
		})
	}
}

// Connections that would use up a member's file descriptors aren't opened.
func TestTooManyConnections(t *testing.T) {
	f := &filling{reported: cluster.Capacity{DBBytes: 1, OpenFiles: 700, MaxFiles: 1024}}
	sum := f.run(t, Quota{}, func(l *scenarios.Load) { l.Clients.N = 600 })
	if sum.Exit != reports.ExitEnvironment || !strings.Contains(sum.Reason, "700 of its 1024 file descriptors") || f.written > 0 {
		t.Errorf("%s: %s, after %d bytes", sum.Verdict, sum.Reason, f.written)
	}
	sum = f.run(t, Quota{}, func(l *scenarios.Load) { l.Clients.N, l.Conns, l.Rate = 600, 6, 20 })
	if sum.Exit != reports.ExitPass {
		t.Errorf("with shared connections: %s: %s", sum.Verdict, sum.Reason)
	}
}
