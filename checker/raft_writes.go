package checker

import (
	"fmt"
	"hash/maphash"
	"math"
	"slices"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// putters say which operations ask for a put, by their places in the history. The keys are hashes, which take a third of the memory
// and time; that two of a history's puts share one of 64 bits is less likely than a fault of the machine.
type putters map[uint64]putter

type putter struct {
	first int32
	more  bool // other operations ask for the same
}

var putSeed = maphash.MakeSeed()

// puttersOf finds who asks for each put of the history.
func puttersOf(lim Limits, h *history.History) putters {
	return verdict.Share(lim, "putters", func() (putters, bool) {
		by := putters{}
		for i := range h.Ops {
			verdict.EachPut(&h.Ops[i].Request, func(p verdict.Pair) {
				at := maphash.Comparable(putSeed, p)
				if w, known := by[at]; !known {
					by[at] = putter{first: int32(i)}
				} else if !w.more && int(w.first) != i {
					by[at] = putter{w.first, true}
				}
			})
		}
		return by, true
	})
}

// of returns who asks for a put.
func (by putters) of(p verdict.Pair) (w putter, ok bool) {
	w, ok = by[maphash.Comparable(putSeed, p)]
	return w, ok
}

// only returns the operation that asks for a put, if no other does. Empty values are too common to tell operations apart.
func (by putters) only(p verdict.Pair) (op int, ok bool) {
	w, ok := by.of(p)
	return int(w.first), ok && !w.more && p.Value != ""
}

// writersOf are the operations whose own values the entry writes.
func (by putters) writersOf(e history.Entry) (ops []int) {
	if e.Request == nil {
		return nil
	}
	verdict.EachPut(e.Request, func(p verdict.Pair) {
		if i, ok := by.only(p); ok && !slices.Contains(ops, i) {
			ops = append(ops, i)
		}
	})
	return ops
}

// acknowledged looks for acknowledged writes that are in no log. Only values that one operation alone wrote can be told apart. A member that
// was killed may not have saved that it had committed its last entries, so an entry counts even if no member knew that.
func (r *raft) acknowledged() {
	last := r.lastCommitted(math.MaxUint64)
	if last == nil || len(r.putters) == 0 {
		return
	}
	if !slices.ContainsFunc(r.logged, func(e *history.Entry) bool { return e != nil }) {
		r.note("no entry of the log could be matched with a client's write")
		return
	}
	from := r.judgedFrom(last)
	for i, e := range r.logged {
		if e != nil || !r.cluster.Has(&r.h.Ops[i]) {
			continue
		}
		if rev, wrote := r.wrote(i); wrote && rev >= from {
			r.fail("acknowledged-not-in-log", fmt.Sprintf("op %d was acknowledged at revision %d and is in no member's log", r.h.Ops[i].ID, rev), r.h.Ops[i:i+1])
		}
	}
}

// wrote reports whether an operation was acknowledged to have written a value of its own, and at which revision.
func (r *raft) wrote(i int) (rev int64, wrote bool) {
	op := &r.h.Ops[i]
	if op.Result.Outcome == history.OK {
		verdict.EachDone(&op.Request, &op.Result, func(p verdict.Pair) {
			by, only := r.putters.only(p)
			wrote = wrote || only && by == i
		})
	}
	return op.Result.Header.Revision, wrote
}

// judgedFrom is the revision from which every write has to be in the logs: 0 if one has all entries up to the last committed one, or that of
// the first write in the log that goes back furthest.
func (r *raft) judgedFrom(last *history.Entry) int64 {
	first, from := last.Index, int64(math.MaxInt64)
	for i := range r.logs {
		if l := &r.logs[i]; sameEntry(l.at(last.Index), last) {
			first = min(first, l.first)
		}
	}
	if first <= 1 {
		return 0
	}
	for i, e := range r.logged {
		if e != nil && e.Index >= first {
			if rev, wrote := r.wrote(i); wrote && rev > 0 {
				from = min(from, rev)
			}
		}
	}
	r.note("the logs begin behind a snapshot, at entry %d: writes before revision %d are not looked for", first, from)
	return from
}
