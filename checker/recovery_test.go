package checker

import (
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/checker/internal/health"
	"github.com/whitewater-kv/whitewater/history"
)

// unrecovered is a run whose members were watched for 30 s after healing. They are level, until change makes them otherwise.
func unrecovered(change func(*history.Status)) *history.History {
	h := &history.History{Meta: history.Meta{
		Nodes: []history.NodeID{"n1", "n2", "n3"}, LoadStart: time.Second, LoadEnd: 10 * time.Second, Healed: 10 * time.Second, FinalStart: 40 * time.Second,
	}}
	for at := h.Meta.Healed; at < h.Meta.FinalStart; at += time.Second {
		for _, node := range h.Meta.Nodes {
			s := history.Status{At: at, Node: node, Up: true, State: "running", Leader: "n1", Term: 2, Applied: 100}
			change(&s)
			h.Statuses = append(h.Statuses, s)
		}
	}
	return h
}

func TestRecovery(t *testing.T) {
	ofN3 := func(change func(*history.Status)) func(*history.Status) {
		return func(s *history.Status) {
			if s.Node == "n3" {
				change(s)
			}
		}
	}
	silent := func(s *history.Status) { s.Up, s.Leader, s.Applied = false, "", 0 }
	behind := ofN3(func(s *history.Status) { s.Applied = 7 })
	fault := func(node history.NodeID, effect history.Effect, problem string) func(*history.History) {
		return func(h *history.History) {
			h.Faults = []history.Fault{{Nodes: []history.NodeID{node}, Effects: []history.Effect{effect}, End: 9 * time.Second, Error: problem}}
		}
	}
	leaderless := func(s *history.Status) { s.Leader = "" }
	longLoad := func(withoutLeader time.Duration) func(*history.History) {
		return func(h *history.History) {
			const longer = 10 * time.Minute
			h.Meta.LoadEnd, h.Meta.Healed, h.Meta.FinalStart = h.Meta.LoadEnd+longer, h.Meta.Healed+longer, h.Meta.FinalStart+longer
			for i := range h.Statuses {
				h.Statuses[i].At += longer
			}
			last := history.Status{At: h.Meta.LoadEnd - time.Second - withoutLeader, Node: "n1", Up: true, State: "running", Leader: "n1"}
			h.Statuses = append([]history.Status{last}, h.Statuses...)
		}
	}
	refused := func(exits ...history.Exit) func(*history.History) {
		return func(h *history.History) {
			fault("n3", history.BreaksDisk, "")(h)
			h.Faults[0].Effects = append(h.Faults[0].Effects, history.SparesData)
			h.Evidence = []history.Evidence{{Node: "n3", Exits: exits}}
		}
	}
	unserved := func(seconds int, nodes ...history.NodeID) func(*history.History) {
		return func(h *history.History) {
			h.Meta.Converged, h.Meta.FinalStart = 12*time.Second, 12*time.Second
			for _, node := range nodes {
				at := h.Meta.FinalStart + time.Duration(seconds)*time.Second
				h.Statuses = append(h.Statuses, history.Status{At: at, Node: node, Up: true, Unserved: "read: refused"})
			}
		}
	}
	listing := func(ofN3 func(at time.Duration) []history.NodeID) func(*history.Status) {
		return func(s *history.Status) {
			if s.Members = []history.NodeID{"n1", "n2", "n3"}; s.Node == "n3" {
				s.Members = ofN3(s.At)
			}
		}
	}
	lacksN2 := listing(func(time.Duration) []history.NodeID { return []history.NodeID{"n1", "n3"} })
	changing := listing(func(at time.Duration) []history.NodeID {
		return []history.NodeID{"n3", "n1", "n2"}[:1+at/time.Second%2]
	})
	awaitedLists := func(h *history.History) {
		h.Meta.Converged = h.Meta.Healed
		h.Meta.Coverage = []*history.Coverage{{Check: "recovery", Name: history.CoversMembers, At: h.Meta.FinalStart, Needed: 1, Gap: "they didn't agree"}}
	}
	outOfList := func(s *history.Status) {
		behind(s)
		s.Members = []history.NodeID{"n1", "n2"}
	}
	abandoned := func(h *history.History) {
		fault("n3", history.Removes, "")(h)
		h.Faults[0].Abandoned = h.Faults[0].Nodes
	}
	const unclear = "unknown: the members didn't recover in time, but none is clearly stuck"
	for _, c := range []struct {
		story   string
		members func(*history.Status)
		run     func(*history.History)
		want    string
	}{
		{"all is well", func(*history.Status) {}, func(h *history.History) { h.Meta.Converged = 12 * time.Second }, "pass: the members agreed 2 s after the load"},
		{"a member hangs", ofN3(silent), nil, "healed, n3 is running, but doesn't respond"},
		{"a member stays behind", behind, nil, "healed, n3 is behind the leader, and stays at entry 7"},
		{"it only doesn't count a snapshot as applied", func(s *history.Status) { s.Index, s.Revision = 100, 50; behind(s) }, nil, unclear},
		{"no election ends", func(s *history.Status) { s.Leader = "" }, nil, "healed, all members respond, but none has a leader"},
		{"a member never learns who leads", ofN3(func(s *history.Status) { s.Leader = "" }), nil, "healed, n3 responds, but doesn't know that n1 is the leader"},
		{"all hang in simulated time", silent, func(h *history.History) { h.Meta.Simulated = true }, "fail: no-answer"},
		{"another member's disk is no excuse", behind, fault("n2", history.BreaksDisk, ""), "fail: behind"},
		{"a member serves nothing", func(*history.Status) {}, unserved(30, "n3"), "healed, n3 is running, but serves no reads (read: refused)"},
		{"a member keeps another list", lacksN2, awaitedLists, "healed, n3 lists the members [n1 n3], and n1 lists [n1 n2 n3]"},
		{"a member is behind after a removal that failed", behind, abandoned, "fail: behind"},
		{"a member is dropped without a request", outOfList, nil, "fail: behind"},

		{"a removal takes effect after it was abandoned", outOfList, abandoned, unclear},
		{"a list that keeps changing is left to the coverage record", changing, awaitedLists, "pass: "},
		{"the store's lists can't be compared", lacksN2, func(h *history.History) { h.Meta.Converged = h.Meta.Healed }, "pass: "},
		{"a member serves after a while", func(*history.Status) {}, unserved(20, "n3"), "pass: "},
		{"a member catches up slowly", ofN3(func(s *history.Status) { s.Applied = uint64(s.At.Seconds()) }), nil, unclear},
		{"the whole machine may be too busy", silent, nil, "the machine may have been too busy"},
		{"a crash is for another check", ofN3(func(s *history.Status) { s.Up, s.State = false, "exited" }), nil, unclear},
		{"its process has seen its disk refuse", behind, refused(), "had made its disk fail"},
		{"it was started again after that", behind, refused(history.Exit{At: 5 * time.Second}), "fail: behind"},
		{"its own disk was broken", behind, fault("n3", history.BreaksDisk, ""), "had damaged a member's files"},
		{"a link may still be cut", behind, fault("n2", history.CutsLinks, "heal: no answer"), "a fault could not be healed"},
		{"it may have been removed", behind, fault("n3", history.Removes, "inject: no answer"), "a fault could not be healed"},
		{"it is silent because it is out", ofN3(silent), fault("n3", history.Removes, "heal: no answer"), "healed, n3 hasn't been added again"},
		{"a large store", func(s *history.Status) { behind(s); s.DBBytes = 1 << 30 }, nil, "a store with more than 64 MiB"},
		{"it has grown during a long load", leaderless, longLoad(0), "with more than five minutes of load"},
		{"it had no leader for most of a long load", leaderless, longLoad(9 * time.Minute), "fail: no-leader"},
		{"too little time", behind, func(h *history.History) { h.Meta.FinalStart = 35 * time.Second }, "unknown: the members didn't recover, but the run"},
	} {
		h := unrecovered(c.members)
		if c.run != nil {
			c.run(h)
		}
		r := health.Recovery(t.Context(), h, Limits{})
		if got := said(r)[0]; !strings.Contains(got, c.want) || r.Verdict == Fail && (len(r.Counterexample) != 1 || !hasTitle("recovery", r.Counterexample[0].Kind)) {
			t.Errorf("%s: %s, want %s", c.story, got, c.want)
		}
	}
}
