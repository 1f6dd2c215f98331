package regression

import (
	"context"
	"math"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/search/blame"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// summaryWith returns that of a run in which a watch broke a rule; "" = none.
func summaryWith(kind string) *reports.Summary {
	found := checker.Result{Checker: "watch", Verdict: checker.Pass}
	switch kind {
	case "":
	case "no verdict":
		found.Verdict = checker.Unknown
	default:
		found.Verdict, found.Counterexample = checker.Fail, []checker.Counterexample{{Name: kind, Kind: kind}}
	}
	return reports.Summarise(&history.History{}, []checker.Result{found}, reports.Options{})
}

const bug, otherBug = "unreliable", "duplicate"

func testOf(failures, runs int) *Test {
	s := scenarios.Default()
	s.Seed = 1
	s.Finding = scenarios.Finding{Title: "Missed event", Symptoms: NamesOf(&summaryWith(bug).Symptoms[0]), Checks: []string{"watch"}, Failures: failures, Runs: runs}
	return &Test{Name: "finding.yaml", Scenario: s}
}

// conduct runs some tests on a store whose violation depends on the seed.
func conduct(t *testing.T, violation func(seed uint64) string, tests ...*Test) campaign.Outcome {
	t.Helper()
	run := func(_ context.Context, job campaign.Job) (*reports.Summary, error) {
		return summaryWith(violation(job.Scenario.Seed)), nil
	}
	o, err := campaign.Campaign{Run: run}.Conduct(t.Context(), &Suite{Tests: tests})
	if err != nil {
		t.Fatal(err)
	}
	return o
}

// oneIn returns a store that has a violation with every nth seed.
func oneIn(n uint64, kind string) func(uint64) string {
	return func(seed uint64) string {
		if seed%n == 0 {
			return kind
		}
		return ""
	}
}

func TestStatuses(t *testing.T) {
	otherTime := testOf(6, 6)
	unchecked := testOf(6, 6)
	unchecked.Scenario.Finding.Checks = []string{"durable"}
	otherTime.Scenario.Finding.Simulated = true
	for name, c := range map[string]struct {
		test  *Test
		store func(uint64) string
		want  Status
		exit  int
		says  string
	}{
		"fixed":                {testOf(5, 10), oneIn(1, ""), Fixed, reports.ExitPass, "the chance of having missed it is 0."},
		"lucky first seeds":    {testOf(5, 15), oneIn(4, bug), StillThere, reports.ExitViolation, "seeds reproduce it"},
		"another symptom":      {testOf(6, 6), oneIn(2, otherBug), AnotherBug, reports.ExitViolation, "didn't reproduce it"},
		"hidden by another":    {testOf(6, 6), oneIn(1, otherBug), AnotherBug, reports.ExitViolation, "it isn't known whether this one is fixed"},
		"a much rarer symptom": {testOf(12, 12), oneIn(3, bug), AnotherBug, reports.ExitViolation, "a rarer bug, or an incomplete fix"},
		"too rare":             {testOf(1, 24), oneIn(1, ""), Undecided, reports.ExitUnknown, "too rare to decide"},
		"never measured":       {testOf(0, 0), oneIn(1, ""), Undecided, reports.ExitUnknown, "never measured"},
		"another kind of time": {otherTime, oneIn(1, ""), Undecided, reports.ExitUnknown, "measured in simulated time"},
		"its check is off":     {unchecked, oneIn(1, ""), Undecided, reports.ExitUnknown, "the check durable wasn't run"},
		"few verdicts":         {testOf(6, 6), oneIn(2, "no verdict"), Undecided, reports.ExitUnknown, "5 more had no verdict"},
		"most verdicts":        {testOf(6, 6), oneIn(6, "no verdict"), Fixed, reports.ExitPass, "may have hidden the bug"},
		"no verdicts":          {testOf(6, 6), oneIn(1, "no verdict"), Undecided, reports.ExitUnknown, "no run reached a verdict"},
	} {
		o := conduct(t, c.store, c.test)
		if c.test.Status() != c.want || o.Exit != c.exit || !strings.Contains(o.Text, c.says) {
			t.Errorf("%s: got the exit code %d and\n%s", name, o.Exit, o.Text)
		}
	}
}

func TestAnUnchangedStoreIsNeitherFixedNorAnotherBug(t *testing.T) {
	for name, c := range map[string]struct {
		build    string // of the store under test
		settings map[string]string
		store    func(uint64) string
		want     Status
	}{
		"lucky seeds":          {"old", nil, oneIn(1, ""), Undecided},
		"another symptom":      {"old", nil, oneIn(2, otherBug), StillThere},
		"a much rarer symptom": {"old", nil, oneIn(3, bug), StillThere},
		"a new build":          {"new", nil, oneIn(1, ""), Fixed},
		"a new symptom":        {"new", nil, oneIn(2, otherBug), AnotherBug},
		"a new setting":        {"old", map[string]string{"sync": "always"}, oneIn(1, ""), Fixed},
		"an unknown build":     {"", nil, oneIn(1, ""), Fixed},
	} {
		test := testOf(12, 12)
		test.Scenario.Finding.Build = BuildOf("old", test.Scenario)
		test.Scenario.Target.Args = c.settings
		run := func(_ context.Context, job campaign.Job) (*reports.Summary, error) {
			sum := summaryWith(c.store(job.Scenario.Seed))
			sum.Build = c.build
			return sum, nil
		}
		o, err := campaign.Campaign{Run: run}.Conduct(t.Context(), &Suite{Tests: []*Test{test}})
		unchanged := c.build == "old" && c.settings == nil
		if err != nil || test.Status() != c.want || strings.Contains(o.Text, "unchanged") != unchanged {
			t.Errorf("%s: want %s, got %v and\n%s", name, c.want, err, o.Text)
		}
	}
}

func TestARunThatCannotSeeFollowersConfirmsNoFixOfAStuckOne(t *testing.T) {
	gap := &history.Coverage{Name: history.CoversFollowers, Needed: 1, Optional: true, Gap: "add status.applied"}
	run := func(context.Context, campaign.Job) (*reports.Summary, error) {
		h := &history.History{Meta: history.Meta{Coverage: []*history.Coverage{gap}}}
		return reports.Summarise(h, []checker.Result{{Checker: "watch", Verdict: checker.Pass}}, reports.Options{}), nil
	}
	for symptom, want := range map[string]Status{"service: behind": Undecided, "service: stall": Fixed} {
		test := testOf(12, 12)
		test.Scenario.Finding.Symptoms = []string{symptom}
		o, err := campaign.Campaign{Run: run}.Conduct(t.Context(), &Suite{Tests: []*Test{test}})
		if err != nil || test.Status() != want {
			t.Errorf("%s: want %s, got %v and\n%s", symptom, want, err, o.Text)
		}
	}
}

// The rate in a file is only a sample. Even so, a bug that is still there hardly ever counts as fixed.
func TestAnUnfixedBugHardlyEverPasses(t *testing.T) {
	const tries, maxMeasured, enoughFailures = 4000, 24, 5
	for _, probability := range []float64{.1, .3, .6, .9} {
		rng, passed := rand.New(rand.NewPCG(1, 1)), 0.0
		for range tries {
			var rate blame.Count
			for rate.Runs < 6 || rate.Runs < maxMeasured && rate.Shown < enoughFailures {
				rate.Add(rng.Float64() < probability)
			}
			if Decidable(rate) {
				passed += math.Pow(1-probability, float64(SeedsNeeded(rate)))
			}
		}
		if passed/tries > .005 {
			t.Errorf("a bug that fails with a probability of %g passes with one of %.4f", probability, passed/tries)
		}
	}
}

func TestASuiteFailsIfAnyTestDoes(t *testing.T) {
	fixed, unfixed := testOf(6, 6), testOf(6, 6)
	unfixed.Scenario.Seed = 1000
	o := conduct(t, func(seed uint64) string { return map[bool]string{true: bug}[seed >= 1000] }, fixed, unfixed)
	if o.Exit != reports.ExitViolation || !strings.Contains(o.Text, "2 findings: 1 fixed, 1 still there") {
		t.Errorf("got the exit code %d and\n%s", o.Exit, o.Text)
	}
}

// One failure in one run leaves a uniform distribution, in which every number of failures is equally likely.
func TestChanceOfHiding(t *testing.T) {
	for unjudged := range 10 {
		got, want := chanceOfHiding(blame.Count{Shown: 1, Runs: 1}, 9-unjudged, unjudged), float64(unjudged+1)/10
		if math.Abs(got-want) > 1e-9 {
			t.Errorf("with %d of 9 runs unjudged: got %g, want %g", unjudged, got, want)
		}
	}
}

func TestAFixedStoreCanPass(t *testing.T) {
	test := testOf(6, 6)
	test.Scenario.Claims, test.Scenario.Expect = []scenarios.Claim{{Expr: "read.p99 < 1ms"}}, "violation"
	job, _ := test.next()
	if s := job.Scenario; s.Claims != nil || s.Expect != "pass" {
		t.Errorf("claims %v, expect %s", s.Claims, s.Expect)
	}
}

func TestEveryReportExplainsAFallback(t *testing.T) {
	for name, c := range map[string]struct {
		simulated bool // as it was recorded
		store     func(uint64) string
		exit      int
		says      string
	}{
		"reproduced":   {true, oneIn(1, bug), reports.ExitViolation, "a violation shows that the bug is still there"},
		"missed":       {true, oneIn(1, ""), reports.ExitUnknown, "whitewater shrink RUN"},
		"rate applies": {false, oneIn(1, ""), reports.ExitPass, "the failure rate still applies"},
	} {
		test := testOf(6, 6)
		test.Scenario.Finding.Simulated, test.FallbackMode, test.FallbackReason = c.simulated, "another mode", "no namespaces"
		o := conduct(t, c.store, test)
		if o.Exit != c.exit {
			t.Errorf("%s: got the exit code %d and\n%s", name, o.Exit, o.Text)
		}
		texts, formats := []string{o.Text}, []string{"json", "markdown"}
		if c.exit != reports.ExitPass { // a JUnit case that passes has no message
			formats = append(formats, "junit")
		}
		for _, format := range formats {
			var text strings.Builder
			if err := (&Suite{Tests: []*Test{test}}).Export(&text, format, ""); err != nil {
				t.Fatal(err)
			}
			texts = append(texts, text.String())
		}
		for _, text := range texts {
			if !strings.Contains(text, "another mode") || !strings.Contains(text, "no namespaces") || !strings.Contains(text, c.says) {
				t.Errorf("%s: the fallback isn't explained in\n%s", name, text)
			}
		}
	}
}
