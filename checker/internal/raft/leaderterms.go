package raft

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/broken"
)

// leaderTerms judges that no term has two leaders and that no member's term goes back. Where the members' messages could be read, it
// also judges votes and commits.
//
// Leaders come from the members' own logs ("became leader at term") and messages: a status can show a new leader beside the old term
// for a moment, so that two statuses which disagree prove nothing. Of a target file's store, statuses count if they stay the same for long.
type leaderTerms struct{}

// LeaderTerms starts the check "leader-terms".
func LeaderTerms(*check.Window) check.Follower { return &leaderTerms{} }

// Step has nothing to do, because all of that is in the outline.
func (*leaderTerms) Step(context.Context, *check.Window) {}

func (*leaderTerms) Result(_ context.Context, w *check.Window) verdict.Result {
	f := w.Findings("leader-terms")
	leaders, statuses := 0, termsNeverBack(f)
	if !w.Limits.NoEvidence {
		eachCluster(f, func(history.Cluster) {
			leads := oneLeaderPerTerm(f, broken.TwoLeadersInTerm)
			leaders += len(leads)
			for i := 1; i < len(leads); i++ {
				if a, b := leads[i-1].Term, leads[i].Term; b > a+1 {
					f.Note("no leader was elected in %d terms between %d and %d", b-a-1, a, b)
				}
			}
			elections(f)
		})
	}
	if leaders == 0 && ofTargetFile(f.History) && !f.History.Meta.Lossy {
		leaders = oneSteadyLeaderPerTerm(f)
	}
	pass := fmt.Sprintf("%s in %d statuses, one for each term, and no term went back", verdict.Count(leaders, "leader"), statuses)
	if leaders == 0 && statuses > 0 {
		f.Note("no member's log names a leader: at most one leader per term was not checked")
		pass = fmt.Sprintf("no term went back in %d statuses", statuses)
	}
	return f.Done(leaders+statuses, pass, "no member reported a leader or a term")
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
func oneLeaderPerTerm(f *check.Findings, kind string) []lead {
	leads := leadsOf(f.History)
	for i := 1; i < len(leads); i++ {
		if a, b := leads[i-1], leads[i]; a.Term == b.Term {
			twoLeaders(f, kind, a, b).Show(termOf(f.History, a.Term)).During(f.History, min(a.At, b.At), max(a.At, b.At))
		}
	}
	return leads
}

func twoLeaders(f *check.Findings, kind string, a, b lead) *verdict.Counterexample {
	why := fmt.Sprintf("%s became leader of term %d at %s, and %s did at %s", a.node, a.Term, f.History.When(a.At), b.node, f.History.When(b.At))
	return f.Fail(verdict.OfMember(kind, b.node, max(a.At, b.At)), why, nil)
}
