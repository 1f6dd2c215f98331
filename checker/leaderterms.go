package checker

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// leaderTerms judges that no term has two leaders and that no member's term goes back. Where the members' messages could be read, it
// also judges votes and commits.
//
// Leaders come from the members' own logs ("became leader at term") and messages: a status can show a new leader beside the old term
// for a moment, so that two statuses which disagree prove nothing.
type leaderTerms struct{}

func followLeaderTerms(*window) follower { return &leaderTerms{} }

// step has nothing to do, because all of that is in the outline.
func (*leaderTerms) step(context.Context, *window) {}

func (*leaderTerms) result(_ context.Context, w *window) Result {
	f := w.findings()
	leaders, statuses := 0, f.termsNeverBack()
	if !w.lim.NoEvidence {
		f.eachCluster(func(history.Cluster) {
			leads := f.oneLeaderPerTerm("two leaders")
			leaders += len(leads)
			for i := 1; i < len(leads); i++ {
				if a, b := leads[i-1].Term, leads[i].Term; b > a+1 {
					f.note("no leader was elected in %d terms between %d and %d", b-a-1, a, b)
				}
			}
			f.elections()
		})
	}
	pass := fmt.Sprintf("%s in %d statuses, one for each term, and no term went back", verdict.Count(leaders, "leader"), statuses)
	if leaders == 0 && statuses > 0 {
		f.note("no member's log names a leader: at most one leader per term was not judged")
		pass = fmt.Sprintf("no term went back in %d statuses", statuses)
	}
	return f.done(leaders+statuses, pass, "no member reported a leader or a term")
}

// lead is a member that became leader of a term.
type lead struct {
	history.Lead
	node history.NodeID
}

// leadsOf are all leaders by the members' own logs and messages, in the order of their terms.
func leadsOf(h *history.History) (leads []lead) {
	for _, e := range h.Evidence {
		for _, l := range e.Leads {
			leads = append(leads, lead{l, e.Node})
		}
		if e.Sent != nil {
			for _, l := range e.Sent.Leads {
				leads = append(leads, lead{l, e.Node})
			}
		}
	}
	slices.SortStableFunc(leads, func(a, b lead) int { return cmp.Or(cmp.Compare(a.Term, b.Term), cmp.Compare(a.node, b.node)) })
	return slices.CompactFunc(leads, func(a, b lead) bool { return a.Term == b.Term && a.node == b.node })
}

// oneLeaderPerTerm files every second leader of a term, and returns all.
func (f *findings) oneLeaderPerTerm(kind string) []lead {
	leads := leadsOf(f.h)
	for i := 1; i < len(leads); i++ {
		if a, b := leads[i-1], leads[i]; a.Term == b.Term {
			f.fail(kind, fmt.Sprintf("%s became leader of term %d at %s, and %s did at %s", a.node, a.Term, f.h.When(a.At), b.node, f.h.When(b.At)), nil).
				Show(termOf(f.h, a.Term)).During(f.h, min(a.At, b.At), max(a.At, b.At))
		}
	}
	return leads
}

// termsNeverBack compares a member's word with its last one in the same life of its process: what a status calls the
// term is that of the last entry applied, which starts again with a restart.
func (f *findings) termsNeverBack() (judged int) {
	last := map[history.NodeID]history.Status{}
	for _, s := range f.h.Statuses {
		if !s.Up {
			delete(last, s.Node)
		}
		if !s.Up || s.Term == 0 {
			continue
		}
		judged++
		if before, ok := last[s.Node]; ok && s.Term < before.Term && s.Member == before.Member && !verdict.FaultOn(f.h, s.Node, before.At, s.At) {
			f.fail("term went back", fmt.Sprintf("%s was in term %d at %s and in term %d at %s", s.Node, before.Term, f.h.When(before.At), s.Term, f.h.When(s.At)),
				nil).Show(statusesOf(f.h, s.Node, s.At)).During(f.h, before.At, s.At)
		}
		last[s.Node] = s
	}
	return judged
}
