package summary

import (
	"cmp"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

// Election is a candidate's attempt to lead in a term, as the members' messages to each other show it.
type Election struct {
	Term      uint64
	Candidate history.NodeID
	At        time.Duration // when it asked for votes
	Votes     []Ballot      // of others, in order of time
	Leads     time.Duration // when it first acted as the leader; Never = it didn't
}

// Ballot is a vote that a candidate got.
type Ballot struct {
	Voter history.NodeID
	After time.Duration // since it was asked for
}

// elections returns all elections in order of time. There are none if the messages couldn't be read.
func elections(h *history.History) (all []Election) {
	for _, c := range h.Clusters() { // after a restore, terms begin again
		all = append(all, electionsOf(c.History)...)
	}
	return all
}

func electionsOf(h *history.History) (all []Election) {
	sent := map[history.NodeID]*history.Sent{}
	for _, e := range h.Evidence {
		if e.Sent != nil {
			sent[e.Node] = e.Sent
		}
	}
	for candidate, its := range sent {
		for _, own := range its.Votes {
			if own.For != candidate {
				continue
			}
			e := Election{Term: own.Term, Candidate: candidate, At: own.At, Leads: Never}
			for voter, other := range sent {
				for _, v := range other.Votes {
					if v.Term == own.Term && v.For == candidate && voter != candidate {
						e.Votes = append(e.Votes, Ballot{voter, v.At - own.At})
					}
				}
			}
			slices.SortFunc(e.Votes, func(a, b Ballot) int { return cmp.Or(cmp.Compare(a.After, b.After), cmp.Compare(a.Voter, b.Voter)) })
			if i := slices.IndexFunc(its.Leads, func(l history.Lead) bool { return l.Term == own.Term }); i >= 0 {
				e.Leads = its.Leads[i].At
			}
			all = append(all, e)
		}
	}
	slices.SortFunc(all, func(a, b Election) int { return cmp.Or(cmp.Compare(a.At, b.At), cmp.Compare(a.Candidate, b.Candidate)) })
	return all
}
