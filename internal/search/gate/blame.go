package gate

import (
	"maps"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/findings/symptom"
	"github.com/whitewater-kv/whitewater/internal/search/bisect"
	"github.com/whitewater-kv/whitewater/internal/search/blame"
	"github.com/whitewater-kv/whitewater/internal/search/internal/experiment"
	"github.com/whitewater-kv/whitewater/internal/search/internal/lab"
	"github.com/whitewater-kv/whitewater/internal/search/probe"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// Blame is what runs on both builds have shown about a bad outcome.
type Blame struct {
	Verdict blame.Verdict `json:"verdict"`
	blame.Facts
	Place    *Place `json:"place,omitempty"`  // nil = it hasn't been looked for
	Builds   Builds `json:"builds,omitempty"` // for an outcome of an upgrade
	Finished bool   `json:"finished"`         // no further experiment is planned
}

// NewBlame returns that of an outcome whose comparison is still to come.
func NewBlame(known blame.Facts) *Blame { return &Blame{Verdict: known.Judge().Verdict, Facts: known} }

// Guilty reports whether the change is to blame. b may be nil.
func (b *Blame) Guilty() bool { return b != nil && b.Verdict.Guilty() }

// Passes reports whether the outcome is accounted for, and lets the change pass. b may be nil.
func (b *Blame) Passes() bool { return b != nil && !b.Guilty() && b.Judge().Passes }

// Question says whether a run on one of the builds shows an outcome.
type Question func(campaign.Result, blame.Side) bisect.Outcome

// freshSeeds is how far the seeds of a comparison are from that of its scenario. Shrinking has chosen the scenario because
// the next few show the outcome with the change.
const freshSeeds = 1000

// Compare tries a scenario on both builds, with one seed after the other, until further runs aren't worth their time, or
// more says so. It adds each run to the blame, and can be called again to go on.
//
// Both builds run without what the base lacks. The outcome may need just that, so the change also runs the whole scenario.
func (g *Gate) Compare(l *lab.Lab, b *Blame, s *scenarios.Scenario, shows Question, more func() bool) {
	whole := g.fair(s)
	s, b.Lacks = g.common(whole)
	base, first := g.moved(s, g.OnBase, g.LineInBase), freshSeeds*(1+b.Earlier)
	for {
		judgment := b.Judge()
		if b.Verdict = judgment.Verdict; judgment.Next == blame.Neither || !more() {
			return
		}
		if judgment.Next == blame.Change {
			seed := first + 1 + b.WithIt.Runs
			b.WithIt.Add(shows(try(l, s, seed), blame.Change) == bisect.Present)
			if b.Lacks != "" && b.OnBase.Shown == 0 {
				b.Whole.Add(shows(try(l, whole, seed), blame.Change) == bisect.Present)
			}
			continue
		}
		seed := b.OnBase.Runs + b.Refused + b.Unjudged
		if seed > 0 { // the scenario's own seed comes first, because it often repeats the very run on the base
			seed += first
		}
		r := try(l, base, seed)
		switch answer := shows(r, blame.Base); {
		case answer != bisect.Unknown:
			b.OnBase.Add(answer == bisect.Present)
		case base.Target.UpgradeFrom != "": // an upgrade is only blamed if it passes with the base on both sides
			b.Unjudged++
		case g.NotAimed != "" && EndedBySimulator(r): // the base may well be able to run the scenario, though not under the tracer
			b.Unjudged++
		case r.Exit() == reports.ExitUsage || neverStarted(r):
			b.Refused++
		default:
			b.Unjudged++
		}
	}
}

// common returns a scenario that both builds can run, and the names of the settings and operations that it has lost.
func (g *Gate) common(s *scenarios.Scenario) (both *scenarios.Scenario, removed string) {
	if g.Fit == nil {
		return s, ""
	}
	both = new(*s)
	g.Fit(both)
	kept := partsOf(both)
	lost := slices.DeleteFunc(partsOf(s), func(part string) bool { return slices.Contains(kept, part) })
	return both, strings.Join(lost, ", ")
}

// partsOf names the settings, the workloads, and the operations of a scenario.
func partsOf(s *scenarios.Scenario) (parts []string) {
	for _, name := range slices.Sorted(maps.Keys(s.Target.Args)) {
		parts = append(parts, name+"="+s.Target.Args[name])
	}
	return slices.Concat(parts, s.Load.Workloads, slices.Sorted(maps.Keys(s.Load.Mix)))
}

// About returns the question whether a run has a violation of the same kind as a bug, even as the consequence of another.
func (g *Gate) About(bug symptom.Symptom) Question {
	mayBeRenamed := g.mayBeRenamed(&bug)
	return func(r campaign.Result, side blame.Side) bisect.Outcome {
		if r.Summary == nil {
			return bisect.Unknown
		}
		for _, seen := range r.Summary.Symptoms {
			renamed := mayBeRenamed && side == blame.Base && seen.Check == bug.Check && seen.Harm() == bug.Harm()
			if seen.Includes(bug.Identity) || renamed && seen.Known == nil {
				return bisect.Present
			}
		}
		return probe.Bug{Symptom: &bug, Checks: []string{bug.Check}}.In(r.Summary).Outcome
	}
}

// BaseShows reports whether the base shows an outcome with the scenario of an earlier hunt, which did so at some rate.
func (g *Gate) BaseShows(l *lab.Lab, s scenarios.Scenario, shows Question, rate blame.Count, more func() bool) bool {
	g.OnBase(&s.Target)
	return showsIn(l, &s, shows, rate, more)
}

// Fixes tries the scenario of a known finding on both builds. It returns nil unless the base shows it far more often.
func (g *Gate) Fixes(l *lab.Lab, s *scenarios.Scenario, shows Question, more func() bool) *Blame {
	const seeds, baseInVain, byChanceBelow = 16, 3, .005
	b, base := &Blame{Verdict: blame.Fixed, Finished: true}, new(*s)
	g.OnBase(&base.Target)
	for seed := 0; seed < seeds && more() && (seed < baseInVain || b.OnBase.Shown > 0); seed++ {
		// The sides are swapped, because here it is the change that may have the finding under another name.
		switch shows(try(l, s, seed), blame.Base) {
		case bisect.Present:
			return nil
		case bisect.Absent:
			b.WithIt.Add(false)
		}
		b.OnBase.Add(shows(try(l, base, seed), blame.Change) == bisect.Present)
		if b.OnBase.Exceeds(b.WithIt, byChanceBelow) {
			return b
		}
	}
	return nil
}

// try runs the nth seed of a scenario. If the scenario branches at its start, only the branch gets that seed.
func try(l *lab.Lab, s *scenarios.Scenario, n int) campaign.Result {
	nth := campaign.Nth(s, n)
	if s.Timing.Branch.At == experiment.EarliestBranch {
		nth.Seed = s.Seed
		nth.Timing.Branch.Seed += uint64(n)
	}
	return l.Try(campaign.Job{Scenario: nth, Fleeting: true})
}
