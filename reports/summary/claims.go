package summary

import (
	"cmp"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/internal/demand"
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
		Delays: s.delays, Statuses: h.Statuses, Work: s.Work, FewClients: s.fewClients(), Overworked: s.overworked(), Planned: opts.Planned,
		UnseenLeaders: s.unseenLeaders(h), OwnErrors: s.ownErrors(), OfMember: t.meter.Recording, Failovers: s.failoverTrials(h), Storm: len(s.Storm) > 0,
		Withheld: cmp.Or(h.Meta.Shortage, cmp.Or(s.withheld()...)), Members: h.Meta.Nodes, Congested: s.congested(), Crowded: s.crowded(),
		ManyClients: hasManyClients(&h.Meta), Workloads: s.workloadFacts(opts), Demand: t.demand, RateLimited: h.Meta.RateLimit > 0,
	}
	if s.Used = claims.UsedIn(s.Latency, h.Statuses); len(s.Used) > 0 {
		s.Uses = usesOf(facts)
	}
	facts.Part = func(from, to time.Duration) *latency.Recording {
		return t.meter.Recording(latency.Window{From: from, To: to})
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
	facts.Gaps = func(c claims.Claim) []claims.Recovery { return s.gapsOf(c, t.demand) }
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
			s.Claims[i] = claims.Judge(c, facts)
		}
	}
	s.acceptClaimedOutage()
	facts.Checks = s.Checks
	for i, c := range t.claims { // that outage may have decided a check, so claims about checks come last
		if c.Unit == claims.Truth {
			s.Claims[i] = claims.Judge(c, facts)
		}
	}
	s.delayed = s.delayedShares(facts, t.claims)
}

// gapsOf returns the gaps that a claim is about.
func (s *Summary) gapsOf(c claims.Claim, record *demand.Record) (all []claims.Recovery) {
	var gaps []demand.Gap
	switch phase := demand.SpansOf(s.Latency, c.Phase); c.Metric.Name {
	case "leader_gap.max":
		return s.leaderGaps.trials(s.Latency, c.Phase)
	case "write_gap.max":
		gaps = record.WriteGaps(phase...)
	default:
		gaps = record.Gaps(c.Member, phase...)
	}
	for _, gap := range gaps {
		r := claims.Recovery{From: gap.Proven.From, FirstOK: gap.Length(), Uncertain: true, AtLeast: gap.Proven.Length(), OneKind: gap.OneKind}
		if gap.Unfinished {
			r.FirstOK = Never
		}
		all = append(all, r)
	}
	return all
}
