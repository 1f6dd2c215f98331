package harness

import (
	"maps"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/whitewater-kv/whitewater/history"
)

// writtenKeys are the keys that requests may have written, for the final reads. The zero value has none.
type writtenKeys struct {
	tooMany atomic.Bool // to read them one by one, so none are kept

	mu   sync.Mutex
	keys map[string]struct{}

	newest newestWrites // only if the store has nothing but stale reads
}

// noteWrites notes the keys that a request may write, if they will be read one by one. A benchmark only needs that without ranges.
func (d *drive) noteWrites(r *history.Request) {
	if d.plan.Observe || d.plan.NoRanges {
		d.written.add(r, d.plan.NoRanges)
	}
}

// add adds a request's keys. Unless all are needed, it gives up when there are more than finalKeys.
func (w *writtenKeys) add(r *history.Request, all bool) {
	switch {
	case w.tooMany.Load():
	case r.Kind == history.Txn:
		for _, side := range [2][]history.Request{r.Then, r.Else} {
			for i := range side {
				w.add(&side[i], all)
			}
		}
	case r.Kind.SetsValue(), r.Kind == history.Delete && r.End == "":
		w.mu.Lock()
		defer w.mu.Unlock()
		if w.keys == nil {
			w.keys = map[string]struct{}{}
		}
		if w.keys[r.Key] = struct{}{}; len(w.keys) > finalKeys && !all {
			w.tooMany.Store(true)
		}
	}
}

// all returns the keys in order; none if there are too many.
func (w *writtenKeys) all() []string {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.tooMany.Load() {
		return nil
	}
	return slices.Sorted(maps.Keys(w.keys))
}
