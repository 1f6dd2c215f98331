package history

import (
	"testing"
	"time"
)

func TestChecksShareTheFinalReads(t *testing.T) {
	h := &History{}
	for i, value := range []string{"1", "1", "2"} {
		h.Ops = append(h.Ops, Op{
			ID: i, Stage: Final, Call: time.Duration(2*i + 1), Return: time.Duration(2*i + 2), Request: Request{Kind: Get, Key: "x"},
			Result: Result{Outcome: OK, KVs: []KV{{Key: "x", Value: value}}, Said: &Said{Ambiguous: &Ambiguity{Outcome: "ok", Value: value}}},
		})
	}
	finalsOf := func(s *Stream) []*Op {
		finals, err := s.Finals(t.Context())
		if err != nil || len(finals) != len(h.Ops) {
			t.Fatalf("%d final reads: %v", len(finals), err)
		}
		return finals
	}
	stream := h.Pieces(2)
	first := finalsOf(stream)
	if finalsOf(stream)[0] != first[0] || &first[0].Result.KVs[0] != &first[1].Result.KVs[0] {
		t.Error("a final read or its value is in memory twice")
	}
	if got := first[2].Result.KVs[0].Value; got != "2" {
		t.Errorf("the read that differs has the value %q", got)
	}
	if finalsOf(stream.Assuming(Unknown))[0].Result.Outcome != Unknown || finalsOf(stream)[0].Result.Outcome != OK {
		t.Error("a view has the final reads of another one")
	}
}
