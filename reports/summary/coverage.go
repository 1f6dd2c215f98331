package summary

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/text/distinct"
	"github.com/whitewater-kv/whitewater/internal/text/spelling"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/latency"
)

// Coverage returns the run's coverage record: the evidence that each check and fault needed, and what it got.
func (s *Summary) Coverage() []history.Coverage {
	return slices.Concat(s.coverage, s.Gaps)
}

// Untested returns the gaps that don't decide the verdict, as "SUBJECT: REASON". The others are the reasons for UNKNOWN.
func (s *Summary) Untested() []string { return optionalGaps(s.Coverage()) }

// BriefUntested is Untested without the gaps in what the user didn't ask for.
func BriefUntested(s *Summary) []string {
	return optionalGaps(slices.DeleteFunc(s.Coverage(), func(c history.Coverage) bool {
		incidental := slices.ContainsFunc(s.Checks, func(r checker.Result) bool { return r.Incidental && r.Checker == c.Check && r.Why == c.Gap })
		return incidental && !slices.Contains(s.chosen, c.Check)
	}))
}

func optionalGaps(record []history.Coverage) (gaps []string) {
	for _, c := range record {
		if c.Short() && c.Optional {
			gaps = distinct.Append(gaps, c.Subject()+": "+c.Gap)
		}
	}
	return gaps
}

// blockingGap returns the first gap that keeps the run from passing, and whether there is one.
func (s *Summary) blockingGap() (string, bool) {
	record := slices.Concat(s.coverage, s.Gaps)
	i := slices.IndexFunc(record, history.Coverage.Blocks)
	if i < 0 {
		return "", false
	}
	return record[i].Gap, true
}

// isBlockedBy reports whether the entry with this name keeps the run from passing.
func (s *Summary) isBlockedBy(name string) bool {
	return slices.ContainsFunc(s.coverage, func(c history.Coverage) bool { return c.Name == name && c.Blocks() })
}

// account builds the coverage record.
func (s *Summary) account(h *history.History) {
	if s.cut != "" {
		s.cover(history.Coverage{Name: "whole-run", Needed: 1, Gap: s.cut})
	}
	for i := range s.Checks {
		s.accountForCheck(&s.Checks[i])
	}
	if h.Meta.Incomplete != "" {
		s.cover(history.Coverage{Name: "whole-history", Needed: 1, Gap: "not everything was checked: " + h.Meta.Incomplete})
	}
	for _, c := range h.Meta.Coverage {
		if c == nil || slices.ContainsFunc(s.Checks, func(r checker.Result) bool { return r.Checker == c.Check }) {
			continue
		}
		if c.Check == "" || c.Fault != "" { // a fault needs its evidence whichever checks were chosen
			s.cover(*c)
		}
	}
	if unread := h.Meta.Unread; len(unread) > 0 && len(h.Meta.Coverage) == 0 { // in a run of release 0.4.0
		s.cover(history.Coverage{Check: "durable", Name: "replicas", Needed: len(h.Meta.Nodes), Got: len(h.Meta.Nodes) - len(unread), Optional: true,
			Gap: fmt.Sprintf("the final reads may not have checked the replica on %s; add local-read to the target file", verdict.NodeList(unread))})
	}
	s.accountForFaults(h)
	s.accountForLoad(h)
}

func (s *Summary) cover(c history.Coverage) {
	if !c.Short() {
		c.Gap = ""
	}
	s.coverage = append(s.coverage, c)
}

