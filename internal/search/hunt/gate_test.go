package hunt

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/findings/accepted"
	"github.com/whitewater-kv/whitewater/internal/records/problems"
	"github.com/whitewater-kv/whitewater/internal/search/blame"
	"github.com/whitewater-kv/whitewater/internal/search/gate"
	"github.com/whitewater-kv/whitewater/internal/simulation"
	"github.com/whitewater-kv/whitewater/internal/simulation/coverage"
	"github.com/whitewater-kv/whitewater/internal/source/change"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
)

const baseBinary = "old"

// gateOptions are those of a hunt that judges a change of line 4 of the function put, which is its second block.
func gateOptions(t *testing.T, runs int) Options {
	code, err := coverage.Parse(strings.NewReader(`{"package":1,"file":"kv/kv.go","name":"put","blocks":[[2,1,3,2,1],[4,1,5,2,1]]}`))
	if err != nil {
		t.Fatal(err)
	}
	build := func(call string) *change.Build {
		text := "package main\nfunc put() {\n\tif full() {\n\t\t" + call + "\n\t}\n}\n"
		return &change.Build{Main: "kv", Files: map[string]change.File{"kv/kv.go": {Text: []byte(text)}}}
	}
	opts := newHunting(t).options(1, runs)
	opts.Code, opts.Store.Root, opts.Verbose = code, t.TempDir(), false
	opts.Accepted = []accepted.Entry{{Title: "Early events", Reason: "known", Symptoms: []string{"watches: before-start"}}}
	opts.Gate = &gate.Gate{
		Change: change.Between(build("wait()"), build("drop()")), Title: "main", Code: code, BaseCode: code,
		OnBase: func(t *scenarios.Target) { t.Binary = baseBinary },
	}
	return opts
}

// madeUpPair is two builds whose runs take a second each. A build that gives no results can't run its scenario.
type madeUpPair struct {
	onBase, withChange bugs
	unreached          bool
	budget, overtime   time.Duration
	prepare            func(*Hunt) // nil = the hunt starts as it was opened

	baseRuns int
}

func (p *madeUpPair) hunt(t *testing.T, opts Options) (*Hunt, campaign.Outcome) {
	t.Helper()
	var now time.Duration
	left := func() time.Duration { return max(0, cmp.Or(p.budget, time.Hour)+p.overtime-now) }
	opts.Left, opts.Overtime = left, p.overtime
	h, err := Open(opts)
	if err != nil {
		t.Fatal(err)
	}
	if p.prepare != nil {
		p.prepare(h)
	}
	ctx, end := context.WithCancel(t.Context())
	defer end()
	run := func(ctx context.Context, job campaign.Job) (*reports.Summary, error) {
		if now += time.Second; left() == 0 {
			end()
		}
		found, refusal := p.withChange, reports.ExitEnvironment
		if job.Scenario.Target.Binary == baseBinary {
			found, refusal, p.baseRuns = p.onBase, reports.ExitUsage, p.baseRuns+1
		}
		results := found(job.Scenario)
		if results == nil {
			return nil, &campaign.Error{Exit: refusal, Err: errors.New("no such codec")}
		}
		counters := make([]byte, 20)
		if counters[0], counters[4], counters[12] = 2, 1, 1; !p.unreached {
			counters[16] = 1
		}
		sum, err := runner(opts.Store.Root, "3.7.0", func(*scenarios.Scenario) []checker.Result { return results })(ctx, job)
		return sum, errors.Join(err, os.WriteFile(opts.Store.fileOf(sum.Meta.Run, simulation.CountersFile), counters, 0o644))
	}
	o, err := campaign.Campaign{Run: run, Clock: func() time.Duration { return now }}.Conduct(ctx, h)
	if err != nil || o.Problem != nil {
		t.Fatal(err, o.Problem)
	}
	return h, o
}

