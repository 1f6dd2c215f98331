package linearizable

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"sort"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/checker/internal/linearizable/certificate"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// register is what plain reads and writes say about one key.
type register struct {
	writes []*history.Op            // that were acknowledged, by call
	reads  []*history.Op            // that returned a value
	there  map[string]time.Duration // by value: when it had certainly been written
	unique bool                     // no value was written twice
}

// countStale adds a note on how many reads were stale. In a long history, it only looks at the keys of the findings.
func (l *linear) countStale() {
	ops := l.excerpt
	if l.stream.InMemory() {
		ops = l.h.Ops
	}
	_, note := staleReads(ops, l.rules)
	if note == "" {
		return
	}
	if l.notes = append(l.notes, note); !l.stream.InMemory() {
		l.notes = append(l.notes, "only reads of the keys that are named above were counted")
	}
}

// staleReads returns the worst of the stale reads of single keys, and says how many there were, by how much, and at which members. A read
// is stale if it returned a value although a later one had certainly been written before it was called. Keys to which a value was written
// twice are left out.
func staleReads(ops []history.Op, rules certificate.Rules) (worst *history.Op, note string) {
	keys := map[string]*register{}
	for i := range ops {
		op := &ops[i]
		if op.Request.ReadOnly() && !rules.Judged(op) {
			continue
		}
		r := keys[op.Request.Key]
		if r == nil {
			r = &register{there: map[string]time.Duration{}, unique: true}
			keys[op.Request.Key] = r
		}
		r.add(op)
	}
	var reads, stale, behind int
	var late time.Duration
	at := map[history.NodeID]int{}
	for _, r := range keys {
		if !r.unique {
			continue
		}
		reads += len(r.reads)
		r.stale(func(op *history.Op, by time.Duration, later []*history.Op) {
			stale++
			at[op.Answerer()]++
			if by > late || by == late && op.ID < worst.ID {
				late, worst, behind = by, op, 0
				for _, w := range later {
					if w.Return < op.Call {
						behind++
					}
				}
			}
		})
	}
	if stale == 0 {
		return nil, ""
	}
	nodes := slices.SortedFunc(maps.Keys(at), func(a, b history.NodeID) int { return cmp.Or(cmp.Compare(at[b], at[a]), cmp.Compare(a, b)) })
	var by []string
	for _, node := range nodes {
		by = append(by, fmt.Sprintf("%d at %s", at[node], node))
	}
	return worst, fmt.Sprintf("stale reads: %d of %d (%s), the worst by %s and %s, op %d", stale, reads, strings.Join(by, ", "),
		certificate.Ago(late), verdict.Count(behind, "write"), worst.ID)
}

func (r *register) add(op *history.Op) {
	ok := op.Result.Outcome == history.OK
	switch req := &op.Request; {
	case req.Kind == history.Put, req.Kind == history.CAS && op.Result.Succeeded:
		_, again := r.there[req.Value]
		if r.unique = r.unique && !again; ok {
			r.there[req.Value] = op.Return
			r.writes = append(r.writes, op)
		} else {
			r.there[req.Value] = 1<<63 - 1
		}
	case req.Kind == history.Get && ok && len(op.Result.KVs) == 1 && req.Revision == 0 && !req.KeysOnly:
		r.reads = append(r.reads, op)
	}
}

// stale calls each for every stale read, with how long before its call a later value was there, and the later writes.
func (r *register) stale(each func(op *history.Op, by time.Duration, later []*history.Op)) {
	for _, op := range r.reads {
		if at, written := r.there[op.Result.KVs[0].Value]; written {
			r.there[op.Result.KVs[0].Value] = min(at, op.Return)
		}
	}
	soonest := make([]time.Duration, len(r.writes)+1) // of the writes from here on, the earliest return
	soonest[len(r.writes)] = 1<<63 - 1
	for i := len(r.writes) - 1; i >= 0; i-- {
		soonest[i] = min(soonest[i+1], r.writes[i].Return)
	}
	for _, op := range r.reads {
		there, written := r.there[op.Result.KVs[0].Value]
		if !written {
			continue
		}
		later := sort.Search(len(r.writes), func(i int) bool { return r.writes[i].Call > there })
		if soonest[later] < op.Call {
			each(op, op.Call-soonest[later], r.writes[later:])
		}
	}
}
