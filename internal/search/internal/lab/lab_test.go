package lab

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// An experiment sees neither an interrupted run, nor one that it was waiting for when it was closed.
func TestAnExperimentOnlyGetsRealResults(t *testing.T) {
	var seen []time.Duration
	s := Start(func(l *Lab) {
		for _, run := range []func(campaign.Job) campaign.Result{l.Run, l.Try, l.Run} {
			run(campaign.Job{Scenario: scenarios.Default()})
			seen = append(seen, l.Spent)
		}
	})
	broken := errors.New("no port")
	for i, step := range []struct {
		result campaign.Result
		fails  error
	}{
		{campaign.Result{Err: broken, Took: time.Hour, Interrupted: true}, nil},
		{campaign.Result{Err: broken, Took: time.Second}, broken},
		{campaign.Result{Err: broken, Took: time.Second}, nil},
	} {
		job, first := s.Next()
		step.result.Job = job
		if _, second := s.Next(); !first || second || s.Failure(step.result) != step.fails {
			t.Fatalf("step %d: jobs %t and %t, failure %v", i, first, second, s.Failure(step.result))
		}
		s.Take(step.result)
	}
	if s.Close(); s.Done() || !slices.Equal(seen, []time.Duration{time.Second, 2 * time.Second}) {
		t.Errorf("done: %t, after %v", s.Done(), seen)
	}
}

// Side by side, an experiment gets results as they come, and never that of a job which it has given up.
func TestJobsSideBySide(t *testing.T) {
	var seen []int
	job := campaign.Job{Scenario: scenarios.Default()}
	s := Start(func(l *Lab) {
		l.SideBySide = true
		for place, r := range l.Each(job, job, job, job) {
			seen = append(seen, place)
			if r.Took > 0 {
				break
			}
		}
		seen = append(seen, int(l.Run(job).Took))
	})
	defer s.Close()
	var started []campaign.Job
	for range 3 {
		next, _ := s.Next()
		started = append(started, next)
	}
	s.Take(campaign.Result{Job: started[2]})
	s.Take(campaign.Result{Job: started[1], Took: 1})
	last, _ := s.Next()
	if _, more := s.Next(); more {
		t.Error("the fourth job starts, although the experiment has gone on")
	}
	s.Take(campaign.Result{Job: started[0], Took: 7})
	s.Take(campaign.Result{Job: last, Took: 9})
	if !s.Done() || !slices.Equal(seen, []int{2, 1, 9}) {
		t.Errorf("done: %t, after %v", s.Done(), seen)
	}
}
