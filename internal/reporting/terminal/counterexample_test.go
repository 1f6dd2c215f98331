package terminal_test

import (
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/example"
	"github.com/whitewater-kv/whitewater/internal/reporting/terminal"
)

// A counterexample that is too long for the terminal still shows the operations that its finding names.
func TestLongCounterexample(t *testing.T) {
	h := example.Run(example.Options{Seed: 42, Length: time.Second})
	c := checker.Counterexample{Name: "x", Finding: verdict.OfOps("stale", 50, 2), Why: "op 50 saw 1, but op 2 had replaced it"}
	for id := range 60 {
		c.Ops = append(c.Ops, history.Op{ID: id, Node: "n1", Return: 1, Request: history.Request{Kind: history.Get, Key: "x"}})
	}
	results := []checker.Result{{Checker: "linearizable", Verdict: checker.Fail, Why: c.Why, Counterexample: []checker.Counterexample{c}}}
	text := result(t, h, results, terminal.Style{})
	for _, want := range []string{"\n  op 2 ", "\n  op 49 ", "\n  op 50 ", "and 40 more"} {
		if !strings.Contains(text, want) {
			t.Errorf("no %q in\n%s", want, text)
		}
	}
}
