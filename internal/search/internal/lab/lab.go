// Package lab lets an experiment of many runs be written as a plain function: run this, look at it, and then decide.
//
// A campaign asks for one job at a time, and hands back its result later. A Session is the bridge: it runs the function as a coroutine,
// which waits in Lab.Run until the campaign has the result.
package lab

import (
	"iter"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// Lab carries out the runs of an experiment.
type Lab struct {
	Runs  int           // so far
	Spent time.Duration // that they took together
	Last  time.Duration // that the last one took
	// SideBySide has the jobs of Each run at the same time. Which of them ends first is then a matter of chance.
	SideBySide bool

	// carryOut starts some jobs, and yields their results with their places in the list, as they end.
	carryOut func([]campaign.Job) iter.Seq2[int, campaign.Result]
	mayFail  bool // the jobs that are under way
}

// New returns a lab that gets its results from a function, for tests of experiments. The program uses Start.
func New(carryOut func(campaign.Job) campaign.Result) *Lab {
	return &Lab{carryOut: func(jobs []campaign.Job) iter.Seq2[int, campaign.Result] {
		return func(yield func(int, campaign.Result) bool) {
			for i, job := range jobs {
				if !yield(i, carryOut(job)) {
					return
				}
			}
		}
	}}
}

// Run returns the result of a job. The run's directory is only sure to exist until the next call. If the lab's session is closed
// meanwhile, Run doesn't return, so an experiment never draws a conclusion from a run that didn't happen.
func (l *Lab) Run(job campaign.Job) (result campaign.Result) {
	for _, r := range l.Each(job) {
		result = r
	}
	return result
}

// Each is Run for jobs that don't depend on each other. It yields each result with the place of its job. If the loop ends early, the
// other jobs don't start, or their results are ignored.
func (l *Lab) Each(jobs ...campaign.Job) iter.Seq2[int, campaign.Result] {
	atOnce := 1
	if l.SideBySide {
		atOnce = len(jobs)
	}
	return func(yield func(int, campaign.Result) bool) {
		for first := 0; first < len(jobs); first += atOnce {
			for i, r := range l.carryOut(jobs[first : first+atOnce]) {
				l.Runs, l.Spent, l.Last = l.Runs+1, l.Spent+r.Took, r.Took
				if !yield(first+i, r) {
					return
				}
			}
		}
	}
}

// Try is Run for a job that the store may not be able to carry out at all.
func (l *Lab) Try(job campaign.Job) campaign.Result {
	defer l.Doubt()()
	return l.Run(job)
}

// Doubt says that the store may not be able to carry out the next jobs at all, until end is called.
func (l *Lab) Doubt() (end func()) {
	before := l.mayFail
	l.mayFail = true
	return func() { l.mayFail = before }
}

// Session is an experiment that is under way.
type Session struct {
	lab    *Lab
	resume func() (struct{}, bool)
	stop   func()
	over   bool

	awaited []*task // the jobs that the experiment waits for
	ended   *task   // the one whose result it gets when it resumes
}

// task is a job that an experiment has asked for.
type task struct {
	place   int
	job     campaign.Job
	running *scenarios.Scenario // the copy by which its result is known; nil = it hasn't started
	result  campaign.Result
}

// closed unwinds the stack of an experiment whose session is closed.
type closed struct{}

// Start runs an experiment up to its first job. The caller must Close the session.
func Start(experiment func(*Lab)) *Session {
	s := &Session{}
	s.resume, s.stop = iter.Pull(func(wait func(struct{}) bool) {
		defer func() {
			if p := recover(); p != nil && p != (closed{}) {
				panic(p)
			}
		}()
		s.lab = &Lab{carryOut: func(jobs []campaign.Job) iter.Seq2[int, campaign.Result] { return s.await(jobs, wait) }}
		experiment(s.lab)
	})
	s.advance()
	return s
}

// await offers jobs to the campaign, and suspends the experiment until each of them has ended.
func (s *Session) await(jobs []campaign.Job, wait func(struct{}) bool) iter.Seq2[int, campaign.Result] {
	return func(yield func(int, campaign.Result) bool) {
		for i, job := range jobs {
			s.awaited = append(s.awaited, &task{place: i, job: job})
		}
		defer func() { s.awaited = nil }()
		for len(s.awaited) > 0 {
			if !wait(struct{}{}) {
				panic(closed{})
			}
			if !yield(s.ended.place, s.ended.result) {
				return
			}
		}
	}
}

func (s *Session) advance() {
	_, more := s.resume()
	s.over = !more
}

// Next returns a job that the experiment waits for, or false if all of those are under way, or if the experiment is over.
func (s *Session) Next() (campaign.Job, bool) {
	return s.NextIf(func(*scenarios.Scenario) bool { return true })
}

// NextIf is like Next, but only returns a job whose scenario fits. The experiment keeps waiting for the others.
func (s *Session) NextIf(fits func(*scenarios.Scenario) bool) (campaign.Job, bool) {
	for _, t := range s.awaited {
		if t.running == nil && fits(t.job.Scenario) {
			job := t.job
			job.Scenario = new(*job.Scenario)
			t.running = job.Scenario
			return job, true
		}
	}
	return campaign.Job{}, false
}

// Failure returns the error of a job that is under way, unless the experiment has reckoned with it.
func (s *Session) Failure(r campaign.Result) error {
	if r.Interrupted || s.lab.mayFail || s.placeOf(r) < 0 {
		return nil
	}
	return r.Err
}

// placeOf returns which of the awaited jobs a result belongs to, or -1 if the experiment has gone on without it.
func (s *Session) placeOf(r campaign.Result) int {
	return slices.IndexFunc(s.awaited, func(t *task) bool { return t.running != nil && t.running == r.Scenario })
}

// Take continues the experiment with the result of a job. If that was interrupted, Next returns it again.
func (s *Session) Take(r campaign.Result) {
	at := s.placeOf(r)
	switch {
	case at < 0:
	case r.Interrupted:
		s.awaited[at].running = nil
	default:
		s.ended = s.awaited[at]
		s.ended.result = r
		s.awaited = slices.Delete(s.awaited, at, at+1)
		s.advance()
	}
}

// Done reports whether the experiment has come to its end.
func (s *Session) Done() bool { return s.over }

// Close ends the experiment where it is.
func (s *Session) Close() { s.stop() }
