package calibration_test

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/reporting/compare"
	"github.com/whitewater-kv/whitewater/internal/search/findmax"
	"github.com/whitewater-kv/whitewater/internal/search/regression"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/latency"
	"github.com/whitewater-kv/whitewater/reports/summary"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// limitLadders has claims with ever looser limits.
var limitLadders = map[string]string{
	"error_rate <":      "0.1% 1% 10% 50%",
	"availability >":    "99.9% 99% 90% 50%",
	"all.p50 <":         "100us 2ms 10ms 100ms 900ms",
	"read.p90{quiet} <": "100us 2ms 10ms 100ms 900ms",
	"all.p99 <":         "100us 2ms 10ms 100ms 900ms",
	"all.mean <":        "100us 2ms 10ms 100ms",
	"all.max <":         "1ms 100ms 900ms",
	"all.rate >=":       "80/s 35/s 20/s 5/s",
	"all.sustained >=":  "35/s 20/s 5/s",
	"unavailable.max <": "500ms 3s 12s 30s",
	"write_gap.max <":   "500ms 3s 12s 30s",
	"recovery.max <":    "500ms 3s 12s 30s",
}

// harmLadders returns series of ever greater harms, each of which begins with none.
func harmLadders(rng *rand.Rand) map[string][]harm {
	from := time.Duration(1+rng.IntN(25)) * time.Second
	ladders := map[string][]harm{}
	add := func(name string, next harm) { ladders[name] = append(ladders[name], next) }
	for name, worsen := range map[string]func(*history.Op){"rejections": reject, "timeouts": timeOut} {
		for _, seconds := range []int{0, 2, 5, 13, 24, 40} {
			add(fmt.Sprintf("only %s from %s on", name, from), inWindow(from, time.Duration(seconds)*time.Second, worsen))
		}
		for _, share := range []float64{0, .02, .2, .78, .98, 1} {
			add("random "+name, atRandom(share, worsen))
		}
	}
	for _, factor := range []int{1, 2, 5, 30} {
		add("slower responses", atRandom(1, slowDown(factor)))
		add(fmt.Sprintf("slower responses from %s on", from), inWindow(from, 10*time.Second, slowDown(factor)))
	}
	return ladders
}

func isFailure(exit int) bool { return exit == summary.ExitClaim || exit == summary.ExitViolation }

// eachLadder calls test with ever worse versions of each recorded run.
func eachLadder(t *testing.T, rounds int, test func(t *testing.T, steps []*history.History)) {
	for number, store := range recordedStores {
		recorded, ladders := recordedHistory(t, store), map[string][]harm{}
		for round := range rounds {
			maps.Copy(ladders, harmLadders(rand.New(rand.NewPCG(uint64(round), uint64(number)))))
		}
		for _, name := range slices.Sorted(maps.Keys(ladders)) {
			t.Run(store+"/"+name, func(t *testing.T) {
				var steps []*history.History
				for _, next := range ladders[name] {
					steps = append(steps, harmed(recorded, next))
				}
				test(t, steps)
			})
		}
	}
}

// ladderClaims returns the claims of limitLadders, some about ratios, and some whose limits are close to what a run has measured.
func ladderClaims(measured summary.Figures) (exprs []string) {
	for _, metric := range slices.Sorted(maps.Keys(limitLadders)) {
		for limit := range strings.FieldsSeq(limitLadders[metric]) {
			exprs = append(exprs, metric+" "+limit)
		}
	}
	for _, factor := range []float64{.5, 1.2, 3, 100} {
		exprs = append(exprs, fmt.Sprintf("all.p50{faulty} < %gx quiet", factor))
	}
	for _, metric := range []string{"all.p90", "writes.mean", "writes.p50"} {
		for _, factor := range []float64{.6, .8, .95, 1.05, 1.25, 1.6} {
			exprs = append(exprs, fmt.Sprintf("%s < %fs", metric, factor*measured.Metrics[metric]))
		}
	}
	return exprs
}

func TestClaimsAreMonotonic(t *testing.T) {
	tier.Slow(t, "it judges thousands of claims")
	busy := recordedBusyMachine(t)
	eachLadder(t, tier.Rounds(t, 1, 40), func(t *testing.T, steps []*history.History) {
		stated := parseClaims(t, ladderClaims(summary.FiguresOf(summaryFor(t, steps[0], nil))))
		var idle, delayed, exhausted []*summary.Summary
		for _, h := range steps {
			checks, queued := checkHealth(t, h), withFewClients(h)
			idle = append(idle, summary.Summarise(h, checks, summary.Options{Claims: stated}))
			delayed = append(delayed, summary.Summarise(h, checks, summary.Options{Claims: stated, Fidelity: busy}))
			exhausted = append(exhausted, summary.Summarise(queued, checkHealth(t, queued), summary.Options{Claims: stated}))
		}
		t.Run("idle", func(t *testing.T) { checkMonotonic(t, idle) })
		t.Run("busy", func(t *testing.T) { checkMonotonic(t, delayed) })
		t.Run("few clients", func(t *testing.T) { checkMonotonic(t, exhausted) })
	})
}

