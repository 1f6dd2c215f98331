package checker

import (
	"fmt"
	"math"
	"slices"
	"sort"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// find returns a key's change at a revision, and its last change before that; nil if none is known.
func (c *chronicle) find(key string, rev int64) (x, before *change) {
	changes := c.changes[key]
	n := countUpTo(changes, rev)
	if n == 0 || changes[n-1].rev != rev {
		return nil, nil
	}
	if n > 1 {
		before = changes[n-2]
	}
	return changes[n-1], before
}

// countUpTo returns how many of a key's changes there are up to a revision.
func countUpTo(changes []*change, rev int64) int {
	if n := len(changes); n == 0 || changes[n-1].rev <= rev {
		return n
	}
	return sort.Search(len(changes), func(i int) bool { return changes[i].rev > rev })
}

// last returns the last change of the key up to a revision; nil if there is none.
func (c *chronicle) last(key string, rev int64) *change {
	changes := c.changes[key]
	if n := countUpTo(changes, rev); n > 0 {
		return changes[n-1]
	}
	return nil
}

// twofold reports whether a transaction may have put a key and also deleted it at a revision. etcd refuses most such transactions, but not a
// delete in a later nested one than the put, and not a delete of all keys from some key on. What clients see of the key at this revision then
// depends on when and how they look, so checks that compare their views leave it out.
func (c *chronicle) twofold(key string, rev int64) bool {
	if x := c.last(key, rev); x != nil && x.rev == rev && x.old {
		return x.twofold
	}
	return c.askedTwofold(key, rev)
}

// askedTwofold is twofold for a change that isn't old.
func (c *chronicle) askedTwofold(key string, rev int64) bool {
	if rev <= c.floor {
		return true // its transaction is forgotten
	}
	both := func(op *history.Op) bool {
		puts, deletes := false, false
		verdict.EachPut(&op.Request, func(p verdict.Pair) { puts = puts || p.Key == key })
		verdict.EachDelete(&op.Request, func(from, end string) { deletes = deletes || history.InRange(key, from, end) })
		return puts && deletes
	}
	if op := c.writers[rev]; op != nil {
		return op.Request.Kind == history.Txn && both(op)
	}
	return slices.ContainsFunc(c.unsure, both)
}

// writerAt returns the acknowledged write that made a revision, for a counterexample.
func (c *chronicle) writerAt(rev int64) []history.Op {
	if op := c.writers[rev]; op != nil {
		return []history.Op{*op}
	}
	return nil
}

// leased reports whether the key was ever under a lease, which may have ended unseen.
func (c *chronicle) leased(key string) bool {
	return slices.ContainsFunc(c.changes[key], (*change).underLease)
}

func (x *change) underLease() bool { return x.leased || x.kv != nil && x.kv.Lease != 0 }

// certainUntil returns the last revision at which a key that existed at one revision still did for certain: up to there, a deletion would
// have been seen.
func (c *chronicle) certainUntil(key string, from int64) int64 {
	until := int64(math.MaxInt64)
	if c.leased(key) {
		until = from
	}
	if x := c.last(key, from); x != nil && x.wiped > 0 {
		until = min(until, max(from, x.wiped-1))
	}
	for _, w := range c.wipes {
		if (w.rev == 0 || w.rev > from) && history.InRange(key, w.key, w.end) {
			until = min(until, max(from, w.rev-1))
		}
	}
	return c.watchedUntil(until)
}

// watchedUntil returns the revision up to which watches delivered everything that came after another one.
func (c *chronicle) watchedUntil(from int64) int64 {
	for _, s := range c.covered {
		if s.first-1 <= from {
			from = max(from, s.last)
		}
	}
	return from
}

// saw is half a sentence about the change and its source: "op 7 saw a put of …", "watch 2 on n1 saw a delete …".
func (c *chronicle) saw(x *change) string {
	if x.by.watch != nil {
		return fmt.Sprintf("%s saw %s", verdict.WatchName(x.by.watch), x)
	}
	return fmt.Sprintf("op %d saw %s", x.by.id, x)
}

// op is the operation that saw the change, if one did.
func (c *chronicle) op(x *change) []history.Op {
	switch {
	case x.by.watch != nil:
		return nil
	case x.by.op == nil:
		return []history.Op{forgotten(x.by.id)}
	}
	return []history.Op{*x.by.op}
}

// String is the change as in "a put of "3" at revision 9".
func (x *change) String() string {
	switch {
	case x.kv == nil:
		return fmt.Sprintf("a delete at revision %d", x.rev)
	case x.full:
		return fmt.Sprintf("a put of %q at revision %d (create %d, version %d, lease %x)", x.kv.Value, x.rev, x.kv.Create, x.kv.Version, x.kv.Lease)
	}
	return fmt.Sprintf("a put of %q at revision %d", x.kv.Value, x.rev)
}
