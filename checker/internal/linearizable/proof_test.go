package linearizable

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/checker/internal/linearizable/certificate"
	"github.com/whitewater-kv/whitewater/checker/internal/linearizable/component"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// A violation that a search has found is reported even if no time is left to reduce and confirm it.
func TestViolationOutlivesLimit(t *testing.T) {
	var text strings.Builder
	const writes = 2 * shownOps
	for i := range writes {
		fmt.Fprintf(&text, "p0 n1 [%dms %dms] put x v%d -> ok\n", 2*i, 2*i+1, i)
	}
	for client := range 2 { // both replace the last value
		fmt.Fprintf(&text, "p%d n1 [10s 11s] cas x v%d w%d -> ok\n", client, writes-1, client)
	}
	h, err := history.ParseHistory(text.String())
	if err != nil {
		t.Fatal(err)
	}
	l := &linear{h: h, rules: certificate.RulesOf(h)}
	p := component.Split(h, l.rules)[0]
	ctx, cancel := context.WithCancel(context.Background())
	got, err := component.Search(ctx, p, component.Easy)
	cancel()
	l.decide(ctx, p, got, err)

	res := l.result()
	if res.Verdict != verdict.Fail {
		t.Fatalf("%v: %s", res.Verdict, res.Why)
	}
	l.undecided = []string{"key y is too hard"}
	if got := l.result().Undecided; !strings.Contains(got, "key y") {
		t.Errorf("accepting the violation would hide an undecided key: got %q", got)
	}
	c := res.Counterexample[0]
	if len(c.Ops) != shownOps || c.Ops[shownOps-1].Request.Kind != history.CAS {
		t.Errorf("%d operations are shown, up to %s", len(c.Ops), c.Ops[len(c.Ops)-1].String())
	}
	for _, want := range []string{"before it could confirm it", "raise --checker-timeout"} {
		if !slices.ContainsFunc(c.Notes, func(note string) bool { return strings.Contains(note, want) }) {
			t.Errorf("no note says %q: %q", want, c.Notes)
		}
	}
}
