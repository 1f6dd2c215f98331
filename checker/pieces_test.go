package checker

import (
	"slices"
	"testing"

	"github.com/whitewater-kv/whitewater/history"
)

// sameInPieces checks that a history gets the same verdicts and kinds of finding when it is read in pieces of about n records.
func sameInPieces(t *testing.T, h *history.History, names []string, lim Limits, n int) {
	t.Helper()
	s := h.Pieces(n)
	read, err := s.Whole(t.Context()) // its operations are numbered by their calls
	if err != nil {
		t.Fatal(err)
	}
	got, err := JudgeFrom(t.Context(), s, names, lim, nil)
	if err != nil {
		t.Fatal(err)
	}
	for i, want := range Judge(t.Context(), read, names, lim) {
		if got[i].Verdict != want.Verdict || got[i].Bug != "" || !slices.Equal(kindsOf(got[i]), kindsOf(want)) {
			t.Errorf("%s in pieces of %d: %v %s\nwhole: %v", want.Checker, n, said(got[i]), got[i].Bug, said(want))
		}
		for _, c := range got[i].Counterexample {
			if slices.ContainsFunc(c.Ops, isForgotten) {
				t.Errorf("%s in pieces of %d: an operation of %s wasn't read again", want.Checker, n, c.Name)
			}
		}
	}
}

func kindsOf(r Result) (kinds []string) {
	for _, c := range r.Counterexample {
		kinds = append(kinds, c.Kind)
	}
	slices.Sort(kinds)
	return slices.Compact(kinds)
}
