package judge

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/harness/internal/powercut"
	"github.com/whitewater-kv/whitewater/internal/records/problems"
	"github.com/whitewater-kv/whitewater/internal/text/jsonfile"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/reports/summary"
	"github.com/whitewater-kv/whitewater/store"
)

// ScheduleFile has the faults of a run, a line each.
const ScheduleFile = "schedule.txt"

// AroundFile holds what was measured of the harness and the machine beside the history.
const AroundFile = "around.json"

// around is that file's content.
type around struct {
	Fidelity    summary.Fidelity `json:"fidelity"`
	Gauges      []summary.Gauge  `json:"gauges,omitempty"`
	Environment string           `json:"environment,omitempty"`
	// Online is how far the run was certified while it went on.
	Online *checker.Certified `json:"online,omitempty"`
	// Signal is the exit code of the signal that ended the run.
	Signal   int            `json:"signal,omitempty"`
	Warnings []string       `json:"warnings,omitempty"`
	Space    *summary.Space `json:"space,omitempty"`
}

// unsavedFile is an empty file that says that AroundFile couldn't be written. A full disk usually has room for it.
const unsavedFile = "UNSAVED"

// Persist stores what decides the verdict beside the history. If it can't, that is a problem of the environment, now and in a later check.
func Persist(r *Recorded) {
	err := r.save()
	if err != nil && r.Run.FreeReserve() {
		err = r.save()
	}
	if err == nil {
		os.Remove(r.Run.File(unsavedFile)) // if there is one
		return
	}
	if !r.unsaved {
		r.Environment, r.unsaved = problems.Add(r.Environment, err), true
	}
	_ = os.WriteFile(r.Run.File(unsavedFile), nil, 0o644) // without it, the run counts as killed, and never passes either
}

// save keeps what is not in the history, so that the run can be judged and reported again.
func (r *Recorded) save() error {
	a := around{Fidelity: r.Fidelity, Gauges: r.Gauges, Environment: r.Environment, Online: r.Online, Signal: r.Signal, Warnings: r.warnings, Space: r.Space}
	return jsonfile.Write(r.Run.Write, AroundFile, a)
}

// unreadable is the error of a run's history; that of a bare file names the file already.
func unreadable(run *store.Run, err error) error {
	if run.Bare() {
		return err
	}
	return fmt.Errorf("read the history of %s: %w", run.ID(), err)
}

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
	var a around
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
