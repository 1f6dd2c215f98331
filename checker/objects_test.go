package checker

import (
	"context"
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/checker/internal/objects"
	"github.com/whitewater-kv/whitewater/history"
)

func TestObjects(t *testing.T) { runCases(t, "objects", objects.Imported) }

// A counter's verdict is that of trying every order.
func TestCounterTwin(t *testing.T) {
	verdicts := map[Verdict]int{}
	for seed := range uint64(3000) {
		h := smallCounter(rand.New(rand.NewPCG(seed, 7)))
		want := Fail
		if counterOrder(h.Ops, make([]bool, len(h.Ops)), 0) {
			want = Pass
		}
		got := objects.Imported(context.Background(), h, Limits{})
		if got.Verdict == Skipped || got.Verdict == Unknown && got.Ops == 0 {
			continue
		}
		if verdicts[want]++; got.Verdict != want {
			t.Fatalf("seed %d: %v, want %v: %s\n%s", seed, got.Verdict, want, got.Why, h)
		}
	}
	if verdicts[Pass] < 300 || verdicts[Fail] < 300 {
		t.Errorf("too few of one kind: %v", verdicts)
	}
}

// smallCounter is a history of up to seven operations whose reads show sums that may be right.
func smallCounter(rng *rand.Rand) *history.History {
	h := &history.History{}
	for i := range 3 + rng.IntN(5) {
		op := history.Op{ID: i, Process: history.Process(i), Call: time.Duration(rng.IntN(20)), Request: history.Request{Kind: history.Apply, Key: "counter/x"},
			Result: history.Result{Outcome: history.OK}}
		op.Return = op.Call + time.Duration(1+rng.IntN(8))
		if op.Request.Value = fmt.Sprintf("add %d", []int{1, 1, 2, -1}[rng.IntN(4)]); rng.IntN(2) == 0 {
			op.Request.Value = "read"
			op.Result.KVs = []history.KV{{Key: "counter/x", Value: fmt.Sprint(rng.IntN(4))}}
		} else if rng.IntN(4) == 0 {
			op.Result.Outcome = history.Unknown
		}
		h.Ops = append(h.Ops, op)
	}
	h.Sort()
	return h
}

// counterOrder tries every order in which the operations that are left can take place.
func counterOrder(ops []history.Op, done []bool, sum int) bool {
	left := false
	for i := range ops {
		left = left || !done[i] && ops[i].Result.Outcome == history.OK
	}
	if !left {
		return true
	}
	for i := range ops {
		free := !done[i]
		for j := range ops {
			free = free && (done[j] || ops[j].Result.Outcome != history.OK || ops[j].Return >= ops[i].Call)
		}
		if !free {
			continue
		}
		next, n := sum, 0
		if _, err := fmt.Sscanf(ops[i].Request.Value, "add %d", &n); err == nil {
			next += n
		} else if fmt.Sprint(sum) != ops[i].Result.KVs[0].Value {
			continue
		}
		done[i] = true
		if counterOrder(ops, done, next) {
			return true
		}
		done[i] = false
	}
	return false
}
