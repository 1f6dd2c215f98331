package store

import (
	"bufio"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/history"
)

// next is what a tail has to say, as lines returns it.
func next(t *testing.T, tail *Tail) string {
	t.Helper()
	var records []history.Record
	if _, err := tail.Next(func(r history.Record) { records = append(records, r) }); err != nil {
		t.Fatal(err)
	}
	return lines(records)
}

// lines returns records as lines of the journal, without the calls, which a tail may leave out.
func lines(records []history.Record) string {
	var b []byte
	for _, r := range records {
		if r.Call == nil {
			b = history.AppendRecord(b, r)
		}
	}
	return string(b)
}

// A tail sees each record once, soon after it was written, and a second tail all of them again.
func TestTail(t *testing.T) {
	r := create(t, t.TempDir(), "2026-11-22T06:15:00Z")
	tail := r.Tail()
	if got := next(t, tail); strings.Count(got, "\n") != 1 || !strings.Contains(got, r.ID()) {
		t.Fatalf("the beginning: %s", got)
	}
	if got := next(t, tail); got != "" {
		t.Fatalf("nothing was written, and it says %s", got)
	}
	parts, _ := told(t)
	all := ""
	for _, part := range parts {
		if err := r.Record(part); err != nil {
			t.Fatal(err)
		}
		got := next(t, tail)
		part = slices.DeleteFunc(part, func(r history.Record) bool { return r.Response != nil || r.Evidence != nil || r.Log != nil })
		if got != lines(part) {
			t.Errorf("got\n%s\nwant\n%s", got, lines(part))
		}
		all += got
	}
	if got := next(t, r.Tail()); !strings.HasSuffix(got, all) {
		t.Errorf("from the beginning:\n%s", got)
	}
}

// A frame of which a part has been written waits for the rest, wherever it was cut; a history that does not exist yet
// is an empty one.
func TestTailTorn(t *testing.T) {
	r := create(t, t.TempDir(), "2026-11-22T06:15:00Z")
	parts, _ := told(t)
	for _, part := range parts {
		if err := r.Record(part); err != nil {
			t.Fatal(err)
		}
	}
	data, err := os.ReadFile(r.File(HistoryFile))
	if err != nil {
		t.Fatal(err)
	}
	want := next(t, r.Tail())
	path := filepath.Join(t.TempDir(), HistoryFile)
	tail, got := &Tail{path: path}, ""
	for cut := range data {
		got += next(t, tail)
		if err := os.WriteFile(path, data[:cut], 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.WriteFile(path, data, 0o644); err != nil {
		t.Fatal(err)
	}
	if got += next(t, tail); got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

// Lines that are longer than the buffer are kept or left out as a whole.
func TestWithoutBulk(t *testing.T) {
	const bulk = `{"type":"evidence",`
	kept := strings.Repeat("x", 32) + bulk + "\n"
	text := bulk + strings.Repeat("y", 100) + "\n" + kept + `{"type":"response","watch":1}` + "\nlast"
	got, err := io.ReadAll(&withoutBulk{lines: bufio.NewReaderSize(strings.NewReader(text), 32)})
	if err != nil || string(got) != kept+"last" {
		t.Errorf("%q, %v", got, err)
	}
}

// Damage is told, not passed over.
func TestTailDamaged(t *testing.T) {
	path := filepath.Join(t.TempDir(), HistoryFile)
	if err := os.WriteFile(path, []byte("this is no frame, and never was one"), 0o644); err != nil {
		t.Fatal(err)
	}
	tail := &Tail{path: path}
	for range 2 {
		if more, err := tail.Next(func(history.Record) {}); err == nil || !strings.Contains(err.Error(), "from byte 0") {
			t.Errorf("%v, %v", more, err)
		}
	}
}
