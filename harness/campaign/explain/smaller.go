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
func (l *lab) smaller(with, without *arm) (_, _ *arm) {
	s := with.shown.scenario
	if len(s.Load.Requests) > 0 {
		return with, without
	}
	s = l.lighter(s)
	for _, s := range append(l.listed(s), s) {
		if string(s.YAML()) == string(with.shown.scenario.YAML()) {
			break
		}
		l.until += budget / 20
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
func (l *lab) lighter(s scenarios.Scenario) scenarios.Scenario {
	search := shrink.NewOfScenario(new(s), harness.ExactSchedule(&s), 1)
	for range mostShrinkRuns {
		job, more := search.Next()
		if !more || !l.more() {
			break
		}
		shown := l.shows(job)
		if search.RecordShown(shown); shown {
			s = *job.Scenario
		}
	}
	return s
}

// listed returns the scenario with the shortest list of requests that shows the violation, or none.
func (l *lab) listed(s scenarios.Scenario) []scenarios.Scenario {
	if !l.more() {
		return nil
	}
	r := l.try(s)
	if !r.exact {
		return nil
	}
	search := shrink.NewRequests(filepath.Dir(filepath.Dir(r.dir)), r.dir, &s, r.symptom)
	for job, more := search.Next(); more && l.more(); job, more = search.Next() {
		if search.RecordShown(l.shows(job)); search.Found() {
			return []scenarios.Scenario{*job.Scenario}
		}
	}
	return nil
}

func (l *lab) shows(job campaign.Job) bool {
	return l.symptomIn(l.carryOut(job)) != nil
}
