package summary

import (
	"sort"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/latency"
)

// leaderGaps brackets the times without a leader. Both lists are in order.
type leaderGaps struct {
	proven   []Span
	possible []possibleGap // every time without a leader lies within one of them
	observed time.Duration // until when
}

// possibleGap is a span in which there may have been no leader. Neighbors overlap by the write that separates them.
type possibleGap struct {
	Span
	atMost time.Duration // at a stretch; less than the span's length if it stands for many brief gaps
}

// briefGap is the length below which possible gaps in a row are kept as one, so that memory doesn't grow with the number of writes.
const briefGap = 100 * time.Millisecond

// leaderGapTally narrows down what the polls leave open. An acknowledged write proves that there was a leader at some moment between
// its call and its return, so no time without a leader contains a whole write.
type leaderGapTally struct {
	leaderGaps
	poll         time.Duration
	doubtful     []Span        // the possible gaps by the polls that are left; the first one begins with the last settled write
	unchallenged []Span        // the proven gaps by the polls that are left
	contradicted time.Duration // when the last write within the first of those returned; 0 = there was none
	writes       []Span        // in the first doubtful span; none contains another, but each may still turn out to contain a later one
}

func newLeaderGapTally(h *history.History) *leaderGapTally {
	t := &leaderGapTally{leaderGaps: leaderGaps{observed: lastPoll(h)}, poll: pollPeriod(h.Statuses)}
	if showsLeaders(h) {
		t.doubtful, t.unchallenged = leaderlessByPolls(h)
	}
	return t
}

// addWrite takes the next acknowledged write, in the order of the calls.
func (t *leaderGapTally) addWrite(write Span) {
	t.passDoubtful(write.From)
	if len(t.doubtful) == 0 || write.From < t.doubtful[0].From || write.To > t.doubtful[0].To {
		return
	}
	for len(t.writes) > 0 && t.writes[len(t.writes)-1].To >= write.To {
		t.writes = t.writes[:len(t.writes)-1]
	}
	for len(t.writes) > 0 && t.writes[0].To <= write.From {
		t.settleWrite()
	}
	t.writes = append(t.writes, write)
}

// finish returns the gaps after the last write.
func (t *leaderGapTally) finish() leaderGaps {
	t.passDoubtful(history.Forever)
	t.passProven(history.Forever)
	return t.leaderGaps
}

// passDoubtful completes the doubtful spans that end before a moment.
func (t *leaderGapTally) passDoubtful(at time.Duration) {
	for ; len(t.doubtful) > 0 && t.doubtful[0].To < at; t.doubtful = t.doubtful[1:] {
		for len(t.writes) > 0 {
			t.settleWrite()
		}
		t.addPossible(t.doubtful[0])
	}
}

// settleWrite ends a possible gap with the oldest write, and begins the next one with it.
func (t *leaderGapTally) settleWrite() {
	write := t.writes[0]
	t.writes = t.writes[1:]
	t.addPossible(Span{t.doubtful[0].From, write.To})
	t.doubtful[0].From = write.From

	// If the polls have missed a leader, they only count until the last one before its first write, and from the first one after its last.
	t.passProven(write.To)
	if len(t.unchallenged) == 0 || write.From < t.unchallenged[0].From {
		return
	}
	if t.contradicted == 0 {
		t.addProven(Span{t.unchallenged[0].From, write.From - t.poll})
	}
	t.contradicted = write.To
}

// passProven completes the proven gaps that end before a moment.
func (t *leaderGapTally) passProven(at time.Duration) {
	for ; len(t.unchallenged) > 0 && t.unchallenged[0].To < at; t.unchallenged = t.unchallenged[1:] {
		gap := t.unchallenged[0]
		if t.contradicted != 0 {
			gap.From, t.contradicted = t.contradicted+t.poll, 0
		}
		t.addProven(gap)
	}
}

func (t *leaderGapTally) addProven(gap Span) {
	if gap.Length() > 0 {
		t.proven = append(t.proven, gap)
	}
}

func (t *leaderGapTally) addPossible(gap Span) {
	if n := len(t.possible); n > 0 {
		last := &t.possible[n-1]
		if gap.From <= last.To && max(last.atMost, gap.Length()) < briefGap {
			last.To, last.atMost = gap.To, max(last.atMost, gap.Length())
			return
		}
	}
	t.possible = append(t.possible, possibleGap{gap, gap.Length()})
}

