package keys

import (
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/records/moments"
)

// session is a series of successful operations that one client of the load sent to one process of one member.
//
// Stores tie their session guarantees to a connection, and a history doesn't show connections. So a session ends at anything that can
// replace one: an error, a timeout, a retry, or a possible restart of the member. A client that follows the leader has a session with each member.
type session struct {
	until  time.Duration // when the member may restart
	member uint64        // the ID in its responses, which changes behind a load balancer
	keys   map[string]*keyView
}

// sessions assigns operations to sessions, in the order of their calls.
type sessions struct {
	history *history.History
	faults  *moments.Index[history.Fault] // of that history, once they are needed
	open    map[history.Process]map[history.NodeID]*session
}

// of returns the operation's session, or nil if it belongs to none.
func (all *sessions) of(op *history.Op) *session {
	node := op.Answerer()
	ofLoad := op.Stage == history.Load || op.Stage == history.Warmup // other reads may use another level
	attributed := node == op.Node || slices.Contains(all.history.Meta.Nodes, node)
	if op.Result.Outcome != history.OK || !ofLoad || !attributed {
		delete(all.open, op.Process)
		return nil
	}
	retried := op.Result.Said != nil && len(op.Result.Said.Earlier) > 0
	if retried || all.open[op.Process] == nil {
		all.open[op.Process] = map[history.NodeID]*session{}
	}
	s := all.open[op.Process][node]
	if s == nil || op.Return >= s.until || s.member != op.Result.Header.Member {
		s = &session{until: all.nextRestart(node, op.Call), member: op.Result.Header.Member, keys: map[string]*keyView{}}
		all.open[op.Process][node] = s
	}
	return s
}

// nextRestart returns the beginning of the first period in which a member may restart, among those that aren't over at a given time.
func (all *sessions) nextRestart(node history.NodeID, from time.Duration) time.Duration {
	h, next := all.history, history.Forever
	if all.faults == nil {
		all.faults = verdict.IndexFaults(h)
	}
	for f := range all.faults.Between(from, history.Forever) {
		if verdict.FaultEnd(*f) >= from && mayRestart(f, node) {
			next = f.Start
			break
		}
	}
	for i := range h.Evidence {
		for _, exit := range h.Evidence[i].Exits {
			if h.Evidence[i].Node == node && exit.At >= from {
				next = min(next, exit.At)
			}
		}
	}
	return next
}

func mayRestart(f *history.Fault, node history.NodeID) bool {
	if f.MayDo(history.ResetsTerms, history.Writes) { // a restore or a user's command can affect any member
		return true
	}
	ends := f.EndsProcesses() || f.Does(history.Kills, history.Replaces, history.Migrates)
	return ends && slices.Contains(f.Nodes, node) || slices.Contains(f.Restarted, node)
}