// afterKills returns a build whose runs with a kill have some results.
func afterKills(results ...checker.Result) bugs {
	return func(s *scenarios.Scenario) []checker.Result {
		if has(s, "kill") {
			return results
		}
		return noBugs(s)
	}
}

// once returns a build whose first run has a result.
func once(result checker.Result) bugs {
	runs := 0
	return func(s *scenarios.Scenario) []checker.Result {
		if runs++; runs == 1 {
			return []checker.Result{result}
		}
		return noBugs(s)
	}
}

func TestEveryBadOutcomeIsAccountedFor(t *testing.T) {
	tier.Slow(t, "it carries out whole hunts")
	missed, early := failed("watch", "unreliable", 1), failed("watch", "before-start", 1)
	idle := checker.Result{Checker: "activity", Verdict: checker.Unknown, Why: "only 0 of 25 cas operations succeeded"}
	excused := func(uses int) bugs {
		return afterKills(checker.Result{Checker: "watch", Verdict: checker.Pass, Excused: []verdict.Excused{{Name: "late", Findings: uses}}})
	}
	broken := func(*scenarios.Scenario) []checker.Result { return []checker.Result{missed} }
	for name, c := range map[string]struct {
		madeUpPair
		want string
	}{
		"a new bug":                    {madeUpPair{onBase: noBugs, withChange: afterKills(missed)}, `VIOLATION .*new +6 of 6 runs reproduce it with the change, and 0 of 6 without`},
		"an old bug":                   {madeUpPair{onBase: afterKills(missed), withChange: afterKills(missed)}, `PASS .*1 of 1 changed line ran.*\nold +1 problem: Missed watch event`},
		"a bug that never shows again": {madeUpPair{onBase: noBugs, withChange: once(missed), budget: 20 * time.Second, overtime: 9 * time.Second}, `UNKNOWN .*extra time +9s .*\? 1  Missed.*continue`},
		"a bug in the last run":        {madeUpPair{onBase: noBugs, withChange: broken, budget: time.Second, overtime: time.Minute}, `VIOLATION `},
		"a bug in a new feature":       {madeUpPair{onBase: afterKills(), withChange: afterKills(missed)}, `VIOLATION .*the base can't run its scenario`},
		"another kind on the base":     {madeUpPair{onBase: afterKills(early), withChange: afterKills(missed)}, `VIOLATION `},
		"an accepted bug as before":    {madeUpPair{onBase: afterKills(early), withChange: afterKills(early)}, `PASS .*accepted +1 finding: Early events`},
		"a rare accepted bug":          {madeUpPair{onBase: noBugs, withChange: once(early)}, `PASS .*accepted +1 finding: Early events`},
		"an accepted bug made common":  {madeUpPair{onBase: noBugs, withChange: afterKills(early)}, `VIOLATION .*only at the base's failure rate`},
		"starts that fail":             {madeUpPair{onBase: noBugs, withChange: afterKills()}, `VIOLATION .*doesn't start.*no such codec.*whitewater run `},
		"new runs without a verdict":   {madeUpPair{onBase: noBugs, withChange: afterKills(idle)}, `VIOLATION .*only 0 of 25 cas`},
		"old runs without a verdict":   {madeUpPair{onBase: afterKills(idle), withChange: afterKills(idle)}, `PASS .*no verdict`},
		"far more excuses":             {madeUpPair{onBase: excused(2), withChange: excused(40)}, `VIOLATION .*excuse late at least 10 times`},
		"a few more excuses":           {madeUpPair{onBase: excused(9), withChange: excused(11)}, `PASS `},
		"lines that never ran":         {madeUpPair{onBase: noBugs, withChange: noBugs, unreached: true}, `UNKNOWN .*never ran +kv/kv.go:4.*--allow unknown`},
	} {
		t.Run(name, func(t *testing.T) {
			h, o := c.hunt(t, gateOptions(t, 12))
			if !regexp.MustCompile(`(?s)^\n`+c.want).MatchString(o.Text) || !strings.HasPrefix(c.want, reports.Word(o.Exit)) {
				t.Errorf("exit code %d:%s", o.Exit, o.Text)
			}
			if warned := len(h.Remarks()) > 0; warned != (o.Exit == reports.ExitUnknown) && o.Exit != reports.ExitViolation {
				t.Errorf("the annotations are %+v", h.Remarks())
			}
			for _, h.opts.AllowUnknown = range []bool{false, true} {
				var junit strings.Builder
				passes := o.Exit == reports.ExitPass || o.Exit == reports.ExitUnknown && h.opts.AllowUnknown
				err := h.Export(&junit, "junit", "")
				if fails := regexp.MustCompile(`<failure|<error`).MatchString(junit.String()); err != nil || fails == passes || (h.exit() == 0) != passes {
					t.Errorf("with --allow %t: exit code %d, %v\n%s", h.opts.AllowUnknown, h.exit(), err, &junit)
				}
			}
			h.opts.Width, h.opts.Store.Root = 80, "runs"
			text := h.outcome().Text
			if strings.Count(text, "\n") > 30 || regexp.MustCompile(`.{101}`).MatchString(text) {
				t.Errorf("the result doesn't fit on a screen:%s", text)
			}
		})
	}
}

