package checker

import (
	"context"
	"fmt"
	"slices"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// locks judges mutual exclusion as etcd promises it: by revisions. Every contender has a key under the lock's name,
// the lock belongs to the key that was created first, and a grant says at which revision it was so. At that revision the
// holder's key exists and no older contender's does.
//
// A store without revisions shows only when its clients got their answers: there, a lock that two clients hold at one time
// was granted twice.
//
// What etcd does not promise is that a client which was held up still has the lock: its lease may have ended. Holders
// that overlap in time are counted, as what fencing is for, and are no violation.
type locks struct {
	*findings
	c        *chronicle
	holdings holdings
	grants   int
}

func followLocks(w *window) follower {
	l := &locks{findings: w.findings(), c: w.chronicle(), holdings: newHoldings()}
	l.setAsideKnown("lock", w.lim)
	return l
}

func (l *locks) step(_ context.Context, w *window) {
	if slices.ContainsFunc(w.due, func(op *history.Op) bool { return op.Request.Kind == history.Lock }) {
		x := newContests(l.c, w)
		for _, op := range w.due {
			if op.Request.Kind != history.Lock || op.Result.Outcome != history.OK {
				continue
			}
			if l.grants++; w.past.has(l, op.Result.Header.Revision) {
				l.grant(x, op)
			}
		}
		if l.grants > 0 {
			l.keptWaiting(x, w, "lock", history.Lock)
		}
	}
	for _, op := range w.due {
		l.holdings.add(op)
	}
	l.holdings.judge(l.findings, w.until)
}

func (l *locks) result(context.Context, *window) Result {
	if l.grants == 0 {
		return l.done(0, "", "no lock was taken")
	}
	pass := "each to the oldest contender, whose key existed"
	if l.holdings.conclude(l.findings) {
		pass = "no two clients held a lock at one time"
	}
	return l.done(l.grants, fmt.Sprintf("%s: %s", verdict.Count(l.grants, "grant"), pass), "")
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
