package reduce

import (
	"cmp"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/search/storm"
	"github.com/whitewater-kv/whitewater/internal/seed"
	"github.com/whitewater-kv/whitewater/internal/text/faultnames"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/workloads"
)

// A part of a storm fails much less often than the whole storm did in its one run, because each seed elects other leaders. So every
// candidate repeats its steps until it is about stormLength long. That keeps failures frequent enough to tell good candidates from bad ones.

// These lengths are multiples of the storm's pace.
const (
	minWindow   = 4  // the length to which a storm is cut at most
	leadTime    = 2  // before the first step
	restTime    = 1  // between two rounds
	stormLength = 20 // of all rounds together
)

const (
	maxStormRounds = 6
	// fewSteps is the number of steps from which they are removed one by one.
	fewSteps = 5
	// maxStormMisses is the number of runs in a row without progress after which a pass gives up. Runs in real time are too slow for that many.
	maxStormMisses, maxStormMissesInRealTime = 40, 16
)

// removeStorm tries the load alone, because many bugs need no fault at all.
func (r *Reducer) removeStorm() {
	calm := r.Best.clone()
	calm.Steps = nil
	if !r.Best.hasBurst() {
		calm.setLoadLength(min(calm.Load.Duration, stormLength/2*calm.StormPace()))
	}
	r.tryTimes(calm, 1)
}

// isolateTrial tries the trial in which the failure has shown, and then that one with the one before it, which may have done the damage.
func (r *Reducer) isolateTrial() {
	trials, moments, whole := storm.Trials(r.Best.Steps), r.evidence().moments, r.Best.clone()
	if len(trials) <= 2 || len(moments) == 0 {
		return
	}
	const attempts = 3
	last := roundAt(trials, slices.Max(moments))
	for first := last; first >= max(0, last-2) && len(r.Best.Steps) == len(whole.Steps); first-- {
		c := whole
		c.Steps = slices.Concat(trials[first : last+1]...)
		r.tryTimes(c.fitRounds(), attempts)
	}
}

// narrowStorm cuts a storm down to a window around the failure.
func (r *Reducer) narrowStorm() {
	rng := r.stream("narrow a storm")
	r.redraw(r.stormPatience(), func(misses int) (Case, bool) {
		c, evidence := r.Best.clone(), r.evidence()
		if c.span() <= 3*minWindow*c.StormPace() || c.hasBurst() {
			return c, false
		}
		c.Steps = evidence.effective
		if rng.IntN(3) == 0 {
			evidence.aimAtRoles(&c)
		}
		c.keepWindow(rng, evidence.moments, misses)
		return c.fitRounds(), true
	})
}

// thinStorm removes steps, first many at a time, and then one by one.
func (r *Reducer) thinStorm() {
	rng := r.stream("thin a storm")
	r.estimateRate()
	r.redraw(min(r.stormPatience(), 4*r.runsPerFailure(2)), func(int) (Case, bool) {
		if len(r.Best.Steps) <= fewSteps {
			return Case{}, false
		}
		return r.thinner(rng).fitRounds(), true
	})
	r.estimateRate()
	const maxSwept = 12
	for i := len(r.Best.Steps) - 1; i >= 0 && len(r.Best.Steps) <= maxSwept; i-- {
		c := r.Best.clone()
		c.Steps = slices.Delete(c.Steps, i, i+1)
		if len(c.Steps) > 0 {
			r.tryTimes(c.fitRounds(), max(2, r.runsPerFailure(1)))
		}
	}
	for _, change := range r.Best.unusualRequestEdits() {
		r.tryEdit(change)
	}
}

func (r *Reducer) stormPatience() int {
	if r.Confirm {
		return maxStormMisses
	}
	return maxStormMissesInRealTime
}

func (r *Reducer) stream(name string) *rand.Rand { return seed.Seed(r.Best.Seed).Stream(name) }

