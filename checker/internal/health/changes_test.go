package health

import (
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// stuckRemoval returns a run in which a healthy cluster doesn't remove n3 for 90 s.
func stuckRemoval() *history.History {
	h := &history.History{Meta: history.Meta{Target: "etcd", Simulated: true, Nodes: []history.NodeID{"n1", "n2", "n3"}, ElectionTimeout: time.Second}}
	h.Faults = []history.Fault{{
		Name: "remove", Nodes: []history.NodeID{"n3"}, Effects: []history.Effect{history.Removes}, Error: "inject: context deadline exceeded",
		Start: 5 * time.Second, Active: 95 * time.Second, Heal: 95 * time.Second, End: 95 * time.Second,
	}}
	for at := time.Duration(0); at < 100*time.Second; at += time.Second {
		for _, node := range h.Meta.Nodes {
			h.Statuses = append(h.Statuses, history.Status{Node: node, At: at, Up: true, State: "running", Leader: "n1"})
		}
	}
	return h
}

func TestStuckChanges(t *testing.T) {
	pause := func(end time.Duration) func(*history.History) {
		return func(h *history.History) {
			h.Faults = append(h.Faults, history.Fault{ID: 1, Name: "pause", Nodes: []history.NodeID{"n2"}, Effects: []history.Effect{history.Freezes}, End: end})
		}
	}
	downgrade := func(h *history.History) {
		h.Faults[0].Nodes, h.Faults[0].Effects = h.Meta.Nodes, []history.Effect{history.Kills, history.Migrates}
	}
	for _, c := range []struct {
		name   string
		change func(*history.History)
		stuck  bool
	}{
		{"a removal", func(*history.History) {}, true},
		{"a promotion", func(h *history.History) {
			h.Faults[0].Active, h.Faults[0].Heal, h.Faults[0].Error = 6*time.Second, 7*time.Second, "heal: context deadline exceeded"
		}, true},
		{"a downgrade", downgrade, true},
		{"a downgrade while n3 is down", func(h *history.History) { downgrade(h); h.Statuses[3*60+2].Up = false }, false},
		{"after another fault", pause(4 * time.Second), true},
		{"during another fault", pause(6 * time.Second), false},
		{"after a fault that wasn't healed", pause(0), false},
		{"in real time", func(h *history.History) { h.Meta.Simulated = false }, false},
		{"given up early", func(h *history.History) { h.Faults[0].Active = 50 * time.Second }, false},
		{"interrupted", func(h *history.History) { h.Faults[0].Error = "inject: context canceled" }, false},
		{"n1 loses its leader", func(h *history.History) { h.Statuses[3*60].Leader = "" }, false},
		{"n3 isn't running", func(h *history.History) { h.Statuses[3*60+2].State = "exited" }, false},
	} {
		h := stuckRemoval()
		c.change(h)
		f := check.NewFindings("availability", h, verdict.Limits{})
		judgeChanges(f)
		if r := f.Done(1, "", ""); (r.Verdict == verdict.Fail) != c.stuck {
			t.Errorf("%s: %s: %s", c.name, r.Verdict, r.Why)
		}
	}
}
