package claims_test

import (
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/example"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/internal/demand"
	"github.com/whitewater-kv/whitewater/reports/latency"
)

func judge(t *testing.T, expr string, f claims.Facts) claims.Judged {
	t.Helper()
	c, err := claims.Parse(expr)
	if err != nil {
		t.Fatal(err)
	}
	return claims.Judge(c, f)
}

// The three values of each metric, on a run of a minute with a kill at 20 s, and on one of half a minute without.
func TestJudge(t *testing.T) {
	faulty := claims.Facts{Recording: latency.Measure(example.Run(example.Options{Seed: 1, Faults: true})), LeaderChanges: 1, ElectionTimeout: time.Second,
		Recoveries: []claims.Recovery{{Fault: "kill n1", FirstOK: 2800 * time.Millisecond}, {Fault: "pause n2", FirstOK: 30 * time.Millisecond}},
		LeaderGap:  func(string) (time.Duration, bool) { return 2800 * time.Millisecond, true },
		Gaps: func(c claims.Claim) []claims.Recovery {
			return gapOf(map[bool]time.Duration{true: 2900, false: 2800}[c.Metric.Gap] * time.Millisecond)(c)
		},
		Checks: []checker.Result{{Checker: "linearizable", Verdict: checker.Pass}, {Checker: "locks", Verdict: checker.Skipped}}}
	calm := claims.Facts{Recording: latency.Measure(example.Run(example.Options{Seed: 1, Length: 30 * time.Second})), LeaderChanges: 0}
	short := claims.Facts{Recording: latency.Measure(example.Run(example.Options{Seed: 1, Length: 4 * time.Second})), LeaderChanges: -1}
	stuck := faulty
	stuck.Recoveries = append(stuck.Recoveries, claims.Recovery{Fault: "partition n4 n5", FirstOK: -1})
	broken := faulty
	broken.Checks = append([]checker.Result{{Checker: "durable", Verdict: checker.Fail, Why: "a write is gone"}}, faulty.Checks...)
	open := faulty
	open.Checks = append([]checker.Result{{Checker: "durable", Why: "out of time"}}, faulty.Checks...)
	busy := calm
	busy.Untrusted = "schedule slip p99 40 ms, limit p99 ≤ 10 ms"
	closed := claims.Facts{Recording: latency.Measure(example.Run(example.Options{Seed: 1, Length: 10 * time.Second, Closed: true}))}
	const met, missed, inconclusive = claims.Met, claims.Missed, claims.Inconclusive
	for _, test := range []struct {
		expr  string
		facts claims.Facts
		want  claims.Verdict
		why   string
	}{
		{"read.p99{quiet} < 25ms", faulty, met, ""},
		{"failover.max < 5s", claims.Facts{Recording: faulty.Recording, Storm: true}, inconclusive, "failover isn't measured during a storm"},
		{"read.p99{quiet} < 1ms", faulty, missed, ""},
		{"read.p99{faulty} < 25ms", faulty, missed, ""},
		{"read.p99{faulty} < 20s", faulty, inconclusive, "1.3 % were rejected, got no response, or were never sent"},
		{"read.p50{faulty} < 1h", faulty, met, ""},
		{"read.p99 > 1ms", calm, met, ""},
		{"read.p50 < 910us", calm, inconclusive, "the confidence interval includes the threshold"},
		{"read.p50 < 900us", calm, inconclusive, "Whitewater's own lateness may have added 99.3 µs"},
		{"read.p99{faulty} < 25ms", calm, inconclusive, "no read completed in the faulty phase"},
		{"range.p99 < 25ms", calm, inconclusive, "no range completed in this run"},
		{"read.p99 < 25ms", short, inconclusive, "only 4 s were measured in this run"},
		{"read.p99.99 < 25ms", short, inconclusive, "samples are too few for p99.99"},
		{"read.p99 < 25ms", busy, met, ""},
		{"read.p99 > 1ms", busy, inconclusive, "cannot be trusted"},
		{"read.p99 < 1ms", busy, inconclusive, "the numbers cannot be trusted: schedule slip p99 40 ms"},
		{"read.p99{faulty} < 25ms", busy, inconclusive, "no read completed"},
		{"read.max{quiet} < 1s", calm, met, ""},
		{"read.max{faulty} < 1s", faulty, missed, ""},
		{"read.max{faulty} < 1s", calm, inconclusive, "no read"},
		{"read.sustained{quiet} >= 200/s", faulty, met, "kept up for 42 s"},
		{"read.sustained{quiet} >= 2000/s", faulty, inconclusive, "only 2"},
		{"read.sustained{faulty} >= 200/s", faulty, missed, "from 20 s to 48 s, the store completed 2,508 of 3,599 planned operations"},
		{"read.sustained{faulty} >= 200/s", calm, inconclusive, "no read was planned"},
		{"read.sustained >= 200/s", short, inconclusive, "only 4 s were measured in this run"},
		{"read.sustained < 200/s", calm, inconclusive, "must be > or >="},
		{"read.sustained >= 200/s", closed, inconclusive, "a closed loop has no planned rate"},
		{"all.rate{quiet} > 380/s", calm, met, ""},
		{"all.rate{quiet} > 500/s", calm, missed, "the offered operation rate was only"},
		{"all.rate{faulty} > 500/s", calm, inconclusive, "no operation was sent in the faulty phase"},
		{"all.rate > 1000/s", closed, met, ""},
		{"all.unknown_rate{quiet} < 1%", calm, met, ""},
		{"all.unknown_rate{quiet} < 0.0001%", calm, inconclusive, "the confidence interval includes the threshold"},
		{"all.unknown_rate{faulty} < 2%", faulty, met, ""},
		{"all.unknown_rate{faulty} < 1%", faulty, missed, ""},
		{"error_rate{faulty} < 1%", faulty, missed, ""},
		{"reads.availability{faulty} >= 99.9%", faulty, missed, ""},
		{"reads.availability == 100%", calm, met, ""},
		{"writes.availability == 100%", calm, missed, ""},
		{"writes.rate == 0/s", calm, missed, ""},
		{"all.rate >= 400/s", calm, missed, ""},
		{"recovery.p50 < 1s", faulty, met, "pause n2"},
		{"recovery.p90 < 1s", faulty, missed, "kill n1"},
		{"recovery.mean < 1.4s", faulty, missed, ""},
		{"recovery.mean < 1.5s", faulty, met, ""},
		{"recovery.p50 < 3s", stuck, met, "kill n1"},
		{"recovery.mean < 1h", stuck, missed, "writes did not resume"},
		{"all.unknown_rate{faulty} >= 90%", faulty, missed, ""},
		{"all.unknown_rate{faulty} < 1%", calm, inconclusive, "no operation was sent"},
		{"cas.fail_rate < 50%", calm, met, ""},
		{"cas.fail_rate < 0.01%", calm, missed, ""},
		{"recovery.max < 3s", faulty, met, "kill n1"},
		{"recovery.max < 1s", faulty, missed, "kill n1"},
		{"recovery.max < 1s", calm, inconclusive, "there was no fault to recover from"},
		{"recovery.max < 1h", stuck, missed, "writes did not resume after partition n4 n5"},
		{"leader_gap.max < 3s", faulty, met, ""},
		{"leader_gap.max < 2 elections", faulty, missed, ""},
		{"leader_gap.max < 5 elections", faulty, met, ""},
		{"leader_gap.max < 1s", calm, inconclusive, "the leaders were not observed"},
		{"leader_changes == 1", faulty, met, ""},
		{"leader_changes == 0", faulty, missed, ""},
		{"leader_changes == 0", calm, met, ""},
		{"leader_changes == 0", short, inconclusive, "the leaders were not observed"},
		{"unavailable.max < 3s", faulty, met, ""},
		{"unavailable.max < 2s", faulty, missed, ""},
		{"unavailable.max < 2s", calm, inconclusive, "no operation was sent"},
		{"watch.lag.p99 < 1s", calm, inconclusive, "no watched write"},
		{"slip.p99 < 5ms", calm, met, ""},
		{"slip.p99 < 1us", calm, missed, ""},
		{"checks", faulty, met, ""},
		{"checks", broken, missed, "durable: a write is gone"},
		{"checks", open, inconclusive, "durable: out of time"},
		{"checks.linearizable", broken, met, ""},
		{"checks.locks", faulty, inconclusive, "locks"},
		{"checks.nothing", faulty, inconclusive, "that check didn't run"},
		{"checks", calm, inconclusive, "that check didn't run"},
	} {
		t.Run(test.expr, func(t *testing.T) {
			j := judge(t, test.expr, test.facts)
			if j.Verdict != test.want || !strings.Contains(j.Why, test.why) {
				t.Errorf("%s, %q (value %s, interval %s); want %s, %q", j.Verdict, j.Why, j.Show(j.Value), j.Interval(), test.want, test.why)
			}
		})
	}
}

