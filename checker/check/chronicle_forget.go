package check

import (
	"maps"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/model"
)

// leave ends a step, and forgets the revisions up to one. Of each key, it keeps what the key was at that revision.
func (c *Chronicle) leave(floor int64, until time.Duration) {
	for _, w := range c.Watches {
		w.Judged = w.Due
	}
	if floor <= c.Floor {
		return
	}
	for key, first := range c.Active {
		if first <= floor {
			c.forgetKey(key, floor)
		}
	}
	c.Floor = floor
	c.forgetWipes()
	c.forgetDeleted()
	c.forgetWatches(until)
	maps.DeleteFunc(c.Writers, func(rev int64, _ *history.Op) bool { return rev <= floor })
}

// forgetKey keeps a key's last change up to a revision. If that is a deletion, it also keeps the put before it.
func (c *Chronicle) forgetKey(key string, floor int64) {
	changes := c.Changes[key]
	n := CountUpTo(changes, floor)
	if n == len(changes) {
		delete(c.Active, key)
	} else {
		c.Active[key] = changes[n].Rev
	}
	if n == 0 {
		return
	}
	from := n - 1
	if last := changes[from]; last.KV == nil {
		if from = max(0, from-1); !last.Old {
			c.deleted = append(c.deleted, spot{last.Rev, key})
		}
	}
	changes[from].leased = changes[from].leased || slices.ContainsFunc(changes[:from], (*Change).underLease)
	for _, x := range changes[from:n] {
		c.age(x)
	}
	switch {
	case from == 0:
	case cap(changes) <= 4:
		c.Changes[key] = slices.Delete(changes, 0, from)
	default:
		c.Changes[key] = slices.Clone(changes[from:]) // a key that was busy doesn't keep its memory
	}
}

// age makes a change independent of the records that showed it, which may be large.
func (c *Chronicle) age(x *Change) {
	if x.Old {
		return
	}
	if x.KV != nil {
		x.KV = new(*x.KV)
	}
	x.twofold = c.askedTwofold(x.Key, x.Rev)
	x.Old, x.By.Op, x.Got = true, nil, nil
}

// forgetWipes leaves a mark on the keys that a range delete may have removed.
func (c *Chronicle) forgetWipes() {
	c.wipes = slices.DeleteFunc(c.wipes, func(w wipe) bool {
		if w.rev == 0 || w.rev > c.Floor {
			return false
		}
		for _, key := range model.Within(c.Keys, w.key, w.end) {
			if x := c.Last(key, c.Floor); x != nil && x.Rev < w.rev && (x.wiped == 0 || w.rev < x.wiped) {
				x.wiped = w.rev
			}
		}
		return true
	})
}

// forgetDeleted drops the keys that were deleted first, once there are many.
func (c *Chronicle) forgetDeleted() {
	if len(c.deleted) < 2*c.keepDeleted {
		return
	}
	oldest := c.deleted[:len(c.deleted)-c.keepDeleted]
	for _, at := range oldest {
		if changes := c.Changes[at.key]; len(changes) > 0 && changes[len(changes)-1].Rev == at.rev {
			delete(c.Changes, at.key)
			c.dropped = max(c.dropped, at.rev)
		}
	}
	c.deleted = slices.Clone(c.deleted[len(oldest):])
	c.Keys = slices.DeleteFunc(c.Keys, func(key string) bool { return c.Changes[key] == nil })
}

// forgetWatches drops the responses about forgotten revisions, and the watches that have ended and have no others.
func (c *Chronicle) forgetWatches(until time.Duration) {
	c.Watches = slices.DeleteFunc(c.Watches, func(w *Watched) bool {
		if w.Ends(until) && w.Last <= c.Floor {
			if w.All() && w.First <= w.Last {
				c.coveredBefore = append(c.coveredBefore, span{w.First, w.Last})
			}
			w.Responses, w.Judged, w.Due = nil, 0, 0
			delete(c.byID, w.ID)
			return true
		}
		later := slices.IndexFunc(w.Responses[:w.Judged], func(r history.WatchResponse) bool { return Through(&r) > c.Floor })
		if later < 0 {
			later = w.Judged
		}
		if n := later - responsesShown - 1; n > 0 { // the first one says where the watch began
			w.Responses = slices.Delete(w.Responses, 1, 1+n)
			w.Judged, w.Due = w.Judged-n, w.Due-n
		}
		return false
	})
	c.coveredBefore = joined(c.coveredBefore)
}
