package regression

import (
	"cmp"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/accepted"
	"github.com/whitewater-kv/whitewater/internal/findings/symptom"
	"github.com/whitewater-kv/whitewater/internal/search/bisect"
	"github.com/whitewater-kv/whitewater/internal/search/blame"
	"github.com/whitewater-kv/whitewater/internal/search/probe"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// Test runs the scenario of one finding with seed after seed. Name and Scenario are required.
type Test struct {
	Name      string
	Scenario  *scenarios.Scenario // with the finding, the build to test, and the first seed
	Simulated bool                // its runs are
	Seeds     int                 // to try; 0 = as many as the finding's rate asks for
	UntilFail bool                // stop at the first violation, and don't compare the rates
	// OtherSettings says that the store's settings aren't those in the finding's file, so the test's seeds don't add to its failure rate.
	OtherSettings bool

	// FallbackMode says how the test runs if this machine can't run it as it was recorded, such as "real time". FallbackReason says why.
	FallbackMode, FallbackReason string

	begun    int
	Rate     blame.Count // of the runs with a verdict on the bug
	Version  string      // that the members have reported
	unjudged int         // runs without a verdict
	others   int         // runs that only have other violations
	added    addedSeeds

	unchanged   bool // the store is the one that the finding has recorded, so it has the bug
	startFailed bool // if that was the first run, other seeds won't start either
	// The first run of each kind; the others aren't kept.
	failure, otherViolation, withoutVerdict *campaign.Result
	whyUnjudged                             string
	last                                    *reports.Summary
}

// Status is the result of a test.
type Status string

// The statuses.
const (
	Fixed      Status = "fixed"
	StillThere Status = "still there"
	AnotherBug Status = "another bug"
	Undecided  Status = "undecided"
)

const (
	// maxUnjudged is after how many runs a test gives up if none had a verdict.
	maxUnjudged = 5
	// passesPerUnjudged is how many passes a fix needs for each run without a verdict. More such runs may be the bug in another form.
	passesPerUnjudged = 3
	// rarerChance is the p-value up to which the same symptom counts as that of a rarer bug.
	rarerChance = .01
	// A test that has seen the symptom goes on until enoughFailures, or for maxSeedsToCompare, to compare the rates.
	enoughFailures, maxSeedsToCompare = 2, 12
)

// NamesOf returns the entries of a finding's symptoms that stand for one.
func NamesOf(s *symptom.Symptom) []string {
	return slices.Compact([]string{s.Subject + ": " + s.Key, accepted.NameOf(s)})
}

// Unnamed reports whether a symptom isn't a known bug. If a finding's own scenario shows it on the finding's own build, it belongs to that finding.
func Unnamed(s *symptom.Symptom) bool { return s.Known == nil }

// recorded returns the rate that the bug has on an unfixed store. One that was measured in the other kind of time says nothing.
func (t *Test) recorded() blame.Count {
	if t.Scenario.Finding.Simulated != t.Simulated {
		return blame.Count{}
	}
	return plus(rateOf(t.Scenario.Finding), t.added.before)
}

// next returns the run with the next seed, or false if no further one is needed beside those that are under way.
func (t *Test) next() (campaign.Job, bool) {
	measures := t.wantsMeasuring()
	if !measures && t.done() {
		return campaign.Job{}, false
	}
	t.begun++
	// Only a PASS counts, so the claims and the expectation of the run that found the bug must not prevent one.
	s := campaign.Nth(t.Scenario, t.begun-1)
	s.Claims, s.Expect = nil, "pass"
	if measures {
		s.Seed = t.added.draw(t.Scenario.Seed, t.recorded())
	}
	return campaign.Job{Name: t.Name, Scenario: s, Fleeting: true}, true
}

func (t *Test) done() bool {
	const seedsWithoutRate = 20
	planned, promising := SeedsNeeded(t.recorded()), t.begun-t.unjudged-t.others
	if !Decidable(t.recorded()) {
		planned = seedsWithoutRate
	}
	switch {
	case t.begun >= cmp.Or(t.Seeds, 2*maxSeeds), t.Rate.Runs+t.others == 0 && (t.startFailed || t.unjudged >= maxUnjudged):
		return true
	case t.UntilFail && t.Rate.Shown+t.others > 0, t.unchanged && t.Rate.Shown > 0:
		return true
	case t.Rate.Shown > 0:
		canDiffer := t.recorded().ChanceOfLead(blame.Count{Shown: t.Rate.Shown, Runs: maxSeedsToCompare}) <= rarerChance
		return t.Rate.Shown >= enoughFailures || promising >= maxSeedsToCompare || t.others >= maxSeedsToCompare || !canDiffer
	}
	enough := promising >= planned
	if Decidable(t.recorded()) && t.unjudged > 0 {
		mostlyJudged := promising >= passesPerUnjudged*t.unjudged
		ruledOut := mostlyJudged && chanceOfHiding(t.recorded(), promising, t.unjudged) <= targetChance
		enough = ruledOut || !mostlyJudged && t.unjudged >= maxUnjudged
	}
	return t.Seeds == 0 && (enough || t.others >= planned)
}

// record takes the result of a run, and reports whether the run should be kept.
func (t *Test) record(r campaign.Result) (keep bool) {
	first := func(kept **campaign.Result) bool {
		*kept = cmp.Or(*kept, &r)
		return *kept == &r
	}
	if r.Summary == nil {
		t.unjudged++
		t.startFailed = true
		t.whyUnjudged = cmp.Or(t.whyUnjudged, r.Reason())
		return first(&t.withoutVerdict)
	}
	t.last, t.Version = r.Summary, cmp.Or(t.Version, r.Summary.Meta.Version)
	if build := BuildOf(r.Summary.Build, t.Scenario); build != "" {
		t.unchanged = build == t.Scenario.Finding.Build
	}
	absence := probe.Bug{Checks: t.Scenario.Finding.Checks, Says: func(string) bool { return false }}.In(r.Summary)
	for _, name := range t.Scenario.Finding.Checks {
		if !slices.ContainsFunc(r.Summary.Checks, func(c checker.Result) bool { return c.Checker == name }) {
			absence = probe.Answer{Outcome: bisect.Unknown, Reason: "the check " + name + " wasn't run"}
		}
	}
	if gap := t.blindSpot(r.Summary); gap != "" {
		absence = probe.Answer{Outcome: bisect.Unknown, Reason: gap}
	}
	isUnnamed := func(s symptom.Symptom) bool { return Unnamed(&s) || s.Behind != nil && Unnamed(s.Behind) }
	passed := r.Exit() == reports.ExitPass && len(r.Summary.Allowed) == 0
	switch {
	case t.hasSymptom(r.Summary.Symptoms), t.unchanged && slices.ContainsFunc(r.Summary.Symptoms, isUnnamed):
		t.Rate.Add(true)
		return first(&t.failure)
	case r.Violated(): // another bug may have hidden this one
		t.others++
		return first(&t.otherViolation)
	case absence.Outcome == bisect.Unknown || r.Interrupted || !passed:
		t.unjudged++
		t.whyUnjudged = cmp.Or(t.whyUnjudged, absence.Reason)
		return !r.Interrupted && first(&t.withoutVerdict)
	}
	t.Rate.Add(false)
	return false
}

// blindSpot returns the gap that keeps a run from showing a member that stays behind, if that is the finding's symptom.
func (t *Test) blindSpot(sum *reports.Summary) string {
	for _, c := range sum.Coverage() {
		if c.Name == history.CoversFollowers && slices.Contains(t.Scenario.Finding.Symptoms, "service: behind") {
			return c.Gap
		}
	}
	return ""
}

// hasSymptom reports whether a run has one of the finding's symptoms. A known bug only counts if it is the finding, or the finding has no name.
func (t *Test) hasSymptom(seen []symptom.Symptom) bool {
	listed := accepted.Entry{Symptoms: t.Scenario.Finding.Symptoms}
	named := slices.ContainsFunc(listed.Symptoms, func(name string) bool { return strings.HasPrefix(name, "known: ") })
	fits := func(s *symptom.Symptom) bool {
		switch {
		case s == nil:
			return false
		case s.Known != nil && named:
			return listed.Names(accepted.NameOf(s))
		}
		return slices.ContainsFunc(NamesOf(s), listed.Names)
	}
	return slices.ContainsFunc(seen, func(s symptom.Symptom) bool { return fits(&s) || fits(s.Behind) })
}

// Chance returns the probability that the seeds so far have missed the bug if it is still there.
func (t *Test) Chance() float64 {
	if t.unchanged {
		return 1
	}
	return chanceOfHiding(t.recorded(), t.Rate.Runs, t.unjudged)
}

func (t *Test) oftenUnjudged() bool { return t.Rate.Runs < passesPerUnjudged*t.unjudged }

// rarer reports whether the symptom has shown, but much less often than with the bug.
func (t *Test) rarer() bool {
	return !t.unchanged && t.Rate.Shown > 0 && t.recorded().ChanceOfLead(t.Rate) <= rarerChance
}

// Status returns what the runs so far say about the finding.
func (t *Test) Status() Status {
	switch {
	case t.Rate.Shown > 0 && !t.rarer():
		return StillThere
	case t.Rate.Shown > 0 || t.others > 0:
		return AnotherBug
	case t.Chance() <= FixedBelow && !t.oftenUnjudged():
		return Fixed
	}
	return Undecided
}

// Exit returns the exit code of the test.
func (t *Test) Exit() int {
	switch status := t.Status(); {
	case status == Fixed:
		return reports.ExitPass
	case status != Undecided:
		return reports.ExitViolation
	case t.Rate.Runs == 0 && t.withoutVerdict != nil && t.withoutVerdict.Exit() != reports.ExitPass:
		return reports.Worst(reports.ExitUnknown, t.withoutVerdict.Exit())
	}
	return reports.ExitUnknown
}

// Failure returns the first run with the finding's symptom, or nil.
func (t *Test) Failure() *reports.Summary {
	if t.failure == nil {
		return nil
	}
	return t.failure.Summary
}

// Summary returns that of the run which says the most about the test's status, or nil if there was no run.
func (t *Test) Summary() *reports.Summary {
	if r := cmp.Or(t.failure, t.otherViolation); r != nil {
		return r.Summary
	}
	return t.last
}
