package latency

import (
	"slices"

	"github.com/whitewater-kv/whitewater/history"
)

// Member is what the clients of one member have measured, of all kinds of operations together and from their planned start. It leaves
// out operations that were never sent, because the history doesn't say which member they were meant for.
type Member struct {
	Node history.NodeID
	Sent int64 // attempts that it got during the load, whatever their outcome
	// Quiet and Faulty are its operations in those phases.
	Quiet, Faulty Share
}

// Share is some of a member's operations.
type Share struct {
	Sent    int64
	Latency *Histogram // nil = all were refused, or there were none
}

// mostMembers limits the histograms of an imported history.
const mostMembers = 16

// measuredMembers returns the members whose operations are also measured apart.
func measuredMembers(meta *history.Meta) []history.NodeID {
	if meta.Untimed || len(meta.Nodes) > mostMembers {
		return nil
	}
	return meta.Nodes
}

func memberOf(node history.NodeID, r *Recording) Member {
	shareOf := func(phase string) Share {
		share := Share{Sent: r.Count(Filter{Phase: phase, Outcomes: Every})}
		if r.Count(Filter{Phase: phase, Outcomes: Waited}) > 0 {
			share.Latency = r.Latency(All, phase, Due)
		}
		return share
	}
	return Member{Node: node, Sent: r.Count(Filter{Outcomes: Every}), Quiet: shareOf(Quiet), Faulty: shareOf(Faulty)}
}

// waitedFor returns the member among whose operations one counts. The latency of a retried write is due to the member that left its outcome
// unknown, and not to the one that answered in the end.
func waitedFor(op *history.Op) history.NodeID {
	if first := op.Result.FirstUnknown(); first != nil {
		return first.Node
	}
	return op.Answerer()
}

// Refusers returns the members that refused a connection before an operation's last attempt. Each counts once, however often it was tried.
// A member that answers with a redirect or with "not the leader" works as designed, so that attempt is neither a success nor an error.
func Refusers(op *history.Op) (nodes []history.NodeID) {
	if op.Result.Said == nil {
		return nil
	}
	for _, a := range op.Result.Said.Earlier {
		counted := slices.Contains(nodes, a.Node) || a.Node == waitedFor(op) && op.Result.Outcome != history.OK
		if history.NoConnection(a.Error) && !counted {
			nodes = append(nodes, a.Node)
		}
	}
	return nodes
}
