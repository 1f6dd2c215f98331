package checker

import (
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/checker/model"
	"github.com/whitewater-kv/whitewater/history"
)

// leave ends a step, and forgets the revisions up to one. Of each key, it keeps what the key was at that revision.
func (c *chronicle) leave(floor int64, until time.Duration) {
	for _, w := range c.watches {
		w.judged = w.due
	}
	if floor <= c.floor {
		return
	}
	for key, first := range c.active {
		if first <= floor {
			c.forgetKey(key, floor)
		}
	}
	c.floor = floor
	c.forgetWipes()
	c.forgetDeleted()
	c.forgetWatches(until)
	for rev := range c.writers {
		if rev <= floor {
			delete(c.writers, rev)
		}
	}
}

// forgetKey keeps a key's last change up to a revision. If that is a deletion, it also keeps the put before it.
func (c *chronicle) forgetKey(key string, floor int64) {
	changes := c.changes[key]
	n := countUpTo(changes, floor)
	if n == len(changes) {
		delete(c.active, key)
	} else {
		c.active[key] = changes[n].rev
	}
	if n == 0 {
		return
	}
	from := n - 1
	if last := changes[from]; last.kv == nil {
		if from = max(0, from-1); !last.old {
			c.deleted = append(c.deleted, spot{last.rev, key})
		}
	}
	changes[from].leased = changes[from].leased || slices.ContainsFunc(changes[:from], (*change).underLease)
	for _, x := range changes[from:n] {
		c.age(x)
	}
	switch {
	case from == 0:
	case cap(changes) <= 4:
		c.changes[key] = slices.Delete(changes, 0, from)
	default:
		c.changes[key] = slices.Clone(changes[from:]) // a key that was busy doesn't keep its memory
	}
}

// age makes a change independent of the records that showed it, which may be large.
func (c *chronicle) age(x *change) {
	if x.old {
		return
	}
	if x.kv != nil {
		kv := *x.kv
		x.kv = &kv
	}
	x.twofold = c.askedTwofold(x.key, x.rev)
	x.old, x.by.op, x.got = true, nil, nil
}

// forgetWipes leaves a mark on the keys that a range delete may have removed.
func (c *chronicle) forgetWipes() {
	c.wipes = slices.DeleteFunc(c.wipes, func(w wipe) bool {
		if w.rev == 0 || w.rev > c.floor {
			return false
		}
		for _, key := range model.Within(c.keys, w.key, w.end) {
			if x := c.last(key, c.floor); x != nil && x.rev < w.rev && (x.wiped == 0 || w.rev < x.wiped) {
				x.wiped = w.rev
			}
		}
		return true
	})
}

// forgetDeleted drops the keys that were deleted first, once there are many.
func (c *chronicle) forgetDeleted() {
	if len(c.deleted) < 2*c.keepDeleted {
		return
	}
	oldest := c.deleted[:len(c.deleted)-c.keepDeleted]
	for _, at := range oldest {
		if changes := c.changes[at.key]; len(changes) > 0 && changes[len(changes)-1].rev == at.rev {
			delete(c.changes, at.key)
			c.dropped = max(c.dropped, at.rev)
		}
	}
	c.deleted = slices.Clone(c.deleted[len(oldest):])
	c.keys = slices.DeleteFunc(c.keys, func(key string) bool { return c.changes[key] == nil })
}

// forgetWatches drops the responses about forgotten revisions, and the watches that have ended and have no others.
func (c *chronicle) forgetWatches(until time.Duration) {
	c.watches = slices.DeleteFunc(c.watches, func(w *watched) bool {
		if w.ends(until) && w.last <= c.floor {
			if w.All() && w.first <= w.last {
				c.coveredBefore = append(c.coveredBefore, span{w.first, w.last})
			}
			w.Responses, w.judged, w.due = nil, 0, 0
			delete(c.byID, w.ID)
			return true
		}
		later := slices.IndexFunc(w.Responses[:w.judged], func(r history.WatchResponse) bool { return through(&r) > c.floor })
		if later < 0 {
			later = w.judged
		}
		if n := later - responsesShown - 1; n > 0 { // the first one says where the watch began
			w.Responses = slices.Delete(w.Responses, 1, 1+n)
			w.judged, w.due = w.judged-n, w.due-n
		}
		return false
	})
	c.coveredBefore = joined(c.coveredBefore)
}
