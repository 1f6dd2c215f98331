package reduce

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/internal/search/internal/experiment"
	"github.com/whitewater-kv/whitewater/internal/search/internal/lab"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// byChance returns a lab whose runs fail with a probability, which each round of a scenario's faults has anew.
func byChance(ofRound func(*scenarios.Scenario) float64) *lab.Lab {
	return labOf(func(s *scenarios.Scenario) bool {
		rng := rand.New(rand.NewPCG(s.Seed, 1))
		for range max(1, s.Faults.Repeat.Times) {
			if rng.Float64() < ofRound(s) {
				return true
			}
		}
		return false
	})
}

func TestALowFailureRateIsRaised(t *testing.T) {
	for name, c := range map[string]struct {
		ofRound func(*scenarios.Scenario) float64
		raised  func(Case) bool
	}{
		"by rounds": {func(*scenarios.Scenario) float64 { return .25 }, func(c Case) bool { return c.Rounds > 1 }},
		"by timing": {
			func(s *scenarios.Scenario) float64 {
				if s.Faults.At[0].For > time.Second {
					return 1
				}
				return .3
			},
			func(c Case) bool { return c.Steps[0].For > time.Second },
		},
	} {
		const tries = 20
		raised := 0
		for seed := range uint64(tries) {
			s := scenarios.Default()
			s.Seed, s.Load.Duration, s.Faults.Random = 1+1000*seed, 3*time.Second, nil
			s.Faults.At = []scenarios.Step{{T: time.Second, For: time.Second, Do: "kill"}}
			r := reducerOf(s, byChance(c.ofRound))
			r.Run(Amplify)
			if c.raised(r.Best.Case) && experiment.Share(r.Rate()) >= .5 && r.Best.valid() {
				raised++
			}
		}
		if 2*raised < tries {
			t.Errorf("%s: only %d of %d cases fail with most seeds", name, raised, tries)
		}
	}
}

func TestALoadWithoutFaultsIsLengthened(t *testing.T) {
	s := scenarios.Default()
	s.Seed, s.Load.Duration, s.Faults.Random = 1, 2*time.Second, nil
	r := reducerOf(s, labOf(func(s *scenarios.Scenario) bool { return s.Seed%5 == 0 || s.Load.Duration > 5*time.Second }))
	r.Lengthen = true
	r.Run(Amplify)
	if rate := r.Rate(); rate.Runs == 0 || rate.Shown < rate.Runs {
		t.Errorf("%v seeds fail with a load of %v", rate, r.Best.Load.Duration)
	}
}

func TestRoundsSurviveTheWayThroughAFile(t *testing.T) {
	s := scenarios.Default()
	s.Load.Duration, s.Faults.Random = 4*time.Second, nil
	s.Faults.At = []scenarios.Step{{T: time.Second, For: time.Second, Do: "kill"}, {T: 2500 * time.Millisecond, For: 500 * time.Millisecond, Do: "pause"}}
	c := CaseOf(s)
	c.Rounds, c.Rest = 3, time.Second
	parsed, err := scenarios.Parse("rounds.yaml", c.Build().Brief(), harness.Names())
	if err != nil {
		t.Fatal(err)
	}
	steps := harness.ExactSchedule(parsed).Sorted()
	if len(steps) != 6 || steps[4].At != 7*time.Second || parsed.Load.Duration != 10*time.Second {
		t.Errorf("a load of %v has the steps\n%s", parsed.Load.Duration, steps)
	}
	if back := CaseOf(parsed); back.Rounds != 3 || back.Rest != time.Second || back.Load.Duration != s.Load.Duration || len(back.Steps) != 2 {
		t.Errorf("got %d rounds with a rest of %v, and\n%s", back.Rounds, back.Rest, back.Steps)
	}
}
