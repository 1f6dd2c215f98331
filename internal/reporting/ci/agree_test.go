package ci_test

import (
	"io"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/example"
	"github.com/whitewater-kv/whitewater/internal/reporting/ci"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

func isRed(t *testing.T, s *summary.Summary) bool {
	xml := text(t, func(w io.Writer) error { return ci.WriteJUnit(w, s) })
	if !strings.Contains(xml, "<testcase") {
		t.Errorf("no test case:\n%s", xml)
	}
	return strings.Contains(xml, "<failure") || strings.Contains(xml, "<error")
}

func TestFilesAgreeWithAllowedOutcomes(t *testing.T) {
	const missed, inconclusive = "read.p50 < 1us", "read.sustained >= 1000000/s"
	h := example.Run(example.Options{Seed: 42})
	for _, test := range []struct {
		claims, allow []string
		exit          int
	}{
		{[]string{inconclusive}, nil, 4},
		{[]string{inconclusive}, []string{"unknown"}, 0},
		{[]string{missed}, []string{"unknown"}, 3},
		{[]string{missed}, []string{"claim"}, 0},
		{[]string{missed, inconclusive}, []string{"claim"}, 4},
		{[]string{missed, inconclusive}, []string{"claim", "unknown"}, 0},
	} {
		opts := options(t, test.claims...)
		opts.Allow = test.allow
		s := summary.Summarise(h, example.Passed(h), opts)
		annotated := strings.Contains(text(t, func(w io.Writer) error { return ci.WriteAnnotations(w, s) }), "::error")
		if red := isRed(t, s); s.Exit != test.exit || red != (s.Exit != 0) || annotated != red {
			t.Errorf("%+v: exit code %d, JUnit fails: %v, errors in GitHub: %v", test, s.Exit, red, annotated)
		}
	}
	if s := summary.Summarise(h, example.Violated(h), summary.Options{Allow: []string{"claim", "unknown"}}); !isRed(t, s) {
		t.Error("a violation was allowed")
	}
}

func TestJUnitAgreesWithEveryExitCode(t *testing.T) {
	for _, code := range []int{0, 1, 3, 4, 5, 64, 70, 129, 130, 143} {
		s := summary.Summarise(&history.History{}, nil, summary.Options{})
		if s.Exit = code; isRed(t, s) != (code != 0) {
			t.Errorf("exit code %d", code)
		}
	}
}
