package compare_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/reporting/compare"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

func violate(runs []compare.Run, title string) {
	for i := range runs {
		runs[i].Document.ExitCode, runs[i].Document.Title = summary.ExitViolation, title
	}
}

func TestViolationsNeedEvidence(t *testing.T) {
	for _, c := range []struct {
		before, after int // of six runs
		oldTitle      string
		exit          int
	}{
		{0, 1, "", summary.ExitUnknown}, {1, 6, "Lost write", summary.ExitUnknown}, {0, 6, "", summary.ExitClaim},
		{1, 2, "Lost write", summary.ExitPass}, {3, 0, "Lost write", summary.ExitPass}, {6, 6, "Stale read", summary.ExitClaim},
	} {
		base, other := counted(1, 0), counted(1, 0)
		violate(base[:c.before], c.oldTitle)
		violate(other[:c.after], "Lost write")
		got := compare.Compare(base, other, .05)
		if got.Judge(difference(t, "work.instructions < +5%")); got.Exit != c.exit {
			t.Errorf("%+v: exit code %d: %s", c, got.Exit, got.Reason)
		}
	}
}

func TestAnOperationThatNeverSucceeds(t *testing.T) {
	base, other := quick(1, 6, 1), quick(1001, 6, 1)
	for i := range other {
		d := &other[i].Document
		base[i].Document.Ops, d.Ops = map[string]summary.OpLine{"cas": {OK: 50}}, map[string]summary.OpLine{"cas": {Info: 50}}
		delete(d.Latency, "cas")
	}
	c := compare.Compare(base, other, .9)
	if c.Exit != summary.ExitClaim || c.Reason != "worse: cas.rate, all.error_rate" {
		t.Errorf("exit code %d: %s", c.Exit, c.Reason)
	}
	if c.Judge(difference(t, "read.p50{quiet} < +90%")); c.Exit != summary.ExitClaim || !strings.Contains(c.Reason, "the error rate rose") {
		t.Errorf("with a claim about reads, exit code %d: %s", c.Exit, c.Reason)
	}
	if text := c.Text(false, 80); !strings.HasPrefix(text, "CLAIM MISSED") || strings.Count(text, "\n") > 30 || regexp.MustCompile(`.{101}`).MatchString(text) {
		t.Errorf("the result doesn't fit on a screen:\n%s", text)
	}
}
