package summary_test

import (
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/symptom"
	"github.com/whitewater-kv/whitewater/internal/machine/valuetrace"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// factsOf returns those about a read that n3 answers at 5 s, and that misses a write which n1 has acknowledged at 2 s.
func factsOf(t *testing.T, trace *valuetrace.Trace) string {
	t.Helper()
	h := &history.History{Meta: history.Meta{Nodes: []history.NodeID{"n1", "n2", "n3"}}}
	for id, line := range []string{"p1 n1 [1s 2s] put x 59f3.1.2 -> ok", "p2 n2 [4s 5s] get x -> ok"} {
		op, err := history.ParseOp(line)
		if err != nil {
			t.Fatal(err)
		}
		op.ID, op.Result.By = id, []history.NodeID{"", "n3"}[id] // the client of the read has followed a redirect
		h.Ops = append(h.Ops, op)
	}
	c := checker.Counterexample{Name: "x", Kind: "stale", Ops: h.Ops, Finding: verdict.OfOps("stale", 1, 0).About("x")}
	results := []checker.Result{{Checker: "linearizable", Verdict: checker.Fail, Counterexample: []checker.Counterexample{c}}}
	s := summary.Summarise(h, results, summary.Options{Values: func() *valuetrace.Trace { return trace }})
	return strings.Join(s.FactsAbout(&s.Symptoms[0]), "\n")
}

func TestFactsAboutAMissedValue(t *testing.T) {
	const early, late = 1500 * time.Millisecond, 3 * time.Second
	readable, hidden := valuetrace.Medium{Observed: true, Readable: true}, valuetrace.Medium{Observed: true}
	type sightings = map[history.NodeID]*valuetrace.Sighting
	traceOf := func(messages, files valuetrace.Medium, seen sightings) *valuetrace.Trace {
		return &valuetrace.Trace{Messages: messages, Files: files, Values: map[string]sightings{"59f3.1.2": seen}}
	}
	cut, full := traceOf(readable, readable, sightings{"n3": {Written: early, Synced: late}}), traceOf(readable, readable, sightings{})
	cut.PowerLosses = []valuetrace.PowerLoss{
		{At: 500 * time.Millisecond, Node: "n1", Files: "log"}, // before the write
		{At: 3500 * time.Millisecond, Node: "n3", Files: "vote.json"},
		{At: time.Minute, Node: "n2", Files: "log"}, // after the read
	}
	full.Until = late
	for _, c := range []struct {
		trace *valuetrace.Trace
		want  []string
	}{
		{nil, nil},
		{traceOf(readable, readable, sightings{"n1": {Written: early, Synced: early}, "n2": {Received: early, Written: late, Synced: late}}), []string{
			"When op 0 was acknowledged: n1 had synced its value; n2 had received its value, but not written it; n3 hadn't received its value.",
			"Op 1 was answered by n3, where that value was never seen.",
		}},
		{traceOf(readable, valuetrace.Medium{}, sightings{"n3": {Received: time.Minute}}), []string{
			"When op 0 was acknowledged: n1 had received its value; n2 hadn't received its value; n3 hadn't received its value.",
			"Op 1 was answered by n3, where that value was only seen later, at 60.000 s.",
			"Writes and syncs are only observed in runs with a disk fault or a power loss.",
		}},
		{cut, []string{
			"When op 0 was acknowledged: n1 had received its value, but not written it; n2 hadn't received its value; n3 had written its value, but not synced it.",
			"Op 1 was answered by n3, which had synced that value at 3.000 s.",
			"At 3.500 s, a power loss dropped unsynced changes of vote.json on n3.",
		}},
		{traceOf(hidden, hidden, sightings{}), []string{
			"The store's encoding hides values in its messages; they may be compressed or encrypted.",
			"The store's encoding hides values in its files; they may be compressed or encrypted.",
		}},
		{full, []string{"The run had too many values or too much traffic to trace this value."}},
	} {
		if got, want := factsOf(t, c.trace), strings.Join(c.want, "\n"); got != want {
			t.Errorf("got\n%s\nwant\n%s", got, want)
		}
	}
}

// Without an introduction, the facts would name operations that the proof doesn't have.
func TestFactsOfAnotherCounterexampleAreIntroduced(t *testing.T) {
	s := summary.Summary{Counterexamples: []summary.Counterexample{
		{Counterexample: checker.Counterexample{Name: "x"}},
		{Counterexample: checker.Counterexample{Name: "y"}, Facts: []string{"Op 4 was answered by n3."}},
	}}
	seen := symptom.Symptom{Sightings: []symptom.Sighting{{Name: "x", Why: "op 2 missed a deletion"}, {Name: "y", Why: "op 4 missed op 3"}}}
	got := strings.Join(s.FactsAbout(&seen), " ")
	if want := "In another counterexample, op 4 missed op 3. Op 4 was answered by n3."; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
