package hunt

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/findings/symptom"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// knownShare is how much time familiar findings get, as a share of the time of the search.
const knownShare = .1

// earlyShare is the same for all findings, while there are kinds of faults that the search hasn't tried.
const earlyShare = .1

// nextForFinding returns a job of the study of a finding, with that finding; nil = there is none now. The most serious finding that can go
// on gets it. Findings get a share of the hunt, and familiar ones a small part of that, until the search is over.
func (h *Hunt) nextForFinding(searchOver bool) (*Finding, campaign.Job) {
	if h.opts.Gate != nil {
		return h.nextToJudge(searchOver)
	}
	if f := h.needsFirstTest(); f != nil {
		if job, ok := h.nextOf(f); ok {
			return f, job
		}
	}
	s := h.state
	for _, familiar := range []bool{false, true} {
		for _, f := range unratedFirst(s.open()) {
			if h.familiar(f) != familiar {
				continue
			}
			inShare := h.studiesInShare() && (!familiar || s.OnKnown <= knownShare*s.Searching)
			if urgent := !familiar && h.urgent(f); !searchOver && !inShare && !urgent {
				continue
			}
			if job, ok := h.nextOf(f); ok {
				return f, job
			}
		}
	}
	return nil, campaign.Job{}
}

// timeForTest is how much of the budget may be left when one finding goes before everything else.
const timeForTest = 5 * time.Minute

// needsFirstTest returns the finding whose study goes before the search and all other findings, or nil. With little time left, that is the
// first new one, until it has a regression test. A later finding doesn't replace it, or the hunt might end with several half-done studies.
func (h *Hunt) needsFirstTest() *Finding {
	if h.opts.Left == nil || h.opts.Left() > timeForTest {
		return nil
	}
	candidates := slices.DeleteFunc(h.state.open(), h.familiar)
	if len(candidates) == 0 {
		return nil
	}
	if !slices.Contains(candidates, h.prioritized) { // there is none yet, or it was merged or accepted
		h.prioritized = candidates[0]
	}
	f := h.prioritized
	if beginsAgain := f.Hurried && f.study == nil; f.Measured && !beginsAgain {
		return nil
	}
	return f
}

// unratedFirst moves the findings to the front whose failure rate nobody has looked at. Without one, their files can't confirm a fix.
// A finding that is urgent keeps its place.
func unratedFirst(findings []*Finding) []*Finding {
	rank := func(f *Finding) int {
		if unrated := f.Seeds < 2 && !f.Shrunk; unrated || f.urgent {
			return 0
		}
		return 1
	}
	slices.SortStableFunc(findings, func(a, b *Finding) int { return cmp.Compare(rank(a), rank(b)) })
	return findings
}

// studiesInShare reports whether findings may have another run. They get as much time as the search. Side by side, they get one run for
// every two of the search instead, because times are only known when runs have ended. Until every kind of fault has had its turn,
// they get much less.
func (h *Hunt) studiesInShare() bool {
	share := 1.0
	if len(h.search.UntriedFaults()) > 0 {
		share = earlyShare
	}
	if !h.opts.SideBySide {
		return h.state.Shrinking <= share*h.state.Searching
	}
	if h.underWay == 0 { // the machine carries only one cluster
		return h.state.Shrinking <= share/2*h.state.Searching
	}
	studying := len(h.running)
	return float64(studying) < share/2*float64(h.underWay-studying)
}

// urgent reports whether a new finding is studied before anything else, until it has a cause. That is so if it does more harm than every
// earlier one that was, or that has a cause. A short hunt then ends with one explanation, and not with many findings that are half shrunk.
// No finding is urgent in the first third of the budget, in which the search may still find a worse one. A data race never is, because its
// report is its cause.
func (h *Hunt) urgent(f *Finding) bool {
	if h.opts.Left == nil || h.opts.Left() > h.budget*2/3 || !h.opts.Simulated || f.Harm() == symptom.Latent || f.Cause != nil && f.study != nil {
		return false
	}
	f.urgent = f.urgent || !slices.ContainsFunc(h.state.open(), func(other *Finding) bool {
		return other != f && (other.urgent || other.Cause != nil && !other.Hurried) && !h.familiar(other) && other.Harm() >= f.Harm()
	})
	return f.urgent
}

