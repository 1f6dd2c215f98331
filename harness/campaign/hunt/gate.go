package hunt

import (
	"fmt"
	"math/bits"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/checker/symptom"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/harness/campaign/gate"
	"github.com/whitewater-kv/whitewater/harness/campaign/internal/lab"
	"github.com/whitewater-kv/whitewater/harness/campaign/study"
)

// This file has what a hunt does with its findings if it judges a change.

const (
	// A finding is compared with up to so many seeds as it was found, and with more once a study has made it likelier.
	firstSeeds, laterSeeds = 16, 48
	// studyOfGuilty limits the study of a finding that has already failed the hunt, so that the answer comes soon.
	studyOfGuilty = time.Minute
	// fixesShare is how much time accepted findings get, as a share of the time of the search.
	fixesShare = .1
	// runsBeforeFixes lets the search for new bugs go first.
	runsBeforeFixes = 20
)

// judge is the experiment that finds out whether the change is to blame for a finding, and if so, which part of it.
func (h *Hunt) judge(l *lab.Lab, f *Finding) {
	g, b := h.opts.Gate, f.Blame
	compare := func(seeds int) { g.Compare(l, b, f.Spelled(h.storeProfile()), new(f.Symptom), seeds, h.inTime(1)) }
	if !b.Guilty() {
		study.Lighten(l, &f.Case, h.studyOptions(f, h.share(1.0/3, 0)))
		compare(firstSeeds)
	}
	if f.elusive = b.Verdict == gate.Undecided; f.elusive {
		study.Follow(l, &f.Case, h.studyOptions(f, h.share(1.0/3, 0)))
		compare(laterSeeds)
	}
	if b.Guilty() {
		g.Locate(l, b, f.Spelled(h.storeProfile()), new(f.Symptom), h.inTime(.75))
		if !f.elusive {
			study.Follow(l, &f.Case, h.studyOptions(f, h.share(1, studyOfGuilty)))
		}
	}
	b.Finished = true
}

// share returns a function that says how much is left of a share of the remaining budget, which is at most longest, unless that is 0. It
// returns nil if there is no limit.
func (h *Hunt) share(part float64, longest time.Duration) func() time.Duration {
	if h.opts.Left == nil {
		return nil
	}
	length := time.Duration(part * float64(h.opts.Left()))
	if longest > 0 {
		length = min(length, longest)
	}
	rest := h.opts.Left() - length
	return func() time.Duration { return max(0, h.opts.Left()-rest) }
}

// inTime returns a function that reports whether a share of the remaining budget isn't over yet.
func (h *Hunt) inTime(part float64) func() bool {
	left := h.share(part, 0)
	return func() bool { return left == nil || left() > 0 }
}

// cleared reports whether the change has been judged, and isn't to blame for the finding.
func (f *Finding) cleared() bool { return f.Blame != nil && f.Blame.Finished && !f.Blame.Guilty() }

// reopen takes another run of a finding that was cleared. That run may show a new bug with the same symptom, or an undecided one more
// reliably, so it is judged, too. The more often that has been in vain, the more runs are passed over.
func (f *Finding) reopen(seen symptom.Symptom, r campaign.Result) {
	if f.cleared() && !f.SetAside && bits.OnesCount(uint(f.Runs)) == 1 {
		f.Case, f.Blame, f.study, f.elusive = study.Case{}, &gate.Blame{Verdict: gate.Undecided}, nil, false
		f.beginWith(seen, r)
	}
}

// blameNews says what a finding's last run has added to its blame.
func blameNews(f *Finding, was gate.Blame) (news []string) {
	b := f.Blame
	if b.Verdict != was.Verdict && b.Verdict != gate.Undecided || b.Verdict == gate.Undecided && b.Finished {
		news = append(news, fmt.Sprintf("finding %d is %s: %s", f.Number, b.Verdict, b.Evidence()))
	}
	if p := b.Place; p != was.Place && p.Unknown == "" && (len(p.Hunks) == 0 || len(p.Hunks) == 1 && !p.Dependencies) {
		news = append(news, fmt.Sprintf("finding %d comes from %s", f.Number, p))
	}
	return news
}

// nextFix returns a job that tries whether the change has fixed an accepted finding, or false if none is due.
func (h *Hunt) nextFix() (campaign.Job, bool) {
	if h.opts.Gate == nil || h.onFixes > fixesShare*h.state.Searching || h.state.Runs < runsBeforeFixes {
		return campaign.Job{}, false
	}
	if h.fixes == nil {
		h.fixes = lab.Start(h.findFixes)
	}
	job, ok := h.fixes.Next()
	if ok {
		h.fixing = job.Scenario
	}
	return job, ok
}

// findFixes goes through the accepted findings of the other hunts in the store, the newest first. Only those have a scenario.
func (h *Hunt) findFixes(l *lab.Lab) {
	var tried []string
	report := h.state.Change
	report.Fixed = nil
	for _, other := range slices.Backward(h.others) {
		for _, f := range other.Findings {
			entry := h.acceptanceOf(&f.Case)
			if _, err := f.Parse(); err != nil || other.Store != h.state.Store || !other.Simulated || entry == nil || slices.Contains(tried, entry.Title) {
				continue
			}
			tried = append(tried, entry.Title)
			s := f.Spelled(h.storeProfile())
			gate.BuildOf(h.space.Base.Target)(&s.Target)
			if b := h.opts.Gate.Fixes(l, s, &f.Symptom, h.inTime(1)); b != nil {
				report.Fixed = append(report.Fixed, gate.Fix{Title: entry.Title, Blame: b})
			}
		}
	}
}

// endJudging leaves undecided what the time hasn't been enough for.
func (h *Hunt) endJudging() {
	if h.fixes != nil {
		h.fixes.Close()
	}
	for _, f := range h.state.Findings {
		if f.Blame != nil && !f.Blame.Guilty() {
			f.Blame.Finished = true
		}
	}
}

// changeNotes returns the rows of the result that are about the change: the findings that aren't its fault, and what has run of it.
func (s *State) changeNotes() (rows [][]string) {
	if s.Change == nil {
		return nil
	}
	for _, f := range s.Findings {
		if f.cleared() && f.Accepted == nil && !f.SetAside {
			rows = append(rows, []string{string(f.Blame.Verdict), fmt.Sprintf("finding %d, %s: %s", f.Number, f.Title, f.Blame.Evidence())})
		}
	}
	return append(s.Change.Rows(), rows...)
}

// blameFacts describes a finding's blame, a label and a sentence each.
func (f *Finding) blameFacts() (rows [][]string) {
	b := f.Blame
	if b == nil {
		return nil
	}
	if rows = append(rows, []string{string(b.Verdict), b.Evidence()}); b.Place == nil {
		return rows
	}
	rows = append(rows, []string{"place", b.Place.String()})
	if len(b.Place.Hunks) == 1 {
		for line := range strings.Lines(b.Place.Hunks[0].Diff) {
			rows = append(rows, []string{"", strings.ReplaceAll(strings.TrimSuffix(line, "\n"), "\t", "  ")})
		}
	}
	return rows
}
