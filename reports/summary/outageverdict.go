package summary

import (
	"slices"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/latency"
)

// An outage leaves the checks with little evidence, but it is also a measurement. This file lets a claim about that measurement decide the run.

// outageExplainsGaps reports whether the store fell silent or failed a tenth of some operations, and a check lacks evidence for that reason.
// Other checks may then be unknown, too, because unknown outcomes make them expensive. It is false if Whitewater may have caused the outage in
// a way that the user didn't ask for.
func (s *Summary) outageExplainsGaps(h *history.History) bool {
	if !slices.ContainsFunc(s.Checks, checker.LacksService) {
		return false
	}
	unhealed := slices.ContainsFunc(h.Faults, func(f history.Fault) bool { return f.MayRemain() })
	if unhealed || s.cut != "" || h.Meta.Incomplete != "" || h.Meta.DeniedSince > 0 || slices.Contains(h.Meta.ClientFaultKinds, history.ClientGone) {
		return false
	}
	ownErrors := s.ownErrors()
	oftenFails := func(op string) bool {
		errors := s.Latency.Count(latency.Filter{Op: op, Outcomes: []history.Outcome{history.Fail, history.Unknown}}) - ownErrors
		return 10*errors > s.Latency.Count(latency.Filter{Op: op, Outcomes: latency.Every})
	}
	return s.silence.Length() > 0 || slices.ContainsFunc(s.Latency.Ops, oftenFails)
}

// acceptClaimedOutage passes the check "activity" if its only doubt is an outage that has ended, and is within a limit that the user has set.
func (s *Summary) acceptClaimedOutage() {
	limit := slices.IndexFunc(s.Claims, func(c claims.Judged) bool {
		return c.Verdict == claims.Met && c.Metric.Gap && c.Holds(0) && c.Holds(float64(s.silence.Length()))
	})
	if limit < 0 || s.silence.Length() == 0 || s.silence.To >= s.loadEnd() {
		return
	}
	if checks, accepted := checker.AcceptOutage(s.Checks, "the outage is within the limit of the claim "+s.Claims[limit].Expr); accepted {
		s.Checks = checks
	}
}
