package checker

import (
	"fmt"
	"time"

	"github.com/whitewater-kv/whitewater/checker/model"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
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
}

func (a absence) String() string {
	if a.op != nil {
		return fmt.Sprintf("op %d", a.op.ID)
	}
	return verdict.WatchName(a.by)
}

// absences returns the earliest proof that each put of a key had ended. Absences after a client had asked to delete the key don't count.
func (t *tenancy) absences() map[put]absence {
	gone := map[put]absence{}
	if len(t.keys) == 0 {
		return gone
	}
	see := func(key string, seen absence) {
		if t.mayBeDeleted(key, seen.at) {
			return
		}
		changes, n := t.c.changes[key], t.c.upTo(key, seen.rev)
		if n > 0 && changes[n-1].kv == nil {
			n--
		}
		if n == 0 || n < len(changes) && changes[n].kv != nil { // it was never there, or replaced
			return
		}
		at := put{key, changes[n-1].rev}
		if first, known := gone[at]; !known || seen.at < first.at {
			gone[at] = seen
		}
	}
	for i := range t.h.Watches {
		w := &t.h.Watches[i]
		for j := range w.Responses {
			r := &w.Responses[j]
			for k := range r.Events {
				if ev := &r.Events[k]; ev.Delete {
					see(ev.KV.Key, absence{at: r.At, rev: ev.KV.Mod, term: r.Header.Term, by: w})
				}
			}
		}
	}
	for i := range t.h.Ops {
		op := &t.h.Ops[i]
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
					see(key, seen)
				}
			}
		})
	}
	return gone
}

// mayBeDeleted reports whether a client had asked for the key's deletion by a time. Keys that were never under a lease don't matter.
func (t *tenancy) mayBeDeleted(key string, at time.Duration) bool { return t.deletable[key] <= at }

// deletableFrom finds out when clients first asked to delete each of some keys.
func deletableFrom(h *history.History, keys []string) map[string]time.Duration {
	first := map[string]time.Duration{}
	for _, key := range keys {
		first[key] = verdict.Forever
	}
	for i := range h.Ops {
		op := &h.Ops[i]
		if op.Result.Outcome == history.Fail {
			continue
		}
		may := func(key, end string) {
			for _, key := range model.Within(keys, key, end) {
				first[key] = min(first[key], op.Call)
			}
		}
		for sub := range model.Requests(&op.Request) {
			switch sub.Kind {
			case history.Delete:
				may(sub.Key, sub.End)
			case history.Unlock:
				may(sub.Key, "")
			case history.Resign:
				if sub.Leader != nil {
					may(sub.Leader.Key, "")
				}
			case history.Lock, history.Campaign: // a client that gives up waiting deletes a key named after its lease
				may(contenderKey(sub), "")
			}
		}
	}
	return first
}