// accountForCheck adds a check's own entries, after one for the check as a whole. That also covers checks that state nothing themselves.
func (s *Summary) accountForCheck(r *checker.Result) {
	stated := slices.ContainsFunc(r.Coverage, func(c history.Coverage) bool { return c.Blocks() && c.Gap == r.Why })
	isSkippedChoice := s.isSkippedChoice(*r)
	switch {
	case r.Verdict == checker.Unknown && !stated:
		s.cover(history.Coverage{Check: r.Checker, Name: "records", Needed: 1, Gap: r.Why})
	case isSkippedChoice && s.needsChosen:
		s.cover(history.Coverage{Check: r.Checker, Name: "records", Needed: 1, Gap: fmt.Sprintf("the %s check was asked for, but skipped: %s", r.Checker, r.Why)})
	case isSkippedChoice && !slices.ContainsFunc(r.Coverage, history.Coverage.Short):
		s.cover(history.Coverage{Check: r.Checker, Name: "records", Needed: 1, Optional: true, Gap: r.Why})
	case r.Verdict == checker.Pass || r.Verdict == checker.Fail:
		s.cover(history.Coverage{Check: r.Checker, Name: "records", Needed: min(1, r.Ops), Got: r.Ops})
	}
	for _, c := range r.Coverage {
		c.Check = r.Checker
		s.cover(c)
	}
}

// isSkippedChoice reports whether a check that the scenario lists had nothing to judge.
func (s *Summary) isSkippedChoice(r checker.Result) bool {
	return r.Verdict == checker.Skipped && slices.Contains(s.chosen, r.Checker)
}

// accountForFaults adds an entry for each kind of fault. One that wasn't carried out, or that had no effect, has tested nothing.
func (s *Summary) accountForFaults(h *history.History) {
	var kinds []history.Coverage
	for i := range s.Faults {
		f := &s.Faults[i]
		if f.Repeated || f.Unverified {
			continue
		}
		refutes := func(c history.Coverage) bool { return c.Blocks() && c.Fault == f.Name && c.At == f.Start }
		if checker.Overall(s.Checks) != checker.Fail && slices.ContainsFunc(s.coverage, refutes) {
			f.TookEffect = false
		}
		at := slices.IndexFunc(kinds, func(c history.Coverage) bool { return c.Fault == f.Name })
		if at < 0 {
			at, kinds = len(kinds), append(kinds, history.Coverage{Fault: f.Name, Name: "effects"})
		}
		kind := &kinds[at]
		kind.Needed++
		if f.TookEffect {
			kind.Got++
		} else {
			kind.Gap = cmp.Or(kind.Gap, fmt.Sprintf("a fault had no effect: %s at %s", s.Describe(f.Fault), s.Moment(f.Begin())))
		}
	}
	s.coverage = append(s.coverage, kinds...)
	if planned := h.Meta.Planned; planned > 0 {
		s.cover(history.Coverage{Name: "planned-faults", Needed: planned, Got: len(s.Faults),
			Gap: fmt.Sprintf("%d of %s never ran", planned-len(s.Faults), spelling.Count(planned, "planned fault"))})
	}
	isUnaimed := func(f history.Fault) bool { return f.Unaimed }
	if slices.ContainsFunc(h.Faults, isUnaimed) && !s.isBlockedBy(history.CoversTargets) {
		s.cover(history.Coverage{Name: history.CoversTargets, Needed: 1, Optional: true, Gap: history.UnaimedGap})
	}
}

// accountForLoad adds how many operations were measured.
func (s *Summary) accountForLoad(h *history.History) {
	if h.Meta.LoadEnd == 0 || h.Meta.Workload == "" || h.Meta.Listed() || s.Counted {
		return
	}
	sent := s.Latency.Count(latency.Filter{Outcomes: latency.Every}) + s.sent.withdrawn
	gap := "no operation was measured: the load ended before its first one was sent"
	if h.Meta.Total > 0 {
		gap = fmt.Sprintf("the load ended after %s, with only %s of its %s operations: raise --duration, or lower --total",
			claims.ShowDuration(s.Latency.Length), claims.Thousands(sent), claims.Thousands(int64(h.Meta.Total)))
	}
	s.cover(history.Coverage{Name: "measured-operations", Needed: max(1, h.Meta.Total), Got: int(sent), Gap: gap})
}