// checkMonotonic checks the summaries of ever worse runs, whose claims come in groups with ever looser limits.
func checkMonotonic(t *testing.T, steps []*summary.Summary) {
	var before []claims.Judged
	for step, s := range steps {
		if !isFailure(s.Exit) { // the tightest limits are always missed
			t.Errorf("step %d: a run with missed claims is %s: %s", step, s.Verdict, s.Reason)
		}
		for i, c := range s.Claims {
			if before != nil && suffers(s, before[i], c) && before[i].Verdict == claims.Missed && c.Verdict != claims.Missed {
				t.Errorf("step %d: %s was missed at %s, and is %s at %s: %s", step, c.Expr, before[i].ShowValue(), c.Verdict, c.ShowValue(), c.Why)
			}
			if tighter := s.Claims[max(0, i-1)]; tighter.Name() == c.Name() && tighter.Verdict == claims.Met && c.Verdict != claims.Met {
				t.Errorf("step %d: %s is met, but %s is %s: %s", step, tighter.Expr, c.Expr, c.Verdict, c.Why)
			}
		}
		before = s.Claims
	}
}

// suffers reports whether a greater harm is also one for a claim. An outage after a fault isn't part of the quiet phase, and a delayed
// response can split a time without responses. Nobody sees how long such a time really is if a few slow requests hold up all clients.
func suffers(s *summary.Summary, before, after claims.Judged) bool {
	if after.Metric.Gap && after.Limited && 2*float64(s.Latency.Total(latency.Filter{}, latency.Send).Max()) > after.Value {
		return false
	}
	return (after.Phase == "all" || len(s.Faults) == 0) && !(after.Metric.Gap && after.Value < before.Value)
}

func TestAppendedTimeExcusesNoStall(t *testing.T) {
	for _, store := range []string{"etcd", "consul"} {
		h := harmed(recordedHistory(t, store), inWindow(13*time.Second, time.Hour, reject))
		h.Ops = slices.DeleteFunc(h.Ops, func(op history.Op) bool { return op.Stage == history.Final })
		h.Statuses = slices.DeleteFunc(h.Statuses, func(s history.Status) bool { return s.At >= h.Meta.LoadEnd })
		h.Meta.Healed, h.Meta.FinalStart = 0, 0
		for i := range h.Statuses {
			h.Statuses[i].Revision = 0 // a rising one would show that the store still works
		}
		for _, length := range []time.Duration{2 * time.Minute, 6 * time.Minute} {
			for h.Meta.LoadEnd-h.Meta.LoadStart < length {
				repeatEnd(h, 10*time.Second)
			}
			if s := summaryFor(t, h, checkHealth(t, h)); s.Exit != summary.ExitViolation {
				t.Errorf("%s after %s: %s: %s", store, length, s.Verdict, s.Reason)
			}
		}
	}
}

// repeatEnd makes a load longer by repeating its last part.
func repeatEnd(h *history.History, length time.Duration) {
	from := h.Meta.LoadEnd - length
	for _, op := range h.Ops {
		if op.Call >= from {
			op.ID, op.Process = len(h.Ops), history.Process(len(h.Ops))
			op.Due, op.Call, op.Return = op.Due+length, op.Call+length, op.Return+length
			h.Ops = append(h.Ops, op)
		}
	}
	for _, status := range h.Statuses {
		if status.At >= from {
			status.At += length
			h.Statuses = append(h.Statuses, status)
		}
	}
	h.Meta.LoadEnd += length
	h.Meta.FinalEnd += length
}

// conductOn runs a strategy on summaries that already exist, and returns its exit code.
func conductOn(t *testing.T, strategy campaign.Strategy, result func(*scenarios.Scenario) *summary.Summary) int {
	t.Helper()
	run := func(_ context.Context, job campaign.Job) (*summary.Summary, error) { return result(job.Scenario), nil }
	outcome, err := campaign.Campaign{Run: run}.Conduct(t.Context(), strategy)
	if err != nil {
		t.Fatal(err)
	}
	return outcome.Exit
}