// No metric whatever passes without data.
func TestNoDataNeverPasses(t *testing.T) {
	nothing := claims.Facts{Recording: latency.Measure(&history.History{}), LeaderChanges: -1}
	for _, m := range claims.Metrics {
		expr := m.Name
		if m.PerOp {
			expr = "all." + expr
		}
		for unit, limits := range map[claims.Unit][]string{claims.Duration: {"< 1h", "> 0s"}, claims.Rate: {">= 0/s", "< 1000/s"}, claims.Share: {"<= 100%", ">= 0%"},
			claims.Number: {">= 0", "< 9"}, claims.Truth: {""}} {
			for _, limit := range limits {
				if unit == m.Unit {
					if j := judge(t, expr+" "+limit, nothing); j.Verdict != claims.Inconclusive || j.Why == "" {
						t.Errorf("%s %s: %s, %q", expr, limit, j.Verdict, j.Why)
					}
				}
			}
		}
	}
}

// An undecided claim says how much longer to run; nearer the limit, longer.
func TestAdvice(t *testing.T) {
	facts := claims.Facts{Recording: latency.Measure(example.Run(example.Options{Seed: 1, Length: 30 * time.Second, Drift: .2}))}
	value := judge(t, "read.p99 < 1s", facts)
	limit := func(share float64) string {
		return "read.p99 < " + time.Duration(value.Value+share*(value.Hi-value.Value)).String()
	}
	near, far := judge(t, limit(.3), facts), judge(t, limit(.8), facts)
	if near.Verdict != claims.Inconclusive || far.Verdict != claims.Inconclusive {
		t.Fatalf("%s, %s", near.Verdict, far.Verdict)
	}
	if near.Longer <= far.Longer || far.Longer <= 0 || !strings.HasPrefix(far.Advice(), "run ~") {
		t.Errorf("near %v, far %v: %q", near.Longer, far.Longer, far.Advice())
	}
	if at := judge(t, limit(0), facts); at.Longer != time.Hour || !strings.Contains(at.Advice(), "more than 1 h") {
		t.Errorf("at the limit: %v, %q", at.Longer, at.Advice())
	}
}

