package bisection

import (
	"fmt"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/internal/search/bisect"
	"github.com/whitewater-kv/whitewater/internal/search/blame"
	"github.com/whitewater-kv/whitewater/internal/stores/releases"
	"github.com/whitewater-kv/whitewater/reports"
)

// describe writes the result in words.
func (b *Bisection) describe(answer bisect.Answer) {
	b.Result = &result{ExitCode: reports.ExitUnknown}
	counts := func(release string) string {
		var shown blame.Count
		for _, r := range b.Runs {
			if r.Release == release && r.Outcome != outcomeWords[bisect.Unknown] {
				shown.Add(r.Outcome == outcomeWords[bisect.Present])
			}
		}
		return fmt.Sprintf("in %v conclusive runs", shown)
	}
	what := b.Symptom.noun()
	switch answer.State {
	case bisect.Found:
		b.found(answer)
	case bisect.GoodHasBug:
		b.Result.Text = fmt.Sprintf("%s, which should be good, has %s too: %s", b.Good, what, counts(b.Good))
	case bisect.BadLacksBug:
		b.Result.Text = fmt.Sprintf("%s, which should be bad, doesn't clearly reproduce %s: %s", b.Bad, what, counts(b.Bad))
	case bisect.OutOfAttempts:
		b.Result.Text = fmt.Sprintf("the result is inconclusive after --max-runs %d; the change is probably between %s and %s (probability of error %s)",
			b.search.MaxRuns, b.previous(answer.Release), answer.Release, odds(answer.Error))
	default:
		b.Result.Text = "the search is not finished; the same command continues it"
	}
}

// previous is the release before the first one with the bug, seen from the good one.
func (b *Bisection) previous(release string) string {
	return b.search.Releases[slices.Index(b.search.Releases, release)-1]
}

// found names the release that changed: the first with the bug, or the first without it if the good release is the newer one.
func (b *Bisection) found(answer bisect.Answer) {
	with, without := answer.Release, b.previous(answer.Release)
	changed, before, how := with, without, "with"
	if releases.Compare(releases.Version(without), releases.Version(with)) > 0 {
		changed, before, how = without, with, "without"
	}
	b.Result = &result{Release: changed, Before: before, Error: answer.Error, ExitCode: reports.ExitPass}
	b.Result.Text = fmt.Sprintf("%s is the first release %s %s; probability of error %s", changed, how, b.Symptom.noun(), odds(answer.Error))
	for _, s := range b.Skipped {
		v := releases.Version(s.Release)
		if releases.Compare(releases.Version(before), v) < 0 && releases.Compare(v, releases.Version(changed)) < 0 {
			b.Result.Untested = append(b.Result.Untested, s.Release)
		}
	}
}

// odds writes a probability: 2.1 %.
func odds(p float64) string { return fmt.Sprintf("%.1f %%", 100*p) }

// text is the run's line in the terminal.
func (r run) text() string {
	mark := map[string]string{"good": "✓", "bad": "✗", "unknown": "?"}[r.Outcome]
	took := time.Duration(r.Seconds * float64(time.Second)).Round(time.Second)
	return fmt.Sprintf("%-8s %s %-7s  seed %d  %4s  %s", r.Release, mark, r.Outcome, r.Seed, took, verdict.ClipLine(r.Reason, 160))
}

// text is the result, which follows the lines of the runs.
func (b *Bisection) text() string {
	text := "\n" + b.Result.Text + "\n"
	if b.Bug != nil {
		text += "bug      " + b.Bug.Title + "\n"
	}
	for _, s := range b.Skipped {
		text += fmt.Sprintf("skipped  %s: %s\n", s.Release, s.Reason)
	}
	if len(b.Result.Untested) > 0 {
		text += fmt.Sprintf("note     the change may also be in a skipped release between %s and %s\n", b.Result.Before, b.Result.Release)
	}
	return text + "search   " + b.file + "\n"
}
