package survey

import (
	"errors"

	"github.com/whitewater-kv/whitewater/harness/internal/live"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/valuetrace"
	"github.com/whitewater-kv/whitewater/internal/plans"
)

// TraceValues returns a tracer for a run that has faults and is checked, or nil. Benchmarks aren't slowed down by one, and load generators
// can't tell it their values.
func TraceValues(plan *plans.Plan, rec *history.Recorder) *valuetrace.Tracer {
	if len(plan.Schedule) == 0 || !plan.Observe || plan.Meta.Generators > 1 {
		return nil
	}
	return valuetrace.New(rec.Now)
}

// WriteValues stores the trace of a run, if it has one.
func WriteValues(run *live.Run) error {
	if run.Values == nil {
		return nil
	}
	file, err := run.Folder.Pack(valuetrace.File)
	if err != nil {
		return err
	}
	return errors.Join(run.Values.Encode(file), file.Close())
}
