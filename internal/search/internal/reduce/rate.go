package reduce

import (
	"math/rand/v2"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/search/internal/experiment"
	"github.com/whitewater-kv/whitewater/internal/text/faultnames"
	"github.com/whitewater-kv/whitewater/nemesis"
)

const (
	// A measurement has at least minMeasured runs. It goes on until it has enoughFailures, but for at most maxMeasured runs, and for
	// hopelessAfter if none fails.
	minMeasured, maxMeasured, enoughFailures, hopelessAfter = 6, 24, 5, 12
	// goodRate is the failure rate that needs no improvement.
	goodRate = .6
	// maxTuningRuns limits the search for a better timing.
	maxTuningRuns = 36
	// maxAmplifiedLength limits the length of all rounds together, in election timeouts.
	maxAmplifiedLength = 80
	maxAmplifiedRounds = 24
)

// newSample returns a sample of the best case that has a rate so far.
func (r *Reducer) newSample(rate experiment.Rate) *experiment.Sample {
	judge := func(result campaign.Result) experiment.Outcome {
		if r.Sampled != nil {
			r.Sampled(result)
		}
		return outcomeOf(r.Match(result))
	}
	return &experiment.Sample{Scenario: *r.Best.Build(), Rate: rate, Judge: judge}
}

// estimateRate takes a first look at the failure rate of the best case.
func (r *Reducer) estimateRate() {
	const maxRuns = 6
	r.sampleBest(maxRuns, func(rate experiment.Rate) bool { return rate.Shown >= 2 })
}

// measureRate measures the failure rate of the best case well enough for a regression test.
func (r *Reducer) measureRate() {
	r.measuring = true
	defer func() { r.measuring = false }()
	r.sampleBest(minMeasured, func(experiment.Rate) bool { return false })
	r.sampleBest(maxMeasured, func(rate experiment.Rate) bool {
		return rate.Shown >= enoughFailures || rate.Shown == 0 && rate.Runs >= hopelessAfter
	})
}

// RunsToMeasure returns how many runs it will probably take to measure the failure rate of the best case.
func (r *Reducer) RunsToMeasure() int {
	if r.expected == 0 {
		return maxMeasured
	}
	return int(max(minMeasured, min(maxMeasured, enoughFailures/r.expected)))
}

// MeasureEarlier is for a best case that fails too seldom: a lucky seed may have let the reducer remove something that the failure mostly
// needs. It measures the case from the middle of the way, and then the original one, until enough reports true. The best case stays.
func (r *Reducer) MeasureEarlier(enough func() bool) {
	best, sample, expected := r.Best, r.sample, r.expected
	defer func() { r.Best, r.sample, r.expected = best, sample, expected }()
	for _, i := range slices.Compact([]int{len(r.earlier) / 2, 0}) {
		if len(r.earlier) == 0 || enough() {
			return
		}
		r.Best, r.sample = Failure{Case: r.earlier[i], Symptom: best.Symptom}, nil
		r.measureRate()
	}
}

// sampleBest runs the best case with fresh seeds until it has had some runs, or until its rate is known well enough.
func (r *Reducer) sampleBest(runs int, enough func(experiment.Rate) bool) experiment.Rate {
	if r.sample == nil {
		r.sample = r.newSample(experiment.Rate{})
	}
	sample, reported := r.sample, r.sample.Runs
	report := func() { // after each run, because the caller may be stopped at any time
		if sample.Runs > reported && r.Measured != nil {
			r.Measured(&sample.Scenario, sample.Rate)
		}
		reported = sample.Runs
	}
	r.experiment().FillUntil(sample, runs, func() bool {
		report()
		return enough(sample.Rate)
	})
	report()
	if sample.Runs > 0 {
		r.expected = (float64(sample.Shown) + .5) / float64(sample.Runs+1)
	}
	return sample.Rate
}

// amplify raises a low failure rate, and measures it again.
func (r *Reducer) amplify() {
	timed := len(r.Best.Timing.Holds) > 0 || r.Best.Timing.Branch.At+r.Best.Timing.Crash.At > 0 // these only fit one run
	if len(r.Best.Steps) == 0 || timed || r.sample == nil {
		return
	}
	if r.sample.Shown == 0 && r.Best.Rounds <= 1 { // timings can't be compared without failures
		if !r.addRounds() {
			return
		}
		r.measureRate()
	}
	rng := r.stream("amplify")
	for last := r.Lab.Runs + maxTuningRuns; r.expected < goodRate && r.Lab.Runs < last && r.more(); {
		c, possible := r.variation(rng)
		if !possible {
			break
		}
		r.challenge(c)
	}
	r.measureRate()
	if r.expected < goodRate && r.addRounds() {
		r.measureRate()
	}
}

// challenge makes a candidate the best case if it fails clearly more often. It stops as soon as that has become unlikely.
func (r *Reducer) challenge(c Case) {
	const maxRuns, minFailures, gain = 12, 3, 1.4
	wanted, won := min(gain*r.expected, .75), false
	sample := &experiment.Sample{Scenario: *c.Build()}
	sample.Judge = func(result campaign.Result) experiment.Outcome {
		seen := r.Match(result)
		with := experiment.Rate{Shown: sample.Shown + 1, Runs: sample.Runs + 1}
		if seen != nil && with.Shown >= minFailures && experiment.Share(with) >= wanted {
			c.Seed, won = result.Scenario.Seed, true
			r.adopt(c, seen, result)
			r.expected = (r.expected + experiment.Share(with)) / 2 // a winner's rate is too high on average
		}
		return outcomeOf(seen)
	}
	r.experiment().FillUntil(sample, maxRuns, func() bool {
		return won || float64(sample.Shown+1) < wanted*float64(sample.Runs+1)
	})
}

