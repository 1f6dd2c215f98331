package checker

import (
	"context"
	"fmt"
	"math"
	"slices"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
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
	*findings
	cluster history.Cluster
	putters putters
	logs    []raftLog
	logged  []*history.Entry // by operation: an entry that only this operation can have asked for
}

func checkRaft(ctx context.Context, h *history.History, lim Limits) Result {
	f := newFindings(h)
	if lim.NoEvidence {
		return f.done(0, "", "the members' files are not used")
	}
	var entries, logs, leads int
	var unread []history.Cluster
	by, logged := puttersOf(lim, h), make([]*history.Entry, len(h.Ops))
	f.eachCluster(func(c history.Cluster) {
		if why := verdict.Stopped(ctx); why != "" {
			f.doubt("%s", why)
			return
		}
		clear(logged)
		r := &raft{findings: f, cluster: c, putters: by, logs: raftLogs(c.History), logged: logged}
		leads += len(r.oneLeaderPerTerm("election-safety"))
		logs += len(r.logs)
		judged := r.judgeLogs()
		if entries += judged; judged == 0 {
			unread = append(unread, c)
		}
	})
	if entries > 0 {
		for _, c := range unread {
			f.doubt("no member's log was read; %s", whichCluster(c))
		}
	}
	pass := fmt.Sprintf("%d entries in %s, %s: one leader per term, logs match, nothing committed is missing", entries, verdict.Count(logs, "log"),
		verdict.Count(leads, "election"))
	return f.done(entries, pass, "no member's log was read")
}

// judgeLogs judges the logs of one cluster, and returns the number of their entries.
func (r *raft) judgeLogs() (entries int) {
	for i := range r.logs {
		entries += len(r.logs[i].entries)
		r.hardStates(&r.logs[i])
		r.termsInOrder(&r.logs[i])
		r.compare(i)
	}
	r.onMajority()
	r.leaderCompleteness()
	r.acknowledged()
	for _, e := range r.h.Evidence {
		if e.WAL == nil && (r.h.Meta.Front == "" || slices.Contains(r.h.Meta.Nodes, e.Node)) {
			r.note("%s: no log to judge", e.Node)
		}
	}
	return entries
}

// raftLog is one member's log.
type raftLog struct {
	*history.Evidence
	first   uint64          // the index of the first entry; a snapshot includes those before it
	entries []history.Entry // by index, without holes
}

// raftLogs are the members' logs that can be judged. A snapshot from the leader replaces what was before it, and leaves a gap in the indexes.
func raftLogs(h *history.History) (logs []raftLog) {
	for i := range h.Evidence {
		e := &h.Evidence[i]
		if e.WAL == nil {
			continue
		}
		l := raftLog{e, e.WAL.First, e.WAL.Entries}
		for i := len(l.entries) - 1; i > 0; i-- {
			if l.entries[i].Index != l.entries[i-1].Index+1 {
				l.entries = l.entries[i:]
				break
			}
		}
		if len(l.entries) > 0 {
			l.first = l.entries[0].Index
		}
		logs = append(logs, l)
	}
	return logs
}

// at is the entry of an index; nil if the log doesn't have it, or no longer.
func (l *raftLog) at(index uint64) *history.Entry {
	if index < l.first || index-l.first >= uint64(len(l.entries)) {
		return nil
	}
	return &l.entries[index-l.first]
}

// committed is the last entry up to an index that the member knew to be committed; nil if the log has none.
func (l *raftLog) committed(upTo uint64) *history.Entry {
	return l.at(min(upTo, l.WAL.Commit, l.first+uint64(len(l.entries))-1))
}

// has reports whether the log has an entry, or had it before a snapshot.
func (l *raftLog) has(e *history.Entry) bool {
	return e.Index < l.first || sameEntry(l.at(e.Index), e)
}

func sameEntry(a, b *history.Entry) bool {
	return a != nil && b != nil && a.Index == b.Index && a.Term == b.Term && a.Digest == b.Digest
}

// hardStates: a member's term and commit index never go back, and it votes for one candidate in a term.
func (r *raft) hardStates(l *raftLog) {
	for i := 1; i < len(l.WAL.States); i++ {
		last, s := l.WAL.States[i-1], l.WAL.States[i]
		kind, why := "", ""
		switch {
		case s.Term < last.Term:
			kind, why = "term-went-back", fmt.Sprintf("%s saved term %d after term %d", l.Node, s.Term, last.Term)
		case s.Commit < last.Commit:
			kind, why = "commit-went-back", fmt.Sprintf("%s saved commit index %d after %d", l.Node, s.Commit, last.Commit)
		case s.Term == last.Term && last.Vote != 0 && s.Vote != last.Vote:
			kind, why = "voted-twice", fmt.Sprintf("%s voted for %x and for %x in term %d", l.Node, last.Vote, s.Vote, s.Term)
		default:
			continue
		}
		r.fail(kind, why, nil).Show(statesAround(l, i))
	}
}

// termsInOrder: an entry's term is never lower than that of the entry before it.
func (r *raft) termsInOrder(l *raftLog) {
	all := l.WAL.Entries // also those before a snapshot from the leader
	for i := 1; i < len(all); i++ {
		if a, b := &all[i-1], &all[i]; b.Index == a.Index+1 && b.Term < a.Term {
			why := fmt.Sprintf("%s has entry %d of term %d after entry %d of term %d", l.Node, b.Index, b.Term, a.Index, a.Term)
			r.fail("term-went-back", why, r.askedFor(a, b)).Show(entriesAt(r.logs, a.Index), entriesAt(r.logs, b.Index))
			return
		}
	}
}

