package hunt

import (
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/reports"
)

// countStart notes whether the cluster of a run has started.
func (h *Hunt) countStart(r campaign.Result) {
	s, nodes := h.state, r.Scenario.Target.Nodes
	if s.Started == nil {
		s.Started = map[int]bool{}
	}
	if s.Started[nodes] = s.Started[nodes] || r.Exit() != reports.ExitEnvironment; !s.Started[nodes] {
		h.unstarted[nodes]++
	}
}

// givenUp reports whether clusters of a size shouldn't be drawn again, because they don't start.
func (h *Hunt) givenUp(nodes int) bool { return !h.state.Started[nodes] && h.unstarted[nodes] >= 2 }

// onlySingleMembers reports whether clusters of several members were tried, and none of them has started. Such a hunt hasn't tested Raft.
func (s *State) onlySingleMembers() (tried bool) {
	for nodes, started := range s.Started {
		if nodes > 1 && started {
			return false
		}
		tried = tried || nodes > 1
	}
	return tried
}
