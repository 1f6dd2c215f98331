package locks

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/internal/linearizable/certificate"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/broken"
)

// holdings looks for clients that believed at the same time that they held a lock. That is a violation if the lock has no revisions and
// leases, because then holding it is all that it promises.
type holdings struct {
	locks   map[string]*heldLock
	byKey   map[string]*holding // the last grant of each contender's key, until it has ended
	byLease map[int64]*holding
}

// holding is the time in which a client believes that it holds a lock: from the grant's return to its next request to let
// go, or to do without.
type holding struct {
	op       *history.Op // the grant
	from, to time.Duration
	ended    bool
}

// heldLock is the holdings of one lock.
type heldLock struct {
	waiting []*holding // to be judged
	last    *holding   // of those that were, the one that ends last
	fenced  bool       // it has revisions or leases

	overlaps int
	longest  time.Duration
	example  string
}

// longestHolding is how long a holder with a lease is waited for to let go. After that, it counts as one that never did.
const longestHolding = 5 * time.Minute

func newHoldings() holdings {
	return holdings{locks: map[string]*heldLock{}, byKey: map[string]*holding{}, byLease: map[int64]*holding{}}
}

// add takes the next operation, in the order of calls.
func (h *holdings) add(op *history.Op) {
	switch {
	case op.Request.Kind == history.Lock && op.Result.Outcome == history.OK:
		held := &holding{op: op, from: op.Return, to: op.Return}
		if op.Request.Lease == 0 {
			held.to = verdict.Forever
		}
		lock := cmp.Or(h.locks[op.Request.Key], &heldLock{})
		lock.waiting = append(lock.waiting, held)
		lock.fenced = lock.fenced || op.Result.Header.Revision != 0 || op.Request.Lease != 0
		h.locks[op.Request.Key], h.byKey[op.Result.Key], h.byLease[op.Request.Lease] = lock, held, held
	case op.Request.Kind == history.Unlock:
		held := h.byKey[op.Request.Key]
		if held != nil && (op.Result.Outcome != history.Fail || held.op.Request.Lease != 0) { // otherwise, it holds the lock still
			h.end(held, op.Call)
		}
	case op.Request.Kind == history.Revoke && h.byLease[op.Request.Lease] != nil:
		h.end(h.byLease[op.Request.Lease], op.Call)
	}
}

func (h *holdings) end(held *holding, at time.Duration) {
	held.ended, held.to = true, max(at, held.from)
	if key := held.op.Result.Key; h.byKey[key] == held {
		delete(h.byKey, key)
	}
	if lease := held.op.Request.Lease; h.byLease[lease] == held {
		delete(h.byLease, lease)
	}
}

// judge compares the holdings that began before a moment, as far as their ends are known. All that was called by then has been added.
func (h *holdings) judge(f *check.Findings, until time.Duration) {
	for _, name := range verdict.SortedKeys(h.locks) {
		lock := h.locks[name]
		slices.SortStableFunc(lock.waiting, func(a, b *holding) int { return cmp.Compare(a.from, b.from) })
		for ; len(lock.waiting) > 0 && lock.waiting[0].from < until; lock.waiting = lock.waiting[1:] {
			next := lock.waiting[0]
			if !next.ended && next.op.Request.Lease != 0 {
				if until-next.from < longestHolding {
					break
				}
				h.end(next, 0)
			}
			lock.compare(f, name, next)
		}
	}
}

func (l *heldLock) compare(f *check.Findings, name string, next *holding) {
	last := l.last
	if last == nil || next.to > last.to {
		l.last = next
	}
	if last == nil {
		return
	}
	switch both := min(last.to, next.to) - next.from; {
	case both <= 0:
	case !l.fenced:
		f.Fail(verdict.OfOps(broken.TwoHolders, last.op.ID, next.op.ID), fmt.Sprintf("%s was granted to client %d by %s (op %d) and to client %d by %s (op %d), before client %d asked to release it",
			name, last.op.Process, f.History.When(last.from), last.op.ID, next.op.Process, f.History.When(next.from), next.op.ID, last.op.Process), []history.Op{*last.op, *next.op})
	default:
		if l.overlaps++; both > l.longest {
			l.longest, l.example = both, fmt.Sprintf("op %d and op %d", last.op.ID, next.op.ID)
		}
	}
}

// conclude notes the overlaps that are not violations. It reports whether no lock had revisions or leases.
func (h *holdings) conclude(f *check.Findings) (bare bool) {
	bare = true
	for _, name := range verdict.SortedKeys(h.locks) {
		lock := h.locks[name]
		if bare = bare && !lock.fenced; lock.overlaps > 0 {
			f.Note("%s: %s two clients believed that they held it at once, for at most %s (%s); fencing tokens prevent harm", name,
				verdict.Count(lock.overlaps, "time"), certificate.Ago(lock.longest), lock.example)
		}
	}
	return bare
}
