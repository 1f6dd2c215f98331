package target

import (
	"sync"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
)

// lossyNetwork loses what a cut link between members has held, as Maelstrom's network does. Its nodes must send messages again by themselves,
// and a partition that only delayed them would never show whether they do.
type lossyNetwork struct {
	cluster.Network
	connections cluster.Connections

	mu  sync.Mutex
	cut map[[2]history.NodeID]bool
}

func loseInPartitions(c *cluster.Cluster) {
	if c.Network != nil {
		c.Network = &lossyNetwork{Network: c.Network, connections: c.Connections, cut: map[[2]history.NodeID]bool{}}
	}
}

// Cut implements cluster.Network.
func (n *lossyNetwork) Cut(from, to history.NodeID) error {
	if from != history.Clients && to != history.Clients {
		n.mu.Lock()
		n.cut[[2]history.NodeID{from, to}] = true
		n.mu.Unlock()
	}
	return n.Network.Cut(from, to)
}

// Mend implements cluster.Network.
func (n *lossyNetwork) Mend(from, to history.NodeID) error {
	n.lose(func(link [2]history.NodeID) bool { return link == [2]history.NodeID{from, to} })
	return n.Network.Mend(from, to)
}

// MendAll implements cluster.Network.
func (n *lossyNetwork) MendAll() error {
	n.lose(func([2]history.NodeID) bool { return true })
	return n.Network.MendAll()
}

// lose closes the connections of some links that are cut.
func (n *lossyNetwork) lose(which func([2]history.NodeID) bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for link := range n.cut {
		if which(link) {
			n.connections.Reset(link[0], link[1])
			delete(n.cut, link)
		}
	}
}
