package history

import (
	"context"
	"slices"
	"testing"
	"time"
)

// Final reads have the same numbers as in the whole history, wherever the file's blocks end, and each view has its own reading of them.
func TestFinalReadsKeepTheirNumbers(t *testing.T) {
	h := &History{}
	var want []int
	for i := range 60 {
		op := Op{
			ID: i, Process: Process(i), Call: time.Duration(10*i + 1), Return: time.Duration(10*i + 2 + i%7*20), Request: Request{Kind: Get, Key: "x"},
			Result: Result{Outcome: OK, KVs: []KV{{Key: "x", Value: "1"}}, Said: &Said{Ambiguous: &Ambiguity{Outcome: "ok", Value: "1"}}},
		}
		if i >= 35 && i%5 != 1 {
			op.Stage, want = Final, append(want, i)
		}
		h.Ops = append(h.Ops, op)
	}
	for size := 1; size < 30; size++ {
		for _, outcome := range []Outcome{OK, Unknown} {
			finals, err := finalsOf(t.Context(), h.Pieces(size).Assuming(outcome))
			var got []int
			for _, op := range finals {
				if op.Result.Outcome == outcome {
					got = append(got, op.ID)
				}
			}
			if err != nil || !slices.Equal(got, want) {
				t.Fatalf("pieces of %d, assuming %v: %v, %v; want %v", size, outcome, got, err, want)
			}
		}
	}
}

// finalsOf collects the final reads of a stream.
func finalsOf(ctx context.Context, s *Stream) (finals []*Op, err error) {
	err = s.EachFinal(ctx, func(op *Op) { finals = append(finals, op) })
	return finals, err
}
