package explain

import (
	"fmt"
	"slices"

	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/harness/campaign/probe"
	"github.com/whitewater-kv/whitewater/reports/cause"
)

// mostFaults is how many faults a scenario may have so that each is left out in turn.
const mostFaults = 3

// studyFaults says which faults a violation needs. rate is that of the run's scenario with other seeds.
func (l *inquiry) studyFaults(origin *run, rate probe.Rate) (claims []cause.Claim) {
	l.extend(.15)
	steps := origin.scenario.Faults.At
	for i := 0; i < len(steps) && len(steps) <= mostFaults && likelier(rate, probe.Rate{Runs: fewSeeds}); i++ {
		if steps[i].T > origin.proven-origin.meta.LoadStart { // it may keep the run going, but can't be a cause
			continue
		}
		s := origin.scenario
		s.Faults.At = slices.Delete(slices.Clone(steps), i, i+1)
		d := s.Timing.Disturbances
		d.Calm = true // as when the rate was measured
		if without := l.fill(seedsOf(s, d), fewSeeds); likelier(rate, without.Rate) {
			claims = append(claims, cause.Claim{
				Kind: cause.Fault, Says: fmt.Sprintf("In this scenario, the violation needs the fault %q.", harness.ScheduledAs(steps[i])),
				Trials: []cause.Trial{trial(rate, "seeds with it"), trial(without.Rate, "without")},
			})
		}
	}
	return claims
}
