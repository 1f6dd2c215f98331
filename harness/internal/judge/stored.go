//go:build !whitewater_noreports

package judge

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"

	"github.com/whitewater-kv/whitewater/harness/internal/powercut"
	"github.com/whitewater-kv/whitewater/internal/records/problems"
	"github.com/whitewater-kv/whitewater/internal/reporting/around"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/reports/summary"
	"github.com/whitewater-kv/whitewater/store"
)

// Stored reads a run back, to be judged again. A run whose harness was killed has its history alone, which then says that it
// was interrupted. A run that was changed since it ended is an error: it must not be judged by what is left of it.
func Stored(run *store.Run) (*Recorded, error) {
	if err := run.Intact(); err != nil {
		return nil, err
	}
	h, err := run.History()
	if err != nil {
		return nil, unreadable(run, err)
	}
	return (&Recorded{Run: run, History: h, stored: true}).withFiles()
}

// Open is Stored for a history that needn't fit in memory: History is only the outline of Stream.
func Open(ctx context.Context, run *store.Run) (*Recorded, error) {
	if err := run.Intact(); err != nil {
		return nil, err
	}
	s, err := run.Stream(ctx)
	if err != nil {
		return nil, unreadable(run, err)
	}
	return (&Recorded{Run: run, History: s.Outline, Stream: s, stored: true}).withFiles()
}

// Adopt returns a new run that a simulation has recorded in its folder, ready to be judged. problem is what kept the simulation from its
// end, or nil. What it measured of its machine is dropped, because that wasn't real.
func Adopt(run *store.Run, problem error, warning string) (*Recorded, error) {
	r, err := Stored(run)
	if err != nil {
		return nil, err
	}
	if problem != nil {
		r.Environment, r.problem = problems.Line(problem), problem
	}
	r.stored, r.Fidelity, r.warnings = false, around.Fidelity{}, append(r.warnings, warning)
	Persist(r)
	return r, nil
}

// withFiles adds what a stored run has beside its history.
func (r *Recorded) withFiles() (_ *Recorded, err error) {
	run := r.Run
	if run.Bare() {
		return r, nil
	}
	if err := powercut.LoadDisks(run, r.History); err != nil {
		return nil, err
	}
	if err := r.load(); err != nil {
		return nil, err
	}
	if killed(run) {
		r.History.Meta.Interrupted = true
		return r, nil
	}
	r.Schedule, err = storedSchedule(run)
	return r, err
}

// load reads what Persist has stored.
func (r *Recorded) load() error {
	var a aroundRecord
	if !killed(r.Run) {
		data, err := r.Run.Read(AroundFile)
		if err != nil {
			return err
		}
		if err := json.Unmarshal(data, &a); err != nil {
			return fmt.Errorf("read %s: %w", r.Run.File(AroundFile), err)
		}
	}
	r.Fidelity, r.Gauges, r.Environment, r.Online = a.Fidelity, a.Gauges, a.Environment, a.Online
	r.Signal, r.warnings, r.Space = cmp.Or(a.Signal, endedBy(r.Run)), a.Warnings, a.Space
	if _, err := os.Stat(r.Run.File(unsavedFile)); err == nil {
		r.Environment = cmp.Or(r.Environment, "the run could not be stored completely; its disk may have been full")
	}
	return nil
}

// killed reports whether a run's harness did not live to write down what it measured.
func killed(run *store.Run) bool {
	_, err := os.Stat(run.File(AroundFile))
	return !run.Bare() && errors.Is(err, fs.ErrNotExist)
}

// endedBy is the exit code of the signal that ended a stored run; 0 = none did. Older runs only have it in their verdict.
func endedBy(run *store.Run) int {
	entry, _ := store.EntryOf(run.Path())
	if !summary.Interrupted(entry.ExitCode) {
		return 0
	}
	return entry.ExitCode
}

// storedSchedule is the schedule that a run was to carry out.
func storedSchedule(run *store.Run) (nemesis.Schedule, error) {
	data, err := run.Read(ScheduleFile)
	if err != nil {
		return nil, err
	}
	schedule, err := nemesis.ParseSchedule(string(data))
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", run.File(ScheduleFile), err)
	}
	return schedule, nil
}
