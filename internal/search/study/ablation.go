package study

import (
	"fmt"
	"slices"

	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/symptom"
	"github.com/whitewater-kv/whitewater/internal/reporting/cause"
	"github.com/whitewater-kv/whitewater/internal/search/bisect"
	"github.com/whitewater-kv/whitewater/internal/search/internal/experiment"
	"github.com/whitewater-kv/whitewater/internal/search/internal/reduce"
	"github.com/whitewater-kv/whitewater/internal/search/probe"
	"github.com/whitewater-kv/whitewater/internal/search/settings"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/reports"
)

// ablation finds out what a violation takes, by removing one factor of its test case after the other.
type ablation struct {
	*study
	experiment *experiment.Experiment
	// minimal has lost all factors that turned out to be unnecessary. reliable is the last case on that way that fails often enough for a
	// significant comparison.
	minimal, reliable measuredCase
	symptom           *symptom.Symptom // of a failing run of minimal
	summary           *reports.Summary // of that run; nil = there is none
	sure              bool
	triggers          []cause.Claim
}

// measuredCase is a test case with its runs.
type measuredCase struct {
	reduce.Case
	*experiment.Sample
}

const (
	// firstAblationSeed keeps the seeds of these experiments apart from the reducer's.
	firstAblationSeed = 5000
	// maxAblatedFaults is how many faults a case may have so that each is tested.
	maxAblatedFaults = 12
	// maxHopelessRuns limits the experiments with a violation that is too rare for any certainty.
	maxHopelessRuns = 8
	// rateRuns is how many seeds measure the failure rate after a factor has gone.
	rateRuns = 6
)

// conditionsOpen reports whether experiments could say more about the conditions than is known.
func conditionsOpen(s *study) bool {
	_, possible := experiment.RunsToRuleOut(s.Rate())
	return s.Takes == nil || !s.Takes.Sure && possible && s.Takes.Rate != s.Rate()
}

// findConditions tests each factor that is left, with as many seeds as the violation's rate asks for. It doesn't change the case's run.
func (s *study) findConditions() {
	a := s.newAblation()
	for _, f := range a.factors() {
		a.test(f)
	}
	a.tryOneRound()
	takes := conditionsOf(a.minimal.Case, a.symptom, a.summary, &s.Profile)
	if reduce.InvolvesDisks(a.symptom) {
		a.tryFileSystems(takes)
	}
	crashes := func(step nemesis.Step) bool { return step.Does(history.Kills) }
	takes.WithoutCrashes = slices.ContainsFunc(s.reducer.Best.Steps, crashes) && !slices.ContainsFunc(a.minimal.Steps, crashes)
	takes.Triggers, takes.Sure, takes.Rate = a.triggers, a.sure && !s.cut, s.Rate()
	s.Takes = takes
}

func (s *study) newAblation() *ablation {
	best, rate := s.reducer.Best, s.reducer.Rate()
	a := &ablation{study: s, symptom: best.Symptom, summary: best.Summary}
	a.experiment = &experiment.Experiment{Lab: s.lab, Judge: a.judge, More: s.inTime, LastSeed: best.Seed + firstAblationSeed}
	_, possible := experiment.RunsToRuleOut(rate)
	if last := s.lab.Runs + maxHopelessRuns; !possible {
		a.experiment.More = func() bool { return s.lab.Runs < last && s.inTime() }
	}
	a.sure = possible || len(best.Symptom.UnusualRequests()) == 0 // only the reducer has tried to do without those
	if a.summary == nil {
		a.witness(s.lab.Try(campaign.Job{Scenario: best.Build(), Fleeting: true}))
	}
	c := best.Case
	c.Target = settings.WithDriverSettings(c.Target, &s.Profile)
	a.minimal = measuredCase{c, &experiment.Sample{Scenario: *c.Build(), Rate: rate}}
	a.reliable = a.minimal
	return a
}

// factors returns those to test. Most bugs need no setting, so all of those are first removed at once.
func (a *ablation) factors() []reduce.Factor {
	all := a.minimal.Factors(&a.Profile)
	changed := slices.DeleteFunc(slices.Clone(all), func(f reduce.Factor) bool { return f.Kind != reduce.SettingFactor })
	if len(a.minimal.Steps) > maxAblatedFaults {
		all, a.sure = slices.Clone(changed), false
	}
	if len(changed) < 2 {
		return all
	}
	together := reduce.Factor{Kind: reduce.SettingFactor, Remove: func(c *reduce.Case) bool {
		for _, f := range changed {
			f.Remove(c)
		}
		return true
	}}
	return slices.Insert(all, len(all)-len(changed), together)
}