// withoutCounters returns the options of a gate whose servers have no coverage counters.
func withoutCounters(t *testing.T, runs int) Options {
	opts := gateOptions(t, runs)
	opts.Code, opts.Gate.Code, opts.Gate.BaseCode = nil, nil, nil
	opts.Gate.NotAimed, opts.Gate.NoPlace = "it ran in real time", "nothing can be rebuilt"
	return opts
}

func TestAGateWithoutCountersComparesByTheSameRules(t *testing.T) {
	broken := func(*scenarios.Scenario) []checker.Result { return []checker.Result{failed("watch", "unreliable", 1)} }
	for want, pair := range map[string]madeUpPair{
		`VIOLATION .*new +6 of 6 .*place +not known, because nothing can be rebuilt`: {onBase: noBugs, withChange: broken},
		`PASS .*old +1 problem`: {onBase: afterKills(broken(nil)...), withChange: afterKills(broken(nil)...)},
	} {
		_, o := pair.hunt(t, withoutCounters(t, 8))
		if !regexp.MustCompile(`(?s)^\n`+want).MatchString(o.Text) || !strings.HasPrefix(want, reports.Word(o.Exit)) {
			t.Errorf("want %s, got exit code %d:%s", want, o.Exit, o.Text)
		}
		const notAimed = "the hunt couldn't aim at changed lines, because it ran in real time"
		if strings.Count(o.Text, "changed line") != 1 || !strings.Contains(o.Text, notAimed) || !strings.Contains(o.Markdown, "aim at changed lines") {
			t.Errorf("the result must say nothing else about lines:%s", o.Text)
		}
	}
}

// The sum of a build without counters may be that of another one, whose programs load other files.
func TestAGateWithoutCountersTrustsNoEarlierHunt(t *testing.T) {
	broken := func(*scenarios.Scenario) []checker.Result { return []checker.Result{failed("watch", "unreliable", 1)} }
	opts := withoutCounters(t, 1)
	(&madeUpPair{onBase: broken, withChange: broken}).hunt(t, opts)
	opts.Gate.Title = "another"
	h, _ := (&madeUpPair{onBase: noBugs, withChange: broken}).hunt(t, opts)
	if got := h.state.Findings[0].Blame.Verdict; got != blame.New {
		t.Errorf("the finding is %s", got)
	}
}

