package checker

import (
	"fmt"
	"time"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// The tables of a violation show what its operations don't: what members recorded, and what watches delivered (watch_evidence.go).

// table returns a function that makes a table, because one is only needed for the few counterexamples that are kept.
func table(title string, columns []string, fill func(t *Table)) func() Table {
	return func() Table {
		t := Table{Title: title, Columns: columns}
		fill(&t)
		return t.Near()
	}
}

// eachCommitted calls each for every committed entry of the members' logs, once.
func eachCommitted(h *history.History, each func(history.Entry)) {
	seen := map[uint64]bool{}
	for _, e := range h.Evidence {
		if e.WAL == nil {
			continue
		}
		for _, entry := range e.WAL.Entries {
			if entry.Index <= e.WAL.Commit && !seen[entry.Index] {
				seen[entry.Index] = true
				each(entry)
			}
		}
	}
}

// termOf shows who led in a term, and who voted for whom.
func termOf(h *history.History, term uint64) func() Table {
	return table(fmt.Sprintf("leaders and votes of term %d", term), []string{"member", "what it did", "time"}, func(t *Table) {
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
func statusesOf(h *history.History, node history.NodeID, at time.Duration) func() Table {
	return table("what "+string(node)+" said of itself", []string{"time", "state", "term", "leader"}, func(t *Table) {
		for _, s := range h.Statuses {
			if s.Node == node {
				t.Add(s.At == at, h.When(s.At), s.State, fmt.Sprint(s.Term), string(s.Leader))
			}
		}
	})
}

// entriesAt shows what the members' logs have at an index.
func entriesAt(logs []*raftLog, index uint64) func() Table {
	return table(fmt.Sprintf("entry %d in the members' logs", index), []string{"member", "committed up to", "entry"}, func(t *Table) {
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
func statesAround(l *raftLog, at int) func() Table {
	return table("the hard states in the log of "+string(l.Node), []string{"term", "vote for", "commit index"}, func(t *Table) {
		for i, s := range l.WAL.States {
			t.Add(i == at, fmt.Sprint(s.Term), fmt.Sprintf("%x", s.Vote), fmt.Sprint(s.Commit))
		}
	})
}

// lines shows the last lines that a program wrote.
func lines(title string, written []string) func() Table {
	return table(title, []string{"line"}, func(t *Table) {
		for _, line := range written[max(0, len(written)-verdict.TableRows):] {
			t.Add(false, verdict.Text(line))
		}
	})
}
