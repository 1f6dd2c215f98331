package regression

import (
	"cmp"
	"slices"

	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// Suite is the strategy that runs some tests. A campaign only has one kind of time, so it only gets the tests with that of Simulated.
// A suite with both kinds needs two campaigns, and the outcome of the second one covers all tests.
type Suite struct {
	Tests     []*Test
	Simulated bool
	// Root is the directory of all runs. Seeds that add to a finding's failure rate are kept there; "" = tests only use the rates in their files.
	Root string
	// AllowUnknown lets undecided tests pass.
	AllowUnknown bool
	// Width is that of the lines of the result; 0 = any.
	Width int
	// Show is called after each run with a line that says how far the suite has come; nil = not needed.
	Show func(progress string)

	running map[*scenarios.Scenario]*Test
	signal  int
	problem error // with the files under Root
}

// Next implements campaign.Strategy.
func (s *Suite) Next() (campaign.Job, bool) {
	for _, t := range s.Tests {
		if t.Simulated != s.Simulated {
			continue
		}
		if s.Root != "" && t.begun == 0 {
			s.problem = cmp.Or(s.problem, t.openAdded(s.Root))
		}
		job, ok := t.next()
		if !ok {
			continue
		}
		if s.running == nil {
			s.running = map[*scenarios.Scenario]*Test{}
		}
		s.running[job.Scenario] = t
		return job, true
	}
	return campaign.Job{}, false
}

// Record implements campaign.Strategy. If a single test can't run at all, that is the campaign's error.
func (s *Suite) Record(r campaign.Result) error {
	t := s.running[r.Scenario]
	delete(s.running, r.Scenario)
	switch {
	case r.Summary == nil && r.Interrupted:
		return nil
	case r.Summary == nil && len(s.Tests) == 1:
		return r.Err
	}
	keep := t.record(r)
	s.problem = cmp.Or(s.problem, t.addSeed(r))
	if s.Show != nil {
		s.Show(t.progress())
	}
	if keep {
		return nil
	}
	return campaign.RemoveRun(r.Summary)
}

// Conclude implements campaign.Strategy.
func (s *Suite) Conclude(signal int) (campaign.Outcome, error) {
	s.signal = cmp.Or(signal, s.signal)
	o := s.outcome()
	o.Problem = s.problem
	return o, nil
}

func (s *Suite) exit() int {
	codes := []int{s.signal}
	for _, t := range s.Tests {
		codes = append(codes, t.Exit())
	}
	if s.AllowUnknown {
		codes = slices.DeleteFunc(codes, func(code int) bool { return code == reports.ExitUnknown })
	}
	return reports.Worst(codes...)
}
