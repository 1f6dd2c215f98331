package leases

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/checker/internal/linearizable/certificate"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/broken"
	"github.com/whitewater-kv/whitewater/internal/findings/excuse"
)

// How long a store may take to remove the keys of a lease whose time is up. etcd looks twice a second, and tries again after 3 s. In real
// time, a busy machine must not look like a lease that never expires.
const (
	simulatedGrace = 5 * time.Second
	realGrace      = 30 * time.Second
)

// manyLeases is the number of leases from which a new etcd leader spreads their expiry over a longer time.
const manyLeases = 1000

// crowd notices whether there were ever many leases at once.
type crowd struct {
	until map[*lease]time.Duration // how long leases were last promised to last
	many  bool
}

// add takes the promise of a grant or a keep-alive.
func (c *crowd) add(l *lease, p promise) {
	if c.many {
		return
	}
	if c.until[l] = p.until; len(c.until) >= manyLeases {
		maps.DeleteFunc(c.until, func(_ *lease, until time.Duration) bool { return until < p.op.Call })
		c.many = len(c.until) >= manyLeases
	}
}

// expiresBy returns the latest moment at which a lease runs out, as things stand at some time. Any keep-alive, fault, or election may have
// restarted it, and a new leader adds an election timeout. It returns false if there is no such bound.
func (t *tenancy) expiresBy(l *lease, at time.Duration) (time.Duration, bool) {
	m := &t.History.Meta
	if l == nil || l.grant == nil || l.again() || l.grant.Result.TTL <= 0 || m.ElectionTimeout == 0 || m.Data != "" || t.crowd.many {
		return 0, false
	}
	restarted := l.attempted
	for _, f := range t.History.Faults {
		switch {
		case f.Start > at:
		case f.Error != "" || f.Does(history.ResetsTerms): // it may still be active, or later elections aren't noticed
			restarted = at
		default:
			restarted = max(restarted, verdict.FaultEnd(f))
		}
	}
	for i, s := range t.terms.risen() {
		if i > 0 && s.at <= at {
			restarted = max(restarted, s.at)
		}
	}
	return min(restarted, at) + time.Duration(l.grant.Result.TTL)*time.Second + m.ElectionTimeout, true
}

// judgeLate reports a key that a current read was shown long after its lease should have expired.
func (t *tenancy) judgeLate(op *history.Op, kv *history.KV) {
	l, grace := t.leases[kv.Lease], realGrace
	if t.History.Meta.Simulated {
		grace = simulatedGrace
	}
	if l == nil || l.late || l.grant == nil {
		return
	}
	if earliest := l.attempted + time.Duration(l.grant.Result.TTL)*time.Second; op.Call < earliest+grace { // most reads need no look at the faults
		return
	}
	due, bounded := t.expiresBy(l, op.Return)
	if !bounded || op.Call < due+grace {
		return
	}
	l.late = true
	why := fmt.Sprintf("op %d still saw %s %s after its lease %x should have expired, with no keep-alive, fault, or election in that time",
		op.ID, kv.Key, certificate.Ago(op.Call-due), uint64(kv.Lease))
	_, changed := t.changedClock(l.grant, op.Return)
	found := changed.plead(verdict.OfOps(broken.NeverExpired, op.ID, l.grant.ID).About(kv.Key), excuse.LeaderClock).
		Unless(t.changedDate(l.grant.Call, op.Return), excuse.LeaseByDate)
	t.Fail(found, why, []history.Op{*l.grant, *op})
}

// changedDate reports whether a fault changed a member's date between two moments.
func (t *tenancy) changedDate(from, to time.Duration) bool {
	return slices.ContainsFunc(t.History.Faults, func(f history.Fault) bool {
		return f.Does(history.ShiftsDate) && verdict.Active(&f, from, to)
	})
}
