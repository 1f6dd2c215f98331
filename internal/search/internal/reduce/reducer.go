package reduce

import (
	"math"
	"slices"

	"github.com/whitewater-kv/whitewater/cluster/profile"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/findings/symptom"
	"github.com/whitewater-kv/whitewater/internal/search/internal/experiment"
	"github.com/whitewater-kv/whitewater/internal/search/internal/lab"
	"github.com/whitewater-kv/whitewater/reports/summary"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// Reducer searches for a smaller and more reliable test case with the same failure. Lab, Best, and Match are required.
type Reducer struct {
	Lab  *lab.Lab
	Best Failure
	// Match returns the symptom of a run that has the failure, or nil.
	Match func(campaign.Result) *symptom.Symptom
	// Sampled gets each run of the best case with a fresh seed, before Match does; nil = not needed.
	Sampled func(campaign.Result)

	Root    string          // the directory of all runs
	Profile profile.Profile // of the store

	// More reports whether another run may start; nil = always.
	More func() bool
	// MoreToMeasure takes the place of More while the final failure rate is measured, so that a caller can reserve time for that; nil = it doesn't.
	MoreToMeasure func() bool
	// Impatient also ends a pass after a number of runs, and all passes after many runs in a row without the failure.
	Impatient bool
	// Attempts is how many seeds a candidate gets; 0 = one.
	Attempts int
	// Confirm has a candidate fail a second time before it replaces a case that is known to fail often.
	Confirm bool
	// Trim ends the load soon after the last fault that is left. That is quicker, but a fault may then only stay for the time before it.
	Trim bool
	// Lengthen lets a case without faults get a longer load if it seldom fails. Without it, a caller may have a cheaper way to provoke it.
	Lengthen bool

	// Improved is called with the run of each new best case, while its directory exists; nil = not needed.
	Improved func(*symptom.Symptom, campaign.Result)
	// Measured is called whenever more is known about the failure rate of the best case; nil = not needed.
	Measured func(*scenarios.Scenario, experiment.Rate)

	// List is the result of the search for a list of requests; nil = there was none.
	List *List

	seeds     *experiment.Experiment
	sample    *experiment.Sample // of the best case; nil = it has only had the runs that chose it
	expected  float64            // the failure rate that candidates should keep; 0 = not known
	limited   bool               // the limits of Impatient apply to the current pass
	passBegan int                // the lab's runs before that pass
	// mayBeRefused says that the store may refuse the candidates of that pass. Otherwise, a run that can't be carried out is an error.
	mayBeRefused bool
	misses       int    // runs in a row without the failure
	measuring    bool   // MoreToMeasure applies
	earlier      []Case // the cases that were the best one before, in their order
}

// Failure is a test case with a run that has failed.
type Failure struct {
	Case
	Symptom *symptom.Symptom
	Run     string           // its ID, or its path
	Summary *summary.Summary // nil = it isn't at hand
}

const (
	// maxPassRuns and maxMisses are the limits of an impatient reducer. After so many misses, further runs would only fail by luck.
	maxPassRuns, maxMisses = 50, 20
	// firstFreshSeed is the distance of the reducer's own seeds from that of the first case.
	firstFreshSeed = 100
	// minRateToConfirm is the failure rate below which one failure is enough. Waiting for a second one would stop all progress.
	minRateToConfirm = .2
)

func (r *Reducer) more() bool {
	if r.measuring && r.MoreToMeasure != nil {
		return r.MoreToMeasure()
	}
	if r.limited && (r.Lab.Runs >= r.passBegan+maxPassRuns || r.misses >= maxMisses) {
		return false
	}
	return r.More == nil || r.More()
}

// experiment returns the source of fresh seeds. A run without a verdict counts as a pass, which can only understate a rate.
func (r *Reducer) experiment() *experiment.Experiment {
	if r.seeds == nil {
		r.seeds = &experiment.Experiment{Lab: r.Lab, More: r.more, LastSeed: r.Best.Seed + firstFreshSeed}
		r.seeds.Judge = func(result campaign.Result) experiment.Outcome { return outcomeOf(r.Match(result)) }
	}
	return r.seeds
}

func outcomeOf(seen *symptom.Symptom) experiment.Outcome {
	if seen == nil {
		return experiment.Passed
	}
	return experiment.Failed
}

// edit changes a copy of the best case, and reports whether that was possible.
type edit func(*Case) bool

// tryEdit reports whether an edit is possible, and has led to a new best case.
func (r *Reducer) tryEdit(change edit) bool {
	c := r.Best.clone()
	return change(&c) && r.try(c)
}

// Reproduce runs the best case with up to some seeds, and reports whether one has failed.
func (r *Reducer) Reproduce(seeds int) bool { return r.tryTimes(r.Best.clone(), seeds) }

// try is the policy of retrying: it runs one candidate with some seeds, and reports whether it has become the best case.
func (r *Reducer) try(c Case) bool { return r.tryTimes(c, max(1, r.Attempts)) }

func (r *Reducer) tryTimes(c Case, attempts int) bool {
	if !r.more() || !c.valid() {
		return false
	}
	candidates := slices.Repeat([]Case{c}, attempts)
	for i := 1; i < attempts; i++ {
		candidates[i].Seed = r.experiment().NextSeed()
	}
	return r.race(candidates)
}

// redraw is the policy of drawing another candidate for each run. It ends when draw has none, or after some runs in a row without a new
// best case. draw gets the number of those runs.
func (r *Reducer) redraw(patience int, draw func(misses int) (Case, bool)) {
	const parallel = 4
	batch := 1
	if r.Lab.SideBySide {
		batch = parallel
	}
	for misses := 0; misses < patience && r.more(); {
		var candidates []Case
		for range batch {
			c, possible := draw(misses)
			if !possible {
				return
			}
			c.Seed = r.experiment().NextSeed()
			candidates = append(candidates, c)
		}
		misses += batch
		if r.race(slices.DeleteFunc(candidates, func(c Case) bool { return !c.valid() })) {
			misses = 0
		}
	}
}

// race runs each candidate once, until one fails. It reports whether that one has become the best case.
func (r *Reducer) race(candidates []Case) bool {
	c, seen, result := r.firstFailure(candidates)
	if seen != nil && r.Confirm && r.expected >= minRateToConfirm {
		c, seen, result = r.firstFailure(r.confirmations(c))
	}
	if seen != nil {
		r.adopt(c, seen, result)
	}
	return seen != nil
}

func (r *Reducer) firstFailure(candidates []Case) (Case, *symptom.Symptom, campaign.Result) {
	if r.mayBeRefused {
		defer r.Lab.Doubt()()
	}
	var jobs []campaign.Job
	for _, c := range candidates {
		jobs = append(jobs, campaign.Job{Scenario: c.Build(), Fleeting: true})
	}
	left := len(jobs)
	for i, result := range r.Lab.Each(jobs...) {
		seen := r.Match(result)
		if seen != nil {
			r.misses = 0
			return candidates[i], seen, result
		}
		r.misses++
		left--
		if left > 0 && !r.more() {
			break
		}
	}
	return Case{}, nil, campaign.Result{}
}

// confirmations gives a candidate that has failed once about as many further seeds as the best case needs for a failure.
func (r *Reducer) confirmations(c Case) []Case {
	candidates := slices.Repeat([]Case{c}, r.runsPerFailure(1.2))
	for i := range candidates {
		candidates[i].Seed = r.experiment().NextSeed()
	}
	return candidates
}

// runsPerFailure returns how many runs of the best case are expected to have some number of failures, within practical limits.
func (r *Reducer) runsPerFailure(failures float64) int {
	const maxRuns = 6
	return int(math.Round(max(1, min(maxRuns, failures/max(r.expected, .01)))))
}

// adopt makes a case the best one.
func (r *Reducer) adopt(c Case, seen *symptom.Symptom, result campaign.Result) {
	r.earlier = append(r.earlier, r.Best.Case)
	r.Best, r.sample = Failure{Case: c, Symptom: seen, Summary: result.Summary}, nil
	if result.Summary != nil {
		r.Best.Run = result.Summary.Meta.Run
	}
	if r.Improved != nil {
		r.Improved(seen, result)
	}
}
