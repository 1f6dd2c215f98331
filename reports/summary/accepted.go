package summary

import (
	"slices"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/symptom"
	"github.com/whitewater-kv/whitewater/internal/text/distinct"
)

// Acceptance returns the title under which the user has accepted a symptom of a run; "" if they haven't.
type Acceptance func(*history.Meta, *symptom.Symptom) (title string)

// apply returns the results without the violations that the user has accepted, and the titles of those. As in a hunt, a symptom is accepted
// with its consequences, except for wrong data behind a crash or an outage, which may be another bug.
func (accepts Acceptance) apply(h *history.History, results []checker.Result) (rest []checker.Result, titles []string) {
	if accepts == nil {
		return results, nil
	}
	var accepted []symptom.Sighting
	for _, y := range symptom.Of(h, results) {
		title := accepts(&h.Meta, &y)
		if title == "" {
			continue
		}
		seen := y.Sightings
		if y.Behind != nil && y.Known == nil && accepts(&h.Meta, y.Behind) == "" {
			seen = slices.DeleteFunc(slices.Clone(seen), func(s symptom.Sighting) bool { return sighted(y.Behind.Sightings, s.Check, s.Name) })
		}
		if y.Known != nil {
			title += " (" + y.Known.Bug + ")"
		}
		accepted, titles = append(accepted, seen...), distinct.Append(titles, title)
	}
	for _, r := range results {
		rest = append(rest, withoutAccepted(r, accepted))
	}
	return rest, titles
}

// withoutAccepted returns a check's result with its accepted violations moved to the details.
func withoutAccepted(r checker.Result, accepted []symptom.Sighting) checker.Result {
	var kept []verdict.Counterexample
	var moved []string
	for _, c := range r.Counterexample {
		if sighted(accepted, r.Checker, c.Name) {
			moved = append(moved, "accepted: "+c.Why)
		} else {
			kept = append(kept, c)
		}
	}
	if r.Verdict != checker.Fail || len(moved) == 0 && !sighted(accepted, r.Checker, "") {
		return r
	}
	switch {
	case len(kept) > 0:
		r.Why = verdict.FirstOf(kept[0].Why, len(kept))
	case r.Undecided != "":
		r.Verdict, r.Why = checker.Unknown, r.Undecided
	default:
		r.Verdict, r.Why = checker.Pass, "only accepted violations: "+r.Why
	}
	r.Counterexample, r.Details = kept, verdict.Clip(append(moved, r.Details...))
	return r
}

// sighted reports whether one of the sightings is a check's counterexample.
func sighted(all []symptom.Sighting, check, name string) bool {
	return slices.ContainsFunc(all, func(s symptom.Sighting) bool { return s.Check == check && s.Name == name })
}
