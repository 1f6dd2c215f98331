package checker

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/checker/internal/linearizable"
	"github.com/whitewater-kv/whitewater/checker/verdict"
)

// If a store is wrong at every key, some violations are proved, and the result counts the others.
func TestManyViolatedKeys(t *testing.T) {
	var text strings.Builder
	for i := range 100 {
		fmt.Fprintf(&text, "p1 n1 [%dms %dms] put k%d 1 -> ok\n", 10*i+1, 10*i+2, i)
		fmt.Fprintf(&text, "p1 n1 [%dms %dms] put k%d 2 -> ok\n", 10*i+3, 10*i+4, i)
		fmt.Fprintf(&text, "p2 n2 [%dms %dms] get k%d -> 1\n", 10*i+5, 10*i+6, i)
	}
	res := linearizable.Check(context.Background(), parse(t, text.String()), Limits{})
	if res.Verdict != Fail || len(res.Counterexample) != verdict.Examples {
		t.Errorf("%v with %d counterexamples", res.Verdict, len(res.Counterexample))
	}
	if want := fmt.Sprintf("%d groups of keys may be wrong as well", 100-verdict.Examples); !slices.Contains(res.Details, want) {
		t.Errorf("got %q, want %q among it", res.Details, want)
	}
}

func TestTheSecondResponseWithARevisionIsTheWrongOne(t *testing.T) {
	for text, wrong := range map[string]int{
		"p1 n1 [1ms 2ms] put x 1 -> ok rev=2\np2 n2 [3ms 4ms] put y 1 -> ok rev=2": 1,
		"p1 n1 [1ms 9ms] put x 1 -> ok rev=2\np2 n2 [3ms 4ms] put y 1 -> ok rev=2": 0,
	} {
		h := parse(t, text)
		found := Judge(t.Context(), h, []string{"revisions"}, Limits{})[0].Counterexample
		at := slices.IndexFunc(found, func(c Counterexample) bool { return c.Kind == "used twice" })
		if at < 0 || !found[at].Finding.Accuses(&h.Ops[wrong]) {
			t.Errorf("%q: want a finding about op %d, got %+v", text, wrong, found)
		}
	}
}
