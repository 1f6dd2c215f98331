package summary

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

const (
	modelPoll   = 200 * time.Millisecond
	modelStrike = 2 * time.Second
	modelHeal   = 8 * time.Second
)

// killedLeader records a cluster that commits an entry every millisecond. Its leader n1 is killed, n2 takes over after the failover time,
// and n1 stays behind for the catch-up time after its restart.
func killedLeader(rng *rand.Rand, failover, catchUp time.Duration) *history.History {
	h := &history.History{Meta: history.Meta{Nodes: []history.NodeID{"n1", "n2", "n3"}, LoadEnd: 15 * time.Second}}
	h.Faults = []history.Fault{{
		Name: "kill", Nodes: []history.NodeID{"n1"}, LeaderBefore: "n1", TermBefore: 1, TookEffect: true,
		Start: modelStrike, Active: modelStrike, Heal: modelHeal, End: modelHeal,
	}}
	for _, node := range h.Meta.Nodes {
		for at := time.Duration(rng.Int64N(int64(modelPoll))); at < h.Meta.LoadEnd; at += modelPoll {
			s := history.Status{At: at, Node: node, Up: true, State: "running", Leader: "n1", Term: 1, Applied: uint64(at.Milliseconds())}
			if at >= modelStrike+failover {
				s.Leader, s.Term = "n2", 2
			} else if at >= modelHeal {
				s.Leader = ""
			}
			switch {
			case node != "n1" || at < modelStrike:
			case at < modelHeal:
				s = history.Status{At: at, Node: node, State: "killed"}
			case at < modelHeal+catchUp:
				s.Applied = uint64(modelStrike.Milliseconds())
			}
			h.Statuses = append(h.Statuses, s)
		}
	}
	slices.SortFunc(h.Statuses, func(a, b history.Status) int { return int(a.At - b.At) })
	return h
}

func TestFailoverAndCatchUpBracketTheTruth(t *testing.T) {
	for seed := range uint64(90) {
		rng := rand.New(rand.NewPCG(seed, 0))
		failover, catchUp := time.Duration(rng.Int64N(int64(5*time.Second))), time.Duration(rng.Int64N(int64(5*time.Second)))
		h := killedLeader(rng, failover, catchUp)
		if seed%2 == 0 { // a store that reports only revisions
			h.Faults[0].TermBefore = 0
			for i := range h.Statuses {
				s := &h.Statuses[i]
				s.Term, s.Applied, s.Revision = 0, 0, int64(s.Applied)
			}
		}
		f := Summarise(h, nil, Options{}).Faults[0]
		brackets := func(low, truth, high time.Duration) bool {
			return low <= truth && truth <= high && high-low <= 2*modelPoll
		}
		if !brackets(f.FailoverAtLeast, failover, f.Failover) {
			t.Errorf("seed %d: the failover took %v, not %v to %v", seed, failover, f.FailoverAtLeast, f.Failover)
		}
		if len(f.CatchUp) != 1 || !brackets(f.CatchUp[0].AtLeast, catchUp, f.CatchUp[0].Took) {
			t.Errorf("seed %d: catching up took %v, not %#v", seed, catchUp, f.CatchUp)
		}
	}
}

func TestFailoverAndCatchUpInSpecialCases(t *testing.T) {
	const s = time.Second
	for _, c := range []struct {
		name                      string
		failover, catchUp         time.Duration
		change                    func(*history.History)
		wantFailover, wantCatchUp time.Duration
	}{
		{"neither happens", time.Hour, time.Hour, func(*history.History) {}, Never, Never},
		{"only the final wait sees the member catch up", s, time.Hour, func(h *history.History) { h.Meta.Converged = 16 * s }, s, 8 * s},
		{"the target was a follower", s, s, func(h *history.History) { h.Faults[0].LeaderBefore = "n3" }, 0, s},
		{"the quorum was lost", s, s, func(h *history.History) { h.Faults[0].Nodes = h.Meta.Nodes }, 0, s},
		{"the fault had no effect", s, s, func(h *history.History) { h.Faults[0].TookEffect = false }, 0, 0},
		{"the statuses have no indexes", s, s, func(h *history.History) {
			for i := range h.Statuses {
				h.Statuses[i].Applied = 0
			}
		}, s, 0},
		{"another fault hits the member first", s, 5 * s, func(h *history.History) {
			h.Faults = append(h.Faults, history.Fault{ID: 1, Name: "pause", Nodes: []history.NodeID{"n1"}, Start: 9 * s, Heal: 12 * s, End: 12 * s})
		}, s, Never},
		{"only writes show the leader", s, s, func(h *history.History) {
			h.Statuses, h.Faults[0].TermBefore = nil, 0
			h.Meta.Reigns = []*history.Reign{{Node: "n1"}, {At: 5 * s, Node: "n2"}}
		}, 3 * s, 0},
		{"all members restart at once", s, s, func(h *history.History) {
			for _, node := range h.Meta.Nodes {
				h.Faults[0].Downtimes = append(h.Faults[0].Downtimes, history.Downtime{Node: node, From: modelStrike, To: modelHeal})
			}
		}, 0, s},
		{"a rolling restart counts from the member's own turn", s, 2 * s, func(h *history.History) {
			f := &h.Faults[0]
			f.Nodes, f.Effects = h.Meta.Nodes, []history.Effect{history.Kills, history.Finishes}
			f.Start, f.Active, f.Heal, f.End = 0, 12*s, 13*s, 13*s
			f.Downtimes = []history.Downtime{{Node: "n1", From: modelStrike, To: modelHeal}}
		}, s, 2 * s},
	} {
		h := killedLeader(rand.New(rand.NewPCG(1, 0)), c.failover, c.catchUp)
		c.change(h)
		f := Summarise(h, nil, Options{}).Faults[0]
		var catchUp time.Duration
		if len(f.CatchUp) > 0 {
			catchUp = f.CatchUp[0].Took
		}
		near := func(got, want time.Duration) bool {
			return got == want || want > 0 && got > want && got <= want+modelPoll
		}
		if !near(f.Failover, c.wantFailover) || !near(catchUp, c.wantCatchUp) {
			t.Errorf("%s: failover %v and catch-up %v, want %v and %v", c.name, f.Failover, catchUp, c.wantFailover, c.wantCatchUp)
		}
	}
}
