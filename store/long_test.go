//go:build linux && !whitewater_portable

package store_test

import (
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/model"
	"github.com/whitewater-kv/whitewater/internal/model/generate"
	"github.com/whitewater-kv/whitewater/store"
)

// BenchmarkLongHistory stores WHITEWATER_BENCH_OPS operations on registers, with a stale read and a lost write among the first thousand,
// and has all checks find them. Run it alone: the peak memory is that of the process.
func BenchmarkLongHistory(b *testing.B) {
	ops := benchOps()
	run, err := store.Create(b.TempDir(), "long", history.Meta{})
	if err != nil {
		b.Fatal(err)
	}
	(&registers{b: b, run: run, store: model.NewStore()}).write(ops)
	for b.Loop() {
		s, err := run.Stream(b.Context())
		if err != nil {
			b.Fatal(err)
		}
		results, err := checker.JudgeFrom(b.Context(), s, nil, checker.Limits{}, nil)
		if err != nil {
			b.Fatal(err)
		}
		var found []string
		for _, c := range slices.Concat(results[0].Counterexample, results[1].Counterexample) {
			found = append(found, fmt.Sprintf("%s by %d operations", c.Kind, len(c.Ops)))
		}
		if want := []string{"lost by 3 operations", "stale by 3 operations", "lost by 2 operations"}; !slices.Equal(found, want) {
			b.Errorf("linearizable and durable found %q, want %q", found, want)
		}
	}
	reportPeakMemory(b)
}

// BenchmarkLongHistoryWithoutRevisions stores WHITEWATER_BENCH_OPS operations of 50 clients on 100 keys, and has all checks find three stale
// reads: at the start, at a random place, and at the end. Run it alone, too.
func BenchmarkLongHistoryWithoutRevisions(b *testing.B) {
	run, err := store.Create(b.TempDir(), "long", history.Meta{})
	if err != nil {
		b.Fatal(err)
	}
	ops, rng := benchOps(), rand.New(rand.NewPCG(1, 2))
	out, stale := &registers{b: b, run: run}, &staleReads{places: []int{0, rng.IntN(ops), ops - 1000}, puts: map[string][2]history.Op{}}
	mix := map[history.Kind]int{history.Get: 10, history.Put: 6, history.CAS: 3, history.Delete: 1}
	generate.Stream(rng, generate.Options{Ops: ops, Clients: 50, Keys: 100, Mix: mix, Plain: true, SingleDeletes: true}, func(op *history.Op) {
		own := *op
		stale.plant(&own)
		out.records = append(out.records, history.Record{Return: &own})
		if len(out.records) == 4096 {
			out.flush()
		}
	})
	out.flush()
	for b.Loop() {
		s, err := run.Stream(b.Context())
		if err != nil {
			b.Fatal(err)
		}
		results, err := checker.JudgeFrom(b.Context(), s, nil, checker.Limits{}, nil)
		if err != nil {
			b.Fatal(err)
		}
		var found []string
		for _, c := range results[0].Counterexample {
			if c.Kind == "stale" && len(c.Ops) == 3 {
				found = append(found, c.Name)
			}
		}
		if len(found) != 3 || !slices.Equal(found, stale.keys) {
			b.Errorf("stale reads were found in %q, want %q: %s", found, stale.keys, results[0].Why)
		}
	}
	reportPeakMemory(b)
}

// staleReads makes the first suitable read after each of some places stale, each on another key.
type staleReads struct {
	places []int
	keys   []string
	puts   map[string][2]history.Op // the last two of each key
}

func (s *staleReads) plant(op *history.Op) {
	key := op.Request.Key
	older, newer := s.puts[key][0], s.puts[key][1]
	isDue := len(s.keys) < len(s.places) && op.ID >= s.places[len(s.keys)] && !slices.Contains(s.keys, key)
	switch {
	case op.Request.Kind == history.Put:
		s.puts[key] = [2]history.Op{newer, *op}
	case op.Request.Kind == history.Get && isDue && older.Return > 0 && older.Return < newer.Call && newer.Return < op.Call:
		op.Result = history.Result{Outcome: history.OK, KVs: []history.KV{{Key: key, Value: older.Request.Value}}}
		s.keys = append(s.keys, key)
	}
}

