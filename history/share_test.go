package history

import (
	"bytes"
	"fmt"
	"strings"
	"testing"
	"unsafe"
)

// A large value is kept once, whoever tells it, while a run is recorded and when it is read back; and what a store gave to
// others as well is not changed.
func TestLargeValuesAreKeptOnce(t *testing.T) {
	big := func() string { return strings.Repeat("0123456789abcdef", sharedBytes/16) } // each time another copy
	prev := KV{Key: "x", Value: big(), Mod: 2, Create: 2, Version: 1}
	events := []Event{{KV: KV{Key: "x", Value: big(), Mod: 3, Create: 2, Version: 2}, Prev: &prev}}
	answer := []KV{{Key: "x", Value: big(), Mod: 2, Create: 2, Version: 1}}
	before := [3]*byte{unsafe.StringData(events[0].KV.Value), unsafe.StringData(prev.Value), unsafe.StringData(answer[0].Value)}

	r := NewRecorder(Meta{})
	l := r.Log()
	l.Invoke(r.Process(), "n1", Load, -1, Request{Kind: Put, Key: "x", Value: big()})
	l.Complete(Result{Outcome: OK, Prev: answer})
	l.Invoke(0, "n1", Load, -1, Request{Kind: Txn, Then: []Request{{Kind: Get, Key: "x"}}})
	l.Complete(Result{Outcome: OK, Succeeded: true, Responses: []Result{{KVs: answer}}})
	w := r.OpenWatch(Watch{Node: "n1", Resumes: -1})
	w.Append(WatchResponse{Events: events})
	r.AddEvidence(Evidence{Node: "n1", WAL: &WAL{Entries: []Entry{{Index: 1, Request: &Request{Kind: Put, Key: "x", Value: big()}}}}})
	if after := [3]*byte{unsafe.StringData(events[0].KV.Value), unsafe.StringData(prev.Value), unsafe.StringData(answer[0].Value)}; after != before {
		t.Error("what others may hold was changed")
	}
	one(t, "recorded", r.History())

	var j Journal
	var text []byte
	for _, record := range r.Drain() {
		text = AppendRecord(text, record)
	}
	d := NewDecoder(strings.NewReader(string(text)))
	for {
		record, err := d.Next()
		if err != nil {
			break
		}
		j.Add(record)
	}
	one(t, "read back", j.End())
}

func one(t *testing.T, what string, h *History) {
	t.Helper()
	copies := map[*byte]int{}
	add := func(s string) { copies[unsafe.StringData(s)]++ }
	add(h.Ops[0].Request.Value)
	add(h.Ops[0].Result.Prev[0].Value)
	add(h.Ops[1].Result.Responses[0].KVs[0].Value)
	add(h.Watches[0].Responses[0].Events[0].KV.Value)
	add(h.Watches[0].Responses[0].Events[0].Prev.Value)
	add(h.Evidence[0].WAL.Entries[0].Request.Value)
	if len(copies) != 1 {
		t.Errorf("%s: %d copies of one value", what, len(copies))
	}
}

// Watches that are sent the same events share them, and members' logs the requests in the same entries; others don't.
func TestSameEventsAndRequestsAreShared(t *testing.T) {
	var v values
	response := func(value string) *WatchResponse {
		r := &WatchResponse{Events: []Event{{KV: KV{Key: "x", Value: value, Mod: 7}, Prev: &KV{Key: "x", Value: "old"}}}}
		v.response(r)
		return r
	}
	first, same, other := response("a"), response("a"), response("b")
	if &first.Events[0] != &same.Events[0] || &first.Events[0] == &other.Events[0] || other.Events[0].KV.Value != "b" {
		t.Errorf("events: %v, %v, %v", first, same, other)
	}
	log := func(digest uint64) *Request {
		w := &WAL{Entries: []Entry{{Index: 4, Term: 2}, {Index: 5, Term: 2, Digest: digest, Request: &Request{Value: fmt.Sprint(digest)}}}}
		v.evidence(&Evidence{WAL: w})
		return w.Entries[1].Request
	}
	if a, b, c := log(1), log(1), log(2); a != b || a == c || c.Value != "2" {
		t.Errorf("requests: %v, %v, %v", a, b, c)
	}
}

// Copies that a history doesn't show take memory, too: those in the lists of recent events, and in the slabs of a parser.
func TestNoHiddenCopiesOfLargeValues(t *testing.T) {
	text := bytes.Repeat([]byte{'x'}, largeBytes)
	var v values
	first := string(text)
	v.share(&first)
	v.response(&WatchResponse{Events: []Event{{KV: KV{Value: string(text), Mod: 7}, Prev: &KV{Value: string(text)}}}})
	for _, kept := range []string{v.recent[7][0].KV.Value, v.recent[7][0].Prev.Value} {
		if unsafe.StringData(kept) != unsafe.StringData(first) {
			t.Error("a recent event has a copy of its own")
		}
	}
	var a arena
	first, second := a.string(text), a.string(text)
	text[0] = 'y'
	if unsafe.StringData(first) != unsafe.StringData(second) || a.string(text) == first {
		t.Error("an arena must return one string for equal texts, and only for those")
	}
}
