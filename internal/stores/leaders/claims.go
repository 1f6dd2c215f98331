package leaders

import (
	"sync"

	"github.com/whitewater-kv/whitewater/history"
)

// Claims infers the leader of members that only say whether they lead. It is safe for concurrent use.
type Claims struct {
	mu         sync.Mutex
	succession history.Succession
}

// LeaderOf takes a member's statement, and returns the leader that it presumably follows, or "". That is the member with the newest claim,
// unless this one leads itself, or has moved on to a later term.
func (c *Claims) LeaderOf(id history.NodeID, term uint64, leads bool) history.NodeID {
	c.mu.Lock()
	defer c.mu.Unlock()
	status := history.Status{Node: id, Up: true, Term: term}
	if leads {
		status.Leader = id
	}
	c.succession.See(&status)
	leader, leaderTerm := c.succession.Current()
	if leads || term > leaderTerm {
		return status.Leader
	}
	return leader
}

// Silent notes that a member gave no answer, with the state of its process.
func (c *Claims) Silent(id history.NodeID, state string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.succession.See(&history.Status{Node: id, State: state})
}
