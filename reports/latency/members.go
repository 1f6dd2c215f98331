package latency

import (
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

// Member is what the clients of one member have measured, of all kinds of operations together and from their planned start. It leaves
// out operations that were never sent, because the history doesn't say which member they were meant for.
type Member struct {
	Node history.NodeID
	Sent int64 // operations of the load, whatever their outcome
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

func membersOf(meta *history.Meta) (all []Member) {
	if meta.Untimed || len(meta.Nodes) > mostMembers {
		return nil
	}
	for _, node := range meta.Nodes {
		all = append(all, Member{Node: node})
	}
	return all
}

// add counts an operation of the load.
func (m *Member) add(phase string, took time.Duration, outcome history.Outcome) {
	m.Sent++
	share := &m.Quiet
	switch phase {
	case Faulty:
		share = &m.Faulty
	case Recovery:
		return
	}
	if share.Sent++; outcome == history.Fail {
		return
	}
	if share.Latency == nil {
		share.Latency = NewHistogram()
	}
	share.Latency.RecordOutcome(took, outcome)
}
