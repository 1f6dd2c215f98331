package health

import (
	"fmt"
	"slices"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/broken"
	"github.com/whitewater-kv/whitewater/internal/findings/excuse"
)

// fewestTransfers is how many leadership transfers must have failed. One or two may be unlucky.
const fewestTransfers = 3

// checkTransfers reports a healthy cluster that carried out none of the leadership transfers that were requested after the load.
func checkTransfers(f *check.Findings) {
	h := f.History
	attempts := slices.DeleteFunc(slices.Clone(h.Faults), func(fault history.Fault) bool {
		return fault.Purpose != history.TestsTransfer || fault.Start < h.Meta.Converged
	})
	if len(attempts) < fewestTransfers || slices.ContainsFunc(attempts, func(attempt history.Fault) bool { return attempt.TookEffect }) {
		return
	}
	first, last := attempts[0], attempts[len(attempts)-1]
	during := byMember(h.StatusesBetween(first.Start, last.End))
	follows := func(s history.Status) bool { return s.Up && s.Leader == first.LeaderBefore }
	if slices.ContainsFunc(h.Meta.Nodes, func(node history.NodeID) bool { return !during.always(node, follows) }) {
		return // the cluster wasn't healthy, and the coverage record says that no transfer worked
	}
	// A request that is acknowledged, or that fails slowly, has been understood. In real time, a quick rejection can take a while, too.
	slow := history.Tempo(h.Meta.ElectionTimeout)
	if h.Meta.Simulated {
		slow /= 4
	}
	rejected := func(attempt history.Fault) bool { return attempt.Error != "" && attempt.Active-attempt.Start < slow }
	found := verdict.OfMember(broken.NoTransfer, first.LeaderBefore, last.End).Since(first.Start).
		Unless(slices.ContainsFunc(attempts, rejected), excuse.RejectedTransfer)
	why := fmt.Sprintf("%s was asked %d times to transfer its leadership in a healthy cluster, and stayed the leader", first.LeaderBefore, len(attempts))
	if last.Error != "" {
		why += fmt.Sprintf(" (%q)", verdict.ClipText(last.Error, 200))
	}
	f.Fail(pleadDamage(h, found, h.Meta.Nodes...), why, nil).Show(during.table(h, first.LeaderBefore))
}

// checkJoins reports members that only joined because their data was erased a second time. Raft doesn't promise that an interrupted join
// can be resumed, so that is only a rule with --strict.
func checkJoins(f *check.Findings, lim verdict.Limits) {
	h := f.History
	for i := range h.Faults {
		fault := &h.Faults[i]
		for _, node := range fault.Wiped {
			found := verdict.OfMember(broken.StuckJoin, node, fault.End).Since(fault.Heal)
			why := fmt.Sprintf("%s was added at %s, and made no progress in a healthy cluster after its join was interrupted, until its data was erased",
				node, h.When(fault.Heal))
			if !lim.Strict {
				f.Note("%s", why)
				continue
			}
			f.Fail(found, why, nil).Show(check.LinesTable("the course of the change", fault.Evidence))
		}
	}
}

// pleadDamage returns a finding with a plea if a fault may have damaged one of some members.
func pleadDamage(h *history.History, found verdict.Finding, nodes ...history.NodeID) verdict.Finding {
	return found.Unless(anyDamaged(h, nodes, found.At), excuse.DamagedMember)
}
