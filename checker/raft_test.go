package checker

import (
	"context"
	"fmt"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/internal/keys"
	"github.com/whitewater-kv/whitewater/checker/internal/raft"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

func TestRaft(t *testing.T) { runCases(t, "raft", checkRaft) }

func TestHashes(t *testing.T) { runCases(t, "hashes", checkHashes) }

var (
	checkRaft         = check.Alone(raft.Logs)
	checkHashes       = check.Alone(raft.Hashes)
	checkLeaderTerms  = check.Alone(raft.LeaderTerms)
	checkTransactions = check.Alone(keys.Transactions)
)

// longLogs is a history of puts whose three members have the entries from an index on.
func longLogs(puts, first int) *history.History {
	h := &history.History{Meta: history.Meta{Nodes: []history.NodeID{"n1", "n2", "n3"}}}
	var entries []history.Entry
	for i := range puts {
		at := time.Duration(i+1) * time.Millisecond
		put := history.Request{Kind: history.Put, Key: "x", Value: fmt.Sprint("v", i)}
		h.Ops = append(h.Ops, history.Op{ID: i, Node: "n1", Request: put, Due: at, Call: at, Return: at + 1,
			Result: history.Result{Outcome: history.OK, Header: history.Header{Revision: int64(i + 2)}}})
		entries = append(entries, history.Entry{Index: uint64(i + 1), Term: uint64(1 + i/700), Digest: uint64(i), Request: &put})
	}
	for _, node := range h.Meta.Nodes {
		log := &history.WAL{First: uint64(first), Commit: uint64(puts), Entries: slices.Clone(entries[first-1:])}
		h.Evidence = append(h.Evidence, history.Evidence{Node: node, WAL: log})
	}
	return h
}

// Findings in long logs show the same entries and operations, whether the history is in memory or is read again.
func TestLongLogs(t *testing.T) {
	const first = 600
	all := func(h *history.History, index int, change func(*history.Entry)) {
		for _, e := range h.Evidence {
			change(&e.WAL.Entries[index-first])
		}
	}
	for want, change := range map[string]func(*history.History){
		"4203 entries in 3 logs": func(*history.History) {},
		"entry 1500 is put x v1499 (term 3) on n1 and put x v7 (term 3) on n3": func(h *history.History) {
			h.Evidence[2].WAL.Entries[1500-first] = history.Entry{Index: 1500, Term: 3, Digest: 7, Request: &h.Ops[7].Request}
		},
		"op 699 was acknowledged at revision 701 and is in no member's log": func(h *history.History) {
			all(h, 700, func(e *history.Entry) { e.Request = nil })
		},
		"op 800 was sent once, but is in the log as entry 801 and as entry 1900": func(h *history.History) {
			all(h, 1900, func(e *history.Entry) { e.Request = &h.Ops[800].Request })
		},
		"4203 entries in 3 logs, 0 elections": func(h *history.History) { // an old write of the same value doesn't move the beginning
			h.Ops[3].Request = h.Ops[900].Request
		},
	} {
		h := longLogs(2000, first)
		change(h)
		whole := Judge(t.Context(), h, []string{"raft"}, Limits{})[0]
		pieces, err := JudgeFrom(t.Context(), h.Pieces(100), []string{"raft"}, Limits{}, nil)
		if err != nil {
			t.Fatal(err)
		}
		whole.Took, pieces[0].Took = 0, 0
		if !strings.Contains(whole.Why, want) || !reflect.DeepEqual(whole, pieces[0]) {
			t.Errorf("want %q\nwhole: %v\npieces: %v", want, said(whole), said(pieces[0]))
		}
	}
}

// weighed is a check that reports how much memory its first step keeps.
type weighed struct {
	check.Follower
	kept func(bytes uint64)
}

func (c weighed) Step(ctx context.Context, w *check.Window) {
	runtime.GC()
	before := verdict.HeapBytes()
	c.Follower.Step(ctx, w)
	runtime.GC()
	c.kept(verdict.HeapBytes() - before)
}

// BenchmarkRaftMemory reports what the check keeps of three logs.
func BenchmarkRaftMemory(b *testing.B) {
	const entries = 200_000
	h := longLogs(entries, 1)
	judge := check.Alone(func(w *check.Window) check.Follower {
		return weighed{raft.Logs(w), func(bytes uint64) { b.ReportMetric(float64(bytes)/entries, "B/entry") }}
	})
	for b.Loop() {
		judge(b.Context(), h, Limits{})
	}
}
