package health

import (
	"fmt"
	"slices"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/broken"
)

// checkCatchUp judges the followers of a store that reports no applied index. A follower is stuck if a bare quorum with it and the leader
// acknowledged no write in the time to recover, although all others of that quorum took part in another write.
func checkCatchUp(f *check.Findings) {
	h := f.History
	for i := range h.Faults {
		test := &h.Faults[i]
		if test.Purpose != history.TestsCatchUp || test.Error != "" || test.Heal-test.Active < h.Meta.RecoveryTime() {
			continue
		}
		quorum := without(h.Meta.Nodes, test.Nodes)
		suspects := slices.DeleteFunc(slices.Clone(quorum), func(n history.NodeID) bool { return gapOf(h, history.CoversCatchUp, n) == "" })
		if len(suspects) != 1 || !slices.Contains(without(quorum, suspects), test.LeaderBefore) {
			continue
		}
		during := byMember(h.StatusesBetween(test.Active, test.Heal))
		if slices.ContainsFunc(quorum, func(n history.NodeID) bool { return !during.always(n, runs) }) {
			continue
		}
		what := fmt.Sprintf("%s hasn't caught up: when Whitewater took %s offline to test that, no write succeeded", suspects[0], verdict.NodeList(test.Nodes))
		fileStuck(f, stuckMember{kind: broken.Behind, what: what, node: suspects[0]}, during, test.Heal)
	}
}

func runs(s history.Status) bool { return s.State == "running" }

// gapOf returns the gap that the harness has recorded under a name for one of some members, or "".
func gapOf(h *history.History, name string, nodes ...history.NodeID) string {
	for _, c := range h.Meta.Coverage {
		if c != nil && c.Name == name && c.Blocks() && slices.Contains(nodes, c.Node) {
			return c.Gap
		}
	}
	return ""
}
