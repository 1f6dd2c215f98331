package judge

import (
	"context"
	"errors"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/clients"
	"github.com/whitewater-kv/whitewater/harness/internal/powercut"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/room"
	"github.com/whitewater-kv/whitewater/internal/reporting/around"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/store"
)

// Recorded is a run that was carried out, ready to be judged.
type Recorded struct {
	Run      *store.Run
	History  *history.History // only the outline, if there is a Stream
	Stream   *history.Stream  // nil = History is whole
	Fidelity around.Fidelity
	Gauges   []around.Gauge
	Schedule nemesis.Schedule
	// Space is what the run did to the database of an existing cluster; nil = the cluster was the run's own, or was only read.
	Space *around.Space
	// Environment says why the run could not be carried out, or not to its end; "" = it was.
	Environment string
	// Online is how far the run was certified while it went on; nil = it was not.
	Online *checker.Certified
	// Signal is the exit code of the signal that ended a stored run; 0 = none did.
	Signal int
	// Checking is told, while the run is judged, how many of its operations have been read; nil = not needed.
	Checking func(ops, of int)
	// Client is the client program with which PowerCuts asks the store of a target file; nil = the driver has a client.
	Client *clients.Program
	// Fleeting says that the run gets no reports but its verdict if it passes without a symptom.
	Fleeting bool

	stored   bool     // it was judged before, and its folder may be read-only by now
	partial  bool     // Stream lacks records for which the disk had no room
	unsaved  bool     // Environment says that AroundFile couldn't be written
	problem  error    // see reports.Summary.Problem
	warnings []string // about the run itself, whatever is checked
}

// ReadBack opens the history of a new run as a stream, as far as it could be stored.
func ReadBack(ctx context.Context, r *Recorded) error {
	defer room.SteadyHeap()() // the load has left this memory behind, so using it costs less than collecting
	if r.Run.Flush() != nil {
		r.Run.FreeReserve()
		r.partial = r.Run.Flush() != nil // the monitor has reported the problem, and Judge tries again
	}
	stream, err := r.Run.Stream(ctx)
	if err != nil {
		return unreadable(r.Run, err)
	}
	r.Stream, r.History = stream, stream.Outline
	return nil
}

// Warn adds a sentence that a reader needs beside the run's verdict.
func (r *Recorded) Warn(text string) {
	r.warnings = append(r.warnings, text)
	Persist(r)
}

// Note is Warn for a run that is still going on. Persist stores the sentences later.
func Note(r *Recorded, texts ...string) { r.warnings = append(r.warnings, texts...) }

// PowerCuts finds out from a run's log of file operations what power cuts would have left of its members' data at every moment. It starts
// real members from some of these disks, and adds the results to the evidence, for the check power-cuts.
func (r *Recorded) PowerCuts(ctx context.Context, s *scenarios.Scenario, driver cluster.Driver) error {
	check := powercut.Check{Folder: r.Run, History: r.History, Scenario: s, Driver: driver, Client: r.Client}
	err := check.Run(ctx)
	if r.stored { // it keeps its own evidence
		return errors.Join(err, r.Run.Finish())
	}
	if err != nil {
		return err
	}
	return check.SaveDisks()
}
