package explain

import (
	"path/filepath"

	"github.com/whitewater-kv/whitewater/internal/search/internal/experiment"
	"github.com/whitewater-kv/whitewater/internal/search/internal/reduce"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// mostShrinkRuns limits the second shrinking of the faults and the load.
const mostShrinkRuns = 20

// smaller shrinks a scenario again, now that its disturbances make the violation common. It returns the arms of the smallest scenario in
// which they still convincingly matter.
func (l *inquiry) smaller(with, without *arm) (_, _ *arm) {
	s := with.shown.scenario
	if reduce.CaseOf(&s).Form().Literal {
		return with, without
	}
	s = l.lighter(s)
	for _, s := range append(l.listed(s), s) {
		if string(s.YAML()) == string(with.shown.scenario.YAML()) {
			break
		}
		l.until += l.budget / 20
		// A smaller scenario must not make it much harder to check a fix.
		if small := l.fill(l.seedsOf(s, s.Timing.Disturbances), fewSeeds); experiment.Share(small.Rate) >= experiment.Share(with.Rate)*.6 {
			if control := l.seedsOf(s, calm); l.confirm(small, control) {
				return small, control
			}
		}
	}
	return with, without
}

// lighter returns a scenario with the fewest faults and the lightest load that still show the violation.
func (l *inquiry) lighter(s scenarios.Scenario) scenarios.Scenario {
	last := l.Runs + mostShrinkRuns
	r := l.reducerOf(reduce.Failure{Case: reduce.CaseOf(&s)})
	r.More = func() bool { return l.more() && l.Runs < last }
	r.Run(reduce.Faults, reduce.Load)
	return *r.Best.Build()
}

func (l *inquiry) reducerOf(f reduce.Failure) *reduce.Reducer {
	return &reduce.Reducer{Lab: l.Lab, Best: f, Match: l.symptomIn, More: l.more}
}

// listed returns the scenario with the shortest list of requests that shows the violation, or none.
func (l *inquiry) listed(s scenarios.Scenario) []scenarios.Scenario {
	if !l.more() {
		return nil
	}
	r := l.try(s)
	if !r.exact {
		return nil
	}
	reducer := l.reducerOf(reduce.Failure{Case: reduce.CaseOf(&s), Symptom: r.symptom, Run: r.dir})
	reducer.Root = filepath.Dir(filepath.Dir(r.dir))
	reducer.Run(reduce.Requests)
	if reducer.List == nil || reducer.List.Scenario == nil {
		return nil
	}
	return []scenarios.Scenario{*reducer.List.Scenario}
}
