// Package lab lets an experiment of many runs be written as a plain function: run this, look at it, and then decide.
//
// A campaign asks for one job at a time, and hands back its result later. A Session is the bridge: it runs the function as a coroutine,
// which waits in Lab.Run until the campaign has the result.
package lab

import (
	"iter"
	"time"

	"github.com/whitewater-kv/whitewater/harness/campaign"
)

// Lab carries out the runs of an experiment.
type Lab struct {
	Runs  int           // so far
	Spent time.Duration // that they took together
	Last  time.Duration // that the last one took

	carryOut func(campaign.Job) campaign.Result
	mayFail  bool // the job that is under way
}

// New returns a lab that gets its results from a function.
func New(carryOut func(campaign.Job) campaign.Result) *Lab { return &Lab{carryOut: carryOut} }

// Run returns the result of a job. The run's directory is only sure to exist until the next call. If the lab's session is closed
// meanwhile, Run doesn't return, so an experiment never draws a conclusion from a run that didn't happen.
func (l *Lab) Run(job campaign.Job) campaign.Result {
	r := l.carryOut(job)
	l.Runs, l.Spent, l.Last = l.Runs+1, l.Spent+r.Took, r.Took
	return r
}

// Try is Run for a job that the store may not be able to carry out at all.
func (l *Lab) Try(job campaign.Job) campaign.Result {
	l.mayFail = true
	defer func() { l.mayFail = false }()
	return l.Run(job)
}

// Session is an experiment that is under way. It has one job at a time.
type Session struct {
	lab     *Lab
	resume  func() (campaign.Job, bool)
	stop    func()
	pending *campaign.Job // nil = the experiment is over
	busy    bool
	result  campaign.Result
}

// closed unwinds the stack of an experiment whose session is closed.
type closed struct{}

// Start runs an experiment up to its first job. The caller must Close the session.
func Start(experiment func(*Lab)) *Session {
	s := &Session{}
	s.resume, s.stop = iter.Pull(func(yield func(campaign.Job) bool) {
		defer func() {
			if p := recover(); p != nil && p != (closed{}) {
				panic(p)
			}
		}()
		s.lab = New(func(job campaign.Job) campaign.Result {
			if !yield(job) {
				panic(closed{})
			}
			return s.result
		})
		experiment(s.lab)
	})
	s.advance()
	return s
}

func (s *Session) advance() {
	s.pending = nil
	if job, more := s.resume(); more {
		s.pending = &job
	}
}

// Next returns the job that the experiment waits for, or false if that is under way, or if the experiment is over.
func (s *Session) Next() (campaign.Job, bool) {
	if s.pending == nil || s.busy {
		return campaign.Job{}, false
	}
	s.busy = true
	job := *s.pending
	job.Scenario = new(*job.Scenario)
	return job, true
}

// Failure returns the error of the job that is under way, unless the experiment has reckoned with it.
func (s *Session) Failure(r campaign.Result) error {
	if r.Interrupted || s.lab.mayFail {
		return nil
	}
	return r.Err
}

// Take continues the experiment with the result of its job. If that was interrupted, Next returns it again.
func (s *Session) Take(r campaign.Result) {
	if s.busy = false; !r.Interrupted {
		s.result = r
		s.advance()
	}
}

// Done reports whether the experiment has come to its end.
func (s *Session) Done() bool { return s.pending == nil }

// Close ends the experiment where it is.
func (s *Session) Close() { s.stop() }