// thinner draws a candidate with fewer steps than the best case, which must have at least two.
func (r *Reducer) thinner(rng *rand.Rand) Case {
	c, evidence := r.Best.clone(), r.evidence()
	c.Steps = evidence.effective
	like := c.Steps[rng.IntN(len(c.Steps))]
	others := slices.DeleteFunc(slices.Clone(c.Steps), func(step nemesis.Step) bool {
		return step.Fault == like.Fault && (step.Target == "leader") == (like.Target == "leader")
	})
	switch way := rng.IntN(10); {
	case len(c.Steps) == 1, way == 0 && len(c.Steps) < len(r.Best.Steps):
	case way < 3 && c.span() > 2*minWindow*c.StormPace():
		c.keepWindow(rng, evidence.moments, 0)
	case way < 6 && len(others) > 0:
		c.Steps = others
	default:
		for range 1 + rng.IntN(max(1, len(c.Steps)/3)) {
			i := rng.IntN(len(c.Steps))
			c.Steps = slices.Delete(c.Steps, i, i+1)
		}
	}
	return c
}

// unusualRequestEdits remove one workload or one optional operation each, so that the finding doesn't name it without a reason.
func (c Case) unusualRequestEdits() []edit {
	return slices.Concat(withoutWorkloads(c.Load), withoutOperations(workloads.Unusual(c.Load.Workloads, c.Load.Mix)))
}

// keepWindow keeps the steps in a part of the storm's time, mostly around one of some moments. A step that began earlier goes on from the
// window's start. The window grows with the number of earlier ones that have missed the failure.
func (c *Case) keepWindow(rng *rand.Rand, moments []time.Duration, misses int) {
	const growth = 1.08
	pace, first, last := c.StormPace(), c.Steps[0].At, c.Steps[len(c.Steps)-1].At
	length := time.Duration(float64(minWindow*pace) * (1 + rng.Float64()) * math.Pow(growth, float64(misses)))
	length = min(length, max(minWindow*pace, (last-first)*2/3)).Truncate(time.Millisecond)
	from := first + time.Duration(rng.Float64()*float64(max(0, last-first-length)))
	if len(moments) > 0 && rng.IntN(8) > 0 {
		from = moments[rng.IntN(len(moments))] - time.Duration((.25+.6*rng.Float64())*float64(length))
	}
	from = max(first, min(from, last)).Truncate(time.Millisecond)
	var kept nemesis.Schedule
	for _, step := range c.Steps {
		end := min(step.At+step.For, from+length+pace)
		if step.Storm && end > from && step.At < from+length {
			step.At = max(step.At, from)
			step.For = end - step.At
			kept = append(kept, step)
		}
	}
	if len(kept) > 0 {
		c.Steps = kept
	}
}

// fitRounds returns the case without idle time before and after its steps, and with enough rounds to last stormLength.
func (c Case) fitRounds() Case {
	if c.hasBurst() {
		return c
	}
	pace := c.StormPace()
	idle := max(0, c.Steps[0].At-leadTime*pace)
	c.Steps = slices.Clone(c.Steps)
	for i := range c.Steps {
		c.Steps[i].At -= idle
	}
	c.setLoadLength(c.end())
	c.Rest = restTime * pace
	c.Rounds = int(math.Round(min(maxStormRounds, float64(stormLength*pace)/float64(c.period()))))
	if !c.Steps[0].Storm { // other faults can't follow a storm
		c.Rounds = 1
	}
	return c
}

// hasBurst reports whether the load rises above both its first and its last rate. The steps must then keep their times.
func (c Case) hasBurst() bool {
	stages := c.Load.Stages
	return slices.ContainsFunc(stages, func(s scenarios.Stage) bool { return s.Rate > max(stages[0].Rate, stages[len(stages)-1].Rate) })
}

// setLoadLength gives the case a load of some length, at a steady rate.
func (c *Case) setLoadLength(length time.Duration) {
	l := &c.Load
	if n := len(l.Stages); n > 0 && l.Stages[n-1].Rate > 0 {
		l.Rate = l.Stages[n-1].Rate
	}
	l.Duration, l.Stages = length, nil
}

