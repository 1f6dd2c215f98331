package gate

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/checker/symptom"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/harness/campaign/internal/lab"
	"github.com/whitewater-kv/whitewater/harness/campaign/probe"
	"github.com/whitewater-kv/whitewater/internal/bisect"
	"github.com/whitewater-kv/whitewater/internal/change"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// Verdict says what a change has to do with a finding.
type Verdict string

// The verdicts.
const (
	Undecided Verdict = "undecided"
	Old       Verdict = "old"      // the base has it, too
	New       Verdict = "new"      // the base has never shown it
	Likelier  Verdict = "likelier" // the base has shown it, but far less often
	Fixed     Verdict = "fixed"    // only the base has shown it
)

// Blame is what runs on both builds have shown about a finding. The run that found it doesn't count, because it was chosen for showing it.
type Blame struct {
	Verdict  Verdict `json:"verdict"`
	WithIt   Count   `json:"with_change"`
	OnBase   Count   `json:"on_base"`
	Place    *Place  `json:"place,omitempty"` // nil = it hasn't been looked for
	Finished bool    `json:"finished"`        // no further experiment is planned
}

// Count says how many of some runs have shown a finding.
type Count struct {
	Shown int `json:"shown"`
	Runs  int `json:"runs"`
}

// Guilty reports whether the change is to blame. b may be nil.
func (b *Blame) Guilty() bool { return b != nil && (b.Verdict == New || b.Verdict == Likelier) }

// Evidence returns the counts as a part of a sentence.
func (b *Blame) Evidence() string {
	if b.WithIt.Runs+b.OnBase.Runs == 0 {
		return "it wasn't tried on both builds"
	}
	return fmt.Sprintf("%d of %d runs show it with the change, and %d of %d without", b.WithIt.Shown, b.WithIt.Runs, b.OnBase.Shown, b.OnBase.Runs)
}

const (
	// byChanceBelow is how unlikely the counts must be if both builds were alike. It is low, because they are looked at after every seed.
	byChanceBelow = .005
	// muchLikelier is by how much the rates must differ, too.
	muchLikelier = 3
	// seedsInVain is after how many seeds a comparison ends if neither build has shown the finding.
	seedsInVain = 6
)

// Compare tries a finding's scenario on both builds, with one seed after the other, until that is decided, the seeds are used up, or more
// says that there is no time. It updates the blame after each run.
func (g *Gate) Compare(l *lab.Lab, b *Blame, s *scenarios.Scenario, bug *symptom.Symptom, seeds int, more func() bool) {
	*b = Blame{Verdict: Undecided}
	s = g.fair(s)
	base := g.moved(s, g.OnBase, g.LineInBase)
	roughly := g.mayBeRenamed(bug)
	b.OnBase.add(try(l, base, 0, bug, roughly))
	for seed := 1; (seed <= seeds || b.promising() && seed <= 3*seeds) && b.Verdict == Undecided && more(); seed++ {
		b.WithIt.add(try(l, s, seed, bug, false))
		b.OnBase.add(try(l, base, seed, bug, roughly))
		switch {
		case exceeds(b.WithIt, b.OnBase) && b.OnBase.Shown == 0:
			b.Verdict = New
		case exceeds(b.WithIt, b.OnBase):
			b.Verdict = Likelier
		case b.OnBase.Shown > 0 && b.WithIt.Shown <= 2*b.OnBase.Shown-1:
			b.Verdict = Old
		case seed >= seedsInVain && b.WithIt.Shown == 0:
			return
		}
	}
	if b.Verdict == Undecided && b.OnBase.Shown > 0 && b.WithIt.Shown < muchLikelier*b.OnBase.Shown {
		b.Verdict = Old
	}
}

// promising reports whether some more seeds will probably show that a finding is new.
func (b *Blame) promising() bool {
	return b.OnBase.Shown == 0 && b.WithIt.Shown >= 3 && 2*b.OnBase.Runs > b.WithIt.Runs
}

