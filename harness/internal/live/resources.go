package live

import (
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/budget"
)

// Resources is a run's share of the open files and processes. The zero value has no limit.
type Resources struct {
	Lease       *budget.Lease
	AddedClient budget.Amount // what each client takes that the load adds
}

// unsentForShortage is the error of a request that got no connection after this process had run out of a resource.
const unsentForShortage = history.Unsent + "Whitewater ran out of resources"

// RecordShortage adds to the history what this process has run out of, and reports whether there is such a resource.
func (r Resources) RecordShortage(rec *history.Recorder) bool {
	shortage := r.Lease.Shortage()
	if shortage != "" {
		began := max(0, rec.Now()-r.Lease.ShortageAge())
		rec.UpdateMeta(func(m *history.Meta) { m.Shortage, m.ShortageAt = shortage, began })
	}
	return shortage != ""
}
