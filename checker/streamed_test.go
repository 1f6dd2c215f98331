package checker

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/model/generate"
)

// journalOf returns a stream that reads some records as JSON lines, followed by an unfinished line if torn isn't empty.
func journalOf(t *testing.T, records []history.Record, torn string) *history.Stream {
	t.Helper()
	lines := append(linesOf(records), torn...)
	open := func(offset int64) (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(lines[offset:])), nil }
	s, err := history.OpenStream(t.Context(), open, func(err error) error { return err })
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func linesOf(records []history.Record) (lines []byte) {
	for _, r := range records {
		lines = history.AppendRecord(lines, r)
	}
	return lines
}

// judgeJournal returns the results of "linearizable" and "revisions" for a history that is read from its journal.
func judgeJournal(t *testing.T, h *history.History) []Result {
	t.Helper()
	results, err := JudgeFrom(t.Context(), journalOf(t, h.Records(), ""), []string{"linearizable", "revisions"}, Limits{}, nil)
	if err != nil {
		t.Fatal(err)
	}
	return results
}

// A journal gets the verdicts of its history, with the operations that prove them.
func TestJudgeJournal(t *testing.T) {
	const writes = "p1 n1 [1ms 2ms] put x 1 -> ok rev=2\np1 n1 [3ms 4ms] put x 2 -> ok rev=3\n"
	for read, want := range map[string]string{
		"2 mod=3 rev=3": "linearizable pass 0; revisions pass 0; ",
		"1 mod=2 rev=2": "linearizable fail 3; revisions fail 2; ",
	} {
		got := ""
		for _, r := range judgeJournal(t, parse(t, writes+"p2 n2 [5ms 6ms] get x -> "+read)) {
			ops := 0
			for _, c := range r.Counterexample {
				ops += len(c.Ops)
			}
			got += fmt.Sprintf("%s %s %d; ", r.Checker, r.Verdict, ops)
		}
		if got != want {
			t.Errorf("a read of %s: %s, want %s", read, got, want)
		}
	}
}

// A journal that can't be read gets no verdict, and neither does one whose reading is canceled.
func TestJournalThatIsNotRead(t *testing.T) {
	h := generate.History(rand.New(rand.NewPCG(1, 26)), generate.Options{Ops: 300, Clients: 3, Keys: 2, Nodes: 3})
	lines := linesOf(h.Records())
	var broken error
	open := func(offset int64) (io.ReadCloser, error) {
		return io.NopCloser(bytes.NewReader(lines[offset:])), broken
	}
	s, err := history.OpenStream(t.Context(), open, func(err error) error { return err })
	if err != nil {
		t.Fatal(err)
	}
	ended, cancel := context.WithCancelCause(t.Context())
	enough := errors.New("it was enough")
	cancel(enough)
	if results, err := JudgeFrom(ended, s, []string{"linearizable"}, Limits{}, nil); !errors.Is(err, enough) {
		t.Errorf("canceled: %+v, %v", results, err)
	}
	broken = errors.New("the disk is gone")
	if results, err := JudgeFrom(t.Context(), s, []string{"linearizable"}, Limits{}, nil); !errors.Is(err, broken) {
		t.Errorf("unreadable: %+v, %v", results, err)
	}
}

// A journal's records may come in any order, and its last line may be torn.
func TestJournalInReverse(t *testing.T) {
	h := generate.History(rand.New(rand.NewPCG(1, 26)), generate.Options{Ops: 300, Clients: 3, Keys: 2, Nodes: 3})
	var records []history.Record
	for _, op := range slices.Backward(h.Ops) {
		op.Call, op.Return = op.Call*1000, op.Return*1000
		records = append(records, history.Record{Return: &op})
	}
	s := journalOf(t, records, `{"t":`)
	results, err := JudgeFrom(t.Context(), s, []string{"linearizable"}, Limits{}, nil)
	if err != nil || results[0].Verdict != Pass || !s.Outline.Meta.Interrupted || s.Ops != len(h.Ops) {
		t.Fatalf("%d operations: %+v, %v", s.Ops, results, err)
	}
	if results[0].Took <= 0 || results[0].Took > time.Hour {
		t.Errorf("it took %v", results[0].Took)
	}
}
