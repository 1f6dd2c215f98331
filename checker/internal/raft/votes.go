package raft

import (
	"fmt"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/broken"
	"github.com/whitewater-kv/whitewater/internal/findings/excuse"
)

// elections judges the members' messages to each other: each votes for one candidate in a term, a leader has the votes of a majority, and
// what it calls committed is in the logs of a majority. Without the messages of all members, votes and acknowledgements may be missing.
func elections(f *check.Findings) {
	members := slices.DeleteFunc(slices.Clone(f.History.Evidence), func(e history.Evidence) bool { return e.Member == 0 }) // without proxies
	if slices.ContainsFunc(members, func(e history.Evidence) bool { return e.Sent == nil }) {
		return
	}
	leaders, commits := 0, 0
	for _, e := range members {
		for i := 1; i < len(e.Sent.Votes); i++ {
			if a, b := e.Sent.Votes[i-1], e.Sent.Votes[i]; a.Term == b.Term && a.For != b.For {
				found := verdict.OfMember(broken.TwoVotes, e.Node, b.At).Since(a.At).Unless(awayBetween(e.Sent, a.At, b.At), excuse.RejoinedMember)
				f.Fail(found, fmt.Sprintf("%s voted for %s in term %d, and for %s at %s", e.Node, a.For, a.Term, b.For, f.History.When(b.At)), nil).
					Show(termOf(f.History, a.Term)).During(f.History, b.At, b.At)
			}
		}
		for _, l := range e.Sent.Leads {
			leaders++
			have, size := 1, len(members)
			elected := l.At // a member that is alone sends its first message when another one joins
			if i := slices.IndexFunc(e.Leads, func(logged history.Lead) bool { return logged.Term == l.Term }); i >= 0 {
				elected = e.Leads[i].At
			}
			for _, voter := range members {
				if voter.Node != e.Node && slices.ContainsFunc(voter.Sent.Votes, func(v history.Vote) bool {
					return v.Term == l.Term && v.For == e.Node && !removed(voter.Sent, v.At)
				}) {
					have++
				}
				// The quorum changes at an unknown time during a membership change, so the smaller one is accepted.
				if voter.Node != e.Node && (awayBetween(voter.Sent, l.At, l.At) || awayBetween(voter.Sent, elected, elected)) {
					size--
				}
			}
			if have < size/2+1 {
				f.Fail(verdict.OfMember(broken.TooFewVotes, e.Node, l.At), fmt.Sprintf("%s led in term %d from %s with %d of %d votes", e.Node, l.Term, f.History.When(l.At), have, size), nil).
					Show(termOf(f.History, l.Term)).During(f.History, l.At, l.At)
			}
		}
		commits += e.Sent.Commits
		if c := e.Sent.Weakest; c != nil && c.Members <= len(members)/2 {
			f.Fail(verdict.OfMember(broken.CommittedTooEarly, e.Node, c.At), fmt.Sprintf("%s, as leader of term %d, marked entry %d as committed at %s, when %d of %d members had it",
				e.Node,
				c.Term, c.Index, f.History.When(c.At), c.Members, len(members)), nil).Show(termOf(f.History, c.Term)).During(f.History, c.At, c.At)
		}
	}
	if leaders > 0 && f.Failures == 0 && len(f.Filed.Excused) == 0 {
		f.Note("according to the Raft messages, a majority elected every leader (%d) and had every commit (%d)", leaders, commits)
	}
}

// removed reports whether a member certainly wasn't part of the cluster.
func removed(s *history.Sent, at time.Duration) bool {
	return slices.ContainsFunc(s.Away, func(a history.Away) bool { return a.Left != 0 && at > a.Left && (a.Joins == 0 || at < a.Joins) })
}

// awayBetween reports whether a member may have been removed, or added again, between two moments.
func awayBetween(s *history.Sent, from, to time.Duration) bool {
	return slices.ContainsFunc(s.Away, func(a history.Away) bool { return a.Leaves <= to && (a.Votes == 0 || from <= a.Votes) })
}
