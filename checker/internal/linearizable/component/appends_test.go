package component

import (
	"context"
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/checker/internal/linearizable/certificate"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/model"
)

// What an append found and left is known from a text that was read, from its own answer, or not at all.
func TestWhatAppendsDo(t *testing.T) {
	for _, c := range []struct{ before, op, want string }{
		{`get x -> "0 1 2 "`, `append x "0 " -> ok`, `txn if {create x = 0} then {put x "0 "}`},
		{`get x -> "1 2 3 "`, `append x "3 " -> ok`, `txn if {value x = "1 2 "} then {put x "1 2 3 "}`},
		{`get x -> "1 2 3 "`, `append x "3 " -> unknown timeout`, `txn if {value x = "1 2 "} then {put x "1 2 3 "}`},
		{`get x -> "1 2 3 "`, `append x "4 " -> ok`, `put x "…4 " no-prev`},
		{`range a z -> ok (x "1 2 3 ")`, `append x "3 " -> ok`, `txn if {value x = "1 2 "} then {put x "1 2 3 "}`},
		{`append x "9 " -> ok prev=(x "8 ")`, `append x "3 " -> ok prev=(x "9 8 ")`, `txn if {value x = "9 8 "} then {put x "9 8 3 "}`},
		{`append x "9 " -> ok prev=(x "8 ")`, `append x "3 " -> ok`, `txn if {create x = 0} then {put x "3 "}`},
		{`get x -> "1 2 3 4 "`, `txn then {append x "3 "; append x "4 "; get x} -> ok {; ; "1 2 3 4 "}`,
			`txn then {txn if {value x = "1 2 "} then {put x "1 2 3 "}; put x "1 2 3 4 " no-prev; get x}`},
		// If a value is written twice, or begins another, texts say nothing; nor do compares.
		{`append x "3 " -> ok`, `append x "3 " -> ok`, `append x "3 "`},
		{`append x "12" -> ok`, `append x 1 -> ok`, `append x 1`},
		{`put x "" -> ok`, `append x "3 " -> ok`, `append x "3 "`},
		{`cas x 1 2 -> lost`, `append x "3 " -> ok`, `append x "3 "`},
		{`txn if {value x = 1} then {get y} -> lost`, `append x "3 " -> ok`, `append x "3 "`},
	} {
		text := ""
		for i, op := range []string{`append x "1 " -> unknown timeout`, `append x "2 " -> unknown timeout`, c.before, c.op} {
			text += fmt.Sprintf("p%d n1 [%ds 9s] %s\n", i, i, op)
		}
		h, err := history.ParseHistory(text)
		if err != nil {
			t.Fatalf("%v\nin %s", err, text)
		}
		op := fresh(&h.Ops[3], 3)
		if got, _ := ReadAppends(h).rewritten(op.Request, op.Result, certificate.RulesOf(h).ShowsPrev); got.String() != c.want {
			t.Errorf("%s\ngot  %s\nwant %s", text, got, c.want)
		}
	}
}

// texted makes a small random history of one key that is put, appended to, read and deleted, and then lies about it. If
// again is set, values are written more than once, and nothing deletes.
func texted(rng *rand.Rand, again bool) *history.History {
	h := &history.History{}
	span, next := 3+rng.IntN(14), 0
	piece := func() string {
		if next++; again && rng.IntN(3) == 0 {
			return fmt.Sprintf("%d ", 1+rng.IntN(next))
		}
		return fmt.Sprintf("%d ", next)
	}
	at := map[int]time.Duration{}
	for i := range 2 + rng.IntN(6) {
		op := history.Op{ID: i, Process: history.Process(i), Call: time.Duration(rng.IntN(span)), Request: history.Request{Key: "x"}}
		op.Return = op.Call + time.Duration(rng.IntN(span/2+1))
		at[i] = op.Call + time.Duration(rng.Int64N(int64(op.Return-op.Call)+1))
		switch rng.IntN(8) {
		case 0:
			op.Request.Kind, op.Request.Value = history.Put, piece()
		case 1:
			if op.Request.Kind = history.Delete; again {
				op.Request.Kind = history.Get
			}
		case 2, 3, 4:
			op.Request.Kind, op.Request.Value = history.Append, piece()
		}
		h.Ops = append(h.Ops, op)
	}
	store := model.NewStore()
	for now := time.Duration(0); now <= time.Duration(2*span); now++ {
		for _, i := range rng.Perm(len(h.Ops)) {
			op := &h.Ops[i]
			unknown := op.Request.Kind != history.Get && rng.IntN(5) == 0
			if at[i] != now || unknown && rng.IntN(2) == 0 {
				continue
			}
			res := store.Do(&op.Request)
			if !unknown {
				op.Result.Outcome = history.OK
				for _, kv := range res.KVs {
					op.Result.KVs = []history.KV{{Key: kv.Key, Value: kv.Value}}
				}
			}
		}
	}
	for range rng.IntN(3) {
		a, b := &h.Ops[rng.IntN(len(h.Ops))], &h.Ops[rng.IntN(len(h.Ops))]
		if a.Request.Kind == history.Get && b.Request.Kind == history.Get {
			a.Result.KVs = b.Result.KVs
		} else if d := time.Duration(rng.IntN(5)); a.Result.Outcome == history.OK {
			a.Call, a.Return = a.Call+d, a.Return+d
		}
	}
	h.Sort()
	return h
}

// inOrder tries every order on the sequential store.
func insearch(h *history.History, done uint, kv history.KV, present bool) bool {
	earliest, left := verdict.Forever, false
	for i := range h.Ops {
		if done&(1<<i) == 0 && h.Ops[i].Result.Outcome == history.OK {
			earliest, left = min(earliest, h.Ops[i].Return), true
		}
	}
	for i := range h.Ops {
		op := &h.Ops[i]
		if done&(1<<i) != 0 || op.Call > earliest {
			continue
		}
		store := model.NewStore()
		if present {
			store.Apply(2, []model.Change{{KV: kv}})
		}
		want := store.Do(&op.Request)
		if op.Result.Outcome == history.OK && model.Differs(&op.Request, &op.Result, &want, func(*history.Request, bool) bool { return false }) != "" {
			continue
		}
		after, there := store.Get("x")
		if insearch(h, done|1<<i, after, there) {
			return true
		}
	}
	return !left
}

// Histories with appends are in order exactly if the sequential store has an order for them.
func TestAppendsTwin(t *testing.T) {
	rounds := tier.Rounds(t, 8_000, 400_000)
	ctx := context.Background()
	for _, again := range []bool{false, true} {
		counts := map[bool]int{}
		for seed := range uint64(rounds) {
			h := texted(rand.New(rand.NewPCG(seed, 5)), again)
			got := true
			for _, p := range Split(h, certificate.RulesOf(h)) {
				v, _ := Search(ctx, p, Hard)
				got = got && v == Legal
			}
			if want := insearch(h, 0, history.KV{}, false); got != want {
				t.Fatalf("seed %d, again %v: in order %v, want %v\n%s", seed, again, got, want, h)
			}
			counts[got]++
		}
		if min(counts[false], counts[true]) < rounds/40 {
			t.Errorf("again %v: one side is hardly tried: %v", again, counts)
		}
	}
}