func benchOps() int {
	ops, err := strconv.Atoi(os.Getenv("WHITEWATER_BENCH_OPS"))
	if err != nil {
		return 200_000
	}
	return ops
}

func reportPeakMemory(b *testing.B) {
	var usage syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
		b.Fatal(err)
	}
	b.ReportMetric(float64(usage.Maxrss)/1024, "peak-MiB")
}

// Checks that keep much are unknown at the memory limit, and the others still find what there is to find.
func TestMemoryLimitLeavesOtherChecks(t *testing.T) {
	tier.Slow(t, "it checks a history that is too large for its limit")
	run, err := store.Create(t.TempDir(), "large", history.Meta{})
	if err != nil {
		t.Fatal(err)
	}
	r := &registers{b: t, run: run, store: model.NewStore()}
	r.do(history.Request{Kind: history.Get, Key: "bank/0"})
	padding := strings.Repeat("x", 64<<10)
	for range 2500 {
		r.do(history.Request{Kind: history.Put, Key: "wr/0", Value: strconv.Itoa(r.n) + padding, Options: &history.Options{NoPrev: true}})
		r.flush()
	}
	r.write(0)
	var read int64
	run.Reading = func(bytes, of int64) { read = 100 * bytes / of }
	s, err := run.Stream(t.Context())
	if err != nil || read != 100 {
		t.Fatalf("read %d %%: %v", read, err)
	}
	results, err := checker.JudgeFrom(t.Context(), s, []string{"linearizable", "transactions", "bank"}, checker.Limits{MemoryBytes: 128 << 20}, nil)
	if err != nil {
		t.Fatal(err)
	}
	if got := results[0]; got.Verdict != checker.Fail {
		t.Errorf("linearizable is %v: %s", got.Verdict, got.Why)
	}
	for _, got := range results[1:] {
		if got.Verdict != checker.Unknown || !strings.Contains(got.Why, "the memory limit of 128MiB") {
			t.Errorf("%s is %v: %s", got.Checker, got.Verdict, got.Why)
		}
	}
}

// registers writes a history of ten live keys at a time, each with 400 operations.
type registers struct {
	b       testing.TB
	run     *store.Run
	store   *model.Store
	records []history.Record
	n       int
}

func (r *registers) write(ops int) {
	get := func(key string) history.Request { return history.Request{Kind: history.Get, Key: key} }
	put := func(key string) history.Request {
		return history.Request{Kind: history.Put, Key: key, Value: strconv.Itoa(r.n)}
	}
	r.do(put("lost"))
	r.do(put("stale"))
	lost, stale := r.do(get("lost")).Result, r.do(get("stale")).Result
	r.do(put("lost"))
	r.do(put("stale"))
	r.do(get("stale")).Result = stale
	for r.n < ops {
		if key := fmt.Sprintf("r%07d", r.n/4000*10+r.n/2%10); r.n%2 == 0 {
			r.do(put(key))
		} else {
			r.do(get(key))
		}
	}
	for next := "m"; next != ""; {
		page := r.do(history.Request{Kind: history.Range, Key: next, End: "\x00", Limit: 1000})
		if page.Stage, next = history.Final, ""; page.Result.More {
			next = page.Result.KVs[999].Key + "\x00"
		}
	}
	final := r.do(get("lost"))
	final.Stage, final.Result.KVs = history.Final, lost.KVs
	r.flush()
}

// do carries out a request. Its record can be changed until the next one.
func (r *registers) do(req history.Request) *history.Op {
	if len(r.records) == 4096 {
		r.flush()
	}
	at := time.Duration(r.n) * 100 * time.Microsecond
	op := &history.Op{ID: r.n, Process: history.Process(r.n % 20), Node: "n1", Request: req, Result: r.store.Do(&req), Due: at, Call: at, Return: at + 50*time.Microsecond}
	op.Result.Outcome, op.Result.Header.Revision = history.OK, r.store.Revision
	r.records, r.n = append(r.records, history.Record{Return: op}), r.n+1
	return op
}

func (r *registers) flush() {
	if err := r.run.Record(r.records); err != nil {
		r.b.Fatal(err)
	}
	r.records = r.records[:0]
}
