package summary_test

import (
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/example"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// A run that claims nothing says nothing of claims.
func TestReasonOfPass(t *testing.T) {
	h := example.Run(example.Options{Seed: 1, Length: 30 * time.Second})
	if s := summary.Summarise(h, example.Passed(h), summary.Options{}); s.Reason != "6 checks passed" {
		t.Errorf("%s", s.Reason)
	}
	claim, err := claims.Parse("read.p99 < 25ms")
	if err != nil {
		t.Fatal(err)
	}
	if s := summary.Summarise(h, example.Passed(h)[:1], summary.Options{Claims: []claims.Claim{claim}}); s.Reason != "1 check passed, 1 claim met" {
		t.Errorf("%s", s.Reason)
	}
}

// A claim that is missed is the result, even if another one is open.
func TestReasonOfClaims(t *testing.T) {
	h := example.Run(example.Options{Seed: 1, Length: 30 * time.Second})
	var all []claims.Claim
	for _, expr := range []string{"read.p99.99 < 1h", "read.p99 < 1us", "write.p99 < 25ms"} {
		claim, err := claims.Parse(expr)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, claim)
	}
	s := summary.Summarise(h, example.Passed(h), summary.Options{Claims: all})
	if s.Exit != summary.ExitClaim || !strings.HasPrefix(s.Reason, "read.p99 < 1us, measured 1.9") {
		t.Errorf("exit %d: %s", s.Exit, s.Reason)
	}
}

// A load that the store could not take is a warning beside every verdict.
func TestBacklog(t *testing.T) {
	h := example.Run(example.Options{Seed: 1, Length: 10 * time.Second})
	if s := summary.Summarise(h, example.Passed(h), summary.Options{}); len(s.Warnings) != 0 {
		t.Errorf("%q", s.Warnings)
	}
	for range 10 {
		h.Meta.Unsent = append(h.Meta.Unsent, 600)
	}
	s := summary.Summarise(h, example.Passed(h), summary.Options{})
	want := "the store did not keep up: its throughput was 399/s of the planned 1,000/s, and 6,000 operations were never sent"
	if len(s.Warnings) != 1 || s.Warnings[0] != want || s.Document().Fidelity.Unsent != 6000 {
		t.Errorf("%q, %+v", s.Warnings, s.Document().Fidelity)
	}

	// Operations of the warm-up that end in the measured part can make up for those that were never sent.
	const rate = 400
	h.Meta.Unsent = nil
	for range 10 {
		h.Meta.Unsent = append(h.Meta.Unsent, 20)
	}
	late := h.Ops[:0:0]
	for i := range rate {
		op := h.Ops[len(h.Ops)-1]
		op.Stage = history.Warmup
		op.Due, op.Call, op.Return = h.Meta.LoadStart-time.Second, h.Meta.LoadStart, h.Meta.LoadStart+time.Duration(i+1)*time.Millisecond
		late = append(late, op)
	}
	h.Ops = append(late, h.Ops...)
	s = summary.Summarise(h, example.Passed(h), summary.Options{})
	want = "the store did not keep up with the planned 420/s: 200 operations were never sent"
	if len(s.Warnings) != 1 || s.Warnings[0] != want {
		t.Errorf("%q", s.Warnings)
	}
}

// Each failed check shows its first counterexample before any shows a second, and the operation that a sentence is
// about is known.
func TestForemost(t *testing.T) {
	example := func(names ...string) (all []checker.Counterexample) {
		for _, name := range names {
			all = append(all, checker.Counterexample{Name: name, Finding: verdict.OfOps("stale", 12, 7), Why: "key x: op 12 saw 3, but op 7 wrote 4"})
		}
		return all
	}
	drawn := example("a", "b", "c")
	drawn[2].Files = map[string][]byte{"cycle.svg": []byte("<svg/>")}
	s := summary.Summarise(&history.History{}, []checker.Result{{Checker: "linearizable", Counterexample: drawn},
		{Checker: "watch", Counterexample: example("d")}, {Checker: "raft", Counterexample: example("e", "f")}}, summary.Options{})
	for most, want := range map[int]string{0: "", 2: "cd", 4: "cdea", 9: "cdeafb"} {
		got := ""
		for _, c := range s.Foremost(most) {
			got += c.Name
		}
		if got != want {
			t.Errorf("%d foremost: %s, want %s", most, got, want)
		}
	}
	c := s.Counterexamples[0]
	if !c.Accused(history.Op{ID: 12}) || c.Accused(history.Op{ID: 7}) || (summary.Counterexample{}).Accused(history.Op{}) {
		t.Error("the wrong operation is accused")
	}
}
