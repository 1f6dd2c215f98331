package experiment

import (
	"math/rand/v2"
	"testing"

	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/search/internal/lab"
	"github.com/whitewater-kv/whitewater/internal/text/units"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// planted returns an experiment in which a scenario fails with a probability, which its rate gives in percent. A negative rate has no verdict.
func planted(seed uint64) *Experiment {
	rng := rand.New(rand.NewPCG(seed, 0))
	return &Experiment{
		Lab:  lab.New(func(job campaign.Job) campaign.Result { return campaign.Result{Job: job} }),
		More: func() bool { return true },
		Judge: func(r campaign.Result) Outcome {
			switch percent := float64(r.Scenario.Load.Rate); {
			case percent < 0:
				return Undecided
			case 100*rng.Float64() < percent:
				return Failed
			}
			return Passed
		},
	}
}

func failing(percent units.Rate) *Sample {
	return &Sample{Scenario: scenarios.Scenario{Load: scenarios.Load{Rate: percent}}}
}

func TestCompareSeldomMistakesChanceForADifference(t *testing.T) {
	const tries = 500
	falseAlarms, found := 0, 0
	for seed := range uint64(tries) {
		if planted(seed).Compare(failing(50), failing(50), 4, 8, 12) {
			falseAlarms++
		}
		if planted(seed).Compare(failing(80), failing(0), 4, 8, 12) {
			found++
		}
	}
	if falseAlarms > Significance*tries || found < .95*tries {
		t.Errorf("of %d comparisons, %d were false alarms, and %d found a real difference", tries, falseAlarms, found)
	}
}

func TestNeeds(t *testing.T) {
	common, rare := Rate{Shown: 6, Runs: 6}, Rate{Shown: 1, Runs: 24}
	for name, c := range map[string]struct {
		with    Rate
		without units.Rate
		want    Necessity
	}{
		"needed":           {common, 0, Necessary},
		"not needed":       {common, 100, Unnecessary},
		"too rare to tell": {rare, 0, Inconclusive},
		"no verdicts":      {common, -1, Inconclusive},
	} {
		if got := planted(1).Needs(c.with, failing(c.without)); got != c.want {
			t.Errorf("%s: got %d, want %d", name, got, c.want)
		}
	}
}

func TestNoSeedIsUsedTwice(t *testing.T) {
	e, seeds := planted(1), map[uint64]bool{}
	e.Judge = func(r campaign.Result) Outcome {
		seeds[r.Scenario.Seed] = true
		return Passed
	}
	e.Fill(failing(0), 5)
	e.Fill(failing(0), 5)
	if len(seeds) != 10 {
		t.Errorf("10 runs had the seeds %v", seeds)
	}
}
