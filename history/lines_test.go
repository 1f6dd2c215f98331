package history

import (
	"bytes"
	"errors"
	"reflect"
	"strconv"
	"testing"
	"testing/synctest"

	"github.com/whitewater-kv/whitewater/internal/dev/tier"
)

// Calls whose returns follow are left out, wherever the journal ends, and the history is the same.
func TestReadSettled(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, drains := busy(t, 3)
		var journal []byte
		for _, records := range drains {
			for _, r := range records {
				journal = AppendRecord(journal, r)
			}
		}
		left := 0
		for end := 0; end <= len(journal); end += 997 {
			part := journal[:end]
			var all, settled Journal
			calls := 0
			if _, err := ReadLines(bytes.NewReader(part), func(r Record) error { all.Add(r); return nil }); err != nil {
				t.Fatal(err)
			}
			if _, err := ReadSettled(bytes.NewReader(part), func(r Record) error {
				if r.Call != nil {
					calls++
				}
				settled.Add(r)
				return nil
			}); err != nil {
				t.Fatal(err)
			}
			if calls != len(all.open) {
				t.Errorf("%d bytes: %d calls were read, want the %d without a return", end, calls, len(all.open))
			}
			left += calls
			if a, b := lines(all.End()), lines(settled.End()); !bytes.Equal(a, b) {
				t.Fatalf("%d bytes:\n%s\nwithout settled calls:\n%s", end, a, b)
			}
		}
		if left == 0 {
			t.Error("no operation was open anywhere")
		}
	})
}

// A member's long log is read in parts, and nothing of it is lost or read twice. A Journal gets it whole.
func TestLongLog(t *testing.T) {
	tier.Slow(t, "it writes and reads logs of 20,000 entries")
	h := &History{}
	for _, node := range []NodeID{"n1", "n2"} {
		wal := &WAL{First: 1, Commit: 20_000, Term: 2, States: []HardState{{Term: 2, Commit: 20_000}}}
		for n := range uint64(20_000) {
			value := strconv.Itoa(int(n)) + `},{"index":` // as between two entries
			wal.Entries = append(wal.Entries, Entry{Index: n + 1, Term: 2, Digest: n, Request: &Request{Kind: Put, Key: "x", Value: value}})
		}
		h.Evidence = append(h.Evidence, Evidence{Node: node, WAL: wal, Notes: []string{"after the log"}})
	}
	stored := lines(h)
	for name, read := range map[string]func(*Journal) (bool, error){
		"in parts": func(j *Journal) (bool, error) {
			return ReadLines(bytes.NewReader(stored), func(r Record) error {
				if e := r.Evidence; e != nil && len(e.WAL.Entries) > 10_000 {
					t.Errorf("%s: %d entries at once", e.Node, len(e.WAL.Entries))
				}
				if r.Log != nil && r.Log.WAL.Commit != 20_000 {
					t.Errorf("a part of the log says commit %d", r.Log.WAL.Commit)
				}
				j.Add(r)
				return nil
			})
		},
		"whole": func(j *Journal) (bool, error) {
			return ReadSettled(bytes.NewReader(stored), func(r Record) error {
				if r.Log != nil {
					t.Error("a log came in parts")
				}
				j.Add(r)
				return nil
			})
		},
	} {
		var j Journal
		if torn, err := read(&j); err != nil || torn || !reflect.DeepEqual(h, j.End()) {
			t.Errorf("%s: read back differently: torn %v, %v", name, torn, err)
		}
	}
	wrong := bytes.LastIndex(stored, []byte(`"digest":19999`)) + len(`"digest":`)
	stored[wrong] = 'x'
	column := wrong - bytes.LastIndexByte(stored[:wrong], '\n')
	_, err := ReadLines(bytes.NewReader(stored), func(Record) error { return nil })
	if at := (*parseError)(nil); !errors.As(err, &at) || at.Line != 3 || at.Column < column || at.Column > column+5 {
		t.Errorf("%v, want line 3, column %d", err, column)
	}
}

// The logs from before a restore stand in the same line as the last one, and aren't mistaken for it.
func TestLongLogsAroundRestore(t *testing.T) {
	long := &WAL{First: 1, Commit: 20_000, Term: 2, States: []HardState{{Term: 2, Commit: 20_000}}}
	for n := range uint64(20_000) {
		long.Entries = append(long.Entries, Entry{Index: n + 1, Term: 2, Digest: n})
	}
	for name, last := range map[string]*WAL{"a long last log": long, "no last log": nil} {
		h := &History{Evidence: []Evidence{{Node: "n1", WAL: last, Sent: &Sent{Messages: 7}, Earlier: []Era{{Until: 5, WAL: long}}}}}
		var j Journal
		torn, err := ReadLines(bytes.NewReader(lines(h)), func(r Record) error { j.Add(r); return nil })
		if err != nil || torn || !reflect.DeepEqual(h, j.End()) {
			t.Errorf("%s: read back differently: torn %v, %v", name, torn, err)
		}
	}
}
