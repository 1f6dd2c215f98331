package locks

import (
	"context"
	"fmt"
	"slices"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/broken"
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
	*check.Findings
	c        *check.Chronicle
	holdings holdings
	grants   int
	gaveUp   abandoned
}

// Locks starts the check "lock".
func Locks(w *check.Window) check.Follower {
	return &locks{Findings: w.Findings("lock"), c: w.Chronicle(), holdings: newHoldings(), gaveUp: newAbandoned(w)}
}

func (l *locks) Step(_ context.Context, w *check.Window) {
	if slices.ContainsFunc(w.Due, func(op *history.Op) bool { return op.Request.Kind == history.Lock }) {
		x := newContests(l.c, w)
		for _, op := range w.Due {
			if op.Request.Kind != history.Lock || op.Result.Outcome != history.OK {
				continue
			}
			if l.grants++; w.Past.Has(l, op.Result.Header.Revision) {
				grant(l.Findings, x, op)
			}
		}
		if l.grants > 0 {
			keptWaiting(l.Findings, x, w, history.Lock)
		}
	}
	l.gaveUp.step(l.Findings, w, history.Lock)
	for _, op := range w.Due {
		l.holdings.add(op)
	}
	l.holdings.judge(l.Findings, w.Until)
}

func (l *locks) Result(context.Context, *check.Window) verdict.Result {
	if l.grants == 0 {
		return l.Done(0, "", "no lock was taken")
	}
	pass := "each to the oldest contender, whose key existed"
	if l.holdings.conclude(l.Findings) {
		pass = "no two clients held a lock at one time"
	}
	return l.Done(l.grants, fmt.Sprintf("%s: %s", verdict.Count(l.grants, "grant"), pass), "")
}

// grant judges that a lock was given to a key which existed, and no older one did.
func grant(f *check.Findings, x *contests, op *history.Op) {
	name, rev := op.Request.Key+"/", op.Result.Header.Revision
	if rev == 0 || len(x.of(name)) == 0 {
		return
	}
	mine, there := x.at(op.Result.Key, rev)
	switch other, found := x.olderContender(name, mine, rev); {
	case there && found:
		f.Fail(verdict.OfOps(broken.TwoHolders, op.ID), fmt.Sprintf("op %d: %s was granted at revision %d to %s, while an older contender existed: %s",
			op.ID, op.Request.Key, rev, mine, other), x.with(other, op))
	case !there && mine.deleted > 0 && x.c.WatchedUntil(mine.deleted) >= rev:
		f.Fail(verdict.OfOps(broken.GrantedWithoutKey, op.ID), fmt.Sprintf("op %d: %s was granted at revision %d to a key that no longer existed: %s",
			op.ID, op.Request.Key, rev, mine), []history.Op{*op})
	}
}
