package claims

import (
	"math"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/internal/reporting/bounds"
	"github.com/whitewater-kv/whitewater/internal/simulation/work"
	"github.com/whitewater-kv/whitewater/reports/latency"
)

// This file chooses a claim's confidence interval, and says how much longer a run would narrow it enough.

// estimate measures a statistic of a phase's seconds, with its interval.
func (j *Judged) estimate(s sample, statistic func(sample) float64) {
	j.Value = statistic(s)
	if j.observed {
		j.exactly(j.Value)
		return
	}
	if j.tooShort(len(s)) {
		return
	}
	j.Lo, j.Hi = j.interval(s, statistic)
	if j.straddles() {
		j.longer(s, statistic)
	}
}

// interval returns the confidence interval by which the claim is judged. Two or three batches give so wide an interval that it often
// contains a distant limit. More batches then decide: they are more strongly correlated, for which the distance makes up.
func (j *Judged) interval(s sample, statistic func(sample) float64) (lo, hi float64) {
	lo, hi = s.interval(statistic, parts(len(s)))
	if j.final && j.Holds(lo) != j.Holds(hi) {
		if best, missed := j.missedThroughout(s, statistic); missed && j.Holds(0) {
			return best, hi
		} else if missed {
			return lo, best
		}
	}
	margin := clearMargin
	if len(s) < veryShort {
		margin = 2
	}
	distant := j.Value >= margin*j.Limit || j.Limit >= margin*j.Value
	if !j.final || !distant || j.Holds(lo) == j.Holds(hi) {
		return lo, hi
	}
	if low, high := s.interval(statistic, min(len(s), mostParts)); !math.IsNaN(low) && j.Holds(low) == j.Holds(high) {
		return low, high
	}
	if j.Metric.Quantile > 0 && j.Holds(0) && !j.Holds(j.Value) { // batches that are even slower must not lower the bound
		capped := func(batch sample) float64 { return min(statistic(batch), j.Value) }
		if low, _ := s.interval(capped, min(len(s), mostParts)); !math.IsNaN(low) && !j.Holds(low) {
			return low, hi
		}
	}
	return lo, hi
}

// missedThroughout reports whether even the best of many short batches misses the claim, and returns a bound for the true value. Unlike
// Student's interval, that doesn't get wider if some batches get worse.
func (j *Judged) missedThroughout(s sample, statistic func(sample) float64) (bound float64, missed bool) {
	if len(s) < mostParts {
		return 0, false
	}
	batches := s.batches(statistic, mostParts)
	if len(batches) < mostParts {
		return 0, false
	}
	bound = max(slices.Max(batches), j.Value)
	if j.Holds(0) {
		bound = min(slices.Min(batches), j.Value)
	}
	return bound, !j.Holds(bound)
}

// observeOutage takes the observed value in place of an interval that an outage has widened. An outage is a measurement like an injected
// fault, and not sampling noise.
func (j *Judged) observeOutage(f Facts) {
	const shortest, fewestMissed = time.Second, 20
	limitsHarm := j.Holds(0) != j.Metric.Higher
	if !j.straddles() || !j.final || !j.Metric.PerOp || j.Unit == Ratio || !limitsHarm || j.Holds(j.Value) {
		return
	}
	var silence time.Duration
	if f.Recording.Open {
		flow := f.Recording.Flow(j.Op, j.Phase)
		silence = time.Duration(longestLull(flow, flow.Answered)-longestLull(flow, flow.Due)) * time.Second
	}
	why := "no " + j.opName() + " succeeded for at least "
	if whole := j.provenOutage(f); whole >= silence {
		silence, why = whole, "no operation succeeded for "
	}
	if silence >= shortest && f.Recording.Offered*silence.Seconds() >= fewestMissed {
		j.Why = why + ShowDuration(silence)
		j.restOn(bounds.Exactly(j.Value))
	}
}

// longestLull returns the most seconds in a row in which a count of the flow is 0, or 0 if random arrivals can explain them.
func longestLull(flow latency.Flow, counts []float64) (longest int) {
	lull := 0
	for _, count := range counts {
		if lull++; count > 0 {
			lull = 0
		}
		longest = max(longest, lull)
	}
	expected := flow.Whole().Due / float64(max(1, len(flow.Due)-longest)) * float64(longest)
	if expected <= maxDeviations*math.Sqrt(expected) {
		return 0
	}
	return longest
}

// tooShort makes a claim inconclusive whose phase is too short to say how much it varies.
func (j *Judged) tooShort(seconds int) bool {
	if seconds >= block {
		return false
	}
	j.lackSeconds("only %d s were measured in %s", seconds, j.place())
	j.wait(float64(twoParts - seconds))
	return true
}

// longer estimates how much more of the phase would narrow the interval to one side. The standard error falls with the square root of
// the time, and the interval also reaches fewer standard errors far once the phase has more parts.
func (j *Judged) longer(s sample, statistic func(sample) float64) {
	seconds := len(s)
	batches := min(seconds, mostParts) // two or three would estimate the standard error poorly
	lo, hi := s.interval(statistic, batches)
	reach, distance := hi-j.Value, math.Abs(j.Value-j.Limit)
	if lo > 0 && j.Limit > 0 { // the interval is a factor
		reach, distance = math.Log(hi/j.Value), math.Abs(math.Log(j.Limit/j.Value))
	}
	const (
		precision = .002 // of a latency; no run tells a value from a limit that is closer
		margin    = 1.5  // for the next run's own noise
	)
	if math.Abs(j.Value-j.Limit) <= precision*j.Limit {
		j.Longer = time.Hour
		return
	}
	standardError := reach / work.Student(batches-1)
	distance = max(distance, standardError) // a value that is closer than that is probably so by chance
	enough := seconds + block
	for ; enough-seconds < int(time.Hour.Seconds()); enough += block {
		expected := standardError * work.Student(parts(enough)-1) * math.Sqrt(float64(seconds)/float64(enough))
		if margin*expected <= distance {
			break
		}
	}
	j.wait(float64(enough - seconds))
}

// wait advises to run for so many seconds more of the claim's phase: of the run, it takes more, in the same measure as
// the phase is a part of it. More than an hour is not advised.
func (j *Judged) wait(seconds float64) {
	seconds = max(seconds, block) / j.part
	if math.IsNaN(seconds) || seconds > time.Hour.Seconds() {
		j.Longer = time.Hour
		return
	}
	j.Longer = time.Duration(math.Ceil(seconds/block)*block) * time.Second
}

// trimInterval takes off an interval what can't be: a share above 100 %, and the upper end of an undecided latency if that is longer
// than the whole load, which can't have shown anything about such times.
func (j *Judged) trimInterval(r *latency.Recording) {
	switch {
	case j.Unit == Share && j.Hi > 1:
		j.Hi = 1
	case j.latency() && j.Verdict == Inconclusive && j.Hi > max(float64(r.Length), 2*j.Value):
		j.Hi = math.Inf(1)
	}
}
