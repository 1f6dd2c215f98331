package checker

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/whitewater-kv/whitewater/checker/generate"
	"github.com/whitewater-kv/whitewater/history"
)

// Forgetting raises no false alarm, and leaves nothing undecided.
func TestValidHistoriesInPieces(t *testing.T) {
	for seed := range uint64(rounds(150, 5000)) {
		rng := rand.New(rand.NewPCG(seed, 31))
		if sameInPieces(t, generate.History(rng, anyOptions(rng)), nil, generous, 1+rng.IntN(12)); t.Failed() {
			t.Fatalf("seed %d", seed)
		}
	}
}

// Forgetting hides no mistake from the checks that are meant to find it. What else a mistake upsets may differ.
func TestMutationsInPieces(t *testing.T) {
	for i, m := range generate.Mutations() {
		for seed := range uint64(rounds(2, 50)) {
			rng := rand.New(rand.NewPCG(seed, uint64(i)))
			h := generate.History(rng, m.Base)
			if !m.Apply(h, rng) {
				continue
			}
			n := 1 + rng.IntN(12)
			got, want := inPieces(t, h, nil, generous, n)
			for i, r := range got {
				if missed := slices.Contains(m.Caught, r.Checker) && r.Verdict != want[i].Verdict; missed || r.Bug != "" || Overall(got) != Overall(want) {
					t.Fatalf("%s, seed %d: %s in pieces of %d: %v %s\nwhole: %v", m.Name, seed, r.Checker, n, said(r), r.Bug, said(want[i]))
				}
			}
		}
	}
}

// sameInPieces checks that a history gets the same verdicts and kinds of finding when it is read in pieces of about n records.
func sameInPieces(t *testing.T, h *history.History, names []string, lim Limits, n int) {
	t.Helper()
	got, whole := inPieces(t, h, names, lim, n)
	for i, want := range whole {
		if got[i].Verdict != want.Verdict || got[i].Bug != "" || !slices.Equal(kindsOf(got[i]), kindsOf(want)) {
			t.Errorf("%s in pieces of %d: %v %s\nwhole: %v", want.Checker, n, said(got[i]), got[i].Bug, said(want))
		}
	}
}

// inPieces judges a history in pieces, and whole.
func inPieces(t *testing.T, h *history.History, names []string, lim Limits, n int) (got, whole []Result) {
	t.Helper()
	s := h.Pieces(n)
	read, err := s.Whole(t.Context()) // its operations are numbered by their calls
	if err != nil {
		t.Fatal(err)
	}
	if got, err = JudgeFrom(t.Context(), s, names, lim, nil); err != nil {
		t.Fatal(err)
	}
	for _, r := range got {
		for _, c := range r.Counterexample {
			if slices.ContainsFunc(c.Ops, isForgotten) {
				t.Errorf("%s in pieces of %d: an operation of %s wasn't read again", r.Checker, n, c.Name)
			}
		}
	}
	return got, Judge(t.Context(), read, names, lim)
}

func kindsOf(r Result) (kinds []string) {
	for _, c := range r.Counterexample {
		kinds = append(kinds, c.Kind)
	}
	slices.Sort(kinds)
	return slices.Compact(kinds)
}
