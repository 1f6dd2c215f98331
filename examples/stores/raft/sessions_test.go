package main

import (
	"encoding/json"
	"testing"

	"go.etcd.io/raft/v3/raftpb"
)

// An append is retried after a snapshot, and another one in the next term. Each bug applies one of them twice.
func TestSessions(t *testing.T) {
	for bug, want := range map[string]string{"": "a b", "snapshot-forgets-sessions": "a a b", "failover-forgets-sessions": "a b b"} {
		s := &store{config: config{bug: bug}, changed: make(chan struct{})}
		send := func(element string, sequence int64, term uint64) {
			s.doOnce(command{Key: "list", Value: element, Append: true, Session: session{1, sequence}}, term, false)
		}
		send("a", 1, 1)
		data, _ := json.Marshal(s.data.changes)
		data, _ = s.appendSessions(data)
		if err := s.restoreWithSessions(&raftpb.Snapshot{Data: data}); err != nil {
			t.Fatal(err)
		}
		send("a", 1, 1)
		send("b", 2, 1)
		send("b", 2, 2)
		send("a", 1, 2) // a late copy
		if got := s.data.get("list").Last.Value; got != want {
			t.Errorf("bug %q: got %q, want %q", bug, got, want)
		}
	}
}
