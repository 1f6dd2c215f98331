package findmax

import (
	"context"
	"strings"
	"testing"
	"time"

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

// closeToLimit is a claim that has plenty of samples, and whose value is too close to its threshold.
var closeToLimit = claims.Judged{N: 200_000, Why: "the confidence interval includes the threshold", Longer: 235 * time.Second}

func TestSearchGoesDownFromAnInconclusiveFirstRate(t *testing.T) {
	for _, test := range []struct {
		metUpTo, missedFrom float64
		exit                int
		says                string
	}{
		{75, 150, reports.ExitPass, "met up to 75/s, inconclusive at 78/s, and missed at 200/s"},
		{50, 1e9, reports.ExitUnknown, "met at 50/s, and inconclusive above that"},
		{0, 1e9, reports.ExitUnknown, "inconclusive from 100/s down to 12/s: the confidence interval includes the threshold"},
	} {
		o, k := find(t, func(rate float64, sum *reports.Summary) {
			if rate >= test.missedFrom {
				sum.Claims[0].Verdict = claims.Missed
			} else if rate > test.metUpTo {
				sum.Claims[0] = closeToLimit
			}
		})
		if o.Exit != test.exit || !strings.Contains(o.Text, test.says) {
			t.Errorf("%+v: exit code %d, %s", test, o.Exit, o.Text)
		}
		tried := map[float64]bool{}
		for _, s := range k.Steps {
			if tried[s.Rate] {
				t.Errorf("%+v: %g/s was tried twice", test, s.Rate)
			}
			tried[s.Rate] = true
		}
	}
}

func TestAdviceGoesBeyondWhatWasGiven(t *testing.T) {
	for says, claim := range map[string]claims.Judged{
		"use a longer --duration, such as 50s, or a higher --rate": {N: 200, Why: "200 samples are too few for p99.9", TooFew: true, Longer: 30 * time.Second},
		"use a longer --duration, such as 40s, or a higher --rate": {Why: "no write completed in this run", TooFew: true},
		"use a longer --duration, such as 35s\n":                   {N: 200, Why: "only 2 s were measured in the quiet phase", TooShort: true, Longer: 15 * time.Second},
		"use a longer --duration, such as 45s, or a higher --rate": {Claim: claims.Claim{Unit: claims.Share}, N: 200, Longer: 25 * time.Second},
		"start from a --rate of at least 500/s":                    {N: 200, Why: "the offered write rate was only 100/s", NeededRate: 500},
		"can't be evaluated: the leaders were not observed\n":      {Why: "the leaders were not observed"},
	} {
		o, k := find(t, func(_ float64, sum *reports.Summary) { sum.Latency.Length, sum.Claims[0] = 20*time.Second, claim })
		if len(k.Steps) != 1 || o.Exit != reports.ExitUnknown || !strings.Contains(o.Text, says) {
			t.Errorf("%d steps, exit code %d, and %q, want %q", len(k.Steps), o.Exit, o.Text, says)
		}
	}
}