// mayBeRenamed reports whether the base may show a finding in other words. The name of a crash or a leak is so specific that this takes a
// change that has written a part of the name, has moved code, or has upgraded a dependency.
func (g *Gate) mayBeRenamed(bug *symptom.Symptom) bool {
	if bug.Check != "crashes" && bug.Check != "leaks" || g.Checkout == nil || slices.Contains(g.parts(), dependencies) {
		return true
	}
	for _, h := range g.Hunks {
		old := namesIn(h.Old)
		if slices.ContainsFunc(namesIn(h.New), func(name string) bool { return strings.Contains(bug.Key, name) && !slices.Contains(old, name) }) {
			return true
		}
		if slices.ContainsFunc(g.Hunks, func(other *change.Hunk) bool { return other != h && movesCode(other, h) }) {
			return true
		}
	}
	return false
}

var nameOrText = regexp.MustCompile(`(?m)^(?:type|package) (\w+)|^func (?:\([^)]*\) )?(\w+)|"([^"%\\\d]{4,})`)

// namesIn returns the names that some lines declare, and the beginnings of their messages.
func namesIn(lines []string) (names []string) {
	for _, match := range nameOrText.FindAllStringSubmatch(strings.Join(lines, ""), -1) {
		names = append(names, match[1]+match[2]+match[3])
	}
	return names
}

// movesCode reports whether one hunk adds a line that another one removes. Short lines are too common to tell.
func movesCode(from, to *change.Hunk) bool {
	const shortest = 12
	return slices.ContainsFunc(from.Old, func(removed string) bool {
		removed = strings.TrimSpace(removed)
		return len(removed) >= shortest && slices.ContainsFunc(to.New, func(added string) bool { return strings.TrimSpace(added) == removed })
	})
}

// Fixes tries the scenario of a known finding on both builds. It returns nil unless the base shows it far more often.
func (g *Gate) Fixes(l *lab.Lab, s *scenarios.Scenario, bug *symptom.Symptom, more func() bool) *Blame {
	const seeds, baseInVain = 16, 3
	b, base := &Blame{Verdict: Fixed, Finished: true}, new(*s)
	g.OnBase(&base.Target)
	for seed := 0; seed < seeds && more(); seed++ {
		if b.WithIt.add(try(l, s, seed, bug, true)); b.WithIt.Shown > 0 {
			break
		}
		if b.OnBase.add(try(l, base, seed, bug, false)); exceeds(b.OnBase, b.WithIt) {
			return b
		}
		if seed+1 >= baseInVain && b.OnBase.Shown == 0 {
			break
		}
	}
	return nil
}

func (c *Count) add(o bisect.Outcome) {
	if o == bisect.Present {
		c.Shown++
	}
	if o != bisect.Unknown {
		c.Runs++
	}
}

// try runs the nth seed of a scenario. With roughly, any violation of the same check counts, because a crash has other last words once its
// function is renamed.
func try(l *lab.Lab, s *scenarios.Scenario, n int, bug *symptom.Symptom, roughly bool) bisect.Outcome {
	r := l.Try(campaign.Job{Scenario: campaign.Nth(s, n), Fleeting: true})
	if r.Summary == nil {
		return bisect.Unknown
	}
	if roughly && slices.ContainsFunc(r.Summary.Symptoms, func(other symptom.Symptom) bool { return other.Check == bug.Check && other.SetAside == bug.SetAside }) {
		return bisect.Present
	}
	return probe.Bug{Symptom: bug}.In(r.Summary).Outcome
}

// exceeds reports whether one build shows a finding far more often than another one, beyond chance.
func exceeds(more, less Count) bool {
	return more.Shown*less.Runs >= muchLikelier*less.Shown*more.Runs && probe.Rate(more).ChanceOfLead(probe.Rate(less)) <= byChanceBelow
}
