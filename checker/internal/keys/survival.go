package keys

import (
	"context"
	"fmt"
	"slices"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/broken"
)

// Survival judges that every member still has the data that the run started from.
func Survival(_ context.Context, h *history.History, lim verdict.Limits) verdict.Result {
	f := check.NewFindings("survival", h, lim)
	if !h.Meta.Rehearsal {
		return f.Done(0, "", "the run didn't start from your data")
	}
	if lim.NoEvidence {
		return f.Done(0, "", "the members' files are not used")
	}
	var last history.Survival
	judged := 0
	for _, node := range h.Meta.Nodes {
		i := slices.IndexFunc(h.Evidence, func(e history.Evidence) bool { return e.Node == node && e.Survival != nil })
		if i < 0 {
			f.Doubt("data-not-compared", "the data of %s wasn't compared with what it started from", node)
			continue
		}
		last, judged = *h.Evidence[i].Survival, judged+1
		for _, loss := range losses(node, last) {
			f.Fail(verdict.OfMember(broken.DataLost, node, verdict.Forever), loss, nil).Show(survivalOf(h))
		}
	}
	text := fmt.Sprintf("every member still has all %d keys, %d leases, and %d revisions", last.Keys, last.Leases, last.Revisions)
	if last.Compacted > 0 {
		text += fmt.Sprintf(", except %d that were compacted", last.Compacted)
	}
	return f.Done(judged, text, "")
}

func losses(node history.NodeID, s history.Survival) (all []string) {
	if s.KeysLost+s.RevisionsLost > 0 {
		all = append(all, fmt.Sprintf("%s lost or changed %d of %d keys and %d of %d revisions, starting at store revision %d",
			node, s.KeysLost, s.Keys, s.RevisionsLost, s.Revisions, s.FirstLost))
	}
	if s.LeasesLost > 0 {
		all = append(all, fmt.Sprintf("%s lost %d of %d leases", node, s.LeasesLost, s.Leases))
	}
	if s.KeysReturned > 0 {
		all = append(all, fmt.Sprintf("%s has %s that didn't exist at the start", node, verdict.Count(int(s.KeysReturned), "key")))
	}
	if s.Served != s.Stored {
		all = append(all, fmt.Sprintf("%s serves %d keys, but its database has %d", node, s.Served, s.Stored))
	}
	return all
}

// survivalOf shows what each member has lost.
func survivalOf(h *history.History) func() verdict.Table {
	return check.LazyTable("what the members lost", []string{"member", "keys", "revisions", "leases"}, func(t *verdict.Table) {
		for _, e := range h.Evidence {
			if s := e.Survival; s != nil {
				t.Add(len(losses(e.Node, *s)) > 0, string(e.Node), fmt.Sprint(s.KeysLost), fmt.Sprint(s.RevisionsLost), fmt.Sprint(s.LeasesLost))
			}
		}
	})
}
