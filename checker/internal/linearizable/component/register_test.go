package component

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/checker/internal/linearizable/certificate"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
)

// register describes a history of one key in a store without revisions.
type register struct {
	ops, clients int
	values       int  // how many different ones are written; 0 = each only once
	swaps        bool // there are compare-and-swaps
	showsFound   bool // one that lost says what it found
	timeouts     int  // of 100 writes; half of them take effect, possibly much later
	lies         int  // wrong answers
}

// history has clients send requests without a pause. Each takes effect at a random moment while it is under way.
func (r register) history(rng *rand.Rand) *history.History {
	type timed struct {
		at time.Duration
		op history.Op
	}
	var all []timed
	free := make([]time.Duration, r.clients)
	for i := range r.ops {
		client := i % r.clients
		op := history.Op{Process: history.Process(i), Node: "n1", Call: free[client] + time.Duration(rng.IntN(4))}
		took := 1 + rng.IntN(40)
		op.Return = op.Call + time.Duration(took)
		free[client] = op.Return
		at := op.Call + time.Duration(rng.IntN(took+1))
		if rng.IntN(100) >= r.timeouts {
			op.Result.Outcome = history.OK
		} else if rng.IntN(2) == 0 {
			at += time.Duration(rng.IntN(200))
		}
		all = append(all, timed{at, op})
	}
	slices.SortStableFunc(all, func(a, b timed) int { return cmp.Compare(a.at, b.at) })
	h := &history.History{}
	held := []string{""} // what the register has held
	for i, t := range all {
		lie := i >= len(all)-3*r.lies && rng.IntN(3) == 0
		held = r.carryOut(rng, &t.op, i, held, lie)
		h.Ops = append(h.Ops, t.op)
	}
	sorted(h)
	return h
}

func (r register) carryOut(rng *rand.Rand, op *history.Op, i int, held []string, lie bool) []string {
	value, now := fmt.Sprint("v", i), held[len(held)-1]
	if r.values > 0 {
		value = fmt.Sprint("v", rng.IntN(r.values))
	}
	recent := held[len(held)-1-rng.IntN(min(len(held), 3))]
	if lie {
		now = recent
	}
	var found []history.KV
	if now != "" {
		found = []history.KV{{Key: "x", Value: now}}
	}
	answered, writes := op.Result.Outcome == history.OK, true
	switch kind := rng.IntN(3); {
	case kind == 0:
		op.Request = history.Request{Kind: history.Put, Key: "x", Value: value}
	case kind == 1 && r.swaps && recent != "":
		op.Request = history.Request{Kind: history.CAS, Key: "x", Expect: recent, Value: value}
		writes = recent == now
		op.Result.Succeeded = answered && writes
		if answered && !writes && r.showsFound {
			op.Result.KVs = found
		}
	default:
		op.Request = history.Request{Kind: history.Get, Key: "x"}
		op.Result = history.Result{Outcome: history.OK, KVs: found}
		if !answered {
			op.Result = history.Result{}
		}
		writes = false
	}
	if writes && (answered || rng.IntN(2) == 0) {
		return append(held, value)
	}
	return held
}

func onlyPart(h *history.History) *Part {
	if parts := Split(h, certificate.RulesOf(h)); len(parts) > 0 {
		return parts[0]
	}
	return nil
}

// bruteForce tries every order of a register's operations. It shares no code with the searches, not even the model.
func bruteForce(ops []history.Op, value string) bool {
	if !slices.ContainsFunc(ops, func(op history.Op) bool { return op.Result.Outcome == history.OK }) {
		return true
	}
	for i, op := range ops {
		if slices.ContainsFunc(ops, func(other history.Op) bool { return other.Result.Outcome == history.OK && other.Return < op.Call }) {
			continue
		}
		next, shown, fits := value, "", true
		if len(op.Result.KVs) > 0 {
			shown = op.Result.KVs[0].Value
		}
		switch op.Request.Kind {
		case history.Put:
			next = op.Request.Value
		case history.Get:
			fits = shown == value
		case history.CAS:
			wins := op.Request.Expect == value
			if fits = wins == op.Result.Succeeded && (shown == "" || shown == value); wins {
				next = op.Request.Value
			}
		}
		if (fits || op.Result.Outcome != history.OK) && bruteForce(slices.Delete(slices.Clone(ops), i, i+1), next) {
			return true
		}
	}
	return false
}

// Zones and the search agree with trying every order, with timeouts, late writes, and wrong answers at the end.
func TestBruteForce(t *testing.T) {
	rounds := tier.Rounds(t, 6_000, 300_000)
	seen := map[string]int{}
	for seed := range uint64(rounds) {
		rng := rand.New(rand.NewPCG(seed, 31))
		h := register{
			ops: 3 + rng.IntN(8), clients: 1 + rng.IntN(4), values: rng.IntN(2) * (2 + rng.IntN(2)),
			swaps: rng.IntN(3) > 0, showsFound: rng.IntN(2) == 0, timeouts: rng.IntN(3) * 15, lies: rng.IntN(3),
		}.history(rng)
		p := onlyPart(h)
		if p == nil {
			continue
		}
		want := Illegal
		if bruteForce(h.Ops, "") {
			want = Legal
		}
		if err := allAgree(p, want); err != nil {
			t.Fatalf("seed %d: %v\n%s", seed, err, h)
		}
		byZones, order, _ := byZones(newProblem(p))
		if byZones != Unknown && byZones != want || byZones == Legal && p.verify(order) != nil {
			t.Fatalf("seed %d: zones say %v, want %v\n%s", seed, byZones, want, h)
		}
		seen[fmt.Sprintf("%v, by zones %v", want, byZones)]++
	}
	for verdicts, n := range seen {
		if n < rounds/60 || len(seen) < 4 {
			t.Errorf("only %d histories were %s: %v", n, verdicts, seen)
		}
	}
}