// studyTimeout returns the timeout for a run of a finding's study; 0 = it has none. A bug that causes a livelock does so in many of those
// runs, so until there is a regression test, they get less time than a run of the search. Later experiments slow the members down on purpose.
func (h *Hunt) studyTimeout(f *Finding, s *scenarios.Scenario) time.Duration {
	const impatience = 3
	timeout := h.timeoutOf(s)
	if timeout == 0 {
		return 0
	}
	timeout = max(timeout, overrunFactor*f.took)
	if f.Measured {
		return timeout
	}
	return timeout / impatience
}

// familiar reports whether a finding is a known bug, resembles one, or is one that another hunt has explained in the same release of the store.
func (h *Hunt) familiar(f *Finding) bool {
	explains := func(old *Finding) bool { return old.Cause != nil && !old.Hurried && old.ShownBy(&f.Symptom) }
	if h.opts.Gate != nil {
		return f.Blame.Tolerated()
	}
	return f.Known != nil || f.Resembles != nil || slices.ContainsFunc(h.others, func(other *State) bool {
		return other.sameStore(h.state) && other.Version == h.state.Version && slices.ContainsFunc(other.Findings, explains)
	})
}

// open returns the findings that need attention, the most serious first.
func (s *State) open() []*Finding {
	open := slices.DeleteFunc(slices.Clone(s.Findings), (*Finding).dismissed)
	slices.SortStableFunc(open, bySeriousness)
	return open
}

// bySeriousness puts new findings before known bugs and their lookalikes, and then orders them by their harm. Among equals, those that are shrunk come first,
// and then those with more ordinary conditions.
func bySeriousness(a, b *Finding) int {
	news := func(f *Finding) int {
		return slices.Index([]bool{f.Blame != nil && !f.Blame.Guilty(), f.Known != nil, f.Resembles != nil, true}, true)
	}
	unshrunk := func(f *Finding) int { return slices.Index([]bool{f.Shrunk, true}, true) }
	return cmp.Or(
		cmp.Compare(news(b), news(a)), cmp.Compare(b.Harm(), a.Harm()), cmp.Compare(unshrunk(a), unshrunk(b)), slices.Compare(a.Rarity(), b.Rarity()),
	)
}

const (
	// timeForBuild is how much of the budget must be left for a scenario whose programs have to be compiled first. That takes minutes, in
	// which no other run can start.
	timeForBuild = 10 * time.Minute
	// mostPassedOver is after how many such scenarios in a row one is run anyway. The user has probably asked for no others.
	mostPassedOver = 50
)

// nextAffordable returns the next job of the search that the budget allows.
func (h *Hunt) nextAffordable() (campaign.Job, bool) {
	for passed := 0; ; passed++ {
		job, ok := h.nextScenario()
		if !ok || h.opts.Left == nil || h.opts.Unbuilt == nil || h.opts.Left()-h.opts.Overtime > timeForBuild || passed == mostPassedOver {
			return job, ok
		}
		programs := h.opts.Unbuilt(job.Scenario)
		if len(programs) == 0 {
			return job, true
		}
		h.begun--
		h.passedOver, h.unbuilt = h.passedOver+1, union(h.unbuilt, programs)
		h.search.Forget(job.Scenario)
	}
}

// budgetNotes says what the budget was too short for.
func (h *Hunt) budgetNotes() [][]string {
	if h.passedOver == 0 {
		return nil
	}
	return [][]string{{"left out", fmt.Sprintf("%s, because there was no time to compile %s; a hunt only compiles while more than %.0f minutes are left",
		verdict.Count(h.passedOver, "scenario"), strings.Join(h.unbuilt, " and "), timeForBuild.Minutes())}}
}

// OvertimeAfter returns how long the comparisons of a hunt that judges a change may go on after its budget; 0 = it has none.
func OvertimeAfter(budget time.Duration) time.Duration {
	const shortest = 5 * time.Minute
	if budget == 0 {
		return 0
	}
	return max(budget, shortest)
}
