package calibration

import (
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/latency"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// tolerance is how far a figure may be from the truth.
const tolerance = .05

var quantiles = []struct {
	name string
	q    float64
}{{"p50", .5}, {"p90", .9}, {"p99", .99}, {"max", 1}}

// Every figure is true, or the result says that Whitewater was the bottleneck. No claim that is 10 % off its limit is judged wrongly.
func TestFiguresAndClaims(t *testing.T) {
	cases := tier.Rounds(t, 120, 1000)
	var fixed, marked, stated, decided int
	for number := range cases {
		m, load := draw(uint64(number + 1))
		s := m.scenario(t, load)
		want := truthOf(m, s.Load)
		holds := stateClaims(s, m, want)
		sum := m.measure(t, s)

		var wrong []string
		hasFixedClients := strings.Contains(load, "clients")
		if hasFixedClients {
			fixed++
		}
		switch {
		case !warns(sum, "Whitewater was the bottleneck"):
			wrong = append(wrongFigures(sum.Latency, want), wrongBlame(sum, m, want)...)
		case hasFixedClients:
			marked++
		default:
			wrong = append(wrong, "Whitewater was the bottleneck, although it could add clients")
		}
		for i, claim := range sum.Claims {
			stated++
			if claim.Verdict == claims.Inconclusive {
				continue
			}
			decided++
			if (claim.Verdict == claims.Met) != holds[i] {
				wrong = append(wrong, fmt.Sprintf("%s is %s at %s: %s", claim.Expr, claim.Verdict, claim.ShowValue(), claim.Why))
			}
		}
		if wrong != nil {
			t.Errorf("store %+v\nload {%s}\n%s", m, load, strings.Join(wrong, "\n"))
		}
	}
	t.Logf("%d cases; %d with a fixed number of clients, of which %d were marked; %d of %d claims were decided",
		cases, fixed, marked, decided, stated)
	if marked == 0 || marked == fixed || decided < stated*2/5 {
		t.Error("the cases should be marked sometimes, and many claims should be decided")
	}
}

// draw returns a store, and the fields of a load for it.
func draw(seed uint64) (m model, load string) {
	rng := rand.New(rand.NewPCG(seed, 0))
	rate := math.Round(between(rng, 30, 300))
	m = model{
		seed:     seed,
		members:  oneOf(rng, 1, 3, 3, 5),
		median:   seconds(between(rng, .001, .4)),
		spread:   oneOf(rng, 0, .3, .8),
		rare:     oneOf(rng, 0, 0, .002, .02),
		refusals: oneOf(rng, 0, 0, 0, .03),
		slowdown: oneOf(rng, 0, 0, 4.),
		capacity: rate * oneOf(rng, 0, 0, 0, 5, 1.5, .8, .1),
	}
	if rng.IntN(4) == 0 {
		m.stallFrom, m.stallFor = seconds(between(rng, 3, 8)), oneOf(rng, 300*time.Millisecond, 3*time.Second)
	}
	timeout := time.Hour
	if m.capacity == 0 && m.stallFor == 0 {
		timeout = oneOf(rng, timeout, 900*time.Millisecond)
	}
	load = fmt.Sprintf("rate: %g/s, arrival: %s, warmup: %ds, duration: %ds, timeout: %s",
		rate, oneOf(rng, "constant", "poisson"), oneOf(rng, 0, 2), oneOf(rng, 12, 20, 30), timeout)
	if rng.IntN(4) == 0 {
		load += fmt.Sprintf(", clients: %dn", oneOf(rng, 2, 8, 32))
	}
	return m, load
}

func oneOf[T any](rng *rand.Rand, choices ...T) T { return choices[rng.IntN(len(choices))] }

// between draws evenly on a logarithmic scale.
func between(rng *rand.Rand, low, high float64) float64 {
	return low * math.Pow(high/low, rng.Float64())
}

// stateClaims gives a scenario claims whose limits are 10 % above and below the truth, and returns which of them hold.
func stateClaims(s *scenarios.Scenario, m model, want truth) (holds []bool) {
	state := func(isTrue bool, format string, args ...any) {
		s.Claims = append(s.Claims, scenarios.Claim{Expr: fmt.Sprintf(format, args...)})
		holds = append(holds, isTrue)
	}
	for _, factor := range []float64{.9, 1.1} {
		for _, p := range quantiles {
			limit := factor * want.quantile(p.q).Seconds()
			state(want.servedWithin(seconds(limit)) >= p.q, "write.%s < %.4fms", p.name, limit*1000)
		}
		state(factor > 1 && want.refused == 0, "write.mean < %.4fms", factor*want.mean().Seconds()*1000)
		if want.answers > 0 {
			state(factor < 1, "write.rate >= %.3f/s", factor*want.rate())
		}
		if want.refused > 0 {
			state(factor > 1, "write.fail_rate < %.4f%%", factor*want.percent(want.refused))
		}
		if share := want.percent(want.timedOut); share > 0 && share < 90 {
			state(factor > 1, "write.unknown_rate < %.4f%%", factor*share)
		}
	}
	// A rate is sustained if the store has the capacity, doesn't stop for seconds, and has hardly any errors. Latency plays no part.
	steady := m.stallFor < time.Second && want.percent(want.refused+want.timedOut) <= .1
	if overloaded(m, want) {
		state(steady, "write.sustained >= %.3f/s", .9*m.capacity)
		state(false, "write.sustained >= %.3f/s", 1.1*m.capacity)
	} else {
		state(steady, "write.sustained >= %.3f/s", .9*want.offered())
	}
	return holds
}

func overloaded(m model, want truth) bool { return m.capacity > 0 && m.capacity < want.offered() }

func warns(sum *reports.Summary, text string) bool {
	return strings.Contains(strings.Join(sum.Warnings, "\n"), text)
}

// wrongFigures names the figures that aren't true. One that is shown as "at least" only has to be a lower bound.
func wrongFigures(r *latency.Recording, want truth) (wrong []string) {
	compare := func(name string, got, want float64, exact bool) {
		if got > want*(1+tolerance) || exact && got < want*(1-tolerance) {
			wrong = append(wrong, fmt.Sprintf("%s is %.4g, and the truth is %.4g", name, got, want))
		}
	}
	compare("the planned rate", r.Offered, want.offered(), true)
	compare("the throughput", r.Rate("write", latency.All), want.rate(), true)
	h := r.Latency("write", latency.All, latency.Due)
	for _, p := range quantiles {
		compare(p.name, h.Quantile(p.q).Seconds(), want.quantile(p.q).Seconds(), h.Exact(p.q))
	}
	compare("the mean", h.Mean().Seconds(), want.mean().Seconds(), h.Unanswered() == 0)
	return wrong
}

// wrongBlame says so if an overloaded store isn't blamed, or if one is that has kept up.
func wrongBlame(sum *reports.Summary, m model, want truth) []string {
	blamed := warns(sum, "the store did not keep up")
	// Random arrivals can hide a small overload for a part of a short load.
	if overloaded(m, want) && float64(want.due-want.refused-want.answers) < 6*math.Sqrt(float64(want.due)) {
		return nil
	}
	if blamed != overloaded(m, want) && m.stallFor < time.Second {
		return []string{fmt.Sprintf("overloaded: %t, but the warnings are %q", !blamed, sum.Warnings)}
	}
	return nil
}

// A 95 % interval contains the figure of a very long run about as often as it promises.
func TestIntervals(t *testing.T) {
	tier.Slow(t, "it carries out many runs")
	var intervals, covering float64
	for number := range tier.Rounds(t, 40, 300) {
		rng := rand.New(rand.NewPCG(uint64(number), 1))
		m := model{seed: uint64(number + 1), members: 3, median: seconds(between(rng, .002, .2)), spread: .5, capacity: oneOf(rng, 0, 150.)}
		s := m.scenario(t, fmt.Sprintf("rate: 100/s, duration: %ds, timeout: 1h", oneOf(rng, 10, 20, 30)))
		s.Claims = []scenarios.Claim{{Expr: "write.rate > 1/s"}, {Expr: "write.p50 < 1s"}, {Expr: "write.p90 < 1s"}, {Expr: "write.p99 < 1s"}}
		long := s.Load
		long.Duration = 15 * time.Minute
		want := truthOf(m, long)
		for _, claim := range m.measure(t, s).Claims {
			value := want.rate()
			if claim.Unit == claims.Duration {
				value = float64(want.quantile(claim.Metric.Quantile))
			}
			intervals++
			if claim.Lo <= value && value <= claim.Hi {
				covering++
			}
		}
	}
	share := covering / intervals
	t.Logf("%.1f %% of %.0f intervals contain the truth", 100*share, intervals)
	if noise := math.Sqrt(.95 * .05 / intervals); math.Abs(share-.95) > .01+3*noise {
		t.Error("that is too far from 95 %")
	}
}