// Longer histories have dead ends that differ only in the writes of unknown outcome that they have spent.
func TestLongerAgreeWithPorcupine(t *testing.T) {
	rounds := tier.Rounds(t, 100, 10_000)
	ctx := context.Background()
	seen := map[Verdict]int{}
	for seed := range uint64(rounds) {
		rng := rand.New(rand.NewPCG(seed, 32))
		h := register{ops: 40, clients: 3, values: 6, swaps: true, timeouts: 12, lies: 8}.history(rng)
		p := onlyPart(h)
		want := Porcupine(ctx, p)
		if seen[want]++; want == Unknown {
			continue
		}
		if err := allAgree(p, want); err != nil {
			t.Fatalf("seed %d: %v\n%s", seed, err, h)
		}
		if want == Illegal {
			if err := Confirm(ctx, Reduce(ctx, p)); err != nil {
				t.Fatalf("seed %d: reduced: %v\n%s", seed, err, h)
			}
		}
	}
	if min(seen[Legal], seen[Illegal]) < rounds/10 {
		t.Errorf("too few of one verdict: %v", seen)
	}
}

// A busy key with unique values needs no search at all, and next to none if lost compare-and-swaps don't say what they found.
func TestBusyKey(t *testing.T) {
	for _, test := range []struct {
		register
		deadEnds int
	}{
		{register{ops: 5000, clients: 30}, 0},
		{register{ops: 5000, clients: 200, timeouts: 5}, 0},
		{register{ops: 5000, clients: 50, timeouts: 5, swaps: true, showsFound: true}, 0},
		{register{ops: 5000, clients: 30, swaps: true}, Easy},
	} {
		p := onlyPart(test.history(rand.New(rand.NewPCG(1, 33))))
		if got, err := Search(context.Background(), p, test.deadEnds); got != Legal {
			t.Errorf("%+v: %v, %v", test, got, err)
		}
	}
}

// Zones don't depend on where the clock of a history began.
func TestZonesAtAnyTime(t *testing.T) {
	for _, began := range []time.Duration{math.MinInt64 + 1, -1001, 1 << 62, math.MaxInt64 - time.Second} {
		h := register{ops: 500, clients: 30}.history(rand.New(rand.NewPCG(1, 33)))
		for i := range h.Ops {
			h.Ops[i].Call += began
			h.Ops[i].Return += began
		}
		if got, _, _ := byZones(newProblem(onlyPart(h))); got != Legal {
			t.Errorf("from %d on: %v", began, got)
		}
	}
}

// lateSwap is a valid history with few values, in which some writes time out at the start. At the end, two compare-and-swaps both replace
// one write.
func lateSwap(ops, timeouts int) *history.History {
	h := register{ops: ops, clients: 4, values: 20, swaps: true}.history(rand.New(rand.NewPCG(2, 34)))
	for i := range timeouts {
		h.Ops = append(h.Ops, history.Op{Request: history.Request{Kind: history.Put, Key: "x", Value: fmt.Sprint("v", 1+i)}})
	}
	end, won := time.Duration(100*ops), history.Result{Outcome: history.OK, Succeeded: true}
	h.Ops = append(h.Ops,
		history.Op{Call: end, Return: end + 1, Request: history.Request{Kind: history.Put, Key: "x", Value: "v0"}, Result: history.Result{Outcome: history.OK}},
		history.Op{Call: end + 2, Return: end + 9, Request: history.Request{Kind: history.CAS, Key: "x", Expect: "v0", Value: "v1"}, Result: won},
		history.Op{Call: end + 3, Return: end + 8, Request: history.Request{Kind: history.CAS, Key: "x", Expect: "v0", Value: "v2"}, Result: won})
	sorted(h)
	return h
}

// Writes that timed out long ago neither hide a late violation nor stay in its proof.
func TestLateSwap(t *testing.T) {
	tier.Slow(t, "it is a hard case for the search")
	ctx := context.Background()
	p := onlyPart(lateSwap(800, 15))
	if got, err := Search(ctx, p, 10*Easy); got != Illegal {
		t.Fatalf("%v, %v", got, err)
	}
	few := Reduce(ctx, p)
	if err := Confirm(ctx, few); err != nil || len(few.Ops) > 5 {
		t.Errorf("%d operations are left: %v", len(few.Ops), err)
	}
}

// Once the time is over, reducing and confirming do no more work.
func TestNoTimeLeft(t *testing.T) {
	ctx, cancel := context.WithCancel(context.Background())
	p, tries := onlyPart(lateSwap(500, 4)), 0
	few := shrink(ctx, p, func(*Part) bool {
		tries++
		cancel()
		return false
	})
	if tries != 1 || few != p {
		t.Errorf("%d tries left %d operations", tries, len(few.Ops))
	}
	if err := Confirm(ctx, few); err != ErrUnconfirmed {
		t.Errorf("confirming: %v", err)
	}
}
