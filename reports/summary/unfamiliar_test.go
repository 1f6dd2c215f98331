package summary

import (
	"slices"
	"testing"

	"github.com/whitewater-kv/whitewater/history"
)

func TestUnfamiliarResponsesAreAGap(t *testing.T) {
	h, err := history.ParseHistory(`p0 n1 [0ms 1ms] put x 1 -> ok
p0 n1 [2ms 3ms] put x 2 -> ok answer="200 hm" ambiguous=(ok "" "ok: hm" "doubtful: hm")`)
	if err != nil {
		t.Fatal(err)
	}
	if got := Summarise(h, nil, Options{}).Untested(); got != nil {
		t.Errorf("a response that counts as served is a gap: %q", got)
	}
	h.Ops[1].Assume(history.Unknown)
	want := "responses: the figures count unfamiliar responses as errors (1 of 2), such as `200 hm`; if that is wrong, put `ok: hm` in the target file"
	if got := Summarise(h, nil, Options{}).Untested(); !slices.Equal(got, []string{want}) {
		t.Errorf("got %q", got)
	}
}
