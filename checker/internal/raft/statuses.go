package raft

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/broken"
)

// sameStatusHashes reports the first entry after which statuses have different hashes, and returns how many could be compared. A store that
// may lose acknowledged writes can use an index twice, so its hashes prove nothing.
func sameStatusHashes(f *check.Findings) (compared int) {
	h := f.History
	if h.Meta.Lossy && h.Meta.Judge != "linearizable" {
		return 0
	}
	first := map[uint64]*history.Status{} // by applied index
	for i := range h.Statuses {
		s := &h.Statuses[i]
		if !s.Up || s.Hash == "" || s.Applied == 0 {
			continue
		}
		switch other := first[s.Applied]; {
		case other == nil:
			first[s.Applied] = s
		case other.Hash != s.Hash:
			why := fmt.Sprintf("members have different hashes after entry %d: %s had %s at %s, and %s had %s at %s",
				s.Applied, other.Node, other.Hash, h.When(other.At), s.Node, s.Hash, h.When(s.At))
			f.Fail(verdict.Of(broken.HashMismatch), why, nil).Show(hashesAfter(h, s.Applied)).During(h, other.At, s.At)
			return compared + 1 // all later hashes differ for the same reason
		case other.Node != s.Node:
			compared++
		}
	}
	return compared
}

// hashesAfter shows each member's first status with an applied index.
func hashesAfter(h *history.History, applied uint64) func() verdict.Table {
	return check.LazyTable("the members' hashes", []string{"member", "time", "hash"}, func(t *verdict.Table) {
		shown := map[[2]string]bool{}
		for _, s := range h.Statuses {
			if row := [2]string{string(s.Node), s.Hash}; s.Up && s.Applied == applied && s.Hash != "" && !shown[row] {
				shown[row] = true
				t.Add(false, string(s.Node), h.When(s.At), s.Hash)
			}
		}
	})
}

// steady is how long a member must say that it leads in a term. For a moment, a status can show a new term beside the old role.
const steady = time.Second

// steadyLeads returns the leaders that the statuses prove, for stores whose logs and messages can't be read. It misses those that led briefly.
func steadyLeads(h *history.History) (leads []lead) {
	since := map[history.NodeID]history.Status{} // the first one of a member's present claim
	unbrokenSince := map[history.NodeID]uint64{} // the term since which all of a member's responses have named it as the leader
	mayBeStale := staleClaims(h)
	for _, s := range h.Statuses {
		first, claims := since[s.Node]
		switch {
		case !s.Up:
			delete(since, s.Node)
		case s.Leader != s.Node || s.Term == 0:
			delete(since, s.Node)
			delete(unbrokenSince, s.Node)
		case !claims || first.Term != s.Term:
			since[s.Node], unbrokenSince[s.Node] = s, cmp.Or(unbrokenSince[s.Node], s.Term)
		case unbrokenSince[s.Node] < s.Term && mayBeStale(s):
		case s.At-first.At >= steady && !slices.ContainsFunc(leads, func(l lead) bool { return l.node == s.Node && l.Term == s.Term }):
			leads = append(leads, lead{history.Lead{At: first.At, Term: s.Term}, s.Node})
		}
	}
	return leads
}

// staleClaims returns a function that reports whether a status may only name its member as the last known leader. In some stores, a deposed
// leader does that while it is a candidate. That isn't possible if statuses report roles instead of names, or if another member agrees.
func staleClaims(h *history.History) func(history.Status) bool {
	type claim struct {
		leader history.NodeID
		term   uint64
	}
	confirmed := map[claim]bool{}
	for _, s := range h.Statuses {
		if leader := s.NamedLeader(); s.Up && leader != "" && leader != s.Node {
			confirmed[claim{leader, s.Term}] = true
		}
	}
	return func(s history.Status) bool { return len(confirmed) > 0 && !confirmed[claim{s.Node, s.Term}] }
}

// oneSteadyLeaderPerTerm files every second leader of a term that the statuses prove, and returns the number of leaders.
func oneSteadyLeaderPerTerm(f *check.Findings) int {
	h, leads := f.History, steadyLeads(f.History)
	for i, b := range leads {
		if j := slices.IndexFunc(leads[:i], func(a lead) bool { return a.Term == b.Term }); j >= 0 {
			a := leads[j]
			twoLeaders(f, broken.TwoLeadersInTerm, a, b).Show(
				statusesOf(h, a.node, a.At), statusesOf(h, b.node, b.At)).During(h, min(a.At, b.At), max(a.At, b.At))
		}
	}
	return len(leads)
}

// ofTargetFile reports whether the statuses come from a client program, and not from a driver that knows what they mean.
func ofTargetFile(h *history.History) bool {
	return h.Meta.Client != "" && !h.Meta.IsEtcd() && !h.Meta.ImitatesEtcd()
}
