package findmax

import (
	"context"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/summary"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// find searches from 100/s on. judge completes the summary of a run at a rate.
func find(t *testing.T, judge func(rate float64, sum *reports.Summary)) (campaign.Outcome, knee) {
	t.Helper()
	s := scenarios.Default()
	s.Load.Rate, s.Claims = 100, nil
	f, err := New(s)
	if err != nil {
		t.Fatal(err)
	}
	c := campaign.Campaign{Run: func(_ context.Context, job campaign.Job) (*reports.Summary, error) {
		if len(job.Scenario.Claims) != 1 || job.Scenario.Seed != s.Seed {
			t.Errorf("seed %d, claims %v", job.Scenario.Seed, job.Scenario.Claims)
		}
		sum := reports.Summarise(&history.History{}, nil, reports.Options{})
		sum.Claims = []claims.Judged{{Verdict: claims.Met}}
		judge(float64(job.Scenario.Load.Rate), sum)
		return sum, nil
	}}
	o, err := c.Conduct(t.Context(), f)
	if err != nil {
		t.Fatal(err)
	}
	return o, f.knee
}

// The knee is searched by doubling, then by halving.
func TestKnee(t *testing.T) {
	for _, capacity := range []float64{0, 30, 100, 1234, 50_000} {
		o, k := find(t, func(rate float64, sum *reports.Summary) {
			if rate > capacity {
				sum.Claims[0].Verdict = claims.Missed
			}
		})
		found := k.Met <= capacity && capacity < k.Missed && k.Missed <= max(1, k.Met*closeEnough)
		if !found || (o.Exit == reports.ExitClaim) != (capacity == 0) {
			t.Errorf("capacity %v: between %v and %v after %d steps, exit %d", capacity, k.Met, k.Missed, len(k.Steps), o.Exit)
		}
	}
}

func TestEarlyEnds(t *testing.T) {
	o, k := find(t, func(_ float64, sum *reports.Summary) { sum.Claims[0].Verdict = claims.Inconclusive })
	if len(k.Steps) != 1 || o.Exit != reports.ExitUnknown {
		t.Errorf("a first rate that cannot be judged: %d steps, exit %d", len(k.Steps), o.Exit)
	}
	o, k = find(t, func(rate float64, sum *reports.Summary) {
		if rate > 100 {
			sum.Exit = reports.ExitViolation
		}
	})
	if len(k.Steps) != 1 || o.Exit != reports.ExitViolation || o.Run == nil {
		t.Errorf("a violation: %d steps, %+v", len(k.Steps), o)
	}
	if _, k = find(t, func(float64, *reports.Summary) {}); len(k.Steps) != maxSteps {
		t.Errorf("claims that are always met: %d steps", len(k.Steps))
	}
	k = knee{Steps: []step{{Rate: 100, Met: true}, {Rate: 200, Unclear: true, Busy: "other programs"}}, Met: 100}
	if !k.done() || !k.unclear() {
		t.Error("the search goes on although the machine is busy")
	}
}

// If an existing cluster has no space for the next rate, the search ends, and says how far it got.
func TestOutOfSpace(t *testing.T) {
	o, k := find(t, func(rate float64, sum *reports.Summary) {
		if rate > 200 {
			sum.Exit, sum.Space = reports.ExitEnvironment, &summary.Space{Stopped: true}
		}
	})
	if len(k.Steps) != 2 || o.Exit != reports.ExitEnvironment || !strings.Contains(strings.Join(o.Run.Warnings, "\n"), "so far is 200/s") {
		t.Errorf("%d steps, exit %d, warnings %q", len(k.Steps), o.Exit, o.Run.Warnings)
	}
}

func TestInconclusiveRatesAreNotMissed(t *testing.T) {
	for _, test := range []struct {
		unclearUpTo, capacity float64
		exit                  int
		says                  string
	}{
		{200, 800, reports.ExitPass, "met up to 800/s, and missed at 825/s"},
		{300, 300, reports.ExitPass, "met up to 100/s, inconclusive at 103/s, and missed at 400/s"},
		{1e9, 1e9, reports.ExitUnknown, "met at 100/s, and inconclusive above that"},
	} {
		o, _ := find(t, func(rate float64, sum *reports.Summary) {
			if rate > test.capacity {
				sum.Claims[0].Verdict = claims.Missed
			} else if rate > 100 && rate <= test.unclearUpTo {
				sum.Claims[0].Verdict = claims.Inconclusive
			}
		})
		if o.Exit != test.exit || !strings.Contains(o.Text, test.says) {
			t.Errorf("%+v: exit code %d, %s", test, o.Exit, o.Text)
		}
	}
}
