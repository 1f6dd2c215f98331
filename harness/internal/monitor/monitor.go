// Package monitor watches a run while it goes on. It writes the history, shows the progress, and ends the load early after a violation or a
// missed claim, or before memory or disk space runs out.
package monitor

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/harness/internal/live"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/room"
	"github.com/whitewater-kv/whitewater/internal/reporting/progress"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/store"
)

// Config says what a monitor watches, and where its findings go.
type Config struct {
	Scenario *scenarios.Scenario
	Claims   []claims.Claim // that end the load when they are missed
	Progress progress.Display
	Live     func([]history.Record) error // gets the new records; nil = not needed
	Streamed bool                         // the history isn't kept in memory
}

// Start watches a run until finish is called. The first reason to end the load early becomes the cause with which stop ends its context.
// finish returns how far the run was certified, and the problems that it had.
func Start(load context.Context, stop context.CancelCauseFunc, run *live.Run, cfg Config) (finish func() (*checker.Certified, error)) {
	s := cfg.Scenario
	var certifying *online
	if !run.Choices.Simulated || s.Abort.On != "" { // a simulation ends too soon for early news to be worth their time
		certifying = startOnline(run, s)
	}
	early := newEarlyCheck(s, cfg.Progress, certifying)
	view := newProgressView(run.Plan, cfg.Progress, &early.reported)
	disk := diskLeft(func() (int64, bool) { return room.Disk(run.Folder.Path()) }, run.Folder.Recorded)
	memory := memoryLeft(room.MemoryNow, !cfg.Streamed)
	m := &monitor{rec: run.Rec, progress: cfg.Progress, write: cfg.journal(run.Folder), news: certifying.news(), onNews: early.review}
	m.observers = []observer{view.observe, early.observe, watchShortage(run), watchRoom(memory), watchRoom(disk)}
	if s.Abort.Claims {
		m.observers = append(m.observers, newClaimWatch(cfg.Claims, run.LongestOperation()).observe)
	} else if certifying == nil {
		m.count, m.recycles = view.count, cfg.Live == nil
	}
	done, found := make(chan struct{}), make(chan error, 1)
	go func() { found <- m.run(load, stop, done) }()
	return func() (*checker.Certified, error) {
		close(done)
		err := <-found
		return certifying.finish(), err
	}
}

// Completes reports whether the monitor has ended a load for a reason that lets the run count as complete.
func Completes(load context.Context) bool {
	cause, ok := errors.AsType[*abort](context.Cause(load))
	return ok && cause.complete
}

// journal returns a function that writes records into the run's folder. After a failure it keeps trying: there may be room later.
func (cfg Config) journal(run *store.Run) func([]history.Record) error {
	return func(records []history.Record) error {
		var shown error
		if cfg.Live != nil {
			shown = cfg.Live(records)
		}
		if err := errors.Join(shown, run.Record(records)); err != nil {
			return fmt.Errorf("write the history: %w", err)
		}
		return nil
	}
}

// monitorEvery is how often the recorder is emptied: a harness that is killed loses no more than this.
const monitorEvery = time.Second

// batch is what was recorded since the last batch.
type batch struct {
	records []history.Record
	through time.Duration // nothing that was recorded before this time is missing
	now     time.Duration // on the run's clock
	meta    history.Meta  // the newest
}

// observer gets every batch of a run, also after the load has ended. An error is a reason to stop the load. Unless it is an *abort, it
// is also a problem that the run reports.
type observer func(batch) error

// abort is a reason to stop that the scenario asks for.
type abort struct {
	because  string
	complete bool // the run counts as complete, not as interrupted
}

func (a *abort) Error() string { return "stopping the load early, because of " + a.because }

// monitor empties the recorder once a second, or when it is full, and hands the records to its observers. It is the only reader of the
// recorder during a run, and never touches the measuring path.
type monitor struct {
	rec      *history.Recorder
	progress progress.Display
	// write gets all records at once; may be nil.
	write func([]history.Record) error
	// observers get them once a second, without those that repeat the whole run at its end: replays, and the members' logs.
	observers []observer
	// count gets the operations at once, and observers don't, so that they needn't be kept; nil = observers get them.
	count func([]history.Record)
	// recycles says that nothing keeps the operations, not even write.
	recycles bool
	news     <-chan struct{} // signals what shouldn't wait for the next batch; may be nil
	onNews   observer        // gets a batch without records then

	next      batch // what was written since the last batch
	replays   map[int]bool
	unwritten error // the first problem of write
}

// run observes until done is closed, and once more then. The first reason to stop becomes the cause with which the load's context
// ends. run returns the first problem of writing, and of each observer.
func (m *monitor) run(load context.Context, stop context.CancelCauseFunc, done <-chan struct{}) error {
	end := func(reason error) {
		if meta := &m.next.meta; reason != nil && load.Err() == nil && meta.LoadEnd == 0 {
			m.progress.Event(m.rec.Now()-meta.LoadStart, reason.Error())
			stop(reason)
		}
	}
	problems := make([]error, len(m.observers))
	tick := time.NewTicker(monitorEvery)
	defer tick.Stop()
	for {
		select {
		case <-tick.C:
			end(cmp.Or(m.drain(), m.observe(problems)))
		case <-m.rec.Full():
			end(m.drain())
		case <-m.news:
			end(m.onNews(batch{now: m.rec.Now(), meta: m.next.meta}))
		case <-done:
			_, _ = m.drain(), m.observe(problems) // there is no load left to stop
			return errors.Join(m.unwritten, errors.Join(problems...))
		}
	}
}

// drain writes what was recorded, and adds it to the next batch.
func (m *monitor) drain() (err error) {
	m.next.through = m.rec.Through()
	records := m.rec.Drain()
	if m.write != nil {
		err = m.write(records)
		m.unwritten = cmp.Or(m.unwritten, err)
	}
	if m.count != nil {
		m.count(records)
	}
	for _, r := range records {
		if r.Meta != nil {
			m.next.meta = *r.Meta
		}
		if counted := m.count != nil && (r.Call != nil || r.Return != nil); !counted && !m.repeats(r) {
			m.next.records = append(m.next.records, r)
		}
	}
	if m.recycles {
		m.rec.Recycle(records)
	}
	return err
}

// repeats reports whether a record belongs to a replay or to a member's evidence.
func (m *monitor) repeats(r history.Record) bool {
	if r.Watch != nil && r.Watch.Replays() {
		if m.replays == nil {
			m.replays = map[int]bool{}
		}
		m.replays[r.Watch.ID] = true
		return true
	}
	return r.Evidence != nil || r.Log != nil || r.Response != nil && m.replays[r.WatchID]
}

// observe hands the next batch to all observers, notes each one's first problem, and returns the first reason to stop.
func (m *monitor) observe(problems []error) (reason error) {
	b := m.next
	b.now, m.next.records = m.rec.Now(), nil
	for i, observe := range m.observers {
		err := observe(b)
		reason = cmp.Or(reason, err)
		if _, planned := errors.AsType[*abort](err); !planned {
			problems[i] = cmp.Or(problems[i], err)
		}
	}
	return reason
}