// The same run, claim and stream give the same interval.
func TestReproducible(t *testing.T) {
	facts := claims.Facts{Recording: latency.Measure(example.Run(example.Options{Seed: 1, Length: 30 * time.Second, Drift: .2}))}
	a, b := judge(t, "write.p99 < 5ms", facts), judge(t, "write.p99 < 5ms", facts)
	if a.Lo != b.Lo || a.Hi != b.Hi || !(a.Lo < a.Value && a.Value < a.Hi) {
		t.Errorf("%v %v %v, then %v %v", a.Lo, a.Value, a.Hi, b.Lo, b.Hi)
	}
}

// The intervals keep their word at every length that is judged: with the limit at the true value, a claim is decided, and
// so decided wrongly, in about one run of twenty. Seconds resemble their neighbours (φ of an autoregression); where
// they do so for longer than a part of the phase lasts (φ = 0.9, for 10 s), intervals are known to be too narrow.
func TestCoverage(t *testing.T) {
	tier.Slow(t, "it measures a thousand made-up runs")
	runs, lengths, phis := 100, []int{5, 10, 15, 20, 30}, []float64{.5}
	if tier.Soaking() {
		runs, lengths, phis = 400, []int{5, 7, 10, 12, 15, 19, 20, 30, 45, 60, 120, 300}, []float64{0, .5, .9}
	}
	const ofOperations, ofSeconds = .5, .3 // standard deviations of the logarithm
	for _, claim := range []struct {
		stat   string
		normal float64 // the standard normal distribution's quantile
	}{{"p50", 0}, {"p99", 2.326}} {
		truth := time.Duration(float64(time.Millisecond) * math.Exp(claim.normal*math.Hypot(ofOperations, ofSeconds)))
		for _, phi := range phis {
			for _, length := range lengths {
				wrong := 0
				for seed := range runs {
					r := latency.Measure(drifting(rand.New(rand.NewPCG(uint64(seed), uint64(length))), length, phi, ofOperations, ofSeconds))
					if j := judge(t, "read."+claim.stat+" < "+truth.String(), claims.Facts{Recording: r}); j.Verdict != claims.Inconclusive {
						wrong++
					}
				}
				share := 100 * float64(wrong) / float64(runs)
				t.Logf("%s, φ %.1f, %3d s: %4.1f %% decided", claim.stat, phi, length, share)
				if most := 5 + 3*100*math.Sqrt(.05*.95/float64(runs)); phi < .9 && share > most+2 {
					t.Errorf("%s, φ %.1f, %d s: %.1f %% of the claims at their limit are decided, want about 5 %%", claim.stat, phi, length, share)
				}
			}
		}
	}
}

