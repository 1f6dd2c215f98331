package raft

import (
	"fmt"
	"time"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// termOf shows who led in a term, and who voted for whom.
func termOf(h *history.History, term uint64) func() verdict.Table {
	return check.LazyTable(fmt.Sprintf("leaders and votes of term %d", term), []string{"member", "what it did", "time"}, func(t *verdict.Table) {
		for _, l := range leadsOf(h) {
			if l.Term == term {
				t.Add(true, string(l.node), "became leader", h.When(l.At))
			}
		}
		for _, e := range h.Evidence {
			if e.Sent == nil {
				continue
			}
			for _, v := range e.Sent.Votes {
				if v.Term != term {
					continue
				}
				what := fmt.Sprintf("voted for %s", v.For)
				if removed(e.Sent, v.At) {
					what += ", after it was removed"
				}
				t.Add(false, string(e.Node), what, h.When(v.At))
			}
		}
	})
}

// statusesOf shows what a member said of itself around a moment.
func statusesOf(h *history.History, node history.NodeID, at time.Duration) func() verdict.Table {
	return check.LazyTable("what "+string(node)+" said of itself", []string{"time", "state", "term", "leader"}, func(t *verdict.Table) {
		for _, s := range h.Statuses {
			if s.Node == node {
				t.Add(s.At == at, h.When(s.At), s.State, fmt.Sprint(s.Term), string(s.NamedLeader()))
			}
		}
	})
}

// entriesAt shows what the members' logs have at an index.
func entriesAt(logs []*raftLog, index uint64) func() verdict.Table {
	return check.LazyTable(fmt.Sprintf("entry %d in the members' logs", index), []string{"member", "committed up to", "entry"}, func(t *verdict.Table) {
		for _, l := range logs {
			text := "none"
			if e := l.at(index); e.exists() {
				text = verdict.Text(entryText(e.whole()))
			} else if index < l.first {
				text = "removed, because a snapshot includes it"
			}
			t.Add(false, string(l.Node), fmt.Sprint(l.WAL.Commit), text)
		}
	})
}

// statesAround shows the hard states that a member saved around one of them.
func statesAround(l *raftLog, at int) func() verdict.Table {
	return check.LazyTable("the hard states in the log of "+string(l.Node), []string{"term", "vote for", "commit index"}, func(t *verdict.Table) {
		for i, s := range l.WAL.States {
			t.Add(i == at, fmt.Sprint(s.Term), fmt.Sprintf("%x", s.Vote), fmt.Sprint(s.Commit))
		}
	})
}
