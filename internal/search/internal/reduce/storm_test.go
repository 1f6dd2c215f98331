package reduce

import (
	"slices"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/search/internal/lab"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// The bug needs a crash soon after a partition has begun, and then shows with every second seed.
func TestAStormShrinksToTheStepsThatTheBugNeeds(t *testing.T) {
	run := func(job campaign.Job) campaign.Result {
		steps := harness.ExactSchedule(job.Scenario)
		needed := slices.ContainsFunc(steps, func(first nemesis.Step) bool {
			return first.Fault == "partition" && slices.ContainsFunc(steps, func(then nemesis.Step) bool {
				return then.Does(history.Kills) && first.At <= then.At && then.At < first.At+2*time.Second
			})
		})
		if !needed || job.Scenario.Seed%2 == 0 {
			return campaign.Result{Job: job}
		}
		sum := violated("unreliable")
		for _, step := range steps {
			sum.Storm = append(sum.Storm, history.Fault{Step: step.String()})
		}
		return campaign.Result{Job: job, Summary: sum}
	}
	s := scenarios.Default()
	s.Seed, s.Load.Duration, s.Faults.Random = 3, time.Minute, nil
	s.Faults.Storm = scenarios.Storm{Of: []string{"partition", "delay", "hold-connection", "kill", "power-loss"}, T: time.Second}
	r := reducerOf(s, lab.New(run))
	before := len(r.Best.Steps)
	r.Confirm = true
	r.Run(Faults, Settings)
	r.Unroll()
	small, steps := r.Best.Build(), r.Best.Steps
	if before < 50 || len(steps) != 2 || !steps.HasStorm() || steps.Needs(nemesis.Disks) && steps[1].Fault != "kill" || small.Load.Duration > 20*time.Second {
		t.Errorf("of %d steps, these are left in %v:\n%s", before, small.Load.Duration, steps)
	}
	if !run(campaign.Job{Scenario: small}).Violated() {
		t.Errorf("the smallest scenario doesn't show the bug:\n%s", small.YAML())
	}
}

func TestAStormKeepsTheBurstOfItsLoad(t *testing.T) {
	s := scenarios.Default()
	s.Seed, s.Load.Duration, s.Faults.Random = 1, 30*time.Second, nil
	s.Load.Stages = []scenarios.Stage{{Rate: 20}, {For: 5 * time.Second, Rate: 1000}, {Rate: 5}}
	s.Faults.At = []scenarios.Step{{T: time.Second, For: 5 * time.Second, Do: "kill", Storm: true}, {T: 20 * time.Second, For: time.Second, Do: "pause", Storm: true}}
	r := reducerOf(s, labOf(func(s *scenarios.Scenario) bool {
		return len(s.Load.Stages) == 3 && len(s.Faults.At) > 0 && s.Faults.At[0].Do == "kill"
	}))
	r.Run(Faults)
	if len(r.Best.Steps) != 1 {
		t.Errorf("these steps are left:\n%s", r.Best.Steps)
	}
}
