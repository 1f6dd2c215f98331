package summary

import (
	"cmp"
	"slices"
	"sort"
	"time"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/reports/claims"
)

// measureMembers adds the leader gaps, and the failover and catch-up times, to the faults.
func (s *Summary) measureMembers(h *history.History, t *faultTally, service *serviceTally) {
	s.leaderGaps.measure(s.Faults, t.supersededAt)
	leaders := s.knownLeaders()
	var replacing []*Fault // earlier faults whose failover may not be over
	for i := range s.Faults {
		f := &s.Faults[i]
		replacing = slices.DeleteFunc(replacing, func(earlier *Fault) bool { return earlier.Start+earlier.Failover <= f.Start })
		if allowsFailover(h, f, replacing) {
			struck := leaderStruck(h, &f.Fault).from(service.lastWrites[f.ID])
			f.failoverFrom = struck.To
			f.FailoverAtLeast, f.Failover = s.failover(h, i, t, leaders, struck)
			if len(leaders) > 0 {
				f.unreplaced = s.withoutSuccessor(h, f, t)
			}
			replacing = append(replacing, f)
		}
		const electionTempos = 3 // a follower waits for up to two election timeouts, and polls have to see the result
		if f.unreplaced > electionTempos*history.Tempo(h.Meta.ElectionTimeout) {
			f.FailoverAtLeast, f.Failover, f.unreplaced = f.unreplaced, Never, 0
		}
		f.CatchUp = s.catchUps(h, &f.Fault, t, service)
	}
}

// from returns a span of possible moments without those before some time.
func (s Span) from(at time.Duration) Span { return Span{max(s.From, at), max(s.To, at)} }

// ShowFailover returns the longest failover time of these faults, or claims.NoFigure.
func ShowFailover(faults ...Fault) string {
	var slowest Fault
	for _, f := range faults {
		if max(f.Failover, f.FailoverAtLeast) > max(slowest.Failover, slowest.FailoverAtLeast) {
			slowest = f
		}
	}
	if slowest.Failover == 0 {
		return claims.NoFigure
	}
	return showPolled(slowest.FailoverAtLeast, slowest.Failover)
}

// failover returns the bounds of the failover time of the fault at index i. Time without a quorum only counts for the upper bound. There
// is no failover if the quorum was lost for as long as the leader was out.
func (s *Summary) failover(h *history.History, i int, t *faultTally, leaders []Leader, struck Span) (atLeast, took time.Duration) {
	f := &s.Faults[i]
	atLeast, took = s.timeToSuccessor(h, i, t, leaders, struck)
	waited := Span{struck.To, struck.To + atLeast}
	lost, healed := t.quorumLoss(h, waited.From, waited.To), downtimeOf(&f.Fault, f.LeaderBefore).To
	switch {
	case lost.From == history.Forever, lost.To < cmp.Or(healed, history.Forever):
		return t.longestQuorum(h, waited), took
	case lost.From == waited.From:
		return 0, 0
	}
	return lost.From - waited.From, Never
}

// timeToSuccessor returns the bounds of the time from when the fault at index i struck the leader until another one served.
func (s *Summary) timeToSuccessor(h *history.History, i int, t *faultTally, leaders []Leader, struck Span) (atLeast, took time.Duration) {
	next, leaderlessUntil := s.successor(i, leaders, Span{struck.From, t.supersededAt(i)})
	switch {
	case next.Node == "" && leaderlessUntil > struck.To:
		return leaderlessUntil - struck.To, Never
	case next.Node == "":
		return 0, 0
	case len(s.Leaders) == 0: // only acknowledged writes show who leads
		return min(s.Faults[i].AtLeast, max(0, next.At-struck.To)), next.At - struck.From
	}
	elected, served := s.electedAfter(h, next, struck.From), next.At
	if write := t.firstWriteUnder(next, i); write > elected {
		served = min(served, write)
	}
	return max(0, elected-struck.To), served - struck.From
}

