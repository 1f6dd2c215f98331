package leases

import (
	"fmt"
	"maps"
	"time"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/model"
)

// put is a key with the revision at which it was put.
type put struct {
	key string
	rev int64
}

// absence is a proof that a key was gone: a watch's event, or a read that did not show it.
type absence struct {
	at   time.Duration
	rev  int64
	term uint64
	op   *history.Op    // the read
	by   *history.Watch // or the watch

	asked  bool // it is an answer about the lease, and not about a key
	judged bool // and so the rest is forgotten
}

// since returns the moment by which a promise must have been given for the absence to break it. A key that was put under a lease shows that
// the lease had been granted, but an answer about the lease itself may be from before the grant.
func (a absence) since() time.Duration {
	if a.asked {
		return a.op.Call
	}
	return a.at
}

func (a absence) String() string {
	if a.op != nil {
		return fmt.Sprintf("op %d", a.op.ID)
	}
	return verdict.WatchName(a.by)
}

// absences looks for proofs that puts of keys had ended. Absences after a client had asked to delete the key don't count.
func (t *tenancy) absences() {
	if len(t.keys) == 0 {
		return
	}
	for _, d := range t.w.Heard {
		for k := range d.Events {
			ev := &d.Events[k]
			if ev.Delete && len(model.Within(t.keys, ev.KV.Key, "")) > 0 {
				t.see(ev.KV.Key, absence{at: d.At, rev: ev.KV.Mod, term: d.Header.Term, by: d.Watch})
			}
		}
	}
	for _, op := range t.w.Due {
		if op.Result.Outcome != history.OK || op.Result.Header.Revision == 0 {
			continue
		}
		seen := absence{at: op.Return, rev: op.Result.Header.Revision, term: op.Result.Header.Term, op: op}
		verdict.EachAnswer(&op.Request, &op.Result, func(r *history.Request, res *history.Result) {
			keys := model.Within(t.keys, r.Key, r.End)
			if len(keys) == 0 || res.More || r.Partial() || r.CountOnly || r.Revision > 0 {
				return
			}
			shown := make(map[string]bool, len(res.KVs))
			for j := range res.KVs {
				shown[res.KVs[j].Key] = true
			}
			for _, key := range keys {
				if !shown[key] {
					t.see(key, seen)
				}
			}
		})
	}
}

// see keeps a proof if it is the earliest.
func (t *tenancy) see(key string, seen absence) {
	if !t.w.Past.Has(t.whole, seen.rev) {
		return
	}
	at, ok := t.ended(key, seen.rev)
	if first, known := t.gone[at]; ok && (!known || !first.judged && seen.at < first.at) && !t.mayBeDeleted(key, seen.at) {
		t.gone[at] = seen
	}
}

// ended returns the put that has ended if a key is absent at a revision; false if it was never there, or was replaced.
func (t *tenancy) ended(key string, rev int64) (put, bool) {
	changes := t.c.Changes[key]
	n := check.CountUpTo(changes, rev)
	if n > 0 && changes[n-1].KV == nil {
		n--
	}
	if n == 0 || n < len(changes) && changes[n].KV != nil {
		return put{}, false
	}
	return put{key, changes[n-1].Rev}, true
}

// mayBeDeleted reports whether a client had asked for the key's deletion by a time.
func (t *tenancy) mayBeDeleted(key string, at time.Duration) bool { return t.deletable.from(key) <= at }

// deletable is when clients asked to delete keys.
type deletable struct {
	keys    map[string]deletions
	ranges  map[[2]string]deletions
	crowded int
}

// deletions is when the first of some deletions was called, and when all were over.
type deletions struct{ first, over time.Duration }

func newDeletable() deletable {
	return deletable{keys: map[string]deletions{}, ranges: map[[2]string]deletions{}}
}

// add takes an operation that may have happened.
func (d *deletable) add(op *history.Op) {
	for sub := range model.Requests(&op.Request) {
		switch {
		case sub.Kind == history.Delete && sub.End != "":
			addDeletion(d.ranges, [2]string{sub.Key, sub.End}, op)
		case sub.Kind == history.Delete, sub.Kind == history.Unlock:
			addDeletion(d.keys, sub.Key, op)
		case sub.Kind == history.Resign && sub.Leader != nil:
			addDeletion(d.keys, sub.Leader.Key, op)
		case sub.Kind == history.Lock, sub.Kind == history.Campaign: // a client that gives up waiting deletes a key named after its lease
			addDeletion(d.keys, check.ContenderKey(sub), op)
		}
	}
}

func addDeletion[K comparable](to map[K]deletions, what K, op *history.Op) {
	had, known := to[what]
	if !known {
		had.first = op.Call
	}
	to[what] = deletions{min(had.first, op.Call), max(had.over, verdict.Over(op))}
}

// from returns when a client first asked to delete a key.
func (d *deletable) from(key string) time.Duration {
	first := verdict.Forever
	if single, known := d.keys[key]; known {
		first = single.first
	}
	for keys, all := range d.ranges {
		if history.InRange(key, keys[0], keys[1]) {
			first = min(first, all.first)
		}
	}
	return first
}

// forget drops the deletions that are long over, of keys that the chronicle doesn't have.
func (d *deletable) forget(c *check.Chronicle, w *check.Window) {
	if len(d.keys)+len(d.ranges) <= d.crowded+w.Stream.PieceSize() {
		return
	}
	old := w.Until - leaseMemory
	maps.DeleteFunc(d.keys, func(key string, all deletions) bool { return all.over < old && c.Changes[key] == nil })
	maps.DeleteFunc(d.ranges, func(keys [2]string, all deletions) bool {
		return all.over < old && len(model.Within(c.Keys, keys[0], keys[1])) == 0
	})
	d.crowded = (len(d.keys) + len(d.ranges)) * 5 / 4
}
