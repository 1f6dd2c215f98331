package checker

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/history"
)

// listCase is a history with many concurrent appends of unknown outcome, between the acknowledged appends of a, b, and c.
type listCase struct {
	name  string
	keys  int    // with more than one, transactions append to two of them
	read  string // the last list; * stands for the half of the indeterminate appends that took effect
	valid bool
}

var listCases = []listCase{
	{"valid", 1, "a b *c ", true},
	{"lost", 1, "a *c ", false},
	{"reordered", 1, "a c *b ", false},
	{"duplicated", 1, "a b *b c ", false},
	{"valid-transactions", 4, "a b *c ", true},
	{"lost-transactions", 4, "a *c ", false},
}

func (c listCase) history(t testing.TB, appends int) *history.History {
	var text strings.Builder
	rng, applied := rand.New(rand.NewPCG(1, 2)), make([]string, c.keys)
	for place, i := range rng.Perm(appends) {
		keys := rng.Perm(c.keys)[:min(2, c.keys)]
		request := fmt.Sprintf(`append list/%d "%d "`, keys[0], i)
		if len(keys) > 1 {
			request = fmt.Sprintf(`txn then {%s; append list/%d "%d "}`, request, keys[1], i)
		}
		fmt.Fprintf(&text, "p%d n1 [%dms 5s] %s -> unknown EOF\n", 10+i, 10+i, request)
		for _, key := range keys {
			if place < appends/2 {
				applied[key] += fmt.Sprint(i, " ")
			}
		}
	}
	for key, elements := range applied {
		read := "a b *c "
		if key == c.keys-1 {
			read = c.read
		}
		fmt.Fprintf(&text, `p%[1]d n1 [1ms 2ms] append list/%[1]d "a " -> ok
p%[1]d n1 [3ms 4ms] append list/%[1]d "b " -> ok
p%[1]d n1 [6s 7s] append list/%[1]d "c " -> ok
p%[1]d n1 [8s 9s] get list/%[1]d -> %[2]q
`, key, strings.Replace(read, "*", elements, 1))
	}
	h, err := history.ParseHistory(text.String())
	if err != nil {
		t.Fatal(err)
	}
	h.Sort()
	return h
}

func (c listCase) check(t testing.TB, h *history.History) {
	want := Fail
	if c.valid {
		want = Pass
	}
	if got := Judge(t.Context(), h, []string{"linearizable"}, Limits{})[0]; got.Verdict != want {
		t.Errorf("%s: %v: %s", c.name, got.Verdict, got.Why)
	}
}

func TestHundredsOfIndeterminateAppends(t *testing.T) {
	for _, c := range listCases {
		c.check(t, c.history(t, 200))
	}
}

// The time for an invalid history includes reducing, confirming, and drawing its counterexample.
func BenchmarkIndeterminateAppends(b *testing.B) {
	for _, c := range listCases {
		for _, appends := range []int{100, 200, 400, 800} {
			b.Run(fmt.Sprint(c.name, "/", appends), func(b *testing.B) {
				h := c.history(b, appends)
				for b.Loop() {
					c.check(b, h)
				}
			})
		}
	}
}