// drifting is a run of 100 reads a second whose latencies are lognormal around a level that moves from second to second.
func drifting(rng *rand.Rand, seconds int, phi, ofOperations, ofSeconds float64) *history.History {
	h := &history.History{Meta: history.Meta{LoadEnd: time.Duration(seconds) * time.Second}}
	level := ofSeconds * rng.NormFloat64()
	for i := range 100 * seconds {
		if i > 0 && i%100 == 0 {
			level = phi*level + math.Sqrt(1-phi*phi)*ofSeconds*rng.NormFloat64()
		}
		due := time.Duration(i) * 10 * time.Millisecond
		took := time.Duration(float64(time.Millisecond) * math.Exp(level+ofOperations*rng.NormFloat64()))
		h.Ops = append(h.Ops, history.Op{ID: i, Process: history.Process(i), Due: due, Call: due, Return: due + took, Result: history.Result{Outcome: history.OK}})
	}
	return h
}

// A read that was never answered took at least as long as its client waited, and nobody knows how long a refused one
// would have taken. Both are a share of otherwise fast reads here.
func TestReadsWithoutAnswer(t *testing.T) {
	run := func(every int, outcome history.Outcome, waited time.Duration) claims.Facts {
		h := &history.History{Meta: history.Meta{Open: true, LoadEnd: 30 * time.Second}}
		for i := range 3000 {
			op := history.Op{ID: i, Process: history.Process(i), Due: time.Duration(i) * 10 * time.Millisecond, Result: history.Result{Outcome: history.OK}}
			op.Call, op.Return = op.Due, op.Due+time.Millisecond
			if i%every == 7 {
				op.Return, op.Result.Outcome = op.Due+waited, outcome
			}
			h.Ops = append(h.Ops, op)
		}
		return claims.Facts{Recording: latency.Measure(h)}
	}
	timeouts, rare := run(20, history.Unknown, 5*time.Second), run(500, history.Unknown, 5*time.Second)
	refusals, few := run(20, history.Fail, 50*time.Microsecond), run(1500, history.Fail, 50*time.Microsecond)
	for _, test := range []struct {
		expr  string
		facts claims.Facts
		want  claims.Verdict
		value string
	}{
		{"read.p99 < 25ms", timeouts, claims.Missed, "≥ 5.00 s"},
		{"read.max < 25ms", timeouts, claims.Missed, "≥ 5.00 s"},
		{"read.p99 < 10s", timeouts, claims.Inconclusive, "≥ 5.00 s"},
		{"read.max < 10s", timeouts, claims.Inconclusive, "≥ 5.00 s"},
		{"read.p99 > 1s", timeouts, claims.Met, "≥ 5.00 s"},
		{"read.p90 < 25ms", timeouts, claims.Met, "1.00 ms"},
		{"read.p99 < 25ms", rare, claims.Met, "1.00 ms"},
		{"read.max < 25ms", rare, claims.Missed, "≥ 5.00 s"},
		{"read.p99 < 25ms", refusals, claims.Missed, "1.00 ms"},
		{"read.max < 25ms", refusals, claims.Missed, "1.00 ms"},
		{"read.p99 < 500us", refusals, claims.Missed, "1.00 ms"},
		{"read.p90 < 25ms", refusals, claims.Met, "1.00 ms"},
		{"read.stddev < 25ms", timeouts, claims.Missed, "≥ 1.09 s"},
		{"read.stddev < 25ms", few, claims.Met, "0"},
		{"read.max < 25ms", few, claims.Met, "1.00 ms"},
	} {
		if j := judge(t, test.expr, test.facts); j.Verdict != test.want || j.ShowValue() != test.value {
			t.Errorf("%s: %s, value %s, interval %s, %q; want %s, %s", test.expr, j.Verdict, j.ShowValue(), j.Interval(), j.Why, test.want, test.value)
		}
	}
}

