package opinion

import (
	"bytes"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/checker/internal/linearizable"
	"github.com/whitewater-kv/whitewater/checker/internal/linearizable/certificate"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/model/generate"
)

var ample = Budget{Time: time.Hour, Bytes: 32 << 20, Effort: 100}

func opinionOf(t *testing.T, h *history.History, budget Budget) verdict.Opinion {
	t.Helper()
	r := Gather(certificate.RulesOf(h), len(h.Ops), budget)
	for i := range h.Ops {
		r.Add(&h.Ops[i])
	}
	o, err := r.Decide(t.Context(), h.Stream())
	if err != nil {
		t.Fatal(err)
	}
	return o
}

// plantRead gives a read the answer of the read that came so many reads before it. That may or may not be a violation.
func plantRead(h *history.History, rng *rand.Rand, back int) {
	var reads []*history.Op
	for i := range h.Ops {
		if op := &h.Ops[i]; op.Request.Kind == history.Get && op.Result.Outcome == history.OK {
			reads = append(reads, op)
		}
	}
	at := back + rng.IntN(len(reads)-back)
	reads[at].Result = reads[at-back].Result
}

// The cuts, and the orders that the model leaves out, never change a verdict. Our own search knows nothing of either.
func TestAgreesWithTheSearch(t *testing.T) {
	seen := map[verdict.Verdict]int{}
	rounds := tier.Rounds(t, 400, 50_000)
	for seed := range uint64(rounds) {
		rng := rand.New(rand.NewPCG(seed, 66))
		h := generate.History(rng, generate.Options{
			Ops: 60 + rng.IntN(200), Clients: 1 + rng.IntN(5), Values: 4 * rng.IntN(2), Unknown: .02 * float64(rng.IntN(2)), Plain: true,
			Mix: map[history.Kind]int{history.Get: 5, history.Put: 3, history.CAS: 2, history.Delete: rng.IntN(2)},
		})
		plantRead(h, rng, rng.IntN(3))
		want, got := linearizable.Check(t.Context(), h, verdict.Limits{}), Alone(verdict.Result{}, opinionOf(t, h, ample))
		seen[got.Verdict]++
		if got.Verdict != want.Verdict && got.Verdict != verdict.Unknown {
			t.Errorf("seed %d: %s; but %s", seed, got.Why, want.Why)
		}
	}
	if seen[verdict.Pass] < rounds/10 || seen[verdict.Fail] < rounds/10 || seen[verdict.Unknown] > rounds/100 {
		t.Errorf("verdicts: %v", seen)
	}
}

// Hundreds of operations overlap during a fault. Requests that join keys are decided, too, if there are few clients.
func TestDecides(t *testing.T) {
	for name, options := range map[string]generate.Options{
		"many clients":          {Ops: 3000, Clients: 300, Keys: 3, Unknown: .05, Final: true},
		"a long history":        {Ops: 30_000, Clients: 2},
		"ranges and their like": {Ops: 200, Clients: 2, Keys: 3, Mix: map[history.Kind]int{history.Put: 1, history.Range: 1, history.Delete: 1}},
	} {
		o := opinionOf(t, generate.History(rand.New(rand.NewPCG(1, 2)), options), ample)
		if o.Decided != o.Keys || o.Wrong != "" || !bytes.Contains(o.Picture, []byte("Porcupine")) {
			t.Errorf("%s: %d of %d keys, wrong: %q, a picture of %d bytes", name, o.Decided, o.Keys, o.Wrong, len(o.Picture))
		}
	}
}

// A preload doesn't join its keys. A transaction does if reads overlap it: here, they see only half of it.
func TestTransactionOfPuts(t *testing.T) {
	put := func(key string) history.Request { return history.Request{Kind: history.Put, Key: key, Value: "1"} }
	txn := history.Op{
		Call: 1, Return: 10, Request: history.Request{Kind: history.Txn, Then: []history.Request{put("a"), put("b")}},
		Result: history.Result{Outcome: history.OK, Succeeded: true, Responses: make([]history.Result, 2)},
	}
	read := func(id int, at time.Duration, key string, found ...history.KV) history.Op {
		return history.Op{
			ID: id, Process: 1, Call: at, Return: at + 1, Request: history.Request{Kind: history.Get, Key: key},
			Result: history.Result{Outcome: history.OK, KVs: found, Count: int64(len(found))},
		}
	}
	a := history.KV{Key: "a", Value: "1"}
	registersOnly := Budget{Time: time.Hour, Bytes: opBytes}
	if o := opinionOf(t, &history.History{Ops: []history.Op{txn, read(1, 20, "a", a)}}, registersOnly); o.Decided != 2 || o.Wrong != "" {
		t.Errorf("after a preload, %d keys were decided; wrong: %q", o.Decided, o.Wrong)
	}
	if o := opinionOf(t, &history.History{Ops: []history.Op{txn, read(1, 2, "a", a), read(2, 5, "b")}}, ample); o.Wrong == "" {
		t.Error("half a transaction has passed")
	}
}

// If our own checker were blind, a stale read would still not pass.
func TestBlindChecker(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	h := generate.History(rng, generate.Options{Ops: 2000, Clients: 24})
	plantRead(h, rng, 100)
	blind, o := verdict.Result{Verdict: verdict.Pass}, opinionOf(t, h, ample)
	if got := Second(blind, o); got.Verdict != verdict.Unknown || got.Bug == "" {
		t.Errorf("as a second opinion: %s, %q", got.Verdict, got.Bug)
	}
	if got := Alone(blind, o); got.Verdict != verdict.Fail {
		t.Errorf("alone: %s: %s", got.Verdict, got.Why)
	}
}

// Keys that don't fit into memory leave our verdict as it is, and are unknown if Porcupine has to decide alone.
func TestBeyondTheBudget(t *testing.T) {
	h := generate.History(rand.New(rand.NewPCG(1, 2)), generate.Options{Ops: 4000, Clients: 4, Keys: 100})
	o, ours := opinionOf(t, h, Budget{Time: time.Hour, Bytes: 100_000}), verdict.Result{Verdict: verdict.Pass}
	if o.Decided == 0 || o.Decided > 50 || Second(ours, o).Verdict != verdict.Pass || Alone(ours, o).Verdict != verdict.Unknown {
		t.Errorf("%d of %d keys were decided; wrong: %q", o.Decided, o.Keys, o.Wrong)
	}
}