// addRounds repeats the steps so often that most runs should fail, and reports whether that has worked.
func (r *Reducer) addRounds() bool {
	c := r.Best.clone()
	had, pace := max(1, c.Rounds), c.StormPace()
	if had == 1 {
		c.Rest = max(c.Rest, 2*pace)
	}
	wanted := had * min(4, r.runsPerFailure(1.4))
	c.Rounds = min(wanted, maxAmplifiedRounds, int(maxAmplifiedLength*pace/c.period()))
	r.expected = 0 // more rounds can't make failures rarer, so they need no confirmation
	const attempts = 6
	c.Seed = r.experiment().NextSeed() // its own seed would fail in the first round
	return 2*c.Rounds >= 3*had && r.tryTimes(c, attempts)
}

// lengthenLoad does for a case without faults what further rounds do for others.
func (r *Reducer) lengthenLoad() {
	const maxLength, attempts = 30 * time.Second, 4
	c := r.Best.clone()
	if !r.Lengthen || len(c.Steps) > 0 || r.sample == nil || r.expected >= goodRate {
		return
	}
	c.Load.Duration = min(maxLength, c.Load.Duration*time.Duration(r.runsPerFailure(1.4)))
	c.Seed = r.experiment().NextSeed()
	if 2*c.Load.Duration >= 3*r.Best.Load.Duration && r.tryTimes(c, attempts) {
		r.measureRate()
	}
}

// variation draws a valid candidate with the same faults as the best case, and another timing.
func (r *Reducer) variation(rng *rand.Rand) (c Case, possible bool) {
	const tries = 20
	evidence := r.evidence()
	variations := []func(*Case, *rand.Rand) bool{
		(*Case).resizeStep, (*Case).resizeStep, (*Case).moveStep, (*Case).tieToEvent, (*Case).tieToEvent, (*Case).raiseLoad,
		func(c *Case, _ *rand.Rand) bool { return evidence.aimAtRoles(c) },
	}
	for range tries {
		c = r.Best.clone()
		if !variations[rng.IntN(len(variations))](&c, rng) {
			continue
		}
		c.Steps = c.Steps.Sorted()
		c.Load.Duration = max(c.end(), c.Load.Duration+c.end()-r.Best.end())
		if c.valid() {
			return c, true
		}
	}
	return c, false
}

// resizeStep makes one fault last longer or shorter.
func (c *Case) resizeStep(rng *rand.Rand) bool {
	step := &c.Steps[rng.IntN(len(c.Steps))]
	factors := []float64{.5, 1.5, 2}
	step.For = time.Duration(float64(step.For) * factors[rng.IntN(len(factors))]).Truncate(time.Millisecond)
	return step.For > 10*time.Millisecond // a shorter one stands for an immediate restart
}

// moveStep moves one fault by up to an election timeout.
func (c *Case) moveStep(rng *rand.Rand) bool {
	step := &c.Steps[rng.IntN(len(c.Steps))]
	step.At += time.Duration((2*rng.Float64() - 1) * float64(c.StormPace())).Truncate(time.Millisecond)
	return len(c.Steps) > 1 && step.At > 0
}

// tieToEvent has a fault wait for the event that its time probably only hit by luck. It starts to wait a little earlier.
func (c *Case) tieToEvent(rng *rand.Rand) bool {
	i := rng.IntN(len(c.Steps))
	step := &c.Steps[i]
	var events []string
	if step.Storm {
		events = append(events, nemesis.OnAcknowledged)
	}
	if i > 0 {
		events = append(events, nemesis.OnNewLeader)
	}
	if c.Steps.Needs(nemesis.Disks) { // otherwise, the members may not be able to have their own disks
		events = append(events, nemesis.OnSaved, nemesis.OnVote)
	}
	if len(events) == 0 || step.On != "" || step.Stays || faultnames.IsProbe(step.Fault) {
		return false
	}
	step.On = events[rng.IntN(len(events))]
	step.At = max(c.Steps[0].At, step.At-c.StormPace()/2).Truncate(time.Millisecond)
	return true
}

// raiseLoad sends more requests, so that more of them are under way at the decisive moment.
func (c *Case) raiseLoad(*rand.Rand) bool {
	const factor, maxRate = 4, 200
	c.Load.Rate *= factor
	return c.Load.Rate > 0 && c.Load.Rate <= maxRate && len(c.Load.Stages) == 0
}

// Unroll looks for a failing run with fewer rounds, which is easier to read. Any seed will do, so the result is no regression test.
func (r *Reducer) Unroll() {
	const maxAttempts = 12
	had := r.Best.Rounds
	attempts := min(maxAttempts, r.runsPerFailure(2)*had)
	r.expected = 0
	for _, rounds := range []int{1, 2} {
		c := r.Best.clone()
		c.Rounds = rounds
		if rounds >= had || r.tryTimes(c, max(2, attempts/rounds)) {
			return
		}
	}
}

// Rate returns how often the best case has failed with fresh seeds.
func (r *Reducer) Rate() experiment.Rate {
	if r.sample == nil {
		return experiment.Rate{}
	}
	return r.sample.Rate
}

// Assume sets the failure rate of the best case, if that was measured earlier.
func (r *Reducer) Assume(rate experiment.Rate) {
	r.sample = r.newSample(rate)
	r.experiment().LastSeed += uint64(rate.Runs)
	r.sampleBest(0, func(experiment.Rate) bool { return true })
}