func TestAChangeIsNotBlamedForALimitOfTheTracer(t *testing.T) {
	opts := withoutCounters(t, 1)
	opts.Space.BlackBox = true
	h, err := Open(opts)
	if err != nil {
		t.Fatal(err)
	}
	defer h.lock.Close()
	for problem, want := range map[error]int{problems.SimulatorLimit("it called tee"): 0, errors.New("n1 has exited"): 1} {
		h.state.Troubles = nil
		sum := &reports.Summary{Exit: reports.ExitEnvironment, Problem: problem}
		h.fileTroubles(campaign.Result{Job: campaign.Job{Scenario: scenarios.Default()}, Summary: sum}, "")
		if len(h.state.Troubles) != want {
			t.Errorf("%v: %d troubles are compared, want %d", problem, len(h.state.Troubles), want)
		}
	}
}

func TestAnOpenComparisonIsContinued(t *testing.T) {
	tier.Slow(t, "it carries out whole hunts")
	broken := func(*scenarios.Scenario) []checker.Result { return []checker.Result{failed("watch", "unreliable", 1)} }
	opts, pair := gateOptions(t, 1), madeUpPair{onBase: noBugs, withChange: broken, budget: 8 * time.Second}
	for _, want := range []int{reports.ExitUnknown, reports.ExitViolation} {
		if h, o := pair.hunt(t, opts); o.Exit != want || h.state.Runs != 1 {
			t.Fatalf("exit code %d:%s", o.Exit, o.Text)
		}
		pair.budget = 20 * time.Second
	}
}

func TestAHuntInTheBaseSparesItsRuns(t *testing.T) {
	tier.Slow(t, "it carries out six hunts")
	old := afterKills(failed("watch", "unreliable", 1))
	for _, sameBuild := range []bool{true, false} {
		opts := gateOptions(t, 16)
		nightly := opts
		if nightly.Gate, nightly.Build = nil, "another"; sameBuild {
			nightly.Build = opts.Gate.Base.Sum()
		}
		(&madeUpPair{withChange: old}).hunt(t, nightly)
		pair := madeUpPair{onBase: old, withChange: old}
		if _, o := pair.hunt(t, opts); o.Exit != reports.ExitPass || strings.Contains(o.Markdown, "runs of earlier hunts") != sameBuild {
			t.Errorf("same build %t: %d runs on the base%s", sameBuild, pair.baseRuns, o.Text)
		}
		if sameBuild {
			continue
		}
		// A rare sighting is cleared by the scenario that the other hunt has made reliable, unless the base has a fix.
		for want, onBase := range map[int]bugs{reports.ExitPass: old, reports.ExitUnknown: noBugs} {
			opts.Gate.Base.Files["version"] = change.File{Text: fmt.Append(nil, want)}
			opts.Space.Faults = nil
			pair := madeUpPair{onBase: onBase, withChange: once(failed("watch", "unreliable", 1)), budget: time.Minute}
			if _, o := pair.hunt(t, opts); o.Exit != want {
				t.Errorf("exit code %d, want %d:%s", o.Exit, want, o.Text)
			}
		}
	}
}

func TestOnlyOneCallContinuesAHunt(t *testing.T) {
	x := newHunting(t)
	x.conduct(x.open(1, 1), "3.7.0", noBugs)
	first := x.open(1, 1)
	if _, err := Open(first.opts); err == nil || !strings.Contains(err.Error(), "another process is running this hunt") {
		t.Fatal(err)
	}
	x.conduct(first, "3.7.0", noBugs)
	if runs := x.open(1, 1).state.Runs; runs != 2 {
		t.Errorf("the hunt has %d runs", runs)
	}
}

func TestAGateWithFaultsMustHaveTestedOne(t *testing.T) {
	h, o := (&madeUpPair{onBase: noBugs, withChange: noBugs}).hunt(t, gateOptions(t, 3))
	if h.state.Situations = nil; o.Exit != reports.ExitPass || h.exit() != reports.ExitUnknown {
		t.Errorf("exit code %d with faults, and %d without", o.Exit, h.exit())
	}
}

