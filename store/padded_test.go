package store

import (
	"fmt"
	"reflect"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/text/padding"
)

// A stream restores padding in its parsers: in the fast path, in the general one, and for an operation that never returned.
func TestStreamRestoresPadding(t *testing.T) {
	const valueBytes = 40_000
	run, err := Create(t.TempDir(), "padded", history.Meta{})
	if err != nil {
		t.Fatal(err)
	}
	var records []history.Record
	for id := range shortHistory/valueBytes + 10 {
		at := time.Duration(id) * time.Millisecond
		key, value := fmt.Sprint("k", id%2), padding.Value(fmt.Append(nil, "v", id/8), valueBytes)
		op := &history.Op{ID: id, Process: history.Process(id), Node: "n1", Due: at, Call: at, Return: at + 1,
			Request: history.Request{Kind: history.Put, Key: key, Value: value}, Result: history.Result{Outcome: history.OK}}
		record := history.Record{Return: op}
		switch id % 5 {
		case 0:
			op.Result.Outcome = history.Unknown
		case 1:
			record = history.Record{Call: op}
		case 2, 3:
			op.Request, op.Result.KVs = history.Request{Key: key}, []history.KV{{Key: key, Value: value}}
		}
		records = append(records, record)
	}
	if err := run.Record(records); err != nil {
		t.Fatal(err)
	}
	if err := run.Finish(); err != nil {
		t.Fatal(err)
	}
	want, err := run.History()
	if err != nil {
		t.Fatal(err)
	}
	s, err := run.Stream(t.Context())
	if err != nil || s.InMemory() {
		t.Fatalf("the history isn't read in pieces: %v", err)
	}
	var got []history.Op
	if err := s.EachOp(t.Context(), func(op *history.Op) { got = append(got, *op) }); err != nil {
		t.Fatal(err)
	}
	whole, err := s.Whole(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if !reflect.DeepEqual(got, want.Ops) || !reflect.DeepEqual(whole.Ops, want.Ops) {
		t.Error("the stream's operations differ from those of the history")
	}
}
