package explain

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/internal/reporting/cause"
	"github.com/whitewater-kv/whitewater/internal/search/internal/experiment"
	"github.com/whitewater-kv/whitewater/internal/search/internal/reduce"
	"github.com/whitewater-kv/whitewater/internal/search/probe"
)

// timing is what experiments have shown about the timing that a violation needs.
type timing struct {
	origin *run       // the run that the claims are about
	rate   probe.Rate // of other seeds of its scenario; the zero value if it wasn't measured
	kept   bool       // that scenario asks for the disturbances that were found
	plain  *arm       // its runs without any disturbance, if every one of them has the violation
	curve  *curve
	claims []cause.Claim
	key    string // see Explained.Key
}

// The numbers of seeds.
const (
	fewSeeds  = 6  // for a first look
	someSeeds = 12 // for a claim
	manySeeds = 24 // for a claim about a violation that stays rare
)

// studyTiming finds out which disturbances a violation needs, and from when on it can hardly be avoided. If it is known which step a
// crash must interrupt, only a disturbance that is really needed adds to that. Others just move the crash into that step.
func (l *inquiry) studyTiming(origin *run, crashLocated bool) timing {
	l.since = l.Spent
	l.allow(.25)
	if l.Reproducer != nil {
		reliable := l.fill(l.seedsOf(*l.Reproducer, calm), fewSeeds)
		if reliable.Shown >= fewSeeds/2 {
			return l.withoutTiming(origin, reliable)
		}
	}
	base := l.fill(l.seedsOf(origin.scenario, calm), fewSeeds)
	if base.Shown >= fewSeeds/2 {
		return l.withoutTiming(origin, base)
	}
	if crashLocated && (base.Shown > 0 || l.fill(base, someSeeds).Shown > 0) {
		claim := cause.Claim{
			Kind: cause.NoTiming, Says: "The violation also occurs without any goroutine pause, message delay, or slow fsync.",
			Trials: []cause.Trial{trial(base.Rate, "seeds without any disturbance")},
		}
		return timing{origin: origin, rate: base.Rate, curve: newCurve(origin), claims: []cause.Claim{claim}}
	}
	l.allow(.45)
	t := timing{origin: origin, curve: l.when(origin, base.Rate)}
	l.allow(.55)
	suspects := l.screen(origin, suspectsOf(origin, t.curve))
	l.allow(.7)
	needed, with := l.likeliest(origin, suspects, base)
	l.allow(.85)
	if needed != nil && l.confirm(with, base) {
		return l.located(needed, with, base)
	}
	t.claims = t.curve.claims(origin, []cause.Claim{l.notLocated(suspects, base)})
	return t
}

// withoutTiming describes a violation that is common without any disturbance. Its curve shows whether that is so from the start.
func (l *inquiry) withoutTiming(origin *run, base *arm) timing {
	t := timing{origin: origin, rate: base.Rate, curve: newCurve(origin)}
	for i := range 4 {
		t.curve.confirmWith(l, origin, t.curve.moment(i*(len(t.curve.weights)-1)/3), 1)
	}
	says := "The violation needs no goroutine pause, message delay, or slow fsync."
	if base.Shown == base.Runs {
		t.plain = base
	}
	if t.plain != nil && base.Runs >= fewSeeds && len(origin.faults) == 0 && reduce.CaseOf(&origin.scenario).Form().Literal {
		says = "Timing plays no part: the violation follows from the requests alone."
	}
	if len(origin.faults) > 0 { // a fault may pause a member, or hold back messages
		says = "Apart from its faults, the violation needs no goroutine pause, message delay, or slow fsync."
	}
	t.claims = []cause.Claim{{Kind: cause.NoTiming, Says: says, Trials: []cause.Trial{trial(base.Rate, "seeds without any disturbance")}}}
	return t
}

// screen repeats the run up to each suspect, and goes on with that suspect alone. Everything else that the violation needs is then already
// in place, so this shows it far more often than other seeds would. It returns the suspects in the order of their results.
func (l *inquiry) screen(origin *run, suspects []suspect) []suspect {
	for i := range suspects {
		suspects[i].hits = l.fill(l.branchesOf(origin, suspects[i].from, only(suspects[i])), 2).Shown
	}
	slices.SortStableFunc(suspects, func(a, b suspect) int { return cmp.Compare(b.hits, a.hits) })
	return suspects
}