func TestAnOldBugGetsNoOvertime(t *testing.T) {
	broken := func(*scenarios.Scenario) []checker.Result { return []checker.Result{failed("watch", "unreliable", 1)} }
	pair := madeUpPair{onBase: broken, withChange: broken, budget: time.Second, overtime: time.Hour}
	if _, o := pair.hunt(t, gateOptions(t, 0)); pair.baseRuns != 2 || !strings.Contains(o.Text, "\nold ") {
		t.Errorf("after %d runs on the base:%s", pair.baseRuns, o.Text)
	}
}

func TestAnAcceptedBugThatTheBaseRepeatsTakesOneRun(t *testing.T) {
	early := func(*scenarios.Scenario) []checker.Result {
		return []checker.Result{failed("watch", "before-start", 1)}
	}
	pair := madeUpPair{onBase: early, withChange: early}
	if _, o := pair.hunt(t, gateOptions(t, 1)); pair.baseRuns != 1 || !strings.Contains(o.Text, "Early events") {
		t.Errorf("after %d runs on the base:%s", pair.baseRuns, o.Text)
	}
}

func TestComparisonsGoOnIfNoScenarioFitsTheRestOfTheBudget(t *testing.T) {
	pair := madeUpPair{onBase: noBugs, withChange: once(failed("watch", "before-start", 1)), budget: 3*time.Second + time.Millisecond, overtime: time.Minute}
	if h, o := pair.hunt(t, gateOptions(t, 0)); len(h.state.Findings) != 1 || len(h.state.unaccounted()) > 0 {
		t.Errorf("the accepted bug isn't accounted for:%s", o.Text)
	}
}

// No other seed shows these bugs, so only a comparison that keeps the seed's requests and faults can decide.
func TestABugThatNeedsItsSeedIsCompared(t *testing.T) {
	for _, isOld := range []bool{false, true} {
		var seed uint64
		buggy := func(s *scenarios.Scenario) []checker.Result {
			seed = cmp.Or(seed, s.Seed)
			repeatsOnBase := s.Target.Binary == baseBinary && s.Timing.Branch.At == 0
			if s.Seed != seed || repeatsOnBase {
				return noBugs(s)
			}
			return []checker.Result{failed("watch", "unreliable", 1)}
		}
		pair, want := madeUpPair{onBase: noBugs, withChange: buggy, budget: time.Second, overtime: 2 * time.Minute}, blame.New
		if isOld {
			pair.onBase, want = buggy, blame.Old
		}
		h, o := pair.hunt(t, gateOptions(t, 1))
		if h.state.Findings[0].Blame.Verdict != want {
			t.Errorf("want the verdict %s:%s", want, o.Text)
		}
		path := h.opts.Store.path(h.state, h.state.Findings[0], provokedExtension)
		compared, err := os.ReadFile(path)
		if !isOld && (!strings.Contains(string(compared), "branch") || !strings.Contains(o.Text, path)) {
			t.Errorf("the scenario that was compared isn't saved, or isn't named: %v\n%s%s", err, compared, o.Text)
		}
	}
}

func TestTheRateOfAnAcceptedBugIsComparedWithoutRacePauses(t *testing.T) {
	for _, needsPauses := range []bool{false, true} {
		found := false
		buggy := func(s *scenarios.Scenario) []checker.Result {
			found = found || s.Timing.Races
			if !found || needsPauses && !s.Timing.Races {
				return noBugs(s)
			}
			return []checker.Result{failed("watch", "before-start", 1)}
		}
		h, o := (&madeUpPair{onBase: noBugs, withChange: buggy}).hunt(t, gateOptions(t, 8))
		if !found || h.state.violated() == needsPauses {
			t.Errorf("the bug needs the pauses: %t; a run had them: %t%s", needsPauses, found, o.Text)
		}
	}
}

