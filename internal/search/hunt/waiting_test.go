package hunt

import (
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/internal/search/blame"
	"github.com/whitewater-kv/whitewater/internal/search/gate"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// inEveryRun returns a build that always fails the check of watches in some way.
func inEveryRun(kind string) bugs {
	return func(*scenarios.Scenario) []checker.Result { return []checker.Result{failed("watch", kind, 1)} }
}

// withoutFaults returns the options of a gate in which a symptom is one finding, because no faults tell its runs apart.
func withoutFaults(t *testing.T) Options {
	opts := gateOptions(t, 0)
	opts.Space.Faults = nil
	return opts
}

func TestWhatIsProbablyOldWaitsForTheOvertime(t *testing.T) {
	accepted, unknown := inEveryRun("before-start"), inEveryRun("unreliable")
	for name, c := range map[string]struct {
		madeUpPair
		earlyBaseRuns int // before the last run of the search
		verdict       blame.Verdict
	}{
		"an accepted bug":                     {madeUpPair{onBase: accepted, withChange: accepted}, 0, blame.Old},
		"an accepted bug that the base lacks": {madeUpPair{onBase: noBugs, withChange: accepted}, 0, blame.New},
		"a bug that the base repeats":         {madeUpPair{onBase: unknown, withChange: unknown}, 1, blame.Old},
		"an old bug away from the change":     {madeUpPair{onBase: unknown, withChange: unknown, unreached: true}, 0, blame.Old},
		"a new bug away from the change":      {madeUpPair{onBase: noBugs, withChange: unknown, unreached: true}, 0, blame.New},
	} {
		t.Run(name, func(t *testing.T) {
			earlyBaseRuns := 0
			c.budget, c.overtime = 6*time.Second, time.Minute
			c.prepare = func(h *Hunt) {
				searched := 0
				h.opts.Show = func(p Progress, _ []string) {
					if p.Runs > searched {
						searched, earlyBaseRuns = p.Runs, c.baseRuns
					}
				}
			}
			h, o := c.hunt(t, withoutFaults(t))
			if h.state.Runs < 2 || earlyBaseRuns != c.earlyBaseRuns || h.state.Findings[0].Blame.Verdict != c.verdict {
				t.Errorf("the base had %d runs during the search, want %d and the verdict %s:%s", earlyBaseRuns, c.earlyBaseRuns, c.verdict, o.Text)
			}
		})
	}
}

func TestAKnownBugIsProbablyOld(t *testing.T) {
	f := &Finding{Blame: gate.NewBlame(blame.Facts{})}
	if f.probablyOld() {
		t.Error("a violation is probably old without any evidence")
	}
	f.Known = &verdict.KnownBug{}
	if !f.probablyOld() {
		t.Error("a known bug isn't probably old")
	}
}

// The search ends with the first run that both shows the bug and reaches the change, even if an earlier run has shown the bug elsewhere.
func TestWhatIsProbablyNewIsComparedAtOnce(t *testing.T) {
	for _, runsAway := range []int{0, 2} {
		pair := madeUpPair{onBase: noBugs, withChange: inEveryRun("unreliable"), unreached: runsAway > 0, budget: time.Minute, overtime: time.Minute}
		pair.prepare = func(h *Hunt) {
			h.opts.Show = func(p Progress, _ []string) { pair.unreached = p.Runs < runsAway }
		}
		h, o := pair.hunt(t, withoutFaults(t))
		if o.Exit != reports.ExitViolation || h.state.Runs != runsAway+1 || len(h.state.Findings) != 1 {
			t.Errorf("after %d runs away from the change, the search had %d:%s", runsAway, h.state.Runs, o.Text)
		}
	}
}

func TestWithoutOvertimeAnAcceptedBugDoesNotWait(t *testing.T) {
	accepted := inEveryRun("before-start")
	pair := madeUpPair{onBase: accepted, withChange: accepted}
	pair.prepare = func(h *Hunt) {
		h.opts.Show = func(p Progress, _ []string) {
			if p.Runs > 1 && pair.baseRuns == 0 {
				t.Errorf("the base has had no run after %d of the search", p.Runs)
			}
		}
	}
	pair.hunt(t, gateOptions(t, 2))
}
