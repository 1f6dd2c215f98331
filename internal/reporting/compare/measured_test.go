package compare_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/reporting/compare"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// withMetric returns six runs that have these values of a metric, in turn.
func withMetric(from uint64, name string, values ...float64) []compare.Run {
	runs := quick(from, 6, 1)
	for i := range runs {
		runs[i].Document.Metrics = map[string]float64{name: values[i%len(values)]}
	}
	return runs
}

func TestErrorsAndRecoveryDecide(t *testing.T) {
	for _, test := range []struct {
		name        string
		base, other []float64
		exit        int
	}{
		{"recovery.max", []float64{2, 2.1}, []float64{5, 5.2}, summary.ExitClaim},
		{"recovery.max", []float64{.01}, []float64{.05}, summary.ExitPass},
		{"recovery.max", []float64{.01}, []float64{1}, summary.ExitClaim},
		{"recovery.max", []float64{2}, []float64{1, 9}, summary.ExitUnknown},
		{"watch.lag.p99", []float64{.01, .011}, []float64{1, 1.1}, summary.ExitClaim},
		{"all.error_rate", []float64{0}, []float64{.02, .03}, summary.ExitClaim},
		{"all.error_rate", []float64{0}, []float64{0, .0005}, summary.ExitPass},
	} {
		c := compare.Compare(withMetric(1, test.name, test.base...), withMetric(1001, test.name, test.other...), .2)
		if err := compare.WriteJSON(&strings.Builder{}, c); c.Exit != test.exit || err != nil {
			t.Errorf("%+v: exit code %d, %s, %v", test, c.Exit, c.Reason, err)
		}
	}
}

func TestRecoveryOfAnOlderBaseline(t *testing.T) {
	base, took := quick(1, 6, 1), 2.0
	for i := range base {
		base[i].Document.Faults = []summary.FaultLine{{Resumed: &took}}
	}
	if c := judged(t, base, withMetric(1001, "recovery.max", 5, 5.1)); c.Reason != "worse: recovery.max" {
		t.Error(c.Reason)
	}
}

// The load ended before a build had recovered, so it may be any amount slower.
func TestLowerBoundsDoNotDecide(t *testing.T) {
	other := withMetric(1001, "recovery.max", 2)
	for i := range other {
		other[i].Document.LowerBounds = []string{"recovery.max"}
	}
	for _, exprs := range [][]string{nil, {"recovery.max < +20%"}} {
		for i, sides := range [][2][]compare.Run{{withMetric(1, "recovery.max", 2), other}, {other, other}, {other, withMetric(1, "recovery.max", 5)}} {
			if c := judged(t, sides[0], sides[1], exprs...); c.Exit != summary.ExitUnknown {
				t.Errorf("case %d, claims %q: exit code %d, %s", i, exprs, c.Exit, c.Reason)
			}
		}
	}
}

func TestNoisePassesUnlessTheToleranceIsBelowTheDefault(t *testing.T) {
	base, other := quick(1, 6, 1), quick(1001, 6, 1)
	for i, factor := range []float64{.8, 1.3, .9, 1.4, 1.1, 1.2} {
		set := other[i].Document.Latency["read"]
		set.P99 *= factor
		other[i].Document.Latency["read"] = set
	}
	c := compare.Compare(base, other, compare.UsualTolerance)
	if c.Exit != summary.ExitPass || c.Settled() || !strings.Contains(c.Reason, "could hide") || !strings.Contains(c.Reason, "read.p99 +") {
		t.Errorf("exit code %d, settled: %t, %s", c.Exit, c.Settled(), c.Reason)
	}
	if c := compare.Compare(base, other, .04); c.Exit != summary.ExitUnknown {
		t.Errorf("with a lower tolerance: exit code %d, %s", c.Exit, c.Reason)
	}
}

func TestASignificantChangeIsNoNoise(t *testing.T) {
	base, other := withMetric(1, "recovery.max", 2, 2.05), withMetric(501, "recovery.max", 2.1, 2.1, 3, 3.2, 3.4, 3.5)
	if c := compare.Compare(base, other, compare.UsualTolerance); c.Exit == summary.ExitPass {
		t.Error(c.Reason)
	}
}

// A rare operation's rate and p99 vary with the draw of the mix.
func TestRareOperationsLeaveNothingOpen(t *testing.T) {
	for achieved, exit := range map[float64]int{300: summary.ExitPass, 280: summary.ExitUnknown} {
		base, other := quick(1, 6, 1), quick(1001, 6, 1)
		for i, factor := range []float64{.5, 1.6, .6, 1.8, .7, 1.5} {
			base[i].Document.Latency["cas"] = summary.LatencySet{P50: 1, P99: 3, PerSecond: 9, Count: 18}
			other[i].Document.Latency["cas"] = summary.LatencySet{P50: 1, P99: 3 * factor, PerSecond: 9 * factor, Count: 18}
			other[i].Document.Fidelity = summary.FidelityLine{Offered: 300, Achieved: achieved}
		}
		if c := compare.Compare(base, other, .2); c.Exit != exit {
			t.Errorf("with %v of 300/s: exit code %d, %s", achieved, c.Exit, c.Reason)
		} else if exit == summary.ExitPass && !strings.Contains(c.Reason, "not compared, for lack of samples: cas.p99") {
			t.Errorf("the reason claims too much: %s", c.Reason)
		}
	}
}

