package health

import (
	"fmt"
	"time"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/broken"
)

const (
	// mostElections is how often a calm cluster may replace its leader. Members that come back from an earlier fault can each depose one.
	mostElections = 3
	// safeElectionTimeout is the shortest one that the brief pauses of a simulation don't use up again and again.
	safeElectionTimeout = 300 * time.Millisecond
)

// judgeElections reports a cluster that keeps electing leaders while no member is disturbed. The store must have promised it, because some
// move their leader on purpose.
func judgeElections(f *check.Findings, lim verdict.Limits) {
	h, m := f.History, &f.History.Meta
	if !electionsAreReliable(m, lim) || !m.Promises(history.StableLeader) {
		return
	}
	for _, calm := range disturbancesIn(h).calm(period{m.LoadStart, m.LoadEnd}, m.Nodes, len(m.Nodes)) {
		won := electionsIn(h, calm.period)
		if len(won) <= mostElections || anyDamaged(h, m.Nodes, calm.to) {
			continue
		}
		first, last := won[0], won[len(won)-1]
		why := fmt.Sprintf("the members elected a leader %d times from %s to %s, although no fault was active", len(won), h.When(first), h.When(last))
		f.Fail(verdict.OfMember(broken.NeedlessElections, "", last).Since(first), why, nil)
		return
	}
}

// electionsAreReliable reports whether the elections of a run are the store's own doing. In real time, a busy machine causes some.
func electionsAreReliable(m *history.Meta, lim verdict.Limits) bool {
	return m.Simulated && lim.BriefPauses && m.ElectionTimeout >= safeElectionTimeout && len(m.Nodes) > 0
}

// electionsIn returns the moments in a period at which a member first named the leader of a new term. The times in members' logs wouldn't do,
// because a fault may have changed their clocks.
func electionsIn(h *history.History, p period) (won []time.Duration) {
	var term uint64
	for _, s := range h.StatusesBetween(p.from, p.to) {
		if s.Leader == "" || s.Term <= term {
			continue
		}
		if term > 0 {
			won = append(won, s.At)
		}
		term = s.Term
	}
	return won
}
