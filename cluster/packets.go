package cluster

import (
	"github.com/whitewater-kv/whitewater/cluster/levers"
	"github.com/whitewater-kv/whitewater/history"
)

// Packets disturbs the IP packets between two nodes. TCP repeats what was lost, and recovers as slowly as in a real network.
type Packets interface {
	// Disturb changes what happens to the packets from one node to another, until the next call.
	Disturb(from, to history.NodeID, d Disturbance) error
	// Disturbed returns how many packets from one node to another were lost, repeated, or reordered until now.
	Disturbed(from, to history.NodeID) int64
}

// Disturbance is the share of packets that are lost, repeated, and reordered; zeros = none.
type Disturbance = levers.Disturbance
