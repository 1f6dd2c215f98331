package members

import (
	"cmp"
	"context"
	"fmt"
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/whitewater-kv/whitewater/internal/machine/parallel"
	"github.com/whitewater-kv/whitewater/internal/machine/sleep"
)

// The peer ports of a container are rarely declared, so a member with a private address gets links for whatever ports it listens on. Until
// it does, connections to a port are refused, as scripts that wait for a peer expect.

const (
	// listenerPollInterval is how long a new port may seem closed to the other members. Member.findPorts makes it shorter where it matters.
	listenerPollInterval = 20 * time.Millisecond
	// maxLinkedPorts limits the ports of one member, because each takes two descriptors for every other member.
	maxLinkedPorts = 64
)

// portFollower opens the links to one member.
type portFollower struct {
	group *Group

	mu      sync.Mutex
	linked  []uint16
	failure error // the first one
}

// followPorts links a member's ports from now on, until the group is closed.
func (g *Group) followPorts(m *Member) error {
	if _, err := m.network.Listeners(); err != nil {
		return Environment("prepare "+m.Name, err)
	}
	m.follower = &portFollower{group: g}
	stop := parallel.Start(context.Background(), func(ctx context.Context) {
		for sleep.For(ctx, listenerPollInterval) == nil {
			m.findPorts()
		}
	})
	g.stopFollowing = append(g.stopFollowing, stop)
	return nil
}

// findPorts links the member's new ports at once. It is called before anyone can learn that the member is up.
func (m *Member) findPorts() {
	f := m.follower
	if f == nil {
		return
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	listeners, err := m.network.Listeners()
	f.failure = cmp.Or(f.failure, err)
	for _, port := range listeners {
		switch {
		case slices.Contains(f.linked, port):
		case len(f.linked) == maxLinkedPorts:
			f.failure = cmp.Or(f.failure, fmt.Errorf("it has listened on more than %d ports", maxLinkedPorts))
		default:
			f.linked = append(f.linked, port)
			f.failure = cmp.Or(f.failure, f.group.linkPort(m, netip.AddrPortFrom(m.ip(), port)))
		}
	}
}

// unlinked returns an error if the member has listened on a port that the others couldn't reach. The run then says nothing about the store.
func (m *Member) unlinked() error {
	if m.follower == nil {
		return nil
	}
	m.follower.mu.Lock()
	defer m.follower.mu.Unlock()
	if m.follower.failure == nil {
		return nil
	}
	return Environment("link the ports of "+m.Name, m.follower.failure)
}
