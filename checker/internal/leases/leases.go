package leases

import (
	"context"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/internal/linearizable/certificate"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/broken"
)

const servicePrefix = "svc/"

// leases judges leases by what etcd promises. A lease lasts from the call of a grant or keep-alive that was answered, for the time to live in
// the answer (early.go). It expires soon after that, unless an election restarts it (late.go). No key is under a lease, and none can be put
// under it, once its end was acknowledged. What the store says about a lease must agree with all this (answers.go).
type leases struct{ *tenancy }

// Leases starts the check "lease".
func Leases(w *check.Window) check.Follower {
	l := &leases{}
	l.tenancy = newTenancy("lease", w, l, func(key string) bool { return !strings.HasPrefix(key, servicePrefix) })
	return l
}

func (l *leases) Step(ctx context.Context, w *check.Window) {
	l.step(ctx, w, l.judgeAnswers)
}

func (l *leases) Result(context.Context, *check.Window) verdict.Result {
	if l.count == 0 {
		return l.Done(0, "", "no lease was granted or kept alive")
	}
	return l.Done(l.count, fmt.Sprintf("%d grants and keep-alives, %d expired keys: no key expired early, and none outlived its lease", l.count, l.ends), "")
}

// tenancy follows leases and the keys under them.
type tenancy struct {
	*check.Findings
	w         *check.Window
	whole     check.Follower // that it is a part of
	c         *check.Chronicle
	mine      func(key string) bool
	keys      []string // of the chronicle, that were ever under a lease; sorted
	leases    map[int64]*lease
	deletable deletable
	gone      map[put]absence // the earliest proof that each put has ended
	terms     terms
	others    others
	live      live
	crowd     crowd
	crowded   int // the number of leases at which old ones are forgotten

	count   int // grants and keep-alives
	ends    int // ends of keys that were judged
	hurried hurried
	latest  time.Duration // the longest time that a key outlived its lease
	lateKey string
}

// lease is what operations say of a lease.
type lease struct {
	grant     *history.Op // that was acknowledged
	grants    int         // that may have taken effect
	promises  []promise
	attempted time.Duration // the last moment at which a keep-alive may have been carried out
	ended     *history.Op   // the first revocation that was acknowledged
	ending    *history.Op   // the first one that may have taken effect
	first     ending
	used      time.Duration // when an operation was last about it
	hurried   bool          // it ended early because of a clock
	late      bool          // it was reported as one that doesn't expire
}

// again reports whether the lease's ID may have been granted twice, so that operations may be about different leases.
func (l *lease) again() bool { return l.grants > 1 }

// revokedBy reports whether a client had asked for the lease's end by a time.
func (l *lease) revokedBy(at time.Duration) bool { return l.ending != nil && l.ending.Call <= at }

// promise is an answered grant or keep-alive: the lease lasts from its call for its time to live.
type promise struct {
	op    *history.Op
	until time.Duration
}

// ending is the end of a lease's key that no client deleted, and when the key had been put.
type ending struct {
	key      string
	rev, put int64
}

func newTenancy(name string, w *check.Window, whole check.Follower, mine func(string) bool) *tenancy {
	t := &tenancy{Findings: w.Findings(name), w: w, whole: whole, c: w.Chronicle(), mine: mine, leases: map[int64]*lease{}, gone: map[put]absence{},
		deletable: newDeletable(), terms: termsOf(w.History), crowd: crowd{until: map[*lease]time.Duration{}}}
	t.History = t.c.History
	return t
}

// step looks at every sight of a key under a lease, and at its end just before that is forgotten. It calls more before it forgets anything.
func (t *tenancy) step(ctx context.Context, w *check.Window, more ...func(context.Context)) {
	for _, op := range w.Arrived {
		t.learn(op)
	}
	if t.count > 0 {
		t.keys = t.keys[:0]
		for _, key := range t.c.Keys {
			if t.mine(key) && t.c.Leased(key) {
				t.keys = append(t.keys, key)
			}
		}
		t.absences()
		if w.Last || w.Past.Forgetting() {
			t.judgeEnds(ctx)
		}
		t.afterEnds()
		for _, judge := range more {
			judge(ctx)
		}
	}
	if w.Last {
		t.conclude()
	} else {
		t.forget()
	}
}

