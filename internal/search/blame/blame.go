// Package blame decides whether a change is to blame for a bad outcome, given how often two builds have shown it.
//
// [Facts.Judge] is the only place where that is decided, for hunts and for benchmarks. Nothing passes for lack of
// evidence: the zero value of Facts is a violation that keeps a change from passing.
package blame

// Kind is a kind of bad outcome. It says how much evidence a pass needs.
type Kind string

// The kinds. The first two only pass if the base shows them. Correct changes have the others all the time, so those
// also pass if they are rare.
const (
	Violation Kind = ""
	NoStart   Kind = "no-start" // a cluster didn't start
	Accepted  Kind = "accepted" // a violation that the user knows of
	Doubt     Kind = "doubt"    // a run had no verdict, or only passed because of a guess
	Excuse    Kind = "excuse"   // a rule was broken for a proven reason
)

// Verdict says what a change has to do with an outcome.
type Verdict string

// The verdicts.
const (
	Undecided Verdict = "undecided"
	Old       Verdict = "old"      // the base has it, too
	New       Verdict = "new"      // the base has never shown it
	Likelier  Verdict = "likelier" // the base has shown it, but far less often
	Fixed     Verdict = "fixed"    // only the base has shown it
)

// Guilty reports whether the change is to blame.
func (v Verdict) Guilty() bool { return v == New || v == Likelier }

// Facts are all that is known about one outcome.
type Facts struct {
	Kind Kind `json:"kind,omitempty"`
	// WithIt and OnBase count runs of one scenario. A run that was chosen for showing the outcome isn't among them.
	WithIt Count `json:"with_change"`
	OnBase Count `json:"on_base"`
	// Lacks names the settings and operations that were removed from that scenario for both builds, because the base lacks them. Whole
	// counts the runs of the change with them. It is only ever compared with WithIt, which has the same build.
	Lacks string `json:"base_lacks,omitempty"`
	Whole Count  `json:"with_what_base_lacks,omitzero"`
	// Refused counts the runs that the base couldn't carry out, and Unjudged those that say nothing for another reason.
	Refused  int `json:"refused_by_base,omitempty"`
	Unjudged int `json:"unjudged_on_base,omitempty"`
	// Search counts the runs of the search in the change, and Usual those of earlier searches in the base.
	Search Count `json:"in_search,omitzero"`
	Usual  Count `json:"in_searches_of_base,omitzero"`
	// Known says that the base has shown the outcome in some other run.
	Known bool `json:"known_on_base,omitempty"`
	// MissedChange says that the run which found the outcome executed no changed line. That only affects the order of further runs.
	MissedChange bool `json:"run_missed_change,omitempty"`
	// Earlier is how many comparisons of violations came before this one. Each was a chance of blaming the change wrongly.
	Earlier int `json:"earlier_comparisons,omitempty"`
}

// Side is one of the two builds.
type Side int

// The sides.
const (
	Neither Side = iota
	Base
	Change
)

// Judgment is what follows from some facts.
type Judgment struct {
	Verdict Verdict
	// Passes says that the change may pass. If it may not, and isn't guilty either, the result is unknown.
	Passes bool
	// Next is the build whose next run would say most; Neither = further runs aren't worth their time.
	Next Side
}

const (
	// A lead of the change counts if equal builds would have it with at most this chance. The counts are looked at after
	// every run, and a hunt compares dozens of lesser outcomes, so the limits are far below the 1 % of wrong blame
	// that a whole hunt may have. The tests of package hunt measure that. Six runs of six against none just count.
	chanceOfViolation, chanceOfOthers = .0011, .0002
	// suspiciousBelow is the chance below which a lead keeps an outcome from being old.
	suspiciousBelow = .02
	// repeatable is how many further runs must show a violation whose scenario the base can't run.
	repeatable = 2
	// fewExcuses is how many runs may use an excuse before it is compared.
	fewExcuses = 2
	// These limit the runs of a comparison: on both builds together, and on a base that gives no answer.
	mostRuns, mostRunsIfOld, mostRefused, mostUnjudged = 400, 80, 3, 12
)