// provenFrom returns the proven gaps that end after a moment.
func (g *leaderGaps) provenFrom(at time.Duration) []Span {
	return g.proven[sort.Search(len(g.proven), func(i int) bool { return g.proven[i].To > at }):]
}

// possibleFrom returns the possible gaps that end after a moment.
func (g *leaderGaps) possibleFrom(at time.Duration) []possibleGap {
	return g.possible[sort.Search(len(g.possible), func(i int) bool { return g.possible[i].To > at }):]
}

// endOf returns by when a proven gap was over, or else the end of the observation.
func (g *leaderGaps) endOf(proven Span) time.Duration {
	if around := g.possibleFrom(proven.To - 1); len(around) > 0 {
		return around[0].To
	}
	return proven.To
}

// longest returns the upper bound of the longest time without a leader in a phase.
func (g *leaderGaps) longest(r *latency.Recording, phase string) (atMost time.Duration) {
	for _, gap := range g.possible {
		atMost = max(atMost, min(gap.atMost, longestIn([]Span{gap.Span}, r, phase).Length()))
	}
	return atMost
}

// trials returns the parts of the proven gaps in a phase, for claims.Facts.Gaps.
func (g *leaderGaps) trials(r *latency.Recording, phase string) (all []claims.Recovery) {
	for _, gap := range g.proven {
		part := longestIn([]Span{gap}, r, phase)
		trial := claims.Recovery{From: part.From, FirstOK: part.Length()}
		if part.To == g.observed {
			trial.FirstOK, trial.Uncertain, trial.AtLeast = Never, true, part.Length()
		}
		all = append(all, trial)
	}
	return all
}

// measure adds the leader gaps to the faults. supersededAt takes a fault's index.
func (g *leaderGaps) measure(faults []Fault, supersededAt func(int) time.Duration) {
	hindered := history.Forever // when the next fault began that hinders elections
	for i := len(faults) - 1; i >= 0; i-- {
		f := &faults[i]
		f.LeaderGapAtLeast, f.LeaderGap = g.ofFault(faults, i, hindered, supersededAt(i))
		if hindersElections(f) {
			hindered = f.Start
		}
	}
}

// ofFault returns the bounds of the longest time without a leader that is the doing of the fault at index i. That is the part of a gap
// from its start until it was over and another fault hindered an election, or until a later fault struck a leader that was serving.
func (g *leaderGaps) ofFault(faults []Fault, i int, hindered, superseded time.Duration) (atLeast, atMost time.Duration) {
	f, later := &faults[i], faults[i+1:]
	own, begunBy := Span{f.Start, min(superseded, max(f.End, hindered))}, superseded
	if len(later) > 0 {
		begunBy = min(superseded, max(f.End, later[0].Start))
	}
	earlier := sort.Search(len(g.proven), func(i int) bool { return g.proven[i].From >= f.Start })
	if earlier > 0 && !hindersElections(f) { // it can't have prolonged a gap that had begun
		own.From = max(own.From, g.endOf(g.proven[earlier-1]))
	}
	ownPart := func(gap Span) time.Duration { return min(gap.To, own.To) - max(gap.From, own.From) }
	unfinished := false
	for _, gap := range g.provenFrom(own.From) {
		if gap.From >= begunBy {
			break
		}
		atLeast, unfinished = max(atLeast, ownPart(gap)), gap.To == g.observed && own.To >= gap.To
	}
	if unfinished {
		return atLeast, Never
	}
	for _, gap := range g.possibleFrom(own.From) {
		if gap.From >= begunBy {
			break
		}
		atMost = max(atMost, min(gap.atMost, ownPart(gap.Span)))
	}
	return atLeast, atMost
}

// hindersElections reports whether a fault can take the leader or a voter away.
func hindersElections(f *Fault) bool {
	return f.TookEffect && f.Does(history.Kills, history.Freezes, history.CutsLinks, history.StallsDisk, history.BreaksDisk, history.Storms)
}

// ShowLeaderGap returns the longest time without a leader that a fault has caused.
func ShowLeaderGap(f Fault) string {
	return showPolled(f.LeaderGapAtLeast, f.LeaderGap)
}