func TestFindMaxIsMonotonic(t *testing.T) {
	tier.Slow(t, "it checks a hundred histories")
	eachLadder(t, 1, func(t *testing.T, steps []*history.History) {
		failed := false
		for step, h := range steps {
			search, err := findmax.New(scenarios.Default())
			if err != nil {
				t.Fatal(err)
			}
			s := summaryFor(t, h, checkHealth(t, h), "all.p90 < 100ms")
			exit := conductOn(t, search, func(*scenarios.Scenario) *summary.Summary { return s })
			if failed && !isFailure(exit) || exit == summary.ExitPass && s.Exit != summary.ExitPass {
				t.Errorf("step %d: the search exits with %d, and each of its runs is %s: %s", step, exit, s.Verdict, s.Reason)
			}
			failed = isFailure(exit)
		}
	})
}

// The bug strikes in every second run. If exactly those runs lose their verdicts, the others mustn't confirm a fix.
func TestHarmConfirmsNoFix(t *testing.T) {
	for _, store := range recordedStores {
		good := recordedHistory(t, store)
		bad := harmed(good, func(op *history.Op, _ time.Duration, _ float64) {
			if !op.Request.ReadOnly() {
				reject(op)
			}
		})
		passing, unknown := summaryFor(t, good, checkHealth(t, good)), summaryFor(t, bad, checkHealth(t, bad))
		for period, want := range map[uint64]int{1: summary.ExitUnknown, 2: summary.ExitUnknown, 12: summary.ExitPass, 1000: summary.ExitPass} {
			s := scenarios.Default()
			s.Seed, s.Finding = 1, scenarios.Finding{Symptoms: []string{"crash: *"}, Checks: []string{"recovery"}, Failures: 10, Runs: 20}
			test := &regression.Test{Name: "finding.yaml", Scenario: s}
			exit := conductOn(t, &regression.Suite{Tests: []*regression.Test{test}}, func(s *scenarios.Scenario) *summary.Summary {
				if s.Seed%period == 0 {
					return unknown
				}
				return passing
			})
			if exit != want {
				t.Errorf("%s rejects all writes in one of %d runs: exit code %d, want %d\n%s", store, period, exit, want, test.Text())
			}
		}
	}
}

// worseRuns returns copies of some benchmarks that are slower by a factor, and in which a share of the requests fails.
func worseRuns(runs []compare.Run, factor, errors float64) []compare.Run {
	runs = slices.Clone(runs)
	for i := range runs {
		d := &runs[i].Document
		set := d.Latency["write"]
		set.P50, set.P99, set.Mean, set.PerSecond = set.P50*factor, set.P99*factor, set.Mean*factor, set.PerSecond/factor
		d.Latency = map[string]summary.LatencySet{"write": set}
		d.Metrics = map[string]float64{"all.error_rate": errors}
	}
	return runs
}

func TestComparisonsAreMonotonic(t *testing.T) {
	base := recordedBaseline(t, "puts-baseline")
	limit, err := claims.ParseDifference("write.p50 < +25%")
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]int{"puts-unchanged-1": summary.ExitPass, "puts-unchanged-2": summary.ExitPass, "puts-slower": summary.ExitClaim} {
		runs := recordedBaseline(t, name)
		if c := compare.Compare(base, runs, compare.UsualTolerance); c.Exit != want {
			t.Errorf("%s: %s: %s", name, c.Word(), c.Reason)
		}
		failed := map[float64]bool{}
		for _, factor := range []float64{1, 1.05, 1.1, 1.2, 1.5, 2, 10} {
			other := worseRuns(runs, factor, 0)
			usual, passed := compare.Compare(base, other, compare.UsualTolerance), false
			for _, tolerance := range []float64{.02, .06, .1, .16, .2, .5} {
				c := compare.Compare(base, other, tolerance)
				passed = passed || usual.Exit == summary.ExitPass && tolerance > usual.Tolerance
				if passed && c.Exit != summary.ExitPass || failed[tolerance] && c.Exit != summary.ExitClaim {
					t.Errorf("%s, %g times as slow, tolerance %g: %s: %s", name, factor, tolerance, c.Word(), c.Reason)
				}
				passed, failed[tolerance] = c.Exit == summary.ExitPass, c.Exit == summary.ExitClaim
			}
		}
		for _, errors := range []float64{.01, .33, .99} { // the remaining requests get faster
			c := compare.Compare(base, worseRuns(runs, 1-errors/2, errors), compare.UsualTolerance)
			c.Judge([]claims.Claim{limit})
			if c.Exit != summary.ExitClaim {
				t.Errorf("%s with an error rate of %g: %s: %s", name, errors, c.Word(), c.Reason)
			}
		}
	}
}