// compare compares a log with those before it, and finds the operations that its entries carry out.
func (r *raft) compare(log int) {
	l := &r.logs[log]
	for i := range l.entries {
		e, known := &l.entries[i], false
		for j := range r.logs[:log] {
			if other := r.logs[j].at(e.Index); sameEntry(e, other) {
				known = true
			} else if other != nil {
				r.differ(&r.logs[j], l, e.Index)
			}
		}
		if known {
			continue
		}
		for _, op := range r.putters.writersOf(*e) {
			before := r.logged[op]
			if r.logged[op] = e; before != nil && r.isCommitted(before) && r.isCommitted(e) {
				r.fail("twice-in-log", fmt.Sprintf("op %d was asked for once and is in the log as entry %d and as entry %d", r.h.Ops[op].ID, before.Index, e.Index),
					r.h.Ops[op:op+1]).Show(entriesAt(r.logs, before.Index), entriesAt(r.logs, e.Index))
			}
		}
	}
}

// differ judges two logs that have different entries at an index. That is right only if one of them was never committed.
func (r *raft) differ(a, b *raftLog, index uint64) {
	x, y := a.at(index), b.at(index)
	kind, more := "log-matching", ""
	switch {
	case index <= min(a.WAL.Commit, b.WAL.Commit):
		kind, more = "state-machine-safety", ", and both had committed it"
	case sameEntry(a.at(index+1), b.at(index+1)):
		more = fmt.Sprintf(", though both have the same entry %d", index+1)
	case x.Term != y.Term:
		return
	}
	r.fail(kind, fmt.Sprintf("entry %d is %s on %s and %s on %s%s", index, entryText(x), a.Node, entryText(y), b.Node, more), r.askedFor(x, y)).
		Show(entriesAt(r.logs, index))
}

func entryText(e *history.Entry) string {
	if e.Request != nil {
		return fmt.Sprintf("%s (term %d)", verdict.ClipText(e.Request.String(), 80), e.Term)
	}
	return fmt.Sprintf("%016x (term %d)", e.Digest, e.Term)
}

// lastCommitted is the last entry up to an index that any member knew to be committed.
func (r *raft) lastCommitted(upTo uint64) (last *history.Entry) {
	for i := range r.logs {
		if e := r.logs[i].committed(upTo); e != nil && (last == nil || e.Index > last.Index) {
			last = e
		}
	}
	return last
}

func (r *raft) isCommitted(e *history.Entry) bool { return sameEntry(r.lastCommitted(e.Index), e) }

// onMajority: committed entries are in the logs of a majority. Files are read one after another, while leases run out and
// other clients may write, so entries that were committed in that time are left out: only what a member said before the end of
// the final reads to have applied counts, if any said so.
func (r *raft) onMajority() {
	said := uint64(0)
	for _, s := range r.h.Statuses {
		if end := r.h.Meta.FinalEnd; end == 0 || s.At <= end {
			said = max(said, s.Applied)
		}
	}
	if said == 0 {
		said = math.MaxUint64
	}
	members := len(r.h.Meta.Nodes)
	if r.h.Meta.Front == "" { // otherwise, some of the evidence is about proxies
		members = max(members, len(r.h.Evidence))
	}
	last, without := r.lastCommitted(said), []history.NodeID(nil)
	for i := range r.logs {
		if last != nil && !r.logs[i].has(last) {
			without = append(without, r.logs[i].Node)
		}
	}
	if last != nil && members-len(without) <= members/2 {
		r.fail("not-on-majority", fmt.Sprintf("entry %d, %s, was committed but is missing on %s, %d of %d members", last.Index, entryText(last),
			verdict.NodeList(without), len(without), members), r.askedFor(last)).Show(entriesAt(r.logs, last.Index))
	}
}

// leaderCompleteness: what was committed in a term is in the log of every leader of a later term.
func (r *raft) leaderCompleteness() {
	for i := range r.logs {
		l := &r.logs[i]
		for _, lead := range l.Leads {
			upTo := uint64(0) // the highest commit index that a member saved in an earlier term
			for _, other := range r.logs {
				for _, s := range other.WAL.States {
					if s.Term < lead.Term {
						upTo = max(upTo, s.Commit)
					}
				}
			}
			if e := r.lastCommitted(upTo); e != nil && !l.has(e) {
				r.fail("leader-completeness", fmt.Sprintf("%s led term %d without entry %d, %s, committed in an earlier term", l.Node, lead.Term, e.Index, entryText(e)),
					r.askedFor(e)).Show(entriesAt(r.logs, e.Index), termOf(r.h, lead.Term))
			}
		}
	}
}

// askedFor are the operations that alone asked for what entries write.
func (r *raft) askedFor(entries ...*history.Entry) (ops []history.Op) {
	for _, e := range entries {
		for _, i := range r.putters.writersOf(*e) {
			ops = append(ops, r.h.Ops[i])
		}
	}
	return slices.CompactFunc(ops, func(a, b history.Op) bool { return a.ID == b.ID })
}
