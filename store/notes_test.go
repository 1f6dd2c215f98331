package store

import (
	"context"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
)

// recordLong records a history that is too long to be read whole: operations that overlap, with other records between some of them.
func recordLong(t *testing.T, unanswered bool) *Run {
	t.Helper()
	run, err := Create(t.TempDir(), "long", history.Meta{})
	if err != nil {
		t.Fatal(err)
	}
	value := strings.Repeat("x", 4000)
	op := func(id int) *history.Op {
		at := time.Duration(id) * time.Millisecond
		op := &history.Op{ID: id, Process: history.Process(id % 4), Node: "n1", Due: at, Call: at, Return: at + 2500*time.Microsecond,
			Request: history.Request{Kind: history.Put, Key: "k", Value: value}, Result: history.Result{Outcome: history.OK}}
		if id > 3900 {
			op.Stage = history.Final
		}
		return op
	}
	const ops = 4000
	records := []history.Record{{Watch: &history.Watch{Key: "k", Resumes: -1}}}
	for id := range ops + 2 {
		if id < ops {
			records = append(records, history.Record{Call: op(id)})
		}
		if id >= 2 && (!unanswered || id != 1000) {
			records = append(records, history.Record{Return: op(id - 2)})
		}
		if id%700 == 0 || id > 2000 && id < 2100 {
			records = append(records, history.Record{Response: &history.WatchResponse{At: op(id).Call}}, history.Record{Status: &history.Status{Node: "n1"}})
		}
		if id%300 == 0 || id == ops+1 {
			if err := run.Record(records); err != nil {
				t.Fatal(err)
			}
			records = nil
		}
	}
	if err := run.Finish(); err != nil {
		t.Fatal(err)
	}
	return run
}

func linesSize(t *testing.T, run *Run) int64 {
	t.Helper()
	f, size, err := run.openHistory()
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	return (&journalFile{size: size}).index(f)
}

// A run that was just recorded, or has an index, leaves out most lines when it makes its outline. The stream is the same as if it had read them.
func TestNotes(t *testing.T) {
	tier.Slow(t, "it records long histories")
	for _, unanswered := range []bool{false, true} {
		run := recordLong(t, unanswered)
		read := func(run *Run) (s *history.Stream, records []any) {
			s, err := run.Stream(t.Context())
			if err != nil || s.InMemory() {
				t.Fatalf("not read in pieces: %v", err)
			}
			finals, err := finalsOf(t.Context(), s)
			if err != nil || len(finals) != 99 {
				t.Fatalf("%d final operations: %v", len(finals), err)
			}
			var ops []*history.Op
			var responses []history.Delivery
			err = s.Read(t.Context(), func(p *history.Piece) error {
				ops, responses = append(ops, p.Ops...), append(responses, p.Responses...)
				return nil
			})
			if err != nil || len(ops) != 4000 || len(responses) != 105 {
				t.Fatalf("%d operations, %d responses: %v", len(ops), len(responses), err)
			}
			return s, []any{s.Ops, ops, responses, finals}
		}
		if run.notes.Cover(linesSize(t, run)) == unanswered {
			t.Errorf("a call has no return: %v; so the notes should be used: %v", unanswered, !unanswered)
		}
		got, gotRecords := read(run)
		run.notes = history.Notes{}
		if saved := run.savedNotes(); saved.Cover(linesSize(t, run)) == unanswered {
			t.Errorf("a call has no return: %v; so there should be an index: %v", unanswered, !unanswered)
		}
		if indexed, records := read(run); !reflect.DeepEqual(indexed.Outline, got.Outline) || !reflect.DeepEqual(records, gotRecords) {
			t.Error("the stream differs with the index")
		}
		index, _ := run.Read(indexFile)
		if err := run.Write(indexFile, append(index, make([]byte, 80)...)); err != nil {
			t.Fatal(err)
		}
		if saved := run.savedNotes(); saved.Size() > 0 {
			t.Error("a changed index is used")
		}
		want, wantRecords := read(run)
		if !reflect.DeepEqual(got.Outline, want.Outline) {
			t.Errorf("the outline is\n%+v, want\n%+v", got.Outline, want.Outline)
		}
		if !reflect.DeepEqual(gotRecords, wantRecords) {
			t.Error("the records differ")
		}
	}
}

// finalsOf collects the final reads of a stream.
func finalsOf(ctx context.Context, s *history.Stream) (finals []*history.Op, err error) {
	err = s.EachFinal(ctx, func(op *history.Op) { finals = append(finals, op) })
	return finals, err
}
