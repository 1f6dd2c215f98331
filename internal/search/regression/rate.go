package regression

import (
	"fmt"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/internal/search/blame"
	"github.com/whitewater-kv/whitewater/scenarios"
)

const (
	// A test goes on until the chance of having missed the bug is at most targetChance, but for at most maxSeeds.
	targetChance, maxSeeds = .001, 100
	// FixedBelow is the highest chance of having missed a bug at which it counts as fixed.
	FixedBelow = .05
)

// ChanceOfMissing returns the probability that none of some seeds shows a bug that is still there, given its measured rate.
//
// The failure rates of bugs span orders of magnitude, so the prior is log-uniform. That is the same as a uniform prior with one failure
// less. Without any measured failure, no number of passes rules the bug out.
func ChanceOfMissing(rate blame.Count, seeds int) float64 {
	if rate.Shown == 0 {
		return 1
	}
	return blame.Count{Shown: rate.Shown - 1, Runs: rate.Runs - 1}.ChanceOfMissing(seeds)
}

// chanceOfHiding returns the probability that a bug that is still there leaves at least so many passes among some runs. The other runs had
// no verdict, so each of them may have had the bug. It sums the beta-binomial distribution, with the prior of ChanceOfMissing.
func chanceOfHiding(rate blame.Count, passes, unjudged int) float64 {
	runs := passes + unjudged
	alpha, beta := rate.Shown, max(0, rate.Runs-rate.Shown)+1
	term := ChanceOfMissing(rate, runs)
	chance := term
	for failures := range unjudged {
		term *= float64(runs-failures) / float64(failures+1) * float64(alpha+failures) / float64(beta+runs-failures-1)
		chance += term
	}
	return min(1, chance)
}

// SeedsNeeded returns how many seeds a test tries if none of them fails.
func SeedsNeeded(rate blame.Count) (seeds int) {
	for seeds = 1; seeds < maxSeeds; seeds++ {
		if ChanceOfMissing(rate, seeds) <= targetChance {
			break
		}
	}
	return seeds
}

// Decidable reports whether a bug with some rate can ever count as fixed, unless the user asks for more seeds.
func Decidable(rate blame.Count) bool { return ChanceOfMissing(rate, maxSeeds) <= FixedBelow }

func rateOf(f scenarios.Finding) blame.Count { return blame.Count{Shown: f.Failures, Runs: f.Runs} }

// Describe says what the regression test of a finding is worth.
func Describe(s *scenarios.Scenario) string {
	rate, rounds := rateOf(s.Finding), ""
	if times := s.Faults.Repeat.Times; times > 1 {
		rounds = fmt.Sprintf("with %d rounds of its faults, ", times)
	}
	switch {
	case rate.Runs == 0:
		return "its failure rate isn't measured yet, so it can't confirm a fix until you have run it on a build with the bug"
	case !Decidable(rate):
		return fmt.Sprintf("%s%v seeds fail, which is too rare to confirm a fix; running it on a build with the bug measures more seeds", rounds, rate)
	}
	return fmt.Sprintf("%s%v seeds fail, so a fix is confirmed after %s", rounds, rate, verdict.Count(SeedsNeeded(rate), "seed"))
}
