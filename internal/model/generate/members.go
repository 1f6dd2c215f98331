package generate

import (
	"math/rand/v2"
	"slices"

	"github.com/whitewater-kv/whitewater/history"
)

var raft, terms, crashes = []string{"raft"}, []string{"leader-terms"}, []string{"crashes"}

// memberMutations are wrong logs and states of members.
var memberMutations = []Mutation{
	{"two-leaders", "two members become leader of the same term", registerBase, []string{"leader-terms", "raft"},
		member(func(e *history.Evidence) { e.Leads = append(e.Leads, history.Lead{At: 1, Term: 2}) })},
	{"sends-two-votes", "a member sends votes to two candidates in one term", registerBase, terms,
		member(func(e *history.Evidence) {
			e.Sent.Votes = append(e.Sent.Votes, history.Vote{At: 1, Term: 2, For: "n9"})
		})},
	{"few-votes", "a member leads with less than a majority of votes", registerBase, terms,
		member(func(e *history.Evidence) { e.Sent.Leads = append(e.Sent.Leads, history.Lead{At: 1, Term: 7}) })},
	{"commits-alone", "a leader commits what no other member has", registerBase, terms,
		member(func(e *history.Evidence) { e.Sent.Weakest = &history.Commit{At: 1, Term: 2, Index: 3, Members: 1} })},
	{"term-goes-back", "a member is in a term, and then in an earlier one", registerBase, terms, func(h *history.History, rng *rand.Rand) bool {
		return some(rng, h.Statuses, func(s *history.Status) bool {
			later := *s
			later.Term--
			return set(&h.Statuses, append(h.Statuses, later))
		})
	}},
	{"panic", "a member panics", registerBase, crashes,
		member(func(e *history.Evidence) {
			e.Crashes = append(e.Crashes, history.LogLine{At: 1, Class: "panic", Line: "panic: boom", No: 1})
		})},
	{"ends-unasked", "a member's process exits on its own", registerBase, crashes,
		member(func(e *history.Evidence) { e.Exits = append(e.Exits, history.Exit{At: 1, Status: "exit status 2"}) })},
	{"hashes-differ", "a member has a hash mismatch at the same revision", registerBase, []string{"hashes"},
		member(func(e *history.Evidence) { e.Hash.Hash++ })},
	{"skips-compaction", "a member has applied a compaction, and isn't compacted", compactBase, []string{"hashes"}, func(h *history.History, rng *rand.Rand) bool {
		return some(rng, h.Evidence, func(e *history.Evidence) bool {
			if e.Hash == nil || e.WAL == nil || e.Hash.Compact <= 1 || e.Hash.Compact == e.Hash.Revision {
				return false
			}
			e.WAL.Commit++
			compaction := &history.Request{Kind: history.Compact, Revision: e.Hash.Compact}
			e.WAL.Entries = append(e.WAL.Entries, history.Entry{Index: e.WAL.Commit, Term: 2, Request: compaction})
			e.Hash.Compact--
			return set(&h.Statuses, append(h.Statuses, history.Status{Node: e.Node, At: h.Meta.LoadEnd, Up: true, Applied: e.WAL.Commit}))
		})
	}},
	{"entry-differs", "a member has a different entry at an index of the log", registerBase, raft,
		member(func(e *history.Evidence) { e.WAL.Entries[len(e.WAL.Entries)/2].Digest++ })},
	{"entry-missing-everywhere", "an acknowledged write is in no member's log", registerBase, raft, entryNowhere},
	{"committed-on-a-minority", "what was committed is missing from most members' logs", registerBase, raft, func(h *history.History, _ *rand.Rand) bool {
		if !logged(h) {
			return false
		}
		for i := range h.Evidence[1:] {
			w := h.Evidence[1+i].WAL
			w.Entries = w.Entries[:len(w.Entries)-2]
			w.Commit = uint64(len(w.Entries))
			w.States = []history.HardState{{Term: 2, Vote: 99, Commit: w.Commit}}
		}
		return true
	}},
	{"saved-term-goes-back", "a member saves an earlier term after a later one", registerBase, raft,
		member(func(e *history.Evidence) { save(e.WAL, 1, 99, e.WAL.Commit) })},
	{"saved-commit-goes-back", "a member saves a lower commit index after a higher one", registerBase, raft,
		member(func(e *history.Evidence) { save(e.WAL, 2, 99, 1) })},
	{"two-votes", "a member votes twice in one term", registerBase, raft, member(func(e *history.Evidence) { save(e.WAL, 2, 98, e.WAL.Commit) })},
	{"not-durable", "most members have an acknowledged write only in memory, and lose it in a power cut", registerBase, []string{"power-cuts"}, inMemory},
	{"failed-assertion", "an assertion in a member's own code fails", registerBase, []string{"assertions"}, member(func(e *history.Evidence) {
		e.Assertions = append(e.Assertions, history.Assertion{Kind: history.AssertUnreachable, Message: "lost commits", Failed: true, File: "raft.go", Line: 1})
	})},
}

// logged reports whether the members left logs that are long enough to be damaged.
func logged(h *history.History) bool {
	return len(h.Evidence) > 1 && len(h.Evidence[1].WAL.Entries) > 2
}

// member damages what a member left behind, but not the leader.
func member(damage func(*history.Evidence)) func(*history.History, *rand.Rand) bool {
	return func(h *history.History, rng *rand.Rand) bool {
		return logged(h) && some(rng, h.Evidence[1:], func(e *history.Evidence) bool {
			damage(e)
			return true
		})
	}
}

// save has a member save another hard state at the end.
func save(w *history.WAL, term, vote, commit uint64) {
	w.States = append(w.States, history.HardState{Term: term, Vote: vote, Commit: commit})
}

// writes reports whether an entry of the log is an operation's put.
func writes(e *history.Entry, op *history.Op) bool {
	return e.Request.Kind == history.Put && e.Request.Value == op.Request.Value
}

func entryNowhere(h *history.History, rng *rand.Rand) bool {
	return some(rng, h.Ops, func(op *history.Op) bool {
		found := false
		for _, e := range h.Evidence {
			for i := range e.WAL.Entries {
				if entry := &e.WAL.Entries[i]; is(op, history.Put) && writes(entry, op) {
					found = set(&entry.Request, &history.Request{Kind: history.Put, Key: "other", Value: "other"})
				}
			}
		}
		return found
	})
}

// inMemory gives all members disks, of which only the first has a write when it is acknowledged.
func inMemory(h *history.History, rng *rand.Rand) bool {
	if !logged(h) {
		return false
	}
	log := h.Evidence[0].WAL.Entries
	last := log[len(log)-1]
	return some(rng, h.Ops, func(op *history.Op) bool {
		at := slices.IndexFunc(log, func(e history.Entry) bool { return writes(&e, op) })
		if !is(op, history.Put) || at < 0 {
			return false
		}
		for i := range h.Evidence {
			d := &history.Disk{Moments: 1, Log: []history.SavedLog{{Index: last.Index, Term: last.Term}}}
			if i > 0 {
				d.Log = []history.SavedLog{{Index: log[at].Index - 1, Term: last.Term}, {At: op.Return + 1, Index: last.Index, Term: last.Term}}
				d.Starts = []history.DiskStart{{At: op.Return, Op: op.ID}}
			}
			h.Evidence[i].Disk = d
		}
		return true
	})
}
