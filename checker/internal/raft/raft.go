package raft

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/broken"
	"github.com/whitewater-kv/whitewater/internal/findings/excuse"
)

// raft judges Raft's own safety properties (Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm", figure 3) by what
// the members wrote: their logs, their hard states, and their word that they led.
//
// It trusts that an Entry is what a reader of the log ends up with: entries that were overwritten are gone, and so is
// everything that came after them. What a member has purged behind a snapshot is taken as present and right.
//
// Logs that have the same entry at an index have to be equal before it (log matching). So a majority that has the last committed entry has
// all, and so does a leader.
type raft struct {
	*check.Findings
	cluster history.Cluster
	logs    []*raftLog
	writes
}

// judgeLogs judges the logs of one cluster, and returns the number of their entries.
func (r *raft) judgeLogs(w *check.Window) (entries int) {
	agains := r.agains()
	for i, l := range r.logs {
		entries += int(l.length)
		r.hardStates(l)
		r.termsInOrder(w, l)
		r.compare(w, l, r.logs[:i], agains)
	}
	r.onMajority(w)
	r.leaderCompleteness(w)
	r.acknowledged(w)
	for _, e := range r.History.Evidence {
		if e.WAL == nil && (r.History.Meta.Front == "" || slices.Contains(r.History.Meta.Nodes, e.Node)) {
			r.Note("%s: no log to check", e.Node)
		}
	}
	return entries
}

// hardStates: a member's term and commit index never go back, and it votes for one candidate in a term.
func (r *raft) hardStates(l *raftLog) {
	for i := 1; i < len(l.WAL.States); i++ {
		last, s := l.WAL.States[i-1], l.WAL.States[i]
		kind, why := "", ""
		switch {
		case s.Term < last.Term:
			kind, why = broken.TermWentBack, fmt.Sprintf("%s saved term %d after term %d", l.Node, s.Term, last.Term)
		case s.Commit < last.Commit:
			kind, why = broken.CommitWentBack, fmt.Sprintf("%s saved commit index %d after %d", l.Node, s.Commit, last.Commit)
		case s.Term == last.Term && last.Vote != 0 && s.Vote != last.Vote:
			kind, why = broken.VotedTwice, fmt.Sprintf("%s voted for %x and for %x in term %d", l.Node, last.Vote, s.Vote, s.Term)
		default:
			continue
		}
		r.Fail(verdict.OfMember(kind, l.Node, verdict.Forever), why, nil).Show(statesAround(l, i))
	}
}

// termsInOrder: an entry's term is never lower than that of the entry before it.
func (r *raft) termsInOrder(w *check.Window, l *raftLog) {
	if l.back == nil {
		return
	}
	a, b := l.back[0], l.back[1]
	why := fmt.Sprintf("%s has entry %d of term %d after entry %d of term %d", l.Node, b.Index, b.Term, a.Index, a.Term)
	r.Fail(verdict.OfMember(broken.TermWentBack, l.Node, verdict.Forever), why, r.askedFor(w, a, b)).Show(
		entriesAt(r.logs, a.Index), entriesAt(r.logs, b.Index))
}

// compare compares a log with those before it, and finds the operations that it carries out again.
func (r *raft) compare(w *check.Window, l *raftLog, others []*raftLog, agains map[logEntry][]again) {
	for i := range l.length {
		e := l.at(l.first + i)
		for _, other := range others {
			if x := other.at(e.index); x.exists() && !sameEntry(x, e) {
				r.differ(w, x, e)
			}
		}
		if len(agains) == 0 {
			continue
		}
		for _, twice := range agains[e] {
			op := w.OpAt(twice.place)
			why := fmt.Sprintf("op %d was sent once, but is in the log as entry %d and as entry %d", op.ID, twice.before.index, e.index)
			r.Fail(verdict.OfOps(broken.TwiceInLog, op.ID).Unless(w.Seen.Users, excuse.ProposedAgain), why, []history.Op{op}).Show(entriesAt(r.logs, twice.before.index), entriesAt(r.logs, e.index))
		}
	}
}

