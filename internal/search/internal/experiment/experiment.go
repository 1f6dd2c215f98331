// Package experiment measures how often a scenario fails across seeds, and compares the failure rates of two scenarios.
//
// Every statement about what a bug needs, or about its cause, rests on such a comparison. A difference only counts if it is significant
// at the 5 % level by Fisher's exact test.
package experiment

import (
	"time"

	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/search/blame"
	"github.com/whitewater-kv/whitewater/internal/search/internal/lab"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// Rate counts the runs that failed, among all that had a verdict.
type Rate = blame.Count

// Outcome is what one run says about a failure.
type Outcome int

// The outcomes of a run.
const (
	Undecided Outcome = iota // for example, the cluster didn't start
	Passed
	Failed
)

// Experiment runs samples. Each run has a seed that no earlier run of the experiment had.
type Experiment struct {
	Lab *lab.Lab
	// Judge returns the outcome of a run. The run's directory only exists during the call.
	Judge func(campaign.Result) Outcome
	// More reports whether another run may start.
	More func() bool
	// LastSeed is the last seed that was used.
	LastSeed uint64
}

// Sample is one side of an experiment: runs that only differ in their seeds.
type Sample struct {
	Rate
	Scenario  scenarios.Scenario
	Undecided int // runs that aren't in Rate

	// Judge takes the place of the experiment's; nil = that one is used.
	Judge func(campaign.Result) Outcome
	// Reseed gives a copy of the scenario a new seed; nil = it replaces Scenario.Seed.
	Reseed func(s *scenarios.Scenario, seed uint64)
}

// EarliestBranch is the first moment at which a simulation can branch. Runs that branch there share their requests and faults, but none of
// their timing.
const EarliestBranch = time.Millisecond

// maxUndecided is the number of runs without a verdict after which a sample gets no more runs.
const maxUndecided = 4

// NextSeed returns a seed that the experiment hasn't used.
func (e *Experiment) NextSeed() uint64 {
	e.LastSeed++
	return e.LastSeed
}

// Fill adds runs to a sample until it has the given number.
func (e *Experiment) Fill(s *Sample, runs int) {
	e.FillUntil(s, runs, func() bool { return false })
}

// FillUntil is like Fill, but stops as soon as the sample is enough.
func (e *Experiment) FillUntil(s *Sample, runs int, enough func() bool) {
	defer e.Lab.Doubt()() // a scenario without some setting may not start at all
	wanted := func() bool { return s.Runs < runs && s.Undecided < maxUndecided && !enough() && e.More() }
	for wanted() {
		for _, r := range e.Lab.Each(e.jobs(s, runs-s.Runs)...) {
			s.count(e.judge(s, r))
			if !wanted() {
				return
			}
		}
	}
}

// jobs returns the next batch of a sample's runs.
func (e *Experiment) jobs(s *Sample, missing int) (jobs []campaign.Job) {
	const maxParallel = 6
	batch := 1
	if e.Lab.SideBySide {
		batch = min(missing, maxParallel)
	}
	for range batch {
		scenario := s.Scenario
		if s.Reseed != nil {
			s.Reseed(&scenario, e.NextSeed())
		} else {
			scenario.Seed = e.NextSeed()
		}
		jobs = append(jobs, campaign.Job{Scenario: &scenario, Fleeting: true})
	}
	return jobs
}

func (e *Experiment) judge(s *Sample, r campaign.Result) Outcome {
	if s.Judge != nil {
		return s.Judge(r)
	}
	return e.Judge(r)
}

func (s *Sample) count(outcome Outcome) {
	if outcome == Undecided {
		s.Undecided++
		return
	}
	s.Add(outcome == Failed)
}

// Significance is the p-value up to which a difference between two samples counts as real.
const Significance = .05

// Share returns the fraction of the runs that failed, or 0 if there are none.
func Share(r Rate) float64 { return float64(r.Shown) / float64(max(1, r.Runs)) }

// Likelier reports whether the first failure rate is significantly higher than the second.
func Likelier(with, without Rate) bool { return pValue(with, without) <= Significance }

// pValue is slightly less than the exact one, so that rounding doesn't decide about a p-value of exactly 1 in 20.
func pValue(with, without Rate) float64 { return with.ChanceOfLead(without) - 1e-9 }

// Compare reports whether failures are significantly likelier in one sample than in another. It looks at them at each of some sizes, and
// stops as soon as the answer is clear. Several looks give chance several tries, so each early one must meet a stricter threshold.
func (e *Experiment) Compare(with, without *Sample, sizes ...int) bool {
	for look, size := range sizes {
		e.Fill(with, size)
		if look > 0 && Share(with.Rate) <= Share(without.Rate) {
			return false
		}
		e.Fill(without, size)
		if pValue(with.Rate, without.Rate) <= Significance/float64(len(sizes)) {
			return true
		}
	}
	return Likelier(with.Rate, without.Rate)
}

// Necessity says whether a failure needs what one sample has, and another one lacks.
type Necessity int

// The results of Needs.
const (
	Inconclusive Necessity = iota // no run failed without it, but that may be chance
	Unnecessary                   // a run failed without it
	Necessary                     // no run failed without it, and that is significant
)

// The number of runs without a factor is within these limits. If the upper one can't be significant, only a few runs look for a failure.
const minRunsWithout, maxRunsWithout, runsIfHopeless = 3, 10, 2

// Needs runs a sample without some factor until one run fails, or until the lack of failures is significant. with is the known
// failure rate with that factor.
func (e *Experiment) Needs(with Rate, without *Sample) Necessity {
	runs, possible := RunsToRuleOut(with)
	if !possible {
		runs = runsIfHopeless
	}
	e.FillUntil(without, runs, func() bool { return without.Shown > 0 })
	switch {
	case without.Shown > 0:
		return Unnecessary
	case without.Runs >= minRunsWithout && Likelier(with, without.Rate):
		return Necessary
	}
	return Inconclusive
}

// RunsToRuleOut returns how many runs without a failure differ significantly from a failure rate, or false if that takes too many.
func RunsToRuleOut(with Rate) (runs int, possible bool) {
	for runs = minRunsWithout; runs <= maxRunsWithout; runs++ {
		if Likelier(with, Rate{Runs: runs}) {
			return runs, true
		}
	}
	return 0, false
}
