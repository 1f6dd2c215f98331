package explain

import (
	"path/filepath"

	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/harness/campaign/shrink"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// mostShrinkRuns limits the second shrinking of the faults and the load.
const mostShrinkRuns = 20

// smaller shrinks a scenario again, now that its disturbances make the violation common. It returns the arms of the smallest scenario in
// which they still convincingly matter.
func (l *inquiry) smaller(with, without *arm) (_, _ *arm) {
	s := with.shown.scenario
	if len(s.Load.Requests) > 0 {
		return with, without
	}
	s = l.lighter(s)
	for _, s := range append(l.listed(s), s) {
		if string(s.YAML()) == string(with.shown.scenario.YAML()) {
			break
		}
		l.until += l.budget / 20
		// A smaller scenario must not make it much harder to check a fix.
		if small := l.fill(seedsOf(s, s.Timing.Disturbances), fewSeeds); share(small.Rate) >= share(with.Rate)*.6 {
			if control := seedsOf(s, calm); l.confirm(small, control) {
				return small, control
			}
		}
	}
	return with, without
}

// lighter returns a scenario with the fewest faults and the lightest load that still show the violation.
func (l *inquiry) lighter(s scenarios.Scenario) scenarios.Scenario {
	last := l.Runs + mostShrinkRuns
	search := shrink.Search{
		Lab: l.Lab, Scenario: s, Steps: harness.ExactSchedule(&s), Attempts: 1,
		Shows: func(r campaign.Result) bool { return l.symptomIn(r) != nil },
		More:  func() bool { return l.more() && l.Runs < last },
	}
	search.Faults()
	search.Script()
	search.Load()
	return *search.Smallest()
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
	if list := shrink.Requests(l.Lab, filepath.Dir(filepath.Dir(r.dir)), r.dir, &s, r.symptom, l.more); list.Scenario != nil {
		return []scenarios.Scenario{*list.Scenario}
	}
	return nil
}
