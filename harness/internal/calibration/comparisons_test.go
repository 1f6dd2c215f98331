package calibration

import (
	"fmt"
	"math"
	"math/rand/v2"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/reporting/compare"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// runner draws the figures of whole runs, because thousands of comparisons are too many to carry out.
type runner struct {
	rng    *rand.Rand
	noise  float64 // between runs: the standard deviation of a median latency's logarithm. Tails vary three times as much.
	busy   bool
	faults bool
	level  float64 // of the other programs, which changes slowly
	count  int
}

// run returns a run in which one metric is twice as bad as usual; "" = none.
func (r *runner) run(worse string) compare.Run {
	r.count++
	d := summary.Document{Run: fmt.Sprintf("20270101T%06dZ-0000", r.count), Latency: map[string]summary.LatencySet{}}
	vary := func(deviation float64) float64 { return math.Exp(deviation * r.rng.NormFloat64()) }
	slowdown := vary(r.noise)
	if r.busy {
		r.level = .9*r.level + .065*r.rng.NormFloat64() // a standard deviation of 15 %
		slowdown *= 1.5 * math.Exp(r.level)
		d.Fidelity = summary.FidelityLine{Busy: "other programs used 3 of 4 cores", CPUOthers: 3 * vary(.03), SlipP99: .004 * math.Exp(r.level) * vary(.05)}
	}
	factor := func(metric string) float64 {
		if metric == worse {
			return 2
		}
		return 1
	}
	for _, op := range []string{"read", "write"} {
		d.Latency[op] = summary.LatencySet{
			Phase: "quiet", P50: slowdown * vary(.01) * factor("p50"), P99: 4 * slowdown * vary(3*r.noise) * factor("p99"),
			PerSecond: 1000 / slowdown * vary(.01) / factor("rate"),
		}
	}
	if r.faults {
		// The first of two followers to time out starts an election.
		election := 1 + min(r.rng.Float64(), r.rng.Float64())
		d.Metrics = map[string]float64{
			"recovery.max": election * factor("recovery.max"), "all.error_rate": election / 20 * vary(.05) * factor("error_rate"),
			"failover.max": election * factor("failover.max"), "catchup.max": 2 * slowdown * vary(.1) * factor("catchup.max"),
		}
	}
	return compare.Run{Document: d}
}

// againstBaseline compares the fewest runs that compare accepts.
func (r *runner) againstBaseline(worse string, stated []claims.Claim) *compare.Comparison {
	var base, other []compare.Run
	for range compare.LeastRuns {
		base = append(base, r.run(""))
	}
	for range compare.LeastRuns {
		other = append(other, r.run(worse))
	}
	c := compare.Compare(base, other, compare.UsualTolerance)
	c.Judge(stated)
	return c
}

// interleaved adds pairs of runs as bench --base does.
func (r *runner) interleaved(worse string, stated []claims.Claim) *compare.Comparison {
	const pairsInBudget = 16
	var base, other []compare.Run
	for {
		if len(base)%2 == 0 {
			base, other = append(base, r.run("")), append(other, r.run(worse))
		} else {
			other, base = append(other, r.run(worse)), append(base, r.run(""))
		}
		if len(base) < compare.LeastRuns {
			continue
		}
		c := compare.Compare(base, other, compare.UsualTolerance)
		c.Repeated()
		c.Judge(stated)
		if c.Settled() || len(base) == pairsInBudget {
			return c
		}
	}
}

func TestComparisonsDecide(t *testing.T) {
	limit, err := claims.ParseDifference("read.p99 < +40%")
	if err != nil {
		t.Fatal(err)
	}
	// A baseline from a saturated machine also has that machine's drift in it, which leaves more comparisons undecided.
	scores, drifting, notWrong := scoreboard{}, scoreboard{}, scoreboard{}
	for number := range tier.Rounds(t, 20, 200) {
		rng := rand.New(rand.NewPCG(uint64(number), 6))
		for _, setup := range []struct {
			name    string
			busy    bool
			scores  scoreboard
			compare func(*runner, string, []claims.Claim) *compare.Comparison
		}{
			{"idle, baseline", false, scores, (*runner).againstBaseline},
			{"idle, interleaved", false, scores, (*runner).interleaved},
			{"saturated, interleaved", true, scores, (*runner).interleaved},
			{"saturated, baseline", true, drifting, (*runner).againstBaseline},
		} {
			r := &runner{rng: rng, noise: between(rng, .01, .06), busy: setup.busy}
			try := func(kind string, stated []claims.Claim, metrics ...string) {
				name := setup.name + ", " + kind
				exit := setup.compare(r, "", stated).Exit
				setup.scores.add(name+": unchanged passes", exit == summary.ExitPass)
				notWrong.add(setup.name+": unchanged doesn't fail", exit != summary.ExitClaim)
				for _, worse := range metrics {
					exit := setup.compare(r, worse, stated).Exit
					setup.scores.add(name+": worse "+worse+" fails", exit == summary.ExitClaim)
					notWrong.add(setup.name+": worse doesn't pass", exit != summary.ExitPass)
				}
			}
			try("benchmark", nil, "p50", "p99", "rate")
			try("claim", []claims.Claim{limit}, "p99")
			r.faults = true
			try("faults", nil, "recovery.max", "failover.max", "error_rate", "catchup.max")
		}
	}
	scores.check(t, .95)
	drifting.check(t, .7)
	notWrong.check(t, .98)
}