// allowsFailover reports whether a fault hindered the leader, and left enough members to elect another one. It didn't if an earlier fault
// had already taken out that leader.
func allowsFailover(h *history.History, f *Fault, replacing []*Fault) bool {
	takenOut := slices.ContainsFunc(replacing, func(earlier *Fault) bool { return earlier.LeaderBefore == f.LeaderBefore && earlier.Start < f.Start })
	keepsQuorum := 2*downWithLeader(&f.Fault) < len(h.Meta.Nodes)
	return hindersLeader(&f.Fault) && keepsQuorum && !takenOut
}

func hindersLeader(f *history.Fault) bool {
	return f.TookEffect && slices.Contains(f.Nodes, f.LeaderBefore) && hinders(f)
}

// withoutSuccessor returns for how long a fault kept the leader from serving, if nobody took over until it was healed; otherwise 0.
func (s *Summary) withoutSuccessor(h *history.History, f *Fault, t *faultTally) time.Duration {
	if f.Failover != 0 || len(f.Downtimes) > 0 {
		return 0
	}
	absent := t.longestQuorum(h, Span{leaderStruck(h, &f.Fault).To, f.Heal})
	// Only statuses show that nobody took over from a frozen leader. Otherwise, the writes must have stalled.
	if f.Does(history.Freezes) && len(s.Leaders) > 0 || f.AtLeast >= absent*9/10 {
		return absent
	}
	return 0
}

// failoverTrials returns the failover times that claims are about. A fault that was too short for an election has none, but the cluster
// was without its leader for that long. It counts with its length if all observed failovers were quicker.
func (s *Summary) failoverTrials(h *history.History) (trials []claims.Recovery) {
	var slowest time.Duration
	for _, f := range s.Faults {
		if f.Failover != 0 {
			trials = append(trials, claims.Recovery{
				Fault: s.Describe(f.Fault), From: f.failoverFrom, FirstOK: f.Failover, Uncertain: true, AtLeast: f.FailoverAtLeast,
			})
			slowest = max(slowest, f.FailoverAtLeast)
		}
	}
	if len(trials) == 0 {
		return nil
	}
	for _, f := range s.Faults {
		if f.unreplaced > slowest {
			trials = append(trials, claims.Recovery{Fault: "no other leader took over after " + s.Describe(f.Fault), From: f.Start, FirstOK: f.unreplaced})
		}
	}
	return trials
}

// leaderStruck returns the span in which a fault reached the leader, by the fault's record and the polls. That may be long after the
// injection began, or long before it is complete: a process can step down at once, and take many seconds to exit.
func leaderStruck(h *history.History, f *history.Fault) Span {
	struck := Span{f.Start, verdict.FaultBegin(*f)}
	if len(f.Downtimes) > 0 {
		turn := downtimeOf(f, f.LeaderBefore)
		struck = Span{turn.From, max(turn.From, turn.To)}
	}
	for _, status := range slices.Backward(h.StatusesBetween(struck.From, struck.To)) {
		switch state := stateOf(status); {
		case status.Node != f.LeaderBefore, state == "silent":
		case state != "leader" || status.Term != f.TermBefore:
			struck.To = status.At
		case f.Does(history.CutsLinks) || status.At > unrivaledUntil(h, f): // it may only believe that it leads
			return struck
		default:
			return struck.from(status.At)
		}
	}
	return struck
}

// leaderAbsence returns a span in which the leader from before a fault can't have committed a write in its old term, or the zero Span.
// A leader that is only silent or slow may still commit.
func leaderAbsence(h *history.History, f *history.Fault) Span {
	if !slices.Contains(f.Nodes, f.LeaderBefore) {
		return Span{}
	}
	for _, status := range h.StatusesBetween(f.Start, max(f.Start, f.End)) {
		switch state := stateOf(status); {
		case status.Node != f.LeaderBefore, state == "leader", state == "silent":
		case state != "paused":
			return Span{status.At, history.Forever}
		case f.Does(history.Freezes):
			return Span{status.At, f.Heal}
		}
	}
	return Span{}
}