// Judge says what the facts show, and which run would add most to them. It may be asked after every run.
func (f Facts) Judge() Judgment {
	limit := chanceOfOthers
	if f.Kind == Violation || f.Kind == NoStart {
		limit = chanceOfViolation / float64(1+f.Earlier)
	}
	onBase := f.Known || f.OnBase.Shown+f.Usual.Shown > 0
	switch leads := f.WithIt.Exceeds(f.OnBase, limit); {
	case leads && onBase:
		return Judgment{Verdict: Likelier}
	case leads, !onBase && f.Whole.Exceeds(f.WithIt, limit), f.baseCannot() && !onBase && !f.lesser() && f.WithIt.Shown >= repeatable:
		return Judgment{Verdict: New}
	case f.WithIt.Exceeds(f.OnBase, suspiciousBelow), f.baseCannot() && f.WithIt.Shown >= repeatable && f.Kind != Excuse:
		return Judgment{Verdict: Undecided, Next: f.next(mostRuns)}
	case !onBase && f.Whole.Exceeds(f.WithIt, suspiciousBelow):
		return Judgment{Verdict: Undecided, Next: f.next(mostRuns)}
	case onBase && (f.alike() || f.rare()):
		return Judgment{Verdict: Old, Passes: true}
	case onBase:
		return Judgment{Verdict: Old, Passes: true, Next: f.next(mostRunsIfOld)}
	case f.Tolerated() && f.rare(), f.Kind == Excuse && (f.Search.Shown <= fewExcuses || f.baseCannot()):
		return Judgment{Verdict: Undecided, Passes: true}
	}
	return Judgment{Verdict: Undecided, Next: f.next(mostRuns)}
}

// Reproduced returns the runs of the change in the scenario that has shown the outcome more often: with what the base lacks, or without.
func (f Facts) Reproduced() Count {
	if f.Whole.Shown > f.WithIt.Shown {
		return f.Whole
	}
	return f.WithIt
}

// baseCannot reports whether the base can't run the scenario at all.
func (f Facts) baseCannot() bool { return f.Refused >= mostRefused && f.OnBase.Runs+f.Unjudged == 0 }

// Tolerated reports whether the outcome is known to happen without the change, so that only its rate is in question.
func (f Facts) Tolerated() bool {
	return f.Kind != Violation && f.Kind != NoStart || f.Known || f.OnBase.Shown+f.Usual.Shown > 0
}

// MayLead reports whether a few more runs could show that the change has made the outcome much likelier. If its next run showed the
// outcome, the change would have it in a third of its runs, and twice as often as the base. One hit on the base can be luck.
func (f Facts) MayLead() bool {
	f.WithIt.Add(true)
	common := 3*f.WithIt.Shown >= f.WithIt.Runs
	return common && (f.OnBase.Shown <= 1 || f.WithIt.atLeast(2, f.OnBase))
}

func (f Facts) lesser() bool { return f.Kind == Doubt || f.Kind == Excuse }

// alike reports whether the base shows the outcome so often that the change can hardly have made it much likelier.
func (f Facts) alike() bool {
	const fewestRuns, notableBelow = 6, .2
	enough := 3 // one hit can be luck
	switch {
	case f.lesser():
		enough = 1
	case f.Kind == Accepted: // if it has become common, the search has met it often
		enough = min(max(1, f.Search.Shown), enough)
	}
	unusual := f.Search.atLeast(2, f.Usual) && f.Search.ChanceOfLead(f.Usual) <= notableBelow
	return f.Usual.Shown > 0 && !unusual ||
		f.OnBase.Shown >= enough && 2*f.OnBase.Shown >= f.OnBase.Runs ||
		f.OnBase.Shown > enough && f.WithIt.Runs >= fewestRuns && !f.WithIt.atLeast(2, f.OnBase)
}

// rare reports whether the change has shown the outcome too seldom to have made it common. The more often the search has
// met it, the more runs that takes.
func (f Facts) rare() bool {
	patience := min(4+2*f.Search.Shown, 24)
	if f.lesser() {
		patience = min(2+f.Search.Shown, 8)
	}
	return f.WithIt.Runs >= patience+8*f.Reproduced().Shown
}

// next chooses the build for another run, unless there have been most.
func (f Facts) next(most int) Side {
	change, base, inVain := f.WithIt, f.OnBase, f.Refused+f.Unjudged
	switch {
	case change.Runs+base.Runs+inVain >= most, base.Runs == 0 && inVain >= mostUnjudged:
		return Neither
	case f.baseCannot() && change.Shown >= repeatable:
		return Neither
	case f.baseCannot():
		return Change
	case base.Shown == base.Runs && (inVain == 0 || base.Runs > 0):
		return Base
	case f.Tolerated() && change.Shown == 0:
		return Change
	}
	due, misses := change.Runs, change.Runs-change.Shown
	switch {
	case f.Tolerated():
	case f.MissedChange: // a rare outcome is then almost surely old, so the base gets nearly all runs
		due += 8 * misses
	default: // one hit on the base would clear the change, and a rare lead is proven soonest at about 2 to 1
		due += misses
	}
	if base.Runs+inVain <= due {
		return Base
	}
	return Change
}