// Both builds have a bug that needs race pauses. Under those, it always shows with the change, but only once on the base.
func TestRacePausesEndOnceTheBaseShowsABug(t *testing.T) {
	unreliable := []checker.Result{failed("watch", "unreliable", 1)}
	pausedOnBase := 0
	pair := madeUpPair{
		onBase: func(s *scenarios.Scenario) []checker.Result {
			if s.Timing.Races {
				pausedOnBase++
			}
			if s.Timing.Races && pausedOnBase == 3 {
				return unreliable
			}
			return noBugs(s)
		},
		withChange: func(s *scenarios.Scenario) []checker.Result {
			if s.Timing.Races {
				return unreliable
			}
			return noBugs(s)
		},
	}
	h, o := pair.hunt(t, gateOptions(t, 2))
	if len(h.state.Findings) != 1 || h.state.Findings[0].Blame.Verdict != blame.Old {
		t.Errorf("the bug isn't old:%s", o.Text)
	}
}

func TestOnlyAClearLeadOfAnOldBugGoesBeforeTheSearch(t *testing.T) {
	for shown, want := range map[int]bool{7: false, 20: true} {
		facts := blame.Facts{Kind: blame.Accepted, WithIt: blame.Count{Shown: shown, Runs: 40}, OnBase: blame.Count{Shown: 1, Runs: 40}}
		if got := (&Finding{Blame: gate.NewBlame(facts)}).promising(); got != want {
			t.Errorf("with %d of 40 runs against 1 of 40, promising is %t", shown, got)
		}
	}
}

func TestAGateThatAChangedResponseHasFailedGetsNoOvertime(t *testing.T) {
	for _, sameAnswers := range []bool{false, true} {
		pair := madeUpPair{onBase: noBugs, withChange: once(failed("watch", "unreliable", 1)), budget: 2 * time.Second, overtime: time.Minute}
		opts := gateOptions(t, 0)
		opts.SameAnswers = sameAnswers
		pair.prepare = func(h *Hunt) { h.state.Programs.Changed = []*changedAnswer{{}} }
		h, o := pair.hunt(t, opts)
		if (pair.baseRuns <= 1) != sameAnswers || (h.exit() == reports.ExitChanged) != sameAnswers {
			t.Errorf("with --same-answers=%t, the base had %d runs:%s", sameAnswers, pair.baseRuns, o.Text)
		}
	}
}

// The base lacks a setting of every scenario. The runs without it must not count against the change, unless only the change fails in them.
func TestBothBuildsRunWithoutWhatTheBaseLacks(t *testing.T) {
	broken := func(*scenarios.Scenario) []checker.Result { return []checker.Result{failed("watch", "unreliable", 1)} }
	brokenIfPacked := func(s *scenarios.Scenario) []checker.Result {
		if s.Target.Args["codec"] != "" {
			return broken(s)
		}
		return noBugs(s)
	}
	for _, test := range []struct {
		pair    madeUpPair
		verdict blame.Verdict
		want    string
	}{
		{madeUpPair{onBase: broken, withChange: broken}, blame.Old, "on the base; both builds ran without codec=packed"},
		{madeUpPair{onBase: noBugs, withChange: broken}, blame.New, "without; both builds ran without codec=packed"},
		{madeUpPair{onBase: noBugs, withChange: brokenIfPacked}, blame.New, "runs of the change reproduce it with codec=packed, which the base lacks, and 0 of"},
	} {
		opts := gateOptions(t, 1)
		opts.Space.Base.Target.Args = map[string]string{"codec": "packed"}
		opts.Gate.Fit = func(s *scenarios.Scenario) {
			s.Target.Args = maps.Clone(s.Target.Args)
			delete(s.Target.Args, "codec")
		}
		h, _ := test.pair.hunt(t, opts)
		if b := h.state.Findings[0].Blame; b.Verdict != test.verdict || !strings.Contains(b.Evidence(), test.want) {
			t.Errorf("got %s: %s; want %s: %s", b.Verdict, b.Evidence(), test.verdict, test.want)
		}
	}
}
