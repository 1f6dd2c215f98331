package explain

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/harness/campaign/probe"
	"github.com/whitewater-kv/whitewater/reports/cause"
)

const (
	// mostFaults is how many faults a scenario may have so that each is left out in turn.
	mostFaults = 3
	// What a claim shows of a member that died.
	mostDeaths, mostStacks, mostUnsynced = 2, 4, 3
	// telling is the chance below which an activity counts as one that the crash must interrupt. Many are compared, so it is low.
	telling = .005
)

// studyFaults says which faults a violation needs, and what the members were doing when they died. rate is that of the run's scenario with
// other seeds. key names the activity that the crash must interrupt; "" = none stands out.
func (l *lab) studyFaults(origin *run, rate probe.Rate) (claims []cause.Claim, key string) {
	l.until = max(l.spent, budget*3/4) + budget/4
	steps := origin.scenario.Faults.At
	for i := 0; i < len(steps) && len(steps) <= mostFaults && likelier(rate, probe.Rate{Runs: fewSeeds}); i++ {
		s := origin.scenario
		s.Faults.At = slices.Delete(slices.Clone(steps), i, i+1)
		d := s.Timing.Disturbances
		d.Calm = true // as when the rate was measured
		crashes := l.crashes
		without := l.fill(seedsOf(s, d), fewSeeds)
		if l.crashes = crashes; likelier(rate, without.Rate) { // runs that lack a fault say nothing about its moment
			claims = append(claims, cause.Claim{
				Kind: cause.Fault, Says: fmt.Sprintf("The violation needs the fault %q.", harness.ScheduledAs(steps[i])),
				Trials: []cause.Trial{trial(rate, "seeds with it"), trial(without.Rate, "without")},
			})
		}
	}
	deaths := l.suspectDeaths(origin)
	if len(deaths) > 0 && rate.Runs > 0 && rate.Shown < rate.Runs { // more runs of both kinds show better how they differ
		l.fill(seedsOf(origin.scenario, origin.scenario.Timing.Disturbances), someSeeds)
	}
	for _, d := range deaths {
		claim, activity := l.describe(d)
		claims, key = append(claims, claim), cmp.Or(key, activity)
	}
	return claims, key
}

// crashed is what the members of one run were doing when they died.
type crashed struct {
	activities map[string]bool
	shown      bool
}

// noteCrashes keeps what a run says about crashes. If it branched off after one, it only repeats that of the original run.
func (l *lab) noteCrashes(r *run) {
	deaths := r.trace.Deaths
	if len(deaths) == 0 || r.scenario.Timing.Branch.At > 0 && r.scenario.Timing.Branch.At > deaths[0].At+r.loadStart()-100*time.Millisecond {
		return
	}
	c := crashed{map[string]bool{}, r.symptom != nil}
	for _, d := range deaths {
		for _, s := range slices.Concat(d.Busy, d.Unsynced, d.Waiting) {
			for _, f := range s.Frames {
				c.activities[f.Function] = true
			}
		}
	}
	l.crashes = append(l.crashes, c)
}

// contrast compares the runs in which a crash interrupted a function with all others.
func (l *lab) contrast(function string) (with, without probe.Rate) {
	for _, c := range l.crashes {
		side := &without
		if c.activities[function] {
			side = &with
		}
		if side.Runs++; c.shown {
			side.Shown++
		}
	}
	return with, without
}

// mostTelling returns the function of a stack whose interruption best predicts the violation, and the chance that this is luck.
func (l *lab) mostTelling(s cause.Stack) (frame cause.Frame, chance float64) {
	chance = 2
	for _, f := range s.Frames {
		if its := chanceOfLead(l.contrast(f.Function)); its < chance-1e-12 {
			frame, chance = f, its
		}
	}
	return frame, chance
}

// suspectDeaths returns the deaths that most likely led to the symptom: those of the accused member if it died, and those that interrupted
// the most.
func (l *lab) suspectDeaths(origin *run) []cause.Death {
	deaths, accused := slices.Clone(origin.trace.Deaths), string(origin.symptom.Lead.Node)
	symptomAt := origin.symptom.Lead.At - origin.meta.LoadStart
	for _, fits := range []func(cause.Death) bool{
		func(d cause.Death) bool { return d.At <= symptomAt },
		func(d cause.Death) bool { return d.Member == accused },
	} {
		if slices.ContainsFunc(deaths, fits) {
			deaths = slices.DeleteFunc(deaths, func(d cause.Death) bool { return !fits(d) })
		}
	}
	slices.SortStableFunc(deaths, func(a, b cause.Death) int {
		return cmp.Or(cmp.Compare(b.At, a.At), cmp.Compare(len(b.Unsynced), len(a.Unsynced)))
	})
	return deaths[:min(len(deaths), mostDeaths)]
}

// describe says what a member was doing when it died. If runs with and without the violation differ in that, activity names the difference.
func (l *lab) describe(d cause.Death) (claim cause.Claim, activity string) {
	chance := func(s cause.Stack) float64 {
		if _, chance := l.mostTelling(s); chance <= telling {
			return chance
		}
		return 1
	}
	unsynced := d.Unsynced[:min(len(d.Unsynced), mostUnsynced)]
	stacks := slices.Concat(d.Busy, unsynced, d.Waiting)
	slices.SortStableFunc(stacks, func(a, b cause.Stack) int { return cmp.Compare(chance(a), chance(b)) })
	claim = cause.Claim{Kind: cause.Crash, Stacks: stacks[:min(len(stacks), mostStacks)]}
	for _, s := range unsynced {
		claim.Unsynced = append(claim.Unsynced, fmt.Sprintf("%s %s, at %s", s.Frames[0], s.Doing, cause.Moment(s.At)))
	}
	switch at := cause.Moment(d.At); {
	case len(stacks) == 0:
		claim.Says = fmt.Sprintf("%s was idle when it died at %s, and had synced everything.", d.Member, at)
	case chance(stacks[0]) > telling:
		claim.Says = fmt.Sprintf("This is what %s was doing when it died at %s. No experiment has shown which part of it matters.", d.Member, at)
	default:
		frame, _ := l.mostTelling(stacks[0])
		with, without := l.contrast(frame.Function)
		claim.Says = fmt.Sprintf("%s died at %s, before the work of %s was finished and synced.", d.Member, at, frame)
		claim.Trials = []cause.Trial{trial(with, "runs with such a crash"), trial(without, "with a crash at another moment")}
		activity = "crash in " + frame.Function
	}
	return claim, activity
}
