package judge

import (
	"fmt"
	"os"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/internal/records/problems"
	"github.com/whitewater-kv/whitewater/internal/reporting/around"
	"github.com/whitewater-kv/whitewater/internal/text/jsonfile"
	"github.com/whitewater-kv/whitewater/store"
)

// ScheduleFile has the faults of a run, a line each.
const ScheduleFile = "schedule.txt"

// AroundFile holds what was measured of the harness and the machine beside the history.
const AroundFile = "around.json"

// aroundRecord is that file's content.
type aroundRecord struct {
	Fidelity    around.Fidelity `json:"fidelity"`
	Gauges      []around.Gauge  `json:"gauges,omitempty"`
	Environment string          `json:"environment,omitempty"`
	// Online is how far the run was certified while it went on.
	Online *checker.Certified `json:"online,omitempty"`
	// Signal is the exit code of the signal that ended the run.
	Signal   int           `json:"signal,omitempty"`
	Warnings []string      `json:"warnings,omitempty"`
	Space    *around.Space `json:"space,omitempty"`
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
	a := aroundRecord{Fidelity: r.Fidelity, Gauges: r.Gauges, Environment: r.Environment, Online: r.Online, Signal: r.Signal, Warnings: r.warnings, Space: r.Space}
	return jsonfile.Write(r.Run.Write, AroundFile, a)
}

// unreadable is the error of a run's history; that of a bare file names the file already.
func unreadable(run *store.Run, err error) error {
	if run.Bare() {
		return err
	}
	return fmt.Errorf("read the history of %s: %w", run.ID(), err)
}