// firstWriteUnder returns when a write first showed that the leader elected after the fault at index i was serving, or 0. If responses
// have no terms, only a write during the old leader's absence shows that.
func (t *faultTally) firstWriteUnder(next Leader, i int) time.Duration {
	if write, ok := t.firstWrites[next.Term]; ok && next.Term > 0 {
		return write
	}
	absence := t.absences[i]
	if write, ok := t.writes.After(absence.From); ok && write < absence.To {
		return write
	}
	return 0
}

// downWithLeader counts the targets that a fault hit at the same time as the leader, including it.
func downWithLeader(f *history.Fault) (n int) {
	if len(f.Downtimes) == 0 {
		return len(f.Nodes)
	}
	leader := downtimeOf(f, f.LeaderBefore)
	for _, down := range f.Downtimes {
		if down.Node == f.LeaderBefore || down.From < leader.To && leader.From < down.To {
			n++
		}
	}
	return n
}

// successor returns the leader that took over because of the fault at index i. If there was none, and the old one didn't return either,
// it returns until when that was observed. own is the time in which an election can be the fault's doing.
func (s *Summary) successor(i int, leaders []Leader, own Span) (next Leader, leaderlessUntil time.Duration) {
	f, struck := &s.Faults[i], own.From
	isNew := func(l Leader) bool {
		return l.Term > f.TermBefore || l.Node != f.LeaderBefore && l.Term == f.TermBefore
	}
	// Any later election has another cause.
	until := max(f.Over()+pollMargin, f.Start+f.FirstOK)
	var gap Span // the first one without a leader
	if gaps := s.leaderGaps.provenFrom(struck); len(gaps) > 0 && gaps[0].From < min(f.Over()+pollMargin, own.To) {
		gap = gaps[0]
		until = max(until, s.leaderGaps.endOf(gap)+pollMargin)
	}
	observed := s.leaderGaps.observed
	for _, later := range s.Faults[i+1:] {
		if later.Start > until {
			break
		}
		found := Leader{At: later.Start, Node: later.LeaderBefore, Term: later.TermBefore}
		if found.Node != "" && isNew(found) && found.At > struck { // the later fault may have hit it before any poll saw it
			next = found
		}
		if next.Node != "" || later.Start >= min(f.Over(), own.To) {
			until, observed = later.Start, later.Start
			break
		}
	}
	after := func(at time.Duration) int {
		return sort.Search(len(leaders), func(n int) bool { return leaders[n].At > at })
	}
	for _, l := range leaders[after(struck):after(max(struck, until))] {
		if isNew(l) {
			return l, 0
		}
	}
	servedAgain := own.To <= observed // polls may have missed that, and joined this fault's gap with the next one's
	if next.Node == "" && !servedAgain && gap.From < observed && s.leaderGaps.endOf(gap) >= observed {
		return next, min(gap.To, observed)
	}
	return next, 0
}

// knownLeaders returns the leaders by the members' statuses, or else by their acknowledged writes.
func (s *Summary) knownLeaders() (all []Leader) {
	if len(s.Leaders) > 0 {
		return s.Leaders
	}
	for _, reign := range s.Meta.Reigns {
		if reign != nil {
			all = append(all, Leader{At: reign.At, Node: reign.Node})
		}
	}
	return all
}

// electedAfter returns the last moment at which a leader is known not to have led yet, or else from.
func (s *Summary) electedAfter(h *history.History, l Leader, from time.Duration) time.Duration {
	for _, e := range s.Elections {
		if e.Term == l.Term && e.Leads >= from && e.Leads <= l.At {
			return e.Leads
		}
	}
	for _, status := range slices.Backward(h.StatusesBetween(from, l.At)) {
		if state := stateOf(status); status.Node == l.Node && state != "leader" && state != "silent" {
			return status.At
		}
	}
	return from
}
