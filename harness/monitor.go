package harness

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/reports/terminal"
)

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

func (a *abort) Error() string { return "the load ends early, because of " + a.because }

// monitor empties the recorder once a second and hands the records to its observers. It is the only reader of the recorder during a
// run, and never touches the measuring path.
type monitor struct {
	rec       *history.Recorder
	progress  terminal.Progress
	observers []observer
	news      <-chan struct{} // signals what shouldn't wait for the next batch; may be nil
	onNews    observer        // gets a batch without records then

	meta history.Meta
}

// run observes until done is closed, and once more then. The first reason to stop becomes the cause with which the load's context
// ends. run returns the first problem of each observer.
func (m *monitor) run(load context.Context, stop context.CancelCauseFunc, done <-chan struct{}) error {
	end := func(reason error) {
		if reason != nil && load.Err() == nil && m.meta.LoadEnd == 0 {
			m.progress.Event(m.rec.Now()-m.meta.LoadStart, reason.Error())
			stop(reason)
		}
	}
	problems := make([]error, len(m.observers))
	tick := time.NewTicker(monitorEvery)
	defer tick.Stop()
	for {
		select {
		case <-tick.C:
			end(m.drain(problems))
		case <-m.news:
			end(m.onNews(batch{now: m.rec.Now(), meta: m.meta}))
		case <-done:
			_ = m.drain(problems) // there is no load left to stop
			return errors.Join(problems...)
		}
	}
}

// drain hands the next batch to all observers, notes each one's first problem, and returns the first reason to stop.
func (m *monitor) drain(problems []error) (reason error) {
	b := batch{through: m.rec.Through()}
	b.records = m.rec.Drain()
	for _, r := range b.records {
		if r.Meta != nil {
			m.meta = *r.Meta
		}
	}
	b.now, b.meta = m.rec.Now(), m.meta
	for i, observe := range m.observers {
		err := observe(b)
		reason = cmp.Or(reason, err)
		if _, planned := errors.AsType[*abort](err); !planned {
			problems[i] = cmp.Or(problems[i], err)
		}
	}
	return reason
}
