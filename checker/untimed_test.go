package checker_test

import (
	"context"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/history"
)

// What is found in a history without times speaks of their order alone.
func TestUntimed(t *testing.T) {
	h, err := history.ParseHistory("meta untimed\np0 n1 [1ms 2ms] put x 1 -> ok\np1 n1 [3ms 4ms] put x 2 -> ok\np0 n1 [5ms 6ms] get x -> 1\n")
	if err != nil {
		t.Fatal(err)
	}
	r := checker.Judge(context.Background(), h, []string{"linearizable"}, checker.Limits{})[0]
	if r.Verdict != checker.Fail || !strings.HasSuffix(r.Why, "which wrote \"2\", had returned before it was called") || r.Counterexample[0].Why != r.Why {
		t.Errorf("%v: %s\n%s", r.Verdict, r.Why, r.Counterexample[0].Why)
	}
	if got := h.When(h.Ops[2].Call); got != "event 5" {
		t.Errorf("the read was called at %s", got)
	}
}