// A store that spends the whole load on what was due in the warm-up has answered, and is judged by what it answered.
func TestStoreThatCannotKeepUp(t *testing.T) {
	h := &history.History{Meta: history.Meta{LoadStart: 3 * time.Second, LoadEnd: 8 * time.Second, Open: true, Unsent: []int64{8000, 8000, 8000, 8000, 8000}}}
	for second, answers := range []int{2100, 1900, 2000, 600, 2400, 2500, 2000, 2500} { // not at all steady
		for i := range answers {
			at := time.Duration(second)*time.Second + time.Duration(i)*time.Second/time.Duration(answers)
			h.Ops = append(h.Ops, history.Op{ID: len(h.Ops), Process: history.Process(i % 500), Stage: history.Warmup, Request: history.Request{Kind: history.Put},
				Due: at / 4, Call: at, Return: at + time.Millisecond, Result: history.Result{Outcome: history.OK}})
		}
	}
	facts := claims.Facts{Recording: latency.Measure(h)}
	for expr, want := range map[string]string{
		"write.rate >= 7200/s":  "missed: the store handled about 2,000/s of the 8,000/s that were planned",
		"write.max <= 500ms":    "missed: ",
		"all.fail_rate <= 0%":   "met: ",
		"write.rate >= 1900/s":  "inconclusive: the confidence interval includes the threshold",
		"read.rate >= 1/s":      "inconclusive: no read was sent in this run",
		"write.sustained > 5/s": "inconclusive: only 5 s were measured in this run",
	} {
		if j := judge(t, expr, facts); !strings.HasPrefix(j.Verdict.String()+": "+j.Why, want) {
			t.Errorf("%s: %s: %s (%s, %s); want %s", expr, j.Verdict, j.Why, j.ShowValue(), j.Interval(), want)
		}
	}
}

// Nothing is claimed of times that the history does not have.
func TestUntimed(t *testing.T) {
	h := example.Run(example.Options{Seed: 1, Length: 30 * time.Second})
	h.Meta.Untimed = true
	facts := claims.Facts{Recording: latency.Measure(h), Checks: []checker.Result{{Checker: "linearizable", Verdict: checker.Pass}}}
	for _, expr := range []string{"read.p99 < 1h", "read.max < 1h", "all.rate > 1/s", "read.sustained >= 1/s", "all.unknown_rate < 50%", "slip.p99 < 1h"} {
		if j := judge(t, expr, facts); j.Verdict != claims.Inconclusive || j.Why != "the history has no timestamps" {
			t.Errorf("%s: %s, %q", expr, j.Verdict, j.Why)
		}
	}
	if j := judge(t, "checks", facts); j.Verdict != claims.Met {
		t.Errorf("checks: %s, %q", j.Verdict, j.Why)
	}
}

// The rate of a whole load counts the seconds in which phases change too.
func TestRateOfAllPhases(t *testing.T) {
	r := latency.Measure(example.Run(example.Options{Seed: 1, Faults: true}))
	if j := judge(t, "all.rate > 1/s", claims.Facts{Recording: r}); math.Abs(j.Value-r.Rate(latency.All, latency.All)) > 1e-9 || j.Value < 300 {
		t.Errorf("%v/s of %d operations, want %v/s", j.Value, j.N, r.Rate(latency.All, latency.All))
	}
}

// A rate too high to be held is missed even though the operations that were sent in time were answered at once: what
// was due and never sent counts, with the time that it waited. A rate that was held all the same is met.
func TestWhatWasNeverSentCounts(t *testing.T) {
	h := &history.History{Meta: history.Meta{Open: true, LoadEnd: 20 * time.Second}}
	for i := range 20 * 1000 {
		due := time.Duration(i) * time.Millisecond
		h.Ops = append(h.Ops, history.Op{ID: i, Process: history.Process(i % 50), Due: due, Call: due, Return: due + 100*time.Microsecond,
			Result: history.Result{Outcome: history.OK}})
	}
	for range 20 {
		h.Meta.Unsent = append(h.Meta.Unsent, 500)
	}
	facts := claims.Facts{Recording: latency.Measure(h)}
	if offered := facts.Recording.Offered; offered != 1500 {
		t.Errorf("offered %v/s, want 1000 that were sent and 500 that were not", offered)
	}
	for expr, want := range map[string]claims.Verdict{
		"read.sustained >= 1400/s": claims.Missed, "read.sustained >= 900/s": claims.Met, "read.sustained >= 1600/s": claims.Inconclusive,
		"read.rate >= 1400/s": claims.Missed, "read.rate >= 900/s": claims.Met, "read.p99 < 1ms": claims.Missed, "read.p99 < 50us": claims.Missed,
	} {
		if j := judge(t, expr, facts); j.Verdict != want {
			t.Errorf("%s: %s, want %s: %s", expr, j.Verdict, want, j.Why)
		}
	}
}

