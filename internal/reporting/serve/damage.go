package serve

import (
	"sync"

	"github.com/whitewater-kv/whitewater/internal/reporting/listing"
	"github.com/whitewater-kv/whitewater/store"
)

// damages remembers what is wrong with the files of runs. A long history is read to find out, so that is only repeated if it has changed.
type damages struct {
	mu     sync.Mutex
	byPath map[string]damage
}

// damage is what was wrong with a run's files when they were in a certain state.
type damage struct {
	manifest, history listing.Stamp
	text              string
}

// of says which of the files that a run is judged from does not match its manifest; "" = none.
func (d *damages) of(f *found) string {
	now := damage{manifest: listing.StampOf(f.path, store.ManifestFile), history: listing.StampOf(f.path, store.HistoryFile)}
	d.mu.Lock()
	defer d.mu.Unlock()
	if before, ok := d.byPath[f.path]; ok && before.manifest == now.manifest && before.history == now.history {
		return before.text
	}
	run, err := f.reader()
	if err == nil {
		err = run.Intact()
	}
	if err != nil {
		now.text = err.Error()
	}
	d.byPath[f.path] = now
	return now.text
}
