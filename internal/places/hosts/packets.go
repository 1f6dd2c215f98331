package hosts

import (
	"net/netip"
	"sync"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/sockets"
)

// Packets counts the packets between members on hosts that were lost, repeated, or reordered. The kernels' counters end with their
// connections, so these are added up here.
type Packets struct {
	Hosts map[history.NodeID]*Host

	mu   sync.Mutex
	seen map[[2]*Host]map[uint64]int64 // by the sender, the receiver, and the connection
}

// countTimeout limits the time for one look at the counters.
const countTimeout = 2 * time.Second

// Disturbed returns how many packets from one member to another were disturbed until now, as far as that was seen.
func (p *Packets) Disturbed(from, to history.NodeID) (sum int64) {
	pair := [2]*Host{p.Hosts[from], p.Hosts[to]}
	if pair[0] == nil || pair[1] == nil || pair[0] == pair[1] {
		return 0
	}
	now, _ := callWithin[[]sockets.Connection](pair[0], countTimeout, "Connections", pair[1].ip) // without an answer, the sum stays as it was
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.seen == nil {
		p.seen = map[[2]*Host]map[uint64]int64{}
	}
	if p.seen[pair] == nil {
		p.seen[pair] = map[uint64]int64{}
	}
	for _, c := range now {
		p.seen[pair][c.ID] = max(p.seen[pair][c.ID], c.Disturbed())
	}
	for _, n := range p.seen[pair] {
		sum += n
	}
	return sum
}

// Connections returns the host's connections to an address.
func (a *Agent) Connections(to netip.Addr, all *[]sockets.Connection) (err error) {
	*all, err = sockets.To(to)
	return err
}