// learn takes an operation before it is due.
func (t *tenancy) learn(op *history.Op) {
	t.terms.saw(op.Result.Header.Term, op.Return)
	t.others.count(op)
	if op.Request.Kind == history.Get || op.Result.Outcome == history.Fail {
		return
	}
	t.deletable.add(op)
	ok := op.Result.Outcome == history.OK
	var l *lease
	switch {
	case op.Request.Kind == history.Grant && ok:
		l = t.lease(op.Result.Lease)
		l.grant = op
		l.grants++
		t.promised(l, op)
	case op.Request.Kind == history.Grant && op.Request.Lease != 0:
		l = t.lease(op.Request.Lease)
		l.grants++
	case op.Request.Kind == history.Lock || op.Request.Kind == history.Campaign: // the member renews the lease of a session that it opens
		l = t.lease(op.Request.Lease)
		l.attempted = max(l.attempted, op.Return)
	case op.Request.Leader != nil:
		l = t.lease(op.Request.Leader.Lease)
		l.attempted = max(l.attempted, op.Return)
	case op.Request.Kind == history.KeepAlive:
		l = t.lease(op.Request.Lease)
		if l.attempted = max(l.attempted, op.Return); ok {
			t.promised(l, op)
		}
	case op.Request.Kind == history.Revoke:
		l = t.lease(op.Request.Lease)
		if l.ending == nil || op.Call < l.ending.Call {
			l.ending = op
		}
		if ok && l.ended == nil {
			l.ended = op
		}
	default:
		return
	}
	l.used = op.Return
}

func (t *tenancy) lease(id int64) *lease {
	if t.leases[id] == nil {
		t.leases[id] = &lease{}
	}
	return t.leases[id]
}

func (t *tenancy) promised(l *lease, op *history.Op) {
	t.count++
	if op.Result.TTL > 0 {
		p := promise{op, op.Call + time.Duration(op.Result.TTL)*time.Second}
		l.promises = append(l.promises, p)
		t.crowd.add(l, p)
		l.attempted = max(l.attempted, op.Return)
	}
}

// judgeEnds judges the ends of keys at the revisions that are about to be forgotten.
func (t *tenancy) judgeEnds(ctx context.Context) {
	upTo := t.w.Past.Forgets
	if t.w.Last {
		upTo = math.MaxInt64
		t.others.judgePostponed(ctx, t)
	}
	for _, key := range t.keys {
		changes := t.c.Changes[key]
		for n, x := range changes {
			if x.KV == nil || !x.Full || x.KV.Lease == 0 || t.lease(x.KV.Lease).again() {
				continue
			}
			if n+1 < len(changes) && changes[n+1].KV == nil && !changes[n+1].Old && changes[n+1].Rev <= upTo {
				t.together(key, x, changes[n+1].Rev)
			}
			at := put{key, x.Rev}
			if seen, ok := t.gone[at]; ok && !seen.judged && seen.rev <= upTo {
				t.gone[at] = absence{judged: true}
				if now, ok := t.ended(key, seen.rev); ok && now == at { // by all that is known now
					t.end(ctx, key, x, seen)
				}
			}
		}
	}
}

// forget drops what can no longer matter: promises that have run out, and leases without keys that were last used long ago.
func (t *tenancy) forget() {
	t.deletable.forget(t.c, t.w)
	needed := t.w.Until
	maps.DeleteFunc(t.gone, func(at put, seen absence) bool {
		x, _ := t.c.Find(at.key, at.rev)
		if x != nil && !seen.judged && seen.rev > t.w.Past.Forgets {
			needed = min(needed, seen.at)
		}
		return x == nil
	})
	if len(t.leases) == 0 {
		return
	}
	for _, op := range t.w.Due {
		if l := t.leases[op.Request.Lease]; op.Request.Kind == history.KeepAlive && l != nil {
			for len(l.promises) > 1 && l.promises[0].until < needed {
				l.promises[0], l.promises = promise{}, l.promises[1:]
			}
		}
	}
	if len(t.leases) <= t.crowded+t.w.Stream.PieceSize() {
		return
	}
	inUse := map[int64]bool{}
	for _, key := range t.keys {
		for _, x := range t.c.Changes[key] {
			if x.KV != nil {
				inUse[x.KV.Lease] = true
			}
		}
	}
	maps.DeleteFunc(t.leases, func(id int64, l *lease) bool { return !inUse[id] && l.over() < needed-leaseMemory })
	t.crowded = len(t.leases) + len(t.leases)/4
}

// leaseMemory is how long a lease without keys is remembered after it must have ended.
const leaseMemory = 30 * time.Second

