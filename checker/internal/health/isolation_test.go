package health

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// partitioned returns a history in which the leader n1 acknowledges three writes while it is isolated.
func partitioned() *history.History {
	const s = time.Second
	h := &history.History{Meta: history.Meta{Nodes: []history.NodeID{"n1", "n2", "n3"}, Planned: 1, LoadStart: s, LoadEnd: 9 * s}}
	h.Faults = []history.Fault{{
		Name: "partition", Shape: "isolate", Nodes: []history.NodeID{"n1"}, LeaderBefore: "n1", TookEffect: true,
		Effects: []history.Effect{history.CutsLinks, history.Isolates}, Start: 2 * s, Active: 2 * s, Heal: 8 * s, End: 8 * s,
	}}
	for i := range 3 {
		at := time.Duration(3+i) * s
		h.Ops = append(h.Ops, history.Op{
			ID: i, Process: history.Process(i), Node: "n1", Due: at, Call: at, Return: at + s/10,
			Request: history.Request{Kind: history.Put, Key: "k"}, Result: history.Result{Outcome: history.OK},
		})
	}
	return h
}

func TestLeakingPartitions(t *testing.T) {
	const s = time.Second
	beside := func(effect history.Effect, from, to time.Duration) func(*history.History) {
		return func(h *history.History) {
			h.Faults = append(h.Faults, history.Fault{ID: 1, Effects: []history.Effect{effect}, Start: from, Heal: to, End: to})
		}
	}
	inTransactions := func(h *history.History) {
		for i := range h.Ops {
			op := &h.Ops[i]
			op.Request, op.Result.Succeeded = history.Request{Kind: history.Txn, Then: []history.Request{op.Request}}, true
		}
	}
	for name, c := range map[string]struct {
		change func(*history.History)
		gap    string
	}{
		"the leader goes on":             {func(*history.History) {}, "blocking"},
		"all members are isolated":       {func(h *history.History) { h.Faults[0].Nodes, h.Faults[0].LeaderBefore = h.Meta.Nodes, "" }, "blocking"},
		"an unknown member goes on":      {func(h *history.History) { h.Faults[0].LeaderBefore = "" }, "blocking"},
		"a follower goes on":             {func(h *history.History) { h.Faults[0].LeaderBefore = "n2" }, "blocking"},
		"a deposed leader goes on":       {func(h *history.History) { h.Statuses = []history.Status{{At: 3 * s, Node: "n2", Leader: "n2"}} }, "blocking"},
		"the writes are transactions":    {inTransactions, "blocking"},
		"a write began before the cut":   {func(h *history.History) { h.Ops[0].Due, h.Ops[0].Call = s, s }, ""},
		"a write ended after the heal":   {func(h *history.History) { h.Ops[2].Return = 8 * s }, ""},
		"a write got no response":        {func(h *history.History) { h.Ops[2].Result.Outcome = history.Unknown }, ""},
		"another member responded":       {func(h *history.History) { h.Ops[2].Result.By = "n2" }, ""},
		"writes need no quorum":          {func(h *history.History) { h.Meta.Lossy = true }, ""},
		"another partition mended links": {beside(history.CutsLinks, 3*s, 4*s), ""},
		"the quorum changed":             {beside(history.Removes, 3*s, 8*s), ""},
		"the quorum changed later":       {beside(history.Removes, 7*s, 8*s), "blocking"},
	} {
		h := partitioned()
		c.change(h)
		entries, gap := check.Alone(Activity)(t.Context(), h, verdict.Limits{}).Coverage, ""
		if i := slices.IndexFunc(entries, func(c history.Coverage) bool { return c.Fault == "partition" && c.Short() }); i >= 0 {
			gap = map[bool]string{true: "optional", false: "blocking"}[entries[i].Optional]
		}
		if gap != c.gap {
			t.Errorf("%s: the gap is %q, want %q: %+v", name, gap, c.gap, entries)
		}
	}
}

func TestNetworkNamespacesAreOnlySuggestedInRealTime(t *testing.T) {
	for _, simulated := range []bool{false, true} {
		h := partitioned()
		h.Meta.Simulated = simulated
		entries := check.Alone(Activity)(t.Context(), h, verdict.Limits{}).Coverage
		suggested := slices.ContainsFunc(entries, func(c history.Coverage) bool { return strings.Contains(c.Gap, "--net") })
		if suggested == simulated {
			t.Errorf("simulated: %v, entries: %+v", simulated, entries)
		}
	}
}