// test finds out whether the violation needs a factor, and removes it from the minimal case if it doesn't.
func (a *ablation) test(f reduce.Factor) {
	if !f.Remove(new(a.minimal.Case)) {
		return
	}
	with := a.reliable
	without, necessity := a.compare(with, f.Remove, with.Sample == a.minimal.Sample)
	if necessity == experiment.Unnecessary && with.Sample != a.minimal.Sample { // a factor that has gone may have stood in for this one
		with = a.minimal
		without, necessity = a.compare(with, f.Remove, true)
	}
	switch {
	case necessity == experiment.Unnecessary:
		a.minimal = without
	case necessity == experiment.Inconclusive:
		a.sure = false
	case f.Kind == reduce.FaultFactor:
		a.triggers = append(a.triggers, cause.Claim{
			Kind: cause.Fault, Trigger: true, Says: fmt.Sprintf("In this scenario, the violation needs the fault %q.", f.Name),
			Trials: []cause.Trial{{Shown: with.Shown, Runs: with.Runs, Of: "seeds with it"}, {Runs: without.Runs, Of: "without"}},
		})
	}
	a.measureMinimal()
}

// tryOneRound looks for a failure without further rounds. They may only have been further chances, so their need can't be shown.
func (a *ablation) tryOneRound() {
	const runsPerRound, maxRuns = 3, 12
	c := a.minimal.Case
	if c.Rounds <= 1 || len(c.Steps) == 0 {
		return
	}
	runs := min(maxRuns, runsPerRound*c.Rounds)
	c.Rounds = 1
	single := &experiment.Sample{Scenario: *c.Build(), Judge: a.witness}
	a.experiment.FillUntil(single, runs, func() bool { return single.Shown > 0 })
	a.sure = a.sure && single.Shown > 0
}

// measureMinimal makes the minimal case the reliable one if it fails often enough.
func (a *ablation) measureMinimal() {
	if a.minimal.Sample == a.reliable.Sample || len(a.minimal.Factors(&a.Profile)) == 0 {
		return
	}
	significant := func() bool { return a.minimal.Shown >= rateRuns/2 && a.minimal.Shown == a.minimal.Runs }
	a.experiment.FillUntil(a.minimal.Sample, rateRuns, significant)
	if _, possible := experiment.RunsToRuleOut(a.minimal.Rate); possible {
		a.reliable = a.minimal
	}
}

// compare runs an edited copy of a case. witness says that a failure of it becomes the run that the conditions describe.
func (a *ablation) compare(with measuredCase, edit func(*reduce.Case) bool, witness bool) (measuredCase, experiment.Necessity) {
	c := with.Case
	edit(&c)
	without := measuredCase{c, &experiment.Sample{Scenario: *c.Build()}}
	if witness {
		without.Judge = a.witness
	}
	return without, a.experiment.Needs(with.Rate, without.Sample)
}

// tryFileSystems notes on which file systems the violation shows.
func (a *ablation) tryFileSystems(t *Conditions) {
	for _, name := range []string{reduce.Ext4, reduce.XFS, reduce.POSIX} {
		if name == reduce.POSIX && len(t.On) > 0 { // it allows all that the others do
			continue
		}
		if a.minimal.Target.FileSystem == name {
			t.On = append(t.On, name)
			continue
		}
		other, necessity := a.compare(a.reliable, func(c *reduce.Case) bool { c.Target.FileSystem = name; return true }, false)
		switch {
		case necessity == experiment.Unnecessary:
			t.On = append(t.On, name)
		case other.Runs > 0:
			t.NotOn, a.sure = append(t.NotOn, name), a.sure && necessity == experiment.Necessary
		}
	}
}

// judge only counts a run as free of the violation if its check came to a verdict.
func (a *ablation) judge(r campaign.Result) experiment.Outcome {
	switch {
	case a.symptomIn(r) != nil:
		return experiment.Failed
	case r.Summary == nil || probe.Bug{Symptom: &a.Symptom, Checks: []string{a.Check}}.In(r.Summary).Outcome == bisect.Unknown:
		return experiment.Undecided
	}
	return experiment.Passed
}

// witness is judge for a run of the minimal case.
func (a *ablation) witness(r campaign.Result) experiment.Outcome {
	if seen := a.symptomIn(r); seen != nil {
		a.symptom, a.summary = seen, r.Summary
	}
	return a.judge(r)
}
