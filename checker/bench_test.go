package checker

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"runtime"
	"strconv"
	"syscall"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/checker/internal/linearizable"
	"github.com/whitewater-kv/whitewater/checker/internal/linearizable/certificate"
	"github.com/whitewater-kv/whitewater/checker/internal/linearizable/component"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/model/generate"
)

// sizes are the lengths of the histories measured: up to 10^5, or to WHITEWATER_BENCH_OPS.
func sizes() []int {
	most := 100_000
	if n, err := strconv.Atoi(os.Getenv("WHITEWATER_BENCH_OPS")); err == nil {
		most = n
	}
	var list []int
	for n := 1000; n <= most; n *= 10 {
		list = append(list, n)
	}
	return list
}

// loads are the kinds of history measured.
var loads = []struct {
	name string
	make func(n int) generate.Options
}{
	{"one-key-50-clients-5%-unknown", func(n int) generate.Options {
		return generate.Options{Ops: n, Clients: 50, Keys: 1, Nodes: 3, Unknown: 0.05, Watches: true}
	}},
	{"10-keys-20-clients-1%-unknown", func(n int) generate.Options {
		return generate.Options{Ops: n, Clients: 20, Keys: 10, Nodes: 3, Unknown: 0.01, Watches: true}
	}},
	{"whole-store-1000-keys", func(n int) generate.Options {
		return generate.Options{Ops: n, Clients: 20, Keys: 1000, Nodes: 3, Unknown: 0.01, Watches: true,
			Mix: map[history.Kind]int{history.Get: 5, history.Put: 3, history.CAS: 1, history.Txn: 1}}
	}},
}

func cpu() time.Duration {
	var u syscall.Rusage
	if syscall.Getrusage(syscall.RUSAGE_SELF, &u) != nil {
		return 0
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

// heap samples the live and dead heap while do runs, at the pace that Judge sets, and returns its peak above what there was.
func heap(do func()) uint64 {
	runtime.GC()
	before, peak := verdict.HeapBytes(), uint64(0)
	defer pace(before)()
	done, stopped := make(chan struct{}), make(chan struct{})
	go func() {
		defer close(stopped)
		for {
			peak = max(peak, verdict.HeapBytes())
			select {
			case <-done:
				return
			case <-time.After(5 * time.Millisecond):
			}
		}
	}()
	do()
	close(done)
	<-stopped
	return peak - min(peak, before)
}

// measure reports what a judgement of n operations costs: CPU and peak heap are what matters; a wall clock on a shared
// machine is not.
func measure(b *testing.B, n int, do func()) {
	b.ReportAllocs()
	var peak uint64
	var spent time.Duration
	for b.Loop() {
		peak = max(peak, heap(func() {
			began := cpu()
			do()
			spent += cpu() - began
		}))
	}
	b.ReportMetric(float64(spent)/float64(b.N)/1e6, "cpu-ms/op")
	b.ReportMetric(float64(peak)/(1<<20), "peak-MiB")
	b.ReportMetric(float64(n)*float64(b.N)/max(1e-9, spent.Seconds()), "ops/cpu-s")
}

// BenchmarkCheckers measures every engine on the same histories.
func BenchmarkCheckers(b *testing.B) {
	for _, load := range loads {
		for _, n := range sizes() {
			h := generate.History(rand.New(rand.NewPCG(1, 9)), load.make(n))
			rules := certificate.RulesOf(h)
			var steps []certificate.Step
			ctx := context.Background()
			engine := func(name string, do func(*testing.B)) {
				b.Run(fmt.Sprintf("%s/%d/%s", load.name, n, name), func(b *testing.B) { measure(b, n, func() { do(b) }) })
			}
			engine("revisions", func(b *testing.B) {
				order := certificate.NewOrder(rules, len(h.Watches) > 0)
				steps = order.Take(ctx, h.Piece(), nil)
				if out := order.Outcome(); !out.Certified() {
					b.Fatal(out.Undecided, out.Findings)
				}
			})
			engine("search", func(b *testing.B) {
				ctx, cancel := context.WithTimeout(ctx, Limits{}.OrDefaults().Timeout)
				defer cancel()
				keys, decided := 0, 0
				for i, p := range component.Split(h, rules) {
					v, err := component.Search(ctx, p, component.Hard)
					if v == component.Illegal || err != nil {
						b.Fatal(i, v, err)
					}
					keys += len(p.Keys)
					if v == component.Legal {
						decided += len(p.Keys)
					}
				}
				b.ReportMetric(float64(decided)/float64(keys), "keys-decided")
			})
			engine("verify", func(b *testing.B) {
				v := certificate.NewVerifier(rules)
				if v.Take(h.Piece().Ops, steps, true); v.Err() != nil {
					b.Fatal(v.Err())
				}
			})
			if n <= 10_000 {
				engine("porcupine-plain", func(b *testing.B) { b.ReportMetric(plain(h), "keys-decided") })
			}
			engine("whole-check", func(b *testing.B) {
				if res := Judge(ctx, h, []string{"linearizable"}, generous)[0]; res.Verdict != Pass {
					b.Fatal(res.Verdict, res.Why, res.Bug)
				}
			})
		}
	}
}

// BenchmarkStale measures the proof of one stale read in the middle of a history on one key.
func BenchmarkStale(b *testing.B) {
	for _, n := range sizes() {
		h := generate.History(rand.New(rand.NewPCG(1, 9)), loads[0].make(n))
		for i, last := n/2, ""; ; i++ {
			op := &h.Ops[i]
			if op.Request.Kind == history.Put && op.Result.Outcome == history.OK && last == "" {
				last = op.Request.Value
			}
			if op.Request.Kind == history.Get && len(op.Result.KVs) > 0 && i > n/2+200 {
				op.Result.KVs[0].Value = last
				break
			}
		}
		b.Run(fmt.Sprint(n), func(b *testing.B) {
			measure(b, n, func() {
				if r := Judge(context.Background(), h, []string{"linearizable"}, generous)[0]; r.Verdict != Fail || len(r.Counterexample[0].Ops) > 3 {
					b.Fatal(r.Verdict, r.Why, r.Bug)
				}
			})
		})
	}
}

// plain has Porcupine decide every key by itself, ten seconds for all, and returns the share that it decided.
func plain(h *history.History) float64 {
	var keys []*component.Part
	for _, p := range component.Split(h, certificate.RulesOf(h)) {
		for _, key := range p.Keys {
			keys = append(keys, p.Only(key))
		}
	}
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
	defer cancel()
	decided := 0
	for i, k := range keys {
		part, stop := linearizable.ShareOfTime(ctx, len(keys)-i)
		if component.Porcupine(part, k) != component.Unknown {
			decided++
		}
		stop()
	}
	return float64(decided) / float64(max(1, len(keys)))
}
