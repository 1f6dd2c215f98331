package health

import (
	"fmt"
	"slices"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/internal/linearizable/certificate"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/broken"
)

// checkMemberLists reports two members that have caught up, and keep listing different members. It only judges a run in which the harness
// has waited in vain for the lists to agree, because only that shows that this store's lists can be compared.
func checkMemberLists(f *check.Findings) {
	h := f.History
	i := slices.IndexFunc(h.Meta.Coverage, func(c *history.Coverage) bool { return c != nil && c.Name == history.CoversMembers && c.Short() })
	if i < 0 {
		return
	}
	end := h.Meta.Coverage[i].At
	if end-h.Meta.Converged < h.Meta.RecoveryTime() {
		return
	}
	last := byMember(h.StatusesBetween(end-h.Meta.RecoveryTime()*2/3, end))
	var steady []history.Status // of the members whose lists haven't changed
	for _, node := range h.Meta.Nodes {
		unchanged := func(s history.Status) bool {
			return len(s.Members) > 0 && slices.Equal(s.Members, last[node][0].Members)
		}
		if last.always(node, unchanged) {
			steady = append(steady, last[node][0])
		}
	}
	all := slices.Clone(steady)
	steady = slices.DeleteFunc(steady, func(s history.Status) bool {
		return slices.ContainsFunc(all, func(other history.Status) bool { return removedLate(h, s.Node, other) })
	})
	slices.SortStableFunc(steady, func(a, b history.Status) int { return len(a.Members) - len(b.Members) })
	other := slices.IndexFunc(steady, func(s history.Status) bool { return !slices.Equal(s.Members, steady[0].Members) })
	if other < 0 {
		return
	}
	a, b := steady[0], steady[other]
	why := fmt.Sprintf("%s after all faults were healed, %s lists the members %v, and %s lists %v, although both have caught up",
		certificate.Ago(end-h.Meta.Healed), a.Node, a.Members, b.Node, b.Members)
	found := verdict.OfMember(broken.MemberListsDiffer, a.Node, end).Since(h.Meta.Healed)
	f.Fail(pleadDamage(h, found, a.Node, b.Node), why, nil).Show(last.table(h, a.Node, b.Node))
}