// differ judges different entries of two logs at an index. That is right only if one of them was never committed.
func (r *raft) differ(w *check.Window, x, y logEntry) {
	a, b, index := x.log, y.log, x.index
	kind, more := broken.LogMatching, ""
	switch {
	case index <= min(a.WAL.Commit, b.WAL.Commit):
		kind, more = broken.StateMachineSafety, ", and both had committed it"
	case sameEntry(a.at(index+1), b.at(index+1)):
		more = fmt.Sprintf(", though both have the same entry %d", index+1)
	case x.term != y.term:
		return
	}
	if r.Enough(verdict.Of(kind)) && len(r.Filed.Details) > verdict.Lines { // it is only counted, so its entries needn't be read
		r.Fail(verdict.Of(kind), "", nil)
		return
	}
	why := fmt.Sprintf("entry %d is %s on %s and %s on %s%s", index, entryText(x.whole()), a.Node, entryText(y.whole()), b.Node, more)
	r.Fail(verdict.Of(kind), why, r.askedFor(w, x.whole(), y.whole())).Show(entriesAt(r.logs, index))
}

func entryText(e *history.Entry) string {
	if e.Request != nil {
		return fmt.Sprintf("%s (term %d)", verdict.ClipText(e.Request.String(), 80), e.Term)
	}
	return fmt.Sprintf("%016x (term %d)", e.Digest, e.Term)
}

// lastCommitted is the last entry up to an index that any member knew to be committed.
func (r *raft) lastCommitted(upTo uint64) (last logEntry) {
	for i := range r.logs {
		if e := r.logs[i].committed(upTo); e.exists() && (!last.exists() || e.index > last.index) {
			last = e
		}
	}
	return last
}

func (r *raft) isCommitted(e logEntry) bool { return sameEntry(r.lastCommitted(e.index), e) }

// onMajority: committed entries are in the logs of a majority. Files are read one after another, while leases run out and
// other clients may write, so entries that were committed in that time are left out: only what a member said before the end of
// the final reads to have applied counts, if any said so.
func (r *raft) onMajority(w *check.Window) {
	said := uint64(0)
	for _, s := range r.History.Statuses {
		if end := r.History.Meta.FinalEnd; end == 0 || s.At <= end {
			said = max(said, s.Applied)
		}
	}
	said = cmp.Or(said, math.MaxUint64)
	members := len(r.History.Meta.Nodes)
	if r.History.Meta.Front == "" { // otherwise, some of the evidence is about proxies
		members = max(members, len(r.History.Evidence))
	}
	gone := r.notAddedAgain()
	members -= len(gone)
	last, without := r.lastCommitted(said), []history.NodeID(nil)
	for i := range r.logs {
		if last.exists() && !r.logs[i].has(last) && !gone[r.logs[i].Node] {
			without = append(without, r.logs[i].Node)
		}
	}
	if last.exists() && members-len(without) <= members/2 {
		r.Fail(verdict.Of(broken.NotOnMajority), fmt.Sprintf("entry %d, %s, was committed but is missing on %s, %d of %d members", last.index, entryText(last.whole()),
			verdict.NodeList(without), len(without), members), r.askedFor(w, last.whole())).Show(entriesAt(r.logs, last.index))
	}
}

// notAddedAgain returns the members that a fault has removed from the cluster, and has failed to add again.
func (r *raft) notAddedAgain() map[history.NodeID]bool {
	gone := map[history.NodeID]bool{}
	for _, f := range r.History.Faults {
		for i := 0; i < len(f.Nodes) && f.Does(history.Removes) && f.HealFailed(); i++ {
			gone[f.Nodes[i]] = true
		}
	}
	return gone
}

// leaderCompleteness: what was committed in a term is in the log of every leader of a later term.
func (r *raft) leaderCompleteness(w *check.Window) {
	for _, l := range r.logs {
		for _, lead := range l.Leads {
			upTo := uint64(0) // the highest commit index that a member saved in an earlier term
			for _, other := range r.logs {
				for _, s := range other.WAL.States {
					if s.Term < lead.Term {
						upTo = max(upTo, s.Commit)
					}
				}
			}
			if last := r.lastCommitted(upTo); last.exists() && !l.has(last) {
				e := last.whole()
				r.Fail(verdict.OfMember(broken.LeaderCompleteness, l.Node, lead.At), fmt.Sprintf("%s led term %d without entry %d, %s, committed in an earlier term", l.Node, lead.Term, e.Index, entryText(e)),
					r.askedFor(w, e)).Show(entriesAt(r.logs, e.Index), termOf(r.History, lead.Term))
			}
		}
	}
}
