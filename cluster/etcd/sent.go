package etcd

import (
	"slices"
	"sync"
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

// sent gathers what the members' messages to each other say about elections and commits.
type sent struct {
	mu        sync.Mutex
	members   map[history.NodeID]*history.Sent
	has       map[history.NodeID]uint64 // the last entry that a member is known to have had
	committed uint64
	unread    bool // votes or commits may be missing
	changed   bool // a member has left, so commits need other majorities from then on
}

// newSent is for a new cluster. The log of each member begins with an entry for every member.
func newSent(members []history.NodeID) *sent {
	s := &sent{members: map[history.NodeID]*history.Sent{}, has: map[history.NodeID]uint64{}, committed: uint64(len(members))}
	for _, id := range members {
		s.has[id] = s.committed
	}
	return s
}

// by returns what one member has sent; nil = no message could be read.
func (s *sent) by(id history.NodeID) *history.Sent {
	if s == nil {
		return nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	from := s.members[id]
	if from == nil || s.unread {
		return nil
	}
	copied := *from
	copied.Leads, copied.Votes = slices.Clone(from.Leads), slices.Clone(from.Votes)
	copied.Away = slices.Clone(from.Away)
	return &copied
}

// restart begins again, with a new cluster of the same members.
func (s *sent) restart() {
	if s == nil {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	clear(s.members)
	clear(s.has)
	s.changed = true
}

// continueAt forgets the commits so far, of members that started with logs: nothing was seen of the entries that those already had. The entry at
// the index is committed.
func (s *sent) continueAt(index uint64) {
	if s == nil {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.committed = max(s.committed, index)
	for _, from := range s.members {
		from.Commits, from.Weakest = 0, nil
	}
}

// of returns what the member has sent until now. Callers hold mu.
func (s *sent) of(id history.NodeID) *history.Sent {
	if s.members[id] == nil {
		s.members[id] = &history.Sent{}
	}
	return s.members[id]
}

// away notes a step of a member that leaves or joins the cluster.
func (s *sent) away(id history.NodeID, step func(*history.Away)) {
	if s == nil {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.changed = true
	from := s.of(id)
	if n := len(from.Away); n == 0 || from.Away[n-1].Votes != 0 {
		from.Away = append(from.Away, history.Away{})
	}
	step(&from.Away[len(from.Away)-1])
}

// see takes the next message. A message is seen before it is delivered, so an acknowledgement comes before what follows from it.
func (s *sent) see(m *history.Message, at time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	from := s.of(m.From)
	from.Messages++
	switch m.Type {
	case "":
		s.unread = true
	case "App", "Heartbeat", "Snap":
		if !slices.ContainsFunc(from.Leads, func(l history.Lead) bool { return l.Term == m.Term }) {
			from.Leads = append(from.Leads, history.Lead{At: at, Term: m.Term})
		}
		s.has[m.From] = max(s.has[m.From], m.Commit, m.Index+uint64(len(m.Entries)))
		s.commit(from, m, at)
	case "AppResp":
		if !m.Reject {
			s.has[m.From] = max(s.has[m.From], m.Index)
		}
	case "Vote": // a candidate votes for itself
		vote(from, history.Vote{At: at, Term: m.Term, For: m.From})
	case "VoteResp":
		if !m.Reject {
			vote(from, history.Vote{At: at, Term: m.Term, For: m.To})
		}
	}
}

// vote notes a vote that may have been sent before.
func vote(by *history.Sent, v history.Vote) {
	if !slices.ContainsFunc(by.Votes, func(old history.Vote) bool { return old.Term == v.Term && old.For == v.For }) {
		by.Votes = append(by.Votes, v)
	}
}

// commit takes the commit index of a leader. Members may have lost entries since they acknowledged them; this counts in favor of the leader.
func (s *sent) commit(from *history.Sent, m *history.Message, at time.Duration) {
	if m.Commit <= s.committed || s.changed {
		return
	}
	s.committed = m.Commit
	c := history.Commit{At: at, Term: m.Term, Index: m.Commit}
	for _, last := range s.has {
		if last >= m.Commit {
			c.Members++
		}
	}
	from.Commits++
	if from.Weakest == nil || c.Members < from.Weakest.Members {
		from.Weakest = &c
	}
}
