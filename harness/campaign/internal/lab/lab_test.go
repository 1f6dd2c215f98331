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
		_, first := s.Next()
		if _, second := s.Next(); !first || second || s.Failure(step.result) != step.fails {
			t.Fatalf("step %d: jobs %t and %t, failure %v", i, first, second, s.Failure(step.result))
		}
		s.Take(step.result)
	}
	if s.Close(); s.Done() || !slices.Equal(seen, []time.Duration{time.Second, 2 * time.Second}) {
		t.Errorf("done: %t, after %v", s.Done(), seen)
	}
}
