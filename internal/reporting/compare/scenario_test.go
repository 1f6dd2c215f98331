package compare_test

import (
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/reporting/compare"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

func TestOnlyOneScenarioIsCompared(t *testing.T) {
	type settings = map[string]string
	for _, test := range []struct {
		base, other settings
		selectedBy  []string
		slowdown    float64
		exit        int
	}{
		{settings{"target.tls": "false"}, settings{"target.tls": "true"}, nil, 1, summary.ExitPass},
		{settings{"name": "old"}, settings{"name": "renamed"}, nil, 1, summary.ExitPass},
		{settings{"load.rate": "2000/s"}, settings{"load.rate": "200/s"}, nil, 1, summary.ExitUnknown},
		{settings{"load.rate": "200/s"}, settings{"load.rate": "2000/s"}, nil, 3, summary.ExitUnknown},
		{settings{"load.rate": "200/s"}, settings{"load.rate": "2000/s"}, []string{"load.rate"}, 3, summary.ExitClaim},
		{settings{"faults.random": "kill"}, settings{"target.tls": "true"}, []string{"target.tls"}, 1, summary.ExitUnknown},
		{settings{"name": "a", "load.clients": "1"}, settings{"name": "b"}, []string{"name"}, 1, summary.ExitPass},
	} {
		base, other := quick(0, 6, 1), quick(1000, 6, test.slowdown)
		for i := range base {
			base[i].Settings, base[i].SelectedBy = test.base, test.selectedBy
			other[i].Settings, other[i].SelectedBy = test.other, test.selectedBy
		}
		for _, c := range []*compare.Comparison{compare.Compare(base, other, compare.UsualTolerance), judged(t, base, other, "read.p50{quiet} < +50%")} {
			if c.Exit != test.exit {
				t.Errorf("%+v: exit code %d, %s", test, c.Exit, c.Reason)
			}
		}
	}
}

func TestAnOperationThatOneSideLeftOutPreventsAVerdict(t *testing.T) {
	base, other := quick(0, 6, 1), quick(1000, 6, 1)
	for i := range base {
		base[i].Settings, other[i].Settings = map[string]string{}, map[string]string{}
		base[i].Document.Ops = map[string]summary.OpLine{"read": {OK: 500}}
		other[i].Document.Ops = map[string]summary.OpLine{"read": {OK: 400}, "cas": {OK: 100}}
	}
	if c := compare.Compare(base, other, compare.UsualTolerance); c.Exit != summary.ExitUnknown || !strings.Contains(c.Reason, "the operation cas") {
		t.Errorf("exit code %d, %s", c.Exit, c.Reason)
	}
}

func TestRunsAreNotComparedWithThemselves(t *testing.T) {
	base := quick(0, 6, 1)
	for _, other := range [][]compare.Run{base, append(quick(1000, 5, 1), base[2])} {
		if c := compare.Compare(base, other, compare.UsualTolerance); c.Exit != summary.ExitUnknown || !strings.Contains(c.Reason, "on both sides") {
			t.Errorf("exit code %d, %s", c.Exit, c.Reason)
		}
	}
	c := compare.WithThemselves(base, compare.UsualTolerance)
	if c.Exit != summary.ExitPass || !strings.Contains(strings.Join(c.Warnings, "; "), "no change was tested") {
		t.Errorf("on purpose: exit code %d, %s, with the warnings %q", c.Exit, c.Reason, c.Warnings)
	}
}
