package component

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/checker/internal/linearizable/certificate"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
)

// tiny is a history of at most nine operations on two or three keys, answered by a store that carries them out in some
// order, and then, mostly, distorted.
func tiny(rng *rand.Rand) *history.History {
	g := &gamble{rng: rng, keys: 1 + rng.IntN(3), values: 2 + rng.IntN(3), leases: rng.IntN(3), revisions: rng.IntN(2) == 0, uncounted: rng.IntN(4) == 0}
	g.showsPrev, g.uncountedDeletes = rng.IntN(2) == 0, rng.IntN(2) == 0
	h := g.history(2 + rng.IntN(6))
	for range rng.IntN(5) {
		g.distort(h)
	}
	return h
}

// allAgree checks that every way to decide a part gives a verdict.
func allAgree(p *Part, want Verdict) error {
	ctx := context.Background()
	if got, err := Search(ctx, p, Hard); got != want || err != nil {
		return fmt.Errorf("the part is found to be %v, want %v (%v)", got, want, err)
	}
	problem := newProblem(p)
	if want == Legal && problem.finite() && newSearch(problem, Hard, refuting).run(ctx) != Legal {
		return errors.New("a legal part was refuted")
	}
	for _, mode := range []mode{deciding, explaining} {
		s := newSearch(problem, Hard, mode)
		if got := s.run(ctx); got != want {
			return fmt.Errorf("the search in mode %d says %v, want %v", mode, got, want)
		}
		if want == Legal {
			if err := p.verify(s.order); err != nil {
				return err
			}
		}
	}
	return nil
}

// The search and Porcupine agree on small histories: gets, puts, deletes, appends, ranges,
// transactions, range deletes and leases, with unknown outcomes.
func TestTwins(t *testing.T) {
	ctx := context.Background()
	verdicts := map[string]int{}
	for seed := range uint64(tier.Rounds(t, 8_000, 400_000)) {
		h := tiny(rand.New(rand.NewPCG(seed, 21)))
		for _, p := range Split(h, certificate.RulesOf(h)) {
			if p.Lost != "" {
				continue
			}
			want := Porcupine(ctx, p)
			verdicts[fmt.Sprint(want, len(p.Keys) > 1)]++
			if err := allAgree(p, want); err != nil {
				t.Fatalf("seed %d: %v\n%s\n%+v", seed, err, h, p.Ops)
			}
		}
	}
	t.Log(verdicts)
}

// What a correct store has answered is legal, however little its answers say. The twins can't show that, because both get the same
// parts. Values are mostly distinct, so that appends are rewritten.
func TestCorrectStoresAreLegal(t *testing.T) {
	for seed := range uint64(tier.Rounds(t, 100_000, 1_000_000)) {
		rng := rand.New(rand.NewPCG(seed, 25))
		g := &gamble{rng: rng, keys: 1 + rng.IntN(3), values: 30, showsPrev: rng.IntN(2) == 0, uncountedDeletes: rng.IntN(2) == 0}
		h := g.history(2 + rng.IntN(6))
		for _, p := range Split(h, certificate.RulesOf(h)) {
			if got, err := Search(t.Context(), p, Hard); p.Lost == "" && (got != Legal || err != nil) {
				t.Fatalf("seed %d: the part is found to be %v (%v)\n%s", seed, got, err, h)
			}
		}
	}
}

// Shrinking keeps what is legal legal: no step of it can make a violation.
func TestShrinkKeepsLegal(t *testing.T) {
	ctx := context.Background()
	shrunk := 0
	for seed := range uint64(tier.Rounds(t, 2_000, 60_000)) {
		h := tiny(rand.New(rand.NewPCG(seed, 22)))
		for _, p := range Split(h, certificate.RulesOf(h)) {
			if p.Lost != "" {
				continue
			}
			legal := Porcupine(ctx, p) == Legal
			keepsLegal := func(q *Part) bool {
				illegal := Porcupine(ctx, q) == Illegal
				if legal && illegal {
					t.Fatalf("seed %d: shrinking broke what was legal\n%s\n%+v\n%+v", seed, h, p.Ops, q.Ops)
				}
				return illegal
			}
			(&shrinking{part: p, illegal: keepsLegal}).shortSuffix(ctx) // which shrink doesn't try on so few operations
			few := shrink(ctx, p, keepsLegal)
			if !legal {
				shrunk++
				if Porcupine(ctx, few) != Illegal {
					t.Fatalf("seed %d: what was shrunk is legal\n%s", seed, h)
				}
			}
		}
	}
	t.Log(shrunk, "were illegal")
}

// What is said of each key by itself, and by the few operations around an answer never makes a violation of what is in
// order.
func TestSingleKeysKeepLegal(t *testing.T) {
	rounds := tier.Rounds(t, 4_000, 200_000)
	ctx := context.Background()
	illegal, proofs := 0, 0
	for seed := range uint64(rounds) {
		h := tiny(rand.New(rand.NewPCG(seed, 24)))
		rules := certificate.RulesOf(h)
		legal, alone := map[string]bool{}, []*Part{}
		for _, p := range Split(h, rules) {
			for _, key := range p.Keys {
				legal[key], alone = Porcupine(ctx, p) == Legal, append(alone, p.Only(key))
			}
		}
		for i := range h.Ops {
			for key := range legal {
				s := Suspect(&h.Ops[i], key, rules)
				for j := range h.Ops {
					s.See(&h.Ops[j])
				}
				if _, q, _ := s.Proof(); q != nil {
					if proofs++; Porcupine(ctx, q) != Illegal {
						t.Fatalf("seed %d: an order of what is said to have none\n%s\n%+v", seed, h, q.Ops)
					}
					alone = append(alone, q)
				}
			}
		}
		for _, p := range alone {
			if len(p.Ops) == 0 || p.Lost != "" {
				continue
			}
			if got := Porcupine(ctx, p); got == Illegal {
				if illegal++; legal[p.Keys[0]] {
					t.Fatalf("seed %d: key %s alone has no order, but is in order with the others\n%s\n%+v", seed, p.Keys[0], h, p.Ops)
				}
			}
		}
	}
	if t.Log(illegal, "were illegal,", proofs, "stale"); proofs < rounds/20 {
		t.Error("too few stale reads")
	}
}

// A long history with its violation at the end shrinks to what the proof needs.
func TestShrinkLong(t *testing.T) {
	h := &history.History{}
	add := func(at time.Duration, kind history.Kind, value int) {
		op := history.Op{ID: len(h.Ops), Call: at, Return: at + 1, Request: history.Request{Kind: kind, Key: "x"}, Result: history.Result{Outcome: history.OK}}
		if kind == history.Put {
			op.Request.Value = fmt.Sprint(value)
		} else {
			op.Result.KVs = []history.KV{{Key: "x", Value: fmt.Sprint(value)}}
		}
		h.Ops = append(h.Ops, op)
	}
	for i := range 300 {
		add(time.Duration(10*i), history.Put, i)
		add(time.Duration(10*i+2), history.Get, i)
	}
	add(3000, history.Get, 17)
	few := Reduce(context.Background(), Split(h, certificate.RulesOf(h))[0])
	if err := Confirm(context.Background(), few); err != nil || len(few.Ops) != 3 {
		t.Errorf("%v: %+v", err, few)
	}
}
