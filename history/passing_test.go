package history

import (
	"bytes"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// longLog is a member's evidence with so many entries.
func longLog(entries int) Evidence {
	e := Evidence{Node: "n1", Notes: []string{"first"}, Sent: &Sent{Messages: 7}, Earlier: []Era{{Until: 5}},
		WAL: &WAL{First: 1, Commit: 3, Term: 2, States: []HardState{{Term: 2, Commit: 3}}}}
	for i := range uint64(entries) {
		e.WAL.Entries = append(e.WAL.Entries, Entry{Index: i + 1, Term: 2, Digest: i, Request: &Request{Kind: Put, Key: "x", Value: fmt.Sprint(i)}})
	}
	return e
}

// partsOf returns the records of the evidence, with two entries in each.
func partsOf(e Evidence) (records []Record) {
	log, entries := *e.WAL, e.WAL.Entries
	e.WAL, log.Entries = &log, nil
	_ = InParts(e, uint64(len(entries)), slices.Chunk(entries, 2), func() []string { return []string{"last"} }, func(r Record) error {
		records = append(records, r)
		return nil
	})
	return records
}

func throughLines(t *testing.T, records []Record) *History {
	t.Helper()
	var lines []byte
	for _, r := range records {
		lines = AppendRecord(lines, r)
	}
	h, err := ReadJSONL(bytes.NewReader(lines))
	if err != nil {
		t.Fatal(err)
	}
	return h
}

// A log in parts is read as the whole one. If any part is missing, there is no log.
func TestLogInParts(t *testing.T) {
	for entries, parts := range map[int]int{0: 1, 2: 1, 5: 5} {
		want, records := longLog(entries), partsOf(longLog(entries))
		want.Notes = append(want.Notes, "last")
		if got := throughLines(t, records).Evidence; len(records) != parts || !reflect.DeepEqual(got, []Evidence{want}) {
			t.Errorf("%d entries in %d records: %+v", entries, len(records), got)
		}
		if got := joined(records); !reflect.DeepEqual(got, []Evidence{want}) {
			t.Errorf("%d entries, in a recorder: %+v", entries, got)
		}
		for n := 1; n < parts; n++ {
			if e := throughLines(t, records[:n]).Evidence[0]; e.WAL != nil || !strings.Contains(e.Notes[1], "only a part") {
				t.Errorf("%d of %d records: %+v", n, parts, e)
			}
		}
	}
}

// A long list of hard states keeps each change of term or vote and each step back, with its neighbors, and the last state.
func TestFewHardStates(t *testing.T) {
	var all, few WAL
	for i := range uint64(20_000) {
		s := HardState{Term: 1 + i/8000, Commit: i}
		if i == 5000 {
			s.Commit = 7
		}
		all.States = append(all.States, s)
		few.AddState(s)
	}
	read := throughLines(t, []Record{{Evidence: &Evidence{WAL: &all}}}).Evidence[0].WAL
	if len(few.States) > allStates+8*nearStates || !slices.Equal(read.States, few.States) || few.States[len(few.States)-1].Commit != 19_999 {
		t.Errorf("%d states are kept, and %d are read", len(few.States), len(read.States))
	}
	for _, i := range []int{5000, 8000, 16_000} {
		at := slices.Index(few.States[allStates:], all.States[i]) + allStates
		if !slices.Equal(few.States[at-nearStates:at+nearStates], all.States[i-nearStates:i+nearStates]) {
			t.Errorf("states around %d are missing", i)
		}
	}
}

// A passing recorder's journal is the history that another recorder keeps, also for what is open at the end. It keeps none of it.
func TestPassingRecorder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		keeping, passing := NewRecorder(Meta{}), NewPassingRecorder(Meta{})
		var journal []Record
		for _, r := range []*Recorder{keeping, passing} {
			l := r.Log()
			for range 10 {
				l.Invoke(r.Process(), "n1", Load, -1, Request{Kind: Put, Key: "x", Value: strings.Repeat("v", sharedBytes)})
				w := r.OpenWatch(Watch{Resumes: -1})
				w.Append(WatchResponse{Created: true})
				r.AddStatus(Status{Node: "n1"})
				journal = append(journal, passing.Drain()...)
				l.Complete(Result{})
				w.Close(0, "broken")
			}
			l.Invoke(r.Process(), "n1", Load, -1, Request{Key: "x"})
			r.OpenWatch(Watch{Resumes: -1})
			r.AddEvidence(longLog(1))
		}
		time.Sleep(time.Second)
		passing.End()
		got, want := throughLines(t, append(journal, passing.Drain()...)), keeping.History()
		if !reflect.DeepEqual(got, want) {
			t.Errorf("got\n%v\nwant\n%v", got, want)
		}
		left := passing.History()
		if n := len(left.Ops) + len(left.Watches) + len(left.Statuses) + len(left.Evidence) + len(passing.owners) + len(passing.values.known); n > 0 {
			t.Errorf("%d things are kept", n)
		}
	})
}

// What comes faster than it is drained asks for a Drain, and waits for it.
func TestFullRecorder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := NewPassingRecorder(Meta{})
		go func() {
			w := r.OpenWatch(Watch{})
			for range 8 {
				w.Append(WatchResponse{Events: []Event{{KV: KV{Value: strings.Repeat("v", undrainedBytes/2)}}}})
				r.AwaitRoom(t.Context())
			}
		}()
		for range 4 {
			<-r.Full()
			synctest.Wait()
			if got := slices.DeleteFunc(r.Drain(), func(r Record) bool { return r.Response == nil }); len(got) != 2 {
				t.Errorf("%d responses at once", len(got))
			}
		}
	})
}

// An operation that is in flight during a Drain keeps its memory, and a later one inherits nothing from a recycled one.
func TestRecycle(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		journalOf := func(recycles bool) (lines []byte) {
			r := NewPassingRecorder(Meta{})
			quick, slow := r.Log(), r.Log()
			drain := func() {
				records := r.Drain()
				for _, record := range records {
					lines = AppendRecord(lines, record)
				}
				if recycles {
					r.Recycle(records)
				}
			}
			for range 10 {
				slow.Invoke(r.Process(), "n1", Final, -1, Request{Kind: Get, Key: "y"})
				quick.Invoke(r.Process(), "n2", Load, -1, Request{Kind: Put, Key: "x", Value: "1"})
				quick.Complete(Result{Outcome: Fail, Error: "refused"})
				drain()
				slow.Complete(Result{Outcome: OK, KVs: []KV{{Key: "y", Value: "2"}}})
				drain()
			}
			if len(r.owners) > 2 {
				t.Errorf("%d processes of two logs are kept", len(r.owners))
			}
			return lines
		}
		if got, want := journalOf(true), journalOf(false); string(got) != string(want) {
			t.Errorf("got\n%s\nwant\n%s", got, want)
		}
	})
}

// BenchmarkPassingRecorder is the work for one read of a benchmark, up to its line.
func BenchmarkPassingRecorder(b *testing.B) {
	r := NewPassingRecorder(Meta{})
	l, process := r.Log(), r.Process()
	result := Result{Outcome: OK, KVs: []KV{{Key: "b/000001", Value: strings.Repeat("v", 256)}}}
	var line []byte
	b.ReportAllocs()
	for b.Loop() {
		l.Invoke(process, "n1", Load, -1, Request{Kind: Get, Key: "b/000001"})
		l.Complete(result)
		if len(r.Full()) == 0 {
			continue
		}
		<-r.Full()
		records := r.Drain()
		for _, record := range records {
			if record.Return != nil {
				line = AppendRecord(line[:0], record)
			}
		}
		r.Recycle(records)
	}
}