// evidence is what the run of the best case says about its steps.
type evidence struct {
	effective nemesis.Schedule // the steps that took effect before the failure was proven; all of them if that isn't known
	records   []*history.Fault // for each of those, its last record; nil = there is none
	moments   []time.Duration  // when the requests of the proof were sent, as times of the first round
}

func (r *Reducer) evidence() evidence {
	c, sum := r.Best.Case, r.Best.Summary
	unknown := evidence{effective: slices.Clone(c.Steps), records: make([]*history.Fault, len(c.Steps))}
	if sum == nil {
		return unknown
	}
	var e evidence
	proven := time.Duration(math.MaxInt64)
	for _, example := range sum.Counterexamples {
		at := example.Finding.At
		for _, op := range example.Ops {
			at = max(at, op.Return)
			if op.Stage != history.Final {
				e.moments = append(e.moments, c.inFirstRound(plannedTime(sum, op.Call)))
			}
		}
		if len(example.Ops) == 0 && (at < sum.Meta.LoadEnd || endsAtCheckpoint(sum)) {
			e.moments = append(e.moments, c.inFirstRound(plannedTime(sum, min(at, sum.Meta.LoadEnd))))
		}
		proven = min(proven, at)
	}
	byLine := map[string]*history.Fault{}
	for i := range sum.Storm {
		if sum.Storm[i].Start <= proven {
			byLine[sum.Storm[i].Step] = &sum.Storm[i]
		}
	}
	for _, step := range c.Steps {
		var record *history.Fault
		for round := range max(1, c.Rounds) {
			later := step
			later.At += time.Duration(round) * c.period()
			record = cmp.Or(byLine[later.String()], record)
		}
		if record != nil || !step.Storm {
			e.effective, e.records = append(e.effective, step), append(e.records, record)
		}
	}
	if len(e.effective) == 0 {
		unknown.moments = e.moments
		return unknown
	}
	return e
}

// plannedTime returns the time in a storm's schedule that corresponds to a moment of its run. Each checkpoint or progress check delays the
// later steps.
func plannedTime(sum *reports.Summary, at time.Duration) time.Duration {
	for _, f := range slices.Backward(sum.Storm) {
		if !faultnames.EndsEpisode(f.Name) || f.Start > at {
			continue
		}
		if step, err := nemesis.ParseStep(f.Step); err == nil {
			return step.At + max(0, at-f.End)
		}
	}
	return at - sum.Meta.LoadStart
}

// endsAtCheckpoint reports whether no step of a storm has followed its last checkpoint or progress check.
func endsAtCheckpoint(sum *reports.Summary) bool {
	return len(sum.Storm) > 0 && faultnames.EndsEpisode(sum.Storm[len(sum.Storm)-1].Name)
}

// inFirstRound returns the time of the first round that corresponds to a time of any round.
func (c Case) inFirstRound(at time.Duration) time.Duration {
	round := min(max(0, (at-c.Steps[0].At)/c.period()), time.Duration(max(0, c.Rounds-1)))
	return at - round*c.period()
}

// aimAtRoles replaces the names of members with the roles that they had in the failing run. With another seed, another member leads.
func (e evidence) aimAtRoles(c *Case) (changed bool) {
	c.Steps = slices.Clone(c.Steps)
	for i, step := range c.Steps {
		at := slices.Index(e.effective, step)
		if at < 0 || e.records[at] == nil {
			continue
		}
		role := roleOf(step, e.records[at])
		changed = changed || role != step.Target
		c.Steps[i].Target = role
	}
	return changed
}

// roleOf returns the target of a step in terms of roles, or its own target if roles can't express it.
func roleOf(step nemesis.Step, record *history.Fault) nemesis.Target {
	names, leader := strings.Split(string(step.Target), ","), string(record.LeaderBefore)
	switch {
	case leader == "" || !strings.HasPrefix(names[0], "n"):
	case len(names) == 1 && names[0] == leader:
		return "leader"
	case len(names) == 1:
		return "follower"
	case len(names) == 2 && (names[0] == leader || names[1] == leader && step.Shape == "link"):
		return "leader,follower"
	}
	return step.Target
}
