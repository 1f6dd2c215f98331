package live

import (
	"maps"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/whitewater-kv/whitewater/history"
)

// mostKeys is how many keys the final reads read one by one. Beyond that, they only read ranges.
const mostKeys = 5_000

// WrittenKeys are the keys that requests may have written, for the final reads. The zero value has none.
type WrittenKeys struct {
	TooMany atomic.Bool // to read them one by one, so none are kept

	mu   sync.Mutex
	keys map[string]struct{}

	Newest NewestWrites // only if the store has nothing but stale reads
}

// NoteWrites notes the keys that a request may write, if they will be read one by one. A benchmark only needs that without ranges.
func (r *Run) NoteWrites(req *history.Request) {
	if r.Plan.Observe || r.Plan.NoRanges {
		r.Written.Add(req, r.Plan.NoRanges)
	}
}

// Add adds a request's keys. Unless all are needed, it gives up when there are more than mostKeys.
func (w *WrittenKeys) Add(r *history.Request, all bool) {
	switch {
	case w.TooMany.Load():
	case r.Kind == history.Txn:
		for _, side := range [2][]history.Request{r.Then, r.Else} {
			for i := range side {
				w.Add(&side[i], all)
			}
		}
	case r.Kind.SetsValue(), r.Kind == history.Delete && r.End == "":
		w.mu.Lock()
		defer w.mu.Unlock()
		if w.keys == nil {
			w.keys = map[string]struct{}{}
		}
		w.keys[r.Key] = struct{}{}
		if len(w.keys) > mostKeys && !all {
			w.TooMany.Store(true)
		}
	}
}

// All returns the keys in order; none if there are too many.
func (w *WrittenKeys) All() []string {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.TooMany.Load() {
		return nil
	}
	return slices.Sorted(maps.Keys(w.keys))
}