// over is when a lease was last used, or promised to last until.
func (l *lease) over() time.Duration {
	if n := len(l.promises); n > 0 && l.ended == nil {
		return max(l.used, l.promises[n-1].until)
	}
	return l.used
}

// conclude adds what is worth knowing of all leases.
func (t *tenancy) conclude() {
	t.explainClocks()
	if t.lateKey != "" {
		t.Note("the key that was seen to outlive its lease the longest: %s, by %s", t.lateKey, certificate.Ago(t.latest))
	}
}

// together: all keys of a lease end at one revision, whether it was revoked or ran out.
func (t *tenancy) together(key string, x *check.Change, deleted int64) {
	if t.mayBeDeleted(key, verdict.Forever-1) {
		return
	}
	l := t.lease(x.KV.Lease)
	switch first := l.first; {
	case first.key == "":
		l.first = ending{key, deleted, x.Rev}
	case first.rev != deleted && x.Rev < first.rev && first.put < deleted:
		t.Fail(verdict.Of(broken.EndedInParts), fmt.Sprintf("keys of lease %x were deleted at two different revisions: %s at %d and %s at %d", uint64(x.KV.Lease), first.key, first.rev, key, deleted), t.c.Op(x)).
			Show(check.Deliveries(t.History, first.key, first.rev), check.Deliveries(t.History, key, deleted))
	}
}

// end judges one end of a key under a lease that no client asked for.
func (t *tenancy) end(ctx context.Context, key string, x *check.Change, seen absence) {
	l := t.lease(x.KV.Lease)
	if l.revokedBy(seen.at) || t.mayBeDeleted(key, seen.at) {
		return
	}
	t.ends++
	e := early{lease: x.KV.Lease, ops: t.c.Op(x), table: check.Deliveries(t.History, key, seen.rev), seen: seen, ends: seen.at}
	if seen.op != nil {
		e.found, e.ops = verdict.OfOps(broken.Vanished, seen.op.ID).About(key), append(e.ops, *seen.op)
	} else {
		e.found = verdict.OfWatch(broken.Vanished, seen.by, seen.at).About(key)
	}
	e.sign = fmt.Sprintf("%s had disappeared by %s (%s)", key, t.History.When(seen.at), seen)
	if n := len(l.promises); !t.judgeEarly(ctx, l, e) && n > 0 {
		p := l.promises[n-1]
		if late := seen.at - l.attempted - (p.until - p.op.Call); late > t.latest {
			t.latest, t.lateKey = late, key
		}
	}
}

// afterEnds checks that no current read shows a key of a lease that was revoked or should have expired, and that no put under a revoked
// lease succeeds.
func (t *tenancy) afterEnds() {
	for _, op := range t.w.Due {
		if op.Result.Outcome != history.OK {
			continue
		}
		if end := t.over(op.Request.Lease, op.Request.Key, op.Call); op.Request.Kind == history.Put && end != nil {
			t.Fail(verdict.OfOps(broken.PutAfterRevoke, op.ID), fmt.Sprintf("op %d put %s under lease %x, whose revocation was acknowledged at %s", op.ID, op.Request.Key, uint64(op.Request.Lease), t.History.When(end.Return)), []history.Op{*end, *op})
		}
		verdict.EachAnswer(&op.Request, &op.Result, func(r *history.Request, res *history.Result) {
			for j := range res.KVs {
				kv := &res.KVs[j]
				if kv.Lease == 0 || r.Serializable || r.Revision != 0 || !t.mine(kv.Key) {
					continue
				}
				if end := t.over(kv.Lease, kv.Key, op.Call); end == nil {
					t.judgeLate(op, kv)
				} else {
					t.Fail(verdict.OfOps(broken.AliveAfterRevoke, op.ID), fmt.Sprintf("op %d saw %s under lease %x, whose revocation was acknowledged at %s",
						op.ID, kv.Key, uint64(kv.Lease), t.History.When(end.Return)), []history.Op{*end, *op})
				}
			}
		})
	}
}

// over returns the operation that acknowledged the end of a key's lease before some time, or nil.
func (t *tenancy) over(id int64, key string, at time.Duration) *history.Op {
	if id == 0 {
		return nil
	}
	if l := t.leases[id]; l != nil && l.ended != nil && !l.again() && l.ended.Return < at {
		if _, leased := slices.BinarySearch(t.keys, key); leased {
			return l.ended
		}
	}
	return nil
}
