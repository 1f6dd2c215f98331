package health

import (
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// restless returns a run without faults, whose leader is replaced after 3, 6, 9, and 12 s.
func restless() *history.History {
	nodes := []history.NodeID{"n1", "n2", "n3"}
	h := &history.History{Meta: history.Meta{Target: "etcd", Simulated: true, Nodes: nodes, ElectionTimeout: time.Second, LoadEnd: 14 * time.Second}}
	for second := range 14 {
		for _, node := range nodes {
			h.Statuses = append(h.Statuses, history.Status{
				Node: node, At: time.Duration(second) * time.Second, Up: true, State: "running", Leader: nodes[second/3%3], Term: uint64(2 + second/3),
			})
		}
	}
	return h
}

func TestNeedlessElections(t *testing.T) {
	var h *history.History
	var lim verdict.Limits
	pause := func(start time.Duration) func() {
		return func() {
			h.Faults = []history.Fault{{Name: "pause", Nodes: []history.NodeID{"n2"}, Effects: []history.Effect{history.Freezes}, Start: start, End: start + time.Second}}
		}
	}
	for _, c := range []struct {
		name     string
		change   func()
		needless bool
	}{
		{"four elections", func() {}, true},
		{"after a fault", pause(0), true},
		{"with a fault in between", pause(5 * time.Second), false},
		{"three elections", func() { h.Meta.LoadEnd = 11 * time.Second }, false},
		{"a term without a winner", func() {
			for i := range h.Statuses {
				if s := &h.Statuses[i]; s.Term == 4 {
					s.Leader = ""
				}
			}
		}, false},
		{"a member has exited", func() { h.Statuses[3*7].State = "exited" }, false},
		{"in real time", func() { h.Meta.Simulated = false }, false},
		{"with long pauses", func() { lim.BriefPauses = false }, false},
		{"with a tiny timeout", func() { h.Meta.ElectionTimeout = 50 * time.Millisecond }, false},
		{"another store", func() { h.Meta.Target = "nats" }, false},
	} {
		h, lim = restless(), verdict.Limits{BriefPauses: true}
		c.change()
		f := check.NewFindings("availability", h, lim)
		judgeElections(f, lim)
		if r := f.Done(1, "", ""); (r.Verdict == verdict.Fail) != c.needless {
			t.Errorf("%s: %s: %s", c.name, r.Verdict, r.Why)
		}
	}
}
