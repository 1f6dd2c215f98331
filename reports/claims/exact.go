package claims

import (
	"math"
	"slices"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/internal/reporting/bounds"
)

// checks measures whether any of the claim's checks has failed, as 0 or 1. Such a claim has no sign, and the limit 0.
func (j *Judged) checks(results []checker.Result) {
	j.basis = new(bounds.Exactly(0))
	for _, r := range results {
		if j.Op != "" && j.Op != r.Checker || j.Op == "" && r.Verdict == checker.Skipped {
			continue
		}
		j.N++
		switch r.Verdict {
		case checker.Fail:
			j.basis, j.doubts, j.Why = new(bounds.Exactly(1)), nil, r.Checker+": "+r.Why
			return
		case checker.Pass:
		default:
			j.unknown("%s: %s", r.Checker, r.Why)
		}
	}
	if j.N == 0 {
		j.unknown("that check didn't run")
	}
}

// lostWrites is a lower bound unless the checks rule out hidden losses: the final reads can't show the loss of a write that was overwritten.
func (j *Judged) lostWrites(f Facts) {
	at := slices.IndexFunc(f.Checks, func(r checker.Result) bool { return r.Checker == "durable" })
	switch {
	case at < 0:
		j.unknown("the check durable didn't run")
	case overwrittenWritesSurvived(f.Checks[at], f.Checks):
		j.exactly(0)
	case f.Checks[at].Verdict == checker.Unknown || f.Checks[at].Keys == 0:
		j.unknown("%s", f.Checks[at].Why)
	case f.Checks[at].LostWritesExact:
		j.exactly(float64(f.Checks[at].LostWrites))
	default:
		j.exactly(float64(f.Checks[at].LostWrites))
		j.AtLeast, j.Hi = true, math.Inf(1)
		j.spread = "later writes to the same keys may hide losses; ruling that out takes linearizable reads, or keys that are written only once"
	}
}

// overwrittenWritesSurvived reports whether the final reads show no loss, and another check vouches for the writes that were overwritten.
// A lost write leaves a trace in the revisions. The linearizable check only notices it if there are reads that must not be stale.
func overwrittenWritesSurvived(durable checker.Result, all []checker.Result) bool {
	if durable.Verdict != checker.Pass || durable.LostWrites > 0 {
		return false
	}
	vouched := false
	for _, r := range all {
		if r.Checker != "linearizable" && r.Checker != "revisions" {
			continue
		}
		if r.Verdict == checker.Fail {
			return false
		}
		noticesLosses := r.Checker == "revisions" || durable.CurrentReads
		if noticesLosses && r.Verdict == checker.Pass && !r.PassedWithExcuse() {
			vouched = true
		}
	}
	return vouched
}
