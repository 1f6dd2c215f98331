package hunt

import (
	"slices"
	"testing"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
)

func TestExitCodeFollowsTheCoverageRecord(t *testing.T) {
	hashes := func(runs int) []history.Coverage {
		return []history.Coverage{{Check: "hashes", Needed: runs, Gap: "no hashes"}}
	}
	for name, c := range map[string]struct {
		edit func(*Hunt)
		want int
	}{
		"complete":           {func(*Hunt) {}, reports.ExitPass},
		"none passed":        {func(h *Hunt) { h.state.Passed = 0 }, reports.ExitUnknown},
		"allowed":            {func(h *Hunt) { h.state.Passed, h.opts.AllowUnknown = 0, true }, reports.ExitPass},
		"some undecided":     {func(h *Hunt) { h.state.Undecided["x"] = Undecided{Runs: 4} }, reports.ExitPass},
		"half undecided":     {func(h *Hunt) { h.state.Undecided["x"] = Undecided{Runs: 5} }, reports.ExitUnknown},
		"half idle":          {func(h *Hunt) { h.state.Undecided["x"] = Undecided{Runs: 5, Idle: true} }, reports.ExitPass},
		"internal error":     {func(h *Hunt) { h.state.Undecided["x"] = Undecided{Exit: reports.ExitInternal} }, reports.ExitInternal},
		"occasional gap":     {func(h *Hunt) { h.state.RunCoverage = hashes(2) }, reports.ExitPass},
		"systematic gap":     {func(h *Hunt) { h.state.RunCoverage = hashes(3) }, reports.ExitUnknown},
		"nothing compared":   {func(h *Hunt) { h.state.Programs.WithBase = 0 }, reports.ExitUnknown},
		"unconfirmed change": {func(h *Hunt) { h.state.Programs.Open = 1 }, reports.ExitUnknown},
		"changed answer":     {func(h *Hunt) { h.state.Programs.Changed = []*changedAnswer{{}} }, reports.ExitChanged},
	} {
		h := &Hunt{state: &State{Runs: 10, Passed: 4, Undecided: map[string]Undecided{}}}
		h.opts.Space = &Space{Base: scenarios.Default()}
		h.opts.SameAnswers, h.state.Programs.WithBase = true, 1
		c.edit(h)
		got := h.exit()
		if got != c.want || h.word(got) != reports.Word(c.want) || h.failed() != (c.want == reports.ExitChanged) {
			t.Errorf("%s: got %d (%s), want %d; failed: %t", name, got, h.word(got), c.want, h.failed())
		}
	}
}

func TestSuspiciousUndecidedRunsAreWorthALook(t *testing.T) {
	s := &State{Runs: 100, WithFault: counts{"kill": 5, "pause": 90}, Undecided: map[string]Undecided{
		"durable":  {Runs: 9, Reason: "durable: unread", Faults: []string{"pause"}},
		"recovery": {Runs: 4, Reason: "slow", Faults: []string{"kill", "pause"}, Run: "r7"},
		"hashes":   {Runs: 2, Reason: "missing", Faults: []string{"kill"}},
	}}
	want := [][]string{
		{"worth a look", "recovery in 4 runs, all with the fault kill, such as r7: slow"},
		{"no verdict", "durable in 9 runs: unread"},
		{"no verdict", "recovery in 4 runs, all with the fault kill, such as r7: slow"},
		{"no verdict", "hashes in 2 runs: missing"},
	}
	if got := append(s.suspicious().rows(), s.withoutVerdict().rows()...); !slices.EqualFunc(got, want, slices.Equal) {
		t.Errorf("got %q, want %q", got, want)
	}
}
