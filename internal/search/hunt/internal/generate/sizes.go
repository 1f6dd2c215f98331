package generate

import "github.com/whitewater-kv/whitewater/reports"

// countStart notes whether the cluster of a run has started.
func (s *Search) countStart(r *Run) {
	if s.state.Started == nil {
		s.state.Started = map[int]bool{}
	}
	started, nodes := s.state.Started, r.Scenario.Target.Nodes
	started[nodes] = started[nodes] || r.Exit() != reports.ExitEnvironment
	if !started[nodes] {
		s.unstarted[nodes]++
	}
}

// givenUp reports whether clusters of a size shouldn't be drawn again, because they don't start.
func (s *Search) givenUp(nodes int) bool { return !s.state.Started[nodes] && s.unstarted[nodes] >= 2 }

// OnlySingleMembers reports whether clusters of several members were tried, and none of them has started. Such a hunt hasn't tested Raft.
func (s *State) OnlySingleMembers() (tried bool) {
	for nodes, started := range s.Started {
		if nodes > 1 && started {
			return false
		}
		tried = tried || nodes > 1
	}
	return tried
}
