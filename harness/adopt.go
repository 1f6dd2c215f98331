package harness

import (
	"github.com/whitewater-kv/whitewater/reports/summary"
	"github.com/whitewater-kv/whitewater/store"
)

// Adopt returns a new run that a simulation has recorded in its folder, ready to be judged. problem is what kept the simulation from its
// end, or nil. What it measured of its machine is dropped, because that wasn't real.
func Adopt(run *store.Run, problem error, warning string) (*Recorded, error) {
	r, err := Stored(run)
	if err != nil {
		return nil, err
	}
	if problem != nil {
		r.Environment = sentence(problem)
	}
	r.stored, r.Fidelity, r.warnings = false, summary.Fidelity{}, append(r.warnings, warning)
	r.persist()
	return r, nil
}
