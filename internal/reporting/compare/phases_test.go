package compare_test

import (
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/reporting/compare"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

func TestEveryPhaseDecides(t *testing.T) {
	for _, test := range []struct {
		name        string
		base, other []float64
		exit        int
	}{
		{"write.mean{faulty}", []float64{.002, .0016, .0023}, []float64{.0034, .0044, .005}, summary.ExitClaim},
		{"read.p99{recovery}", []float64{.01, .011}, []float64{.05, .06}, summary.ExitClaim},
		{"write.rate{faulty}", []float64{500, 510}, []float64{200, 220}, summary.ExitClaim},
		{"write.rate{recovery}", []float64{900, 910}, []float64{500, 510}, summary.ExitPass},
		{"write.p50{faulty}", []float64{.003, .0031, .0032}, []float64{.03, .0029, .028}, summary.ExitUnknown},
		{"read.mean{recovery}", []float64{.01, .011, .012}, []float64{.009, .05, .06}, summary.ExitUnknown},
		{"write.rate{faulty}", []float64{500, 510, 505}, []float64{100, 520, 90}, summary.ExitUnknown},
		{"write.p50{faulty}", []float64{.001, .001, .5}, []float64{.001, .6}, summary.ExitPass},
	} {
		c := compare.Compare(withMetric(1, test.name, test.base...), withMetric(1001, test.name, test.other...), compare.UsualTolerance)
		if c.Exit != test.exit || c.Exit == summary.ExitClaim && c.Reason != "worse: "+test.name {
			t.Errorf("%+v: exit code %d, %s", test, c.Exit, c.Reason)
		}
	}
}

func TestNoiseInFaultsIsReported(t *testing.T) {
	base, other := withMetric(1, "write.p50{faulty}", .001, .001, .5), withMetric(1001, "write.p50{faulty}", .001, .6)
	if c := compare.Compare(base, other, compare.UsualTolerance); !strings.Contains(c.Reason, "during and after faults, the noise could hide") {
		t.Error(c.Reason)
	}
	if c := compare.Compare(base, other, .04); c.Exit != summary.ExitUnknown {
		t.Errorf("with a lower tolerance: exit code %d, %s", c.Exit, c.Reason)
	}
}

func TestABuildNeedsNoRecoveryPhase(t *testing.T) {
	c := compare.Compare(withMetric(1, "write.mean{recovery}", .1), withMetric(1001, "leader_changes", 0), compare.UsualTolerance)
	if c.Exit != summary.ExitPass {
		t.Errorf("exit code %d, %s", c.Exit, c.Reason)
	}
}

// killedLeaders returns runs of an unchanged store whose figures in faults depend on the length of an election, and on luck of their own.
func killedLeaders(rng *rand.Rand, from uint64, n int) []compare.Run {
	runs := quick(from, n, 1)
	for i := range runs {
		election, figures := 1+min(rng.Float64(), rng.Float64()), map[string]float64{}
		for _, op := range []string{"read", "write", "cas"} {
			median := .001
			if election > 1.3 { // most operations have waited for it
				median = election / 3
			}
			usual := map[string]float64{
				"p50{faulty}": median, "p99{faulty}": election, "mean{faulty}": election * election / 6, "rate{faulty}": 200 / election,
				"p50{recovery}": .001, "p99{recovery}": .1, "mean{recovery}": .01,
			}
			for _, name := range slices.Sorted(maps.Keys(usual)) {
				figures[fmt.Sprint(op, ".", name)] = usual[name] * math.Exp(.2*rng.NormFloat64())
			}
		}
		runs[i].Document.Metrics = figures
	}
	return runs
}

func TestNoisyFaultsRaiseFewAlarms(t *testing.T) {
	tier.Slow(t, "it needs a thousand comparisons")
	rng, rounds, exits := rand.New(rand.NewPCG(1, 0)), tier.Rounds(t, 1000, 5000), map[int]int{}
	for range rounds {
		exits[compare.Compare(killedLeaders(rng, 1, compare.LeastRuns), killedLeaders(rng, 1001, compare.LeastRuns), compare.UsualTolerance).Exit]++
	}
	t.Logf("exit codes: %v", exits)
	if 100*exits[summary.ExitClaim] >= rounds {
		t.Error("an unchanged store is blamed too often")
	}
}

// Some figure often looks worse by chance, which leaves the comparison undecided. bench --base then adds pairs of runs.
func TestMoreRunsSettleNoisyFaults(t *testing.T) {
	tier.Slow(t, "it needs hundreds of comparisons")
	const pairsInBudget = 30
	rng, rounds, exits := rand.New(rand.NewPCG(1, 0)), tier.Rounds(t, 100, 1000), map[int]int{}
	for range rounds {
		base, other := killedLeaders(rng, 1, pairsInBudget), killedLeaders(rng, 1001, pairsInBudget)
		for pairs := compare.LeastRuns; ; pairs++ {
			c := compare.Compare(base[:pairs], other[:pairs], compare.UsualTolerance)
			c.Repeated()
			if c.Settled() || pairs == pairsInBudget {
				exits[c.Exit]++
				break
			}
		}
	}
	t.Logf("exit codes: %v", exits)
	if 100*exits[summary.ExitPass] < 85*rounds {
		t.Error("an unchanged store passes too seldom")
	}
}

func TestFaultsWithoutEffectPreventAPass(t *testing.T) {
	base, other := quick(1, 6, 1), quick(1001, 6, 1)
	for i := range base {
		for _, d := range []*summary.Document{&base[i].Document, &other[i].Document} {
			d.ExitCode, d.Faults = summary.ExitUnknown, []summary.FaultLine{{Kind: "compact"}}
		}
	}
	for _, exprs := range [][]string{nil, {"read.p50{quiet} < +50%"}} {
		if c := judged(t, base, other, exprs...); c.Exit != summary.ExitUnknown || !strings.Contains(c.Reason, "had no effect") {
			t.Errorf("claims %q: exit code %d, %s", exprs, c.Exit, c.Reason)
		}
	}
}
