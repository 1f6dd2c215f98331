package summary

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/latency"
)

// manyClients is the least number for claims.Facts.ManyClients.
const manyClients = 16

// judgeClaims measures all metrics, and judges the claims about them.
func (s *Summary) judgeClaims(t *Tally, opts Options) {
	h := t.stream.Outline
	facts := claims.Facts{
		Recording: s.Latency, LeaderChanges: len(s.Leaders) - 1, ElectionTimeout: h.Meta.ElectionTimeout, Checks: s.Checks,
		Untrusted: s.exceeded(generatorCPU, programCPU), Late: s.exceeded(sentLate, garbageCollection), LongestPause: s.Fidelity.GCPauseMax,
		Delays: s.delays, Statuses: h.Statuses, Work: s.Work, FewClients: s.fewClients(), Overworked: s.overworked(), Planned: s.unlessHeldBack(opts.Planned),
		UnseenLeaders: s.unseenLeaders(h), OwnErrors: s.ownErrors(), OfMember: t.meter.Recording, Failovers: s.failoverTrials(h), Storm: len(s.Storm) > 0,
		Withheld: cmp.Or(h.Meta.Shortage, cmp.Or(s.withheld()...)), Members: h.Meta.Nodes, Congested: s.congested(), Crowded: s.crowded(),
		ManyClients: hasManyClients(&h.Meta), Workloads: s.workloadFacts(opts),
	}
	if s.Used = claims.UsedIn(s.Latency, h.Statuses); len(s.Used) > 0 {
		s.Uses = usesOf(facts)
	}
	facts.Part = func(from, to time.Duration) *latency.Recording {
		return t.meter.Recording(latency.Window{From: from, To: to})
	}
	facts.Unavailable = func(phase string) (time.Duration, bool) {
		return t.silences.in(phase).Length(), len(s.Outcomes) > 0 && s.Latency.Span(phase) > 0
	}
	if t.writes.sent > 0 {
		s.WriteGap = t.writes.longest
		facts.WriteGap = func(phase string) (time.Duration, bool) {
			return t.writes.in(phase).Length(), s.Latency.Span(phase) > 0
		}
	}
	if t.lag != nil {
		facts.WatchLag = t.lag.lag
	}
	if showsLeaders(h) {
		facts.LeaderGap = func(phase string) (time.Duration, bool) {
			return s.leaderGaps.longest(s.Latency, phase), true
		}
	}
	if t.expiry != nil {
		facts.ExpiryLag = t.expiry.late
	}
	load := Span{h.Start(), t.end}
	facts.Gaps = func(metric, phase string) []claims.Recovery {
		if metric == "leader_gap.max" {
			return s.leaderGaps.trials(s.Latency, phase)
		}
		return s.gaps(map[string]*silences{"unavailable.max": &t.silences, "write_gap.max": &t.writes}[metric], phase, load)
	}
	facts.MemberGaps = func(member history.NodeID, phase string) []claims.Recovery {
		return s.gaps(&t.members[member].served, phase, load)
	}
	for _, f := range s.Faults {
		r := claims.Recovery{
			Fault: s.Describe(f.Fault), From: f.episode.From, FirstOK: f.Resumed, LeaderGap: f.LeaderGap,
			Uncertain: f.AtLeast != f.Resumed, AtLeast: f.AtLeast,
		}
		if f.Does(history.Storms) {
			r.Fault = "the storm (counted from its end; write_gap.max covers the storm itself)"
		}
		facts.Recoveries = append(facts.Recoveries, r)
		for _, c := range f.CatchUp {
			name, healed := string(c.Node)+" after "+r.Fault, downtimeOf(&f.Fault, c.Node).To
			facts.CatchUps = append(facts.CatchUps, claims.Recovery{Fault: name, From: healed, FirstOK: c.Took, Uncertain: true, AtLeast: c.AtLeast})
		}
	}
	if s.Measured() || s.Work != nil {
		s.figures = claims.Figures(facts, t.claims)
	}
	s.Claims = slices.Grow(s.Claims, len(t.claims))[:len(t.claims)]
	for i, c := range t.claims {
		if c.Unit != claims.Truth {
			s.Claims[i] = claims.Judge(c, facts, nil)
		}
	}
	s.acceptClaimedOutage()
	facts.Checks = s.Checks
	for i, c := range t.claims { // that outage may have decided a check, so claims about checks come last
		if c.Unit == claims.Truth {
			s.Claims[i] = claims.Judge(c, facts, nil)
		}
	}
	s.delayed = s.delayedShares(facts, t.claims)
}

// gaps returns the longest few spans of a tally in a phase, the longest first.
func (s *Summary) gaps(tally *silences, phase string, load Span) (gaps []claims.Recovery) {
	for _, span := range append([]Span{tally.in(phase)}, tally.notable...) {
		part := longestIn([]Span{span}, s.Latency, phase)
		gap := claims.Recovery{From: part.From, FirstOK: part.Length()}
		if tally.outlasts(part, load) {
			gap.FirstOK, gap.Uncertain, gap.AtLeast = -1, true, part.Length()
		}
		gaps = append(gaps, gap)
	}
	return gaps
}

// plannedOperations is the type of claims.Facts.Planned.
type plannedOperations = func(op string, from, to time.Duration) float64

// unlessHeldBack makes a plan unknown while a fault's targets got no load. The skipped operations would otherwise be attributed to chance.
func (s *Summary) unlessHeldBack(planned plannedOperations) plannedOperations {
	if planned == nil {
		return nil
	}
	var heldBack []Span
	for _, f := range s.Faults {
		if f.HeldBack {
			heldBack = append(heldBack, Span{f.Start - s.Latency.Start, cmp.Or(f.End, s.loadEnd()) - s.Latency.Start})
		}
	}
	return func(op string, from, to time.Duration) float64 {
		if slices.ContainsFunc(heldBack, func(span Span) bool { return span.From < to && from < span.To }) {
			return math.NaN()
		}
		return planned(op, from, to)
	}
}