func TestAMetricOfFewRunsIsNotPassedSilently(t *testing.T) {
	base, other := withMetric(1, "failover.max", 2), withMetric(1001, "failover.max", 9)
	for i := range other[1:] {
		other[i].Document.Metrics = nil
	}
	for took, exit := range map[float64]int{2: summary.ExitPass, 9: summary.ExitUnknown} {
		other[len(other)-1].Document.Metrics["failover.max"] = took
		for _, tolerance := range []float64{compare.UsualTolerance, .2} {
			if c := compare.Compare(base, other, tolerance); c.Exit != exit || !strings.Contains(c.Reason, "failover.max") {
				t.Errorf("%v s, tolerance %v: exit code %d, %s", took, tolerance, c.Exit, c.Reason)
			}
		}
	}
}

func TestAMetricThatVanishesPreventsAPass(t *testing.T) {
	c := judged(t, withMetric(1, "watch.lag.p99", .01), withMetric(1001, "leader_changes", 0))
	if c.Exit != summary.ExitUnknown || !strings.Contains(c.Reason, "watch.lag.p99") {
		t.Errorf("exit code %d, %s", c.Exit, c.Reason)
	}
}

func TestTheMeanDecides(t *testing.T) {
	base, other := quick(1, 6, 1), quick(1001, 6, 1)
	for mean, runs := range map[float64][]compare.Run{2: base, 4: other} {
		for _, run := range runs {
			set := run.Document.Latency["read"]
			set.Mean = mean
			run.Document.Latency["read"] = set
		}
	}
	if c := judged(t, base, other); c.Reason != "worse: read.mean" {
		t.Error(c.Reason)
	}
	if c := judged(t, base, other, "read.p50 < +25%"); c.Exit != summary.ExitPass || !strings.HasSuffix(c.Reason, "without a claim: read.mean") {
		t.Errorf("with a claim: exit code %d, %s", c.Exit, c.Reason)
	}
}

func TestTheScenariosClaimsChooseMetrics(t *testing.T) {
	for name, limit := range map[string]string{"members.heap.max": "9GB", "read.p90{faulty}": "9s"} {
		base, other := withMetric(1, name, 1), withMetric(1001, name, 2)
		if c := judged(t, base, other); c.Exit != summary.ExitPass {
			t.Errorf("%s without a claim: %s", name, c.Reason)
		}
		for i := range other {
			other[i].Document.Claims = []summary.ClaimLine{{Expr: name + " < " + limit}}
		}
		if c := judged(t, base, other); c.Reason != "worse: "+name {
			t.Errorf("%s: %s", name, c.Reason)
		}
	}
}

func TestAClaimCanAllowMoreErrors(t *testing.T) {
	base, other := withMetric(1, "all.error_rate", .1), withMetric(1001, "all.error_rate", .15)
	if c := judged(t, base, other, "read.p50 < +25%"); c.Exit != summary.ExitClaim || !strings.Contains(c.Reason, "the error rate rose") {
		t.Errorf("exit code %d, %s", c.Exit, c.Reason)
	}
	if c := judged(t, base, other, "read.p50 < +25%", "error_rate < +80%"); c.Exit != summary.ExitPass {
		t.Errorf("with a limit for errors: exit code %d, %s", c.Exit, c.Reason)
	}
}

// A row can pass for lack of evidence although its interval excludes "no change". Nothing may then call it insignificant.
func TestALabelAgreesWithItsInterval(t *testing.T) {
	base := withMetric(1, "recovery.max", 1, 1.02, 1.04, 1.06, 1.08, 1.1)
	other := withMetric(1001, "recovery.max", 1.11, 1.15, 1.2, 1.25, 1.3, 1.4)
	c := compare.Compare(base, other, .2)
	at := slices.IndexFunc(c.Rows, func(r compare.Row) bool { return r.Name() == "recovery.max" })
	if r := c.Rows[at]; r.Lo <= 0 || r.ShowVerdict() != "worse, unconfirmed" {
		t.Errorf("the interval %s has the label %q", r.ShowInterval(), r.ShowVerdict())
	}
	if c.Exit != summary.ExitPass || !strings.Contains(c.Reason, "possibly by chance: recovery.max") {
		t.Errorf("exit code %d: %s", c.Exit, c.Reason)
	}
	if text := c.Text(false, 40); !strings.Contains(text, "! worse, but not confirmed") {
		t.Errorf("the narrow table doesn't explain its mark:\n%s", text)
	}
}
