package checker

import (
	"slices"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// account completes a check's coverage with what the harness has recorded, and lets any blocking gap decide a verdict that isn't a
// violation. named says that the user chose the check.
func account(h *history.History, r *Result, named bool) {
	for _, c := range h.Meta.Coverage {
		if c != nil && c.Check == r.Checker {
			r.Coverage = append(r.Coverage, *c)
		}
	}
	for i := range r.Coverage {
		c := &r.Coverage[i]
		c.Check = r.Checker
		switch {
		case !c.Short():
			c.Gap = ""
		case c.Optional, c.Gap == r.Why, slices.Contains(r.Details, c.Gap):
		case r.Verdict == Pass || r.Verdict == Skipped:
			r.Verdict, r.Why, r.Doubt = Unknown, c.Gap, c.Name
		case len(r.Details) < verdict.Lines:
			r.Details = append(r.Details, c.Gap)
		}
	}
	if named && r.Verdict == Skipped && !slices.ContainsFunc(r.Coverage, history.Coverage.Short) {
		r.Coverage = append(r.Coverage, history.Coverage{Check: r.Checker, Name: "records", Needed: 1, Optional: true, Gap: r.Why})
	}
}
