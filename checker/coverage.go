package checker

import (
	"slices"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// account adds what the harness has recorded to a check's coverage, and lets any blocking gap decide a verdict that isn't a violation.
func account(h *history.History, r *Result) {
	for _, c := range h.Meta.Coverage {
		if c == nil || c.Check != r.Checker {
			continue
		}
		r.Coverage = append(r.Coverage, *c)
		switch {
		case !c.Blocks(), c.Gap == r.Why, slices.Contains(r.Details, c.Gap):
		case r.Verdict == Pass || r.Verdict == Skipped:
			r.Verdict, r.Why, r.Doubt = Unknown, c.Gap, c.Name
		case len(r.Details) < verdict.Lines:
			r.Details = append(r.Details, c.Gap)
		}
	}
}