// likeliest returns the one or two suspects with which other seeds show the violation most often, and a new arm for them. It returns nil if
// none seems to beat the base.
func (l *inquiry) likeliest(origin *run, suspects []suspect, base *arm) (best []suspect, _ *arm) {
	bestShare := experiment.Share(base.Rate)
	try := func(some ...suspect) (enough bool) {
		a := l.fill(l.seedsOf(origin.scenario, only(some...)), fewSeeds/2)
		if a.Shown > 0 || some[0].hits > 0 {
			l.fill(a, fewSeeds)
		}
		if a.Runs >= fewSeeds/2 && experiment.Share(a.Rate) > bestShare {
			best, bestShare = some, experiment.Share(a.Rate)
		}
		return bestShare >= .8
	}
	const mostSingles, mostPairs = 5, 3
	singles := suspects[:min(len(suspects), mostSingles)]
	switch {
	case slices.ContainsFunc(singles, func(s suspect) bool { return try(s) }):
	case best != nil:
		try(best[0].lengthened())
	case slices.ContainsFunc(singles, func(s suspect) bool { return try(s.lengthened()) }) || best != nil:
	default:
		_ = slices.ContainsFunc(suspects[1:min(len(suspects), 1+mostPairs)], func(s suspect) bool { return try(suspects[0], s) })
	}
	// The best of many tries looks better than it is, so the claim gets seeds of its own.
	return best, l.seedsOf(origin.scenario, only(best...))
}

// confirm reports whether the violation is likelier in one arm than in another. If that is close, both get more seeds.
func (l *inquiry) confirm(with, without *arm) bool {
	return l.Compare(&with.Sample, &without.Sample, fewSeeds, someSeeds, manySeeds)
}

// located makes the claims about disturbances that a violation needs. They are about a new run, which has those disturbances and no others.
func (l *inquiry) located(needed []suspect, with, without *arm) timing {
	l.allow(.9)
	with, without = l.smaller(with, without)
	l.allow(1)
	t := timing{origin: with.shown, rate: with.Rate, kept: true, curve: l.when(with.shown, without.Rate)}
	var keys []string
	common := without.Shown*fewSeeds >= without.Runs
	other, others := l.alsoProvokedBy(needed, with, without)
	for i, s := range needed {
		claim := cause.Claim{
			Kind: s.kind, Says: fmt.Sprintf("The violation is much likelier if %s.", s), Stacks: s.inRun(t.origin, t.curve),
			Trials: []cause.Trial{trial(with.Rate, "seeds with "+s.noun()), trial(without.Rate, "without")},
		}
		if len(needed) > 1 {
			alone := l.fill(l.seedsOf(with.Scenario, only(needed[1-i])), fewSeeds)
			claim.Says = fmt.Sprintf("This is one of two disturbances that together make the violation much likelier: %s.", s)
			claim.Trials = []cause.Trial{trial(with.Rate, "seeds with both"), trial(alone.Rate, "with only the other"), trial(without.Rate, "with neither")}
		}
		switch {
		case common:
			claim.Says += " The violation often occurs anyway, so this timing triggers the bug, but may not be its root cause."
		case others != nil:
			claim.Says += fmt.Sprintf(" The violation also occurs with %s instead, so this timing triggers the bug, but may not be its root cause.", other.noun())
			claim.Trials = append(claim.Trials, trial(others.Rate, "with "+other.noun()))
		}
		if t.claims = append(t.claims, claim); s.kind == cause.Pause && !common && others == nil { // many bugs need late messages or slow syncs
			place := s.place()
			keys = append(keys, strings.TrimSuffix(fmt.Sprintf("pause in %s:%d from %s", place.Function, place.Line, place.Caller), " from "))
		}
	}
	slices.Sort(keys)
	t.key, t.claims = strings.Join(keys, " and "), t.curve.claims(t.origin, t.claims)
	return t
}

// alsoProvokedBy returns a disturbance that can take the place of a single pause, with its runs, or no runs if there is none. Then the violation
// only needs a member to be slow, and not to be overtaken at that line.
func (l *inquiry) alsoProvokedBy(needed []suspect, with, without *arm) (suspect, *arm) {
	if len(needed) > 1 || needed[0].kind != cause.Pause {
		return suspect{}, nil
	}
	l.extend(.15)
	for _, kind := range []cause.Kind{cause.SlowSync, cause.Late} {
		other := suspect{kind: kind, length: needed[0].length}
		if a := l.fill(l.seedsOf(with.Scenario, only(other)), fewSeeds); a.Shown >= 2 && experiment.Share(a.Rate) >= experiment.Share(with.Rate)/2 && experiment.Share(a.Rate) > experiment.Share(without.Rate) {
			return other, a
		}
	}
	return suspect{}, nil
}

// notLocated is the claim about a violation that no disturbance has made likelier with other seeds.
func (l *inquiry) notLocated(suspects []suspect, base *arm) cause.Claim {
	if l.hurried {
		return cause.Claim{Kind: cause.NotLocated, Says: "The time budget ran out before experiments found which pause or delay triggers the violation."}
	}
	if base.Runs == 0 {
		return cause.Claim{Kind: cause.NotLocated, Says: "No run with another seed reached a verdict, so it isn't known whether the violation needs a disturbance."}
	}
	return cause.Claim{
		Kind: cause.NotLocated, Trials: []cause.Trial{trial(base.Rate, "seeds without any disturbance")},
		Says: fmt.Sprintf("No disturbance was found that makes the violation likelier with other seeds; the suspects were %s, message delays, and slow fsyncs.",
			verdict.Count(len(suspects)-2, "place")),
	}
}
