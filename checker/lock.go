package checker

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/checker/linearizable/certificate"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// checkLock judges mutual exclusion as etcd promises it: by revisions. Every contender has a key under the lock's name,
// the lock belongs to the key that was created first, and a grant says at which revision it was so. At that revision the
// holder's key exists and no older contender's does.
//
// A store without revisions shows only when its clients got their answers: there, a lock that two clients hold at one time
// was granted twice.
//
// What etcd does not promise is that a client which was held up still has the lock: its lease may have ended. Holders
// that overlap in time are counted, as what fencing is for, and are no violation.
func checkLock(_ context.Context, h *history.History, lim Limits) Result {
	f := newFindings(h)
	f.setAsideKnown("lock", lim)
	var grants []int
	for i := range h.Ops {
		if op := &h.Ops[i]; op.Request.Kind == history.Lock && op.Result.Outcome == history.OK {
			grants = append(grants, i)
		}
	}
	if len(grants) == 0 {
		return f.done(0, "", "no lock was taken")
	}
	x := newContests(lim, h)
	for _, i := range grants {
		f.grant(x, &h.Ops[i])
	}
	f.keptWaiting(x, "lock", history.Lock)
	bare := f.overlaps(grants)
	pass := "each to the oldest contender, whose key existed"
	if bare {
		pass = "no two clients held a lock at one time"
	}
	return f.done(len(grants), fmt.Sprintf("%s: %s", verdict.Count(len(grants), "grant"), pass), "")
}

// grant judges that a lock was given to a key which existed, and no older one did.
func (f *findings) grant(x *contests, op *history.Op) {
	name, rev := op.Request.Key+"/", op.Result.Header.Revision
	if rev == 0 || len(x.of(name)) == 0 {
		return
	}
	mine, there := x.at(op.Result.Key, rev)
	switch other, found := x.olderContender(name, mine, rev); {
	case there && found:
		f.fail("two-holders", fmt.Sprintf("op %d: %s was granted at revision %d to %s, while an older contender was there: %s", op.ID, op.Request.Key, rev, mine, other), x.with(other, op))
	case !there && mine.deleted > 0 && x.c.watchedUntil(mine.deleted) >= rev:
		f.fail("granted-without-key", fmt.Sprintf("op %d: %s was granted at revision %d to a key that was gone: %s", op.ID, op.Request.Key, rev, mine), []history.Op{*op},
			f.knownNote("lock", "granted-without-key")...)
	}
}

// holding is the time in which a client believes that it holds a lock: from the grant's return to its next request to let
// go, or to do without.
type holding struct {
	op       *history.Op // the grant
	from, to time.Duration
}

// overlaps looks for clients that believed at the same time that they held a lock. That is a violation if the lock has no revisions and
// leases, because then holding it is all that it promises. It reports whether all locks were like that.
func (f *findings) overlaps(grants []int) (allBare bool) {
	allBare = true
	ends, byLock := f.lettingGo(), map[string][]holding{}
	for _, i := range grants {
		op := &f.h.Ops[i]
		to, ended := ends[i]
		if !ended && op.Request.Lease == 0 {
			to = verdict.Forever
		}
		byLock[op.Request.Key] = append(byLock[op.Request.Key], holding{op, op.Return, max(to, op.Return)})
	}
	for _, name := range verdict.SortedKeys(byLock) {
		held := byLock[name]
		slices.SortFunc(held, func(a, b holding) int { return cmp.Compare(a.from, b.from) })
		bare := !slices.ContainsFunc(held, func(t holding) bool { return t.op.Result.Header.Revision != 0 || t.op.Request.Lease != 0 })
		allBare = allBare && bare
		n, longest, example, last := 0, time.Duration(0), "", held[0]
		for _, next := range held[1:] {
			both := min(last.to, next.to) - next.from
			switch {
			case both <= 0:
			case bare:
				f.fail("two-holders", fmt.Sprintf("%s was granted to client %d by %s (op %d) and to client %d by %s (op %d), before client %d asked to release it",
					name, last.op.Process, f.h.When(last.from), last.op.ID, next.op.Process, f.h.When(next.from), next.op.ID, last.op.Process), []history.Op{*last.op, *next.op})
			default:
				if n++; both > longest {
					longest, example = both, fmt.Sprintf("op %d and op %d", last.op.ID, next.op.ID)
				}
			}
			if next.to > last.to {
				last = next
			}
		}
		if n > 0 {
			f.note("%s: %s two clients believed that they held it at once, for at most %s (%s); fencing tokens prevent harm", name, verdict.Count(n, "time"), certificate.Ago(longest), example)
		}
	}
	return allBare
}

// lettingGo maps a grant to the time when its holder began to let go: the call of its unlock, or of the end of its lease.
func (f *findings) lettingGo() map[int]time.Duration {
	ends := map[int]time.Duration{}
	byKey, byLease := map[string]int{}, map[int64]int{}
	end := func(i int, ok bool, at time.Duration) {
		if _, done := ends[i]; ok && !done {
			ends[i] = at
		}
	}
	for i := range f.h.Ops {
		switch op := &f.h.Ops[i]; {
		case op.Request.Kind == history.Lock && op.Result.Outcome == history.OK:
			byKey[op.Result.Key], byLease[op.Request.Lease] = i, i
		case op.Request.Kind == history.Unlock:
			grant, ok := byKey[op.Request.Key]
			kept := op.Result.Outcome == history.Fail && ok && f.h.Ops[grant].Request.Lease == 0 // and so it holds it still
			end(grant, ok && !kept, op.Call)
		case op.Request.Kind == history.Revoke:
			grant, ok := byLease[op.Request.Lease]
			end(grant, ok, op.Call)
		}
	}
	return ends
}