// A claim about a part of the load is judged by that part alone.
func TestTimeWindow(t *testing.T) {
	h := example.Run(example.Options{Seed: 1, Length: 30 * time.Second})
	for i := range h.Ops { // between 10 s and 20 s, everything takes a second longer
		if op := &h.Ops[i]; op.Stage == history.Load && op.Due >= h.Start()+10*time.Second && op.Due < h.Start()+20*time.Second {
			op.Return += time.Second
		}
	}
	facts := claims.Facts{Recording: latency.Measure(h), Part: func(from, to time.Duration) *latency.Recording { return measurePart(h, from, to) }}
	for expr, want := range map[string]claims.Verdict{
		"read.p50{0s..10s} < 500ms":         claims.Met,
		"read.p50{10s..20s} < 500ms":        claims.Missed,
		"read.p50{quiet, 20s..30s} < 500ms": claims.Met,
		"read.p50{10s..20s} < 5s":           claims.Met,
		"read.p50{40s..50s} < 500ms":        claims.Inconclusive,
		"read.rate{0s..10s} > 10000000/s":   claims.Missed,
	} {
		if j := judge(t, expr, facts); j.Verdict != want {
			t.Errorf("%s: %v (%s, %s), want %v", expr, j.Verdict, j.ShowValue(), j.Why, want)
		}
	}
}

// The rest of the load may still dilute a fault's errors, so they must not stop it.
func TestRunningLoadKeepsItsInterval(t *testing.T) {
	facts := claims.Facts{Recording: latency.Measure(example.Run(example.Options{Seed: 1, Faults: true})), Running: true}
	if j := judge(t, "unknown_rate{faulty} < 1%", facts); j.Verdict != claims.Inconclusive {
		t.Errorf("%s at %s", j.Verdict, j.ShowValue())
	}
}

// The plan only stands for a load that chance can explain, and never for more than was planned.
func TestPlannedRate(t *testing.T) {
	r := latency.Measure(example.Run(example.Options{Seed: 1, Length: 12 * time.Second}))
	observed := r.Rate("read", latency.All)
	for _, test := range []struct {
		planned, claimed float64
		met              bool
	}{{1.04, 1.04, true}, {1.04, 1.06, false}, {1.2, 1.2, false}} {
		facts := claims.Facts{Recording: r, Planned: func(_ string, from, to time.Duration) float64 {
			return test.planned * observed * (to - from).Seconds()
		}}
		for _, metric := range []string{"read.sustained", "reads.rate"} {
			if j := judge(t, fmt.Sprintf("%s >= %g/s", metric, test.claimed*observed), facts); (j.Verdict == claims.Met) != test.met {
				t.Errorf("%+v: %s is %s: %s", test, j.Expr, j.Verdict, j.Why)
			}
		}
	}
}

func TestClosedLoopsHideStalls(t *testing.T) {
	h := example.Run(example.Options{Seed: 1, Faults: true, Closed: true, Slow: 50})
	facts := claims.Facts{Recording: latency.Measure(h), Demand: demand.New(h)}
	for i := range h.Ops {
		facts.Demand.Add(&h.Ops[i])
	}
	facts.Demand.Finish()
	for expr, want := range map[string]claims.Verdict{
		"reads.availability >= 99%": claims.Inconclusive, "read.p90 < 1s": claims.Inconclusive,
		"read.p90{quiet} < 1s": claims.Met, "read.p50 < 1m": claims.Met, "read.p90 < 1m": claims.Inconclusive, "read.p90 < 1us": claims.Missed,
	} {
		if j := judge(t, expr, facts); j.Verdict != want {
			t.Errorf("%s is %s at %s: %s", expr, j.Verdict, j.ShowValue(), j.Why)
		}
	}
}
