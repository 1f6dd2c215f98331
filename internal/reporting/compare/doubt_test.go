package compare_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/reporting/compare"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

func on(host, processors string, runs []compare.Run) []compare.Run {
	for i := range runs {
		runs[i].Document.Env = map[string]string{"host": host, "platform": "linux/amd64", "processors": processors}
	}
	return runs
}

// busyIn marks the first runs as measured on a busy machine.
func busyIn(n int, runs []compare.Run) []compare.Run {
	for i := range n {
		runs[i].Document.Fidelity.Busy = "other programs used 1.8 of 2 cores"
	}
	return runs
}

func late(runs []compare.Run) []compare.Run {
	for i := range runs {
		runs[i].Document.Fidelity.SlipP99 = .05
	}
	return runs
}

// delayed marks all runs as measured on a machine that has caused a share of their figures.
func delayed(lost float64, runs []compare.Run) []compare.Run {
	for i := range busyIn(len(runs), runs) {
		runs[i].Document.Fidelity.Delay = lost
		runs[i].Document.Delayed = map[string]float64{}
		for op := range runs[i].Document.Latency {
			for _, statistic := range []string{"p50", "p99", "mean", "rate"} {
				runs[i].Document.Delayed[op+"."+statistic] = lost
			}
		}
	}
	return runs
}

func judged(t *testing.T, base, other []compare.Run, exprs ...string) *compare.Comparison {
	c := compare.Compare(base, other, .2)
	var stated []claims.Claim
	for _, expr := range exprs {
		claim, err := claims.ParseDifference(expr)
		if err != nil {
			t.Fatal(err)
		}
		stated = append(stated, claim)
	}
	c.Judge(stated)
	return c
}

func TestTheMachineIsNotBlamedOnTheCode(t *testing.T) {
	base := func() []compare.Run { return quick(1, 6, 1) }
	fresh := func(slow float64) []compare.Run { return quick(1001, 6, slow) }
	for name, test := range map[string]struct {
		base, other []compare.Run
		exit        int
		says        string
	}{
		"slower on a smaller machine":    {on("a", "14", base()), on("b", "2", fresh(2)), 4, "14 processors vs. linux/amd64 2 processors"},
		"as fast on a larger machine":    {on("a", "2", base()), on("b", "14", fresh(1)), 4, "used different machines"},
		"slower on an equal machine":     {on("a", "2", base()), on("b", "2", fresh(2)), 3, ""},
		"slower on a busy machine":       {base(), busyIn(6, fresh(2)), 4, "busy in 6 of the 6 new runs"},
		"slower in busy turns":           {busyIn(6, base()), busyIn(6, fresh(2)), 3, ""},
		"slower and busy, later":         {busyIn(6, base()), busyIn(6, quick(501, 6, 2)), 4, "busy in 6"},
		"as fast as a later base":        {late(busyIn(6, base())), busyIn(6, quick(501, 6, 1)), 4, "6 base runs"},
		"as fast as a busier base":       {delayed(.7, base()), delayed(.2, quick(501, 6, 1)), 4, "6 base runs"},
		"slower than the delay explains": {base(), delayed(.15, quick(501, 6, 2)), 3, ""},
		"as slow as the delay explains":  {base(), delayed(.5, quick(501, 6, 2)), 4, "busy in 6"},
		"slower with the same delay":     {delayed(.6, base()), delayed(.6, quick(501, 6, 2)), 3, ""},
		"as fast as a barely busy base":  {delayed(.02, base()), quick(501, 6, 1), 0, ""},
		"slower, also when not busy":     {base(), busyIn(2, fresh(2)), 3, ""},
		"slower than a busy base":        {busyIn(6, base()), fresh(2), 3, ""},
		"as fast, although busy":         {base(), busyIn(6, fresh(1)), 0, ""},
		"as fast, and both are busy":     {busyIn(6, base()), busyIn(6, fresh(1)), 0, ""},
		"only as fast as a busy base":    {busyIn(6, base()), fresh(1), 4, "busy in 6 of the 6 base runs"},
		"as fast as a mostly calm base":  {busyIn(1, base()), fresh(1), 0, ""},
	} {
		for _, exprs := range [][]string{nil, {"write.p99 < +20%"}, {"write.p99{quiet} < +20%"}} { // these runs have no histograms, like those of a baseline file
			if c := judged(t, test.base, test.other, exprs...); c.Exit != test.exit || !strings.Contains(c.Reason, test.says) {
				t.Errorf("%s, claims %q: exit code %d, %s", name, exprs, c.Exit, c.Reason)
			}
		}
	}
}

func TestQuietFiguresDoNotStandForARunWithFaults(t *testing.T) {
	other := quick(1001, 6, 1)
	for i := range other {
		other[i].Document.Faults = []summary.FaultLine{{Kind: "kill"}}
	}
	if c := judged(t, quick(1, 6, 1), other, "write.p99 < +20%"); c.Exit != summary.ExitUnknown || !strings.Contains(c.Reason, "{quiet}") {
		t.Errorf("exit code %d, %s", c.Exit, c.Reason)
	}
}

func TestJUnitAgreesWithTheExitCode(t *testing.T) {
	violating := quick(1001, 6, 1)
	violate(violating, "Stale read")
	for name, test := range map[string]struct {
		other []compare.Run
		allow []string
		exit  int
	}{
		"the same":              {quick(1001, 6, 1), nil, 0},
		"slower":                {quick(1001, 6, 2), []string{"unknown"}, 3},
		"slower, allowed":       {quick(1001, 6, 2), []string{"claim"}, 0},
		"too few runs":          {quick(1001, 2, 1), []string{"claim"}, 4},
		"too few runs, allowed": {quick(1001, 2, 1), []string{"unknown"}, 0},
		"no runs":               {nil, nil, 4},
		"a new violation":       {violating, []string{"claim", "unknown"}, 3},
	} {
		for _, exprs := range [][]string{nil, {"write.p99 < +20%"}} {
			c := judged(t, quick(1, 6, 1), test.other, exprs...)
			c.Allow(test.allow)
			var xml strings.Builder
			if err := compare.WriteJUnit(&xml, c); err != nil {
				t.Fatal(err)
			}
			if red := strings.Contains(xml.String(), "<failure") || strings.Contains(xml.String(), "<error"); c.Exit != test.exit || red != (c.Exit != 0) {
				t.Errorf("%s, claims %q: exit code %d, %s\n%s", name, exprs, c.Exit, c.Reason, &xml)
			}
		}
	}
}

// Two runs with a bad tail leave a comparison undecided, unless the machine explains them.
func TestOutliersOnlyPassIfTheirDelayExplainsThem(t *testing.T) {
	for lost, want := range map[float64]int{.95: summary.ExitPass, .02: summary.ExitUnknown} {
		other := slices.Concat(delayed(lost, quick(501, 2, 10)), quick(503, 4, 1))
		if c := compare.Compare(quick(1, 6, 1), other, compare.UsualTolerance); c.Exit != want {
			t.Errorf("with a delay of %g: %s: %s", lost, c.Word(), c.Reason)
		}
	}
}
