package main

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/scenarios"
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

// Writes get no replies while all members take a snapshot and restart, which also changes the leader. Their retries expose either bug.
func TestRetries(t *testing.T) {
	t.Parallel()
	tier.Slow(t, "it builds the store for simulations")
	for _, bug := range []string{"none", "snapshot-forgets-sessions", "failover-forgets-sessions"} {
		summary := whitewater.Test(t, whitewater.Config{Target: "sessions.yaml", Simulate: 1, Change: func(s *scenarios.Scenario) {
			gentle(s, 6*time.Second,
				scenarios.Step{T: time.Second, For: 4 * time.Second, Do: "clients", Target: "all", Shape: "replies"},
				scenarios.Step{T: 1500 * time.Millisecond, For: 100 * time.Millisecond, Do: "defrag", Target: "all"},
				scenarios.Step{T: 2 * time.Second, For: 200 * time.Millisecond, Do: "kill", Target: "all"})
			s.Load.Workloads, s.Load.Mix, s.Target.Args = []string{"list-append"}, nil, map[string]string{"bug": bug}
			// A client can't connect during the fault, so there are few enough for each to have sent a request before it.
			s.Load.Rate, s.Load.Clients.N, s.Load.Timeout = 60, 7, 2500*time.Millisecond
			if bug != "none" {
				s.Expect = scenarios.Violation
			}
		}})
		tested := func(c history.Coverage) bool { return c.Name == history.ExactlyOnce && !c.Short() }
		if !slices.ContainsFunc(summary.Coverage(), tested) {
			t.Errorf("bug %s: no write was retried", bug)
		}
		if found := summary.Symptoms; len(found) > 0 && !strings.HasPrefix(found[0].Title, "Retried write applied twice") {
			t.Errorf("bug %s was reported as %q", bug, found[0].Title)
		}
	}
}
