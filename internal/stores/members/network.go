package members

import (
	"context"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/machine"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/links"
	"github.com/whitewater-kv/whitewater/internal/machine/packets"
	"github.com/whitewater-kv/whitewater/internal/machine/procs"
	"github.com/whitewater-kv/whitewater/internal/text/distinct"
)

// ClientLinks returns the links from this program to the members.
func (g *Group) ClientLinks() *links.Fabric { return g.fabric }

// Connections returns the lever of this name. Without links, it has no effect.
func (g *Group) Connections() cluster.Connections { return networkLever{g} }

// oneFabric reports whether ClientLinks also carries all links between members. Only then can this program read and reroute them.
func (g *Group) oneFabric() bool {
	return !slices.ContainsFunc(g.site.Machines, func(m machine.Machine) bool { return m.Links() != g.here.Links() })
}

// ReadMessages has the links between members recognize a protocol. It returns the lever for that, or nil if it isn't possible. It must
// be called before the first link is opened.
func (g *Group) ReadMessages(protocol *links.Protocol) cluster.Messages {
	if !g.spec.Direct && g.oneFabric() {
		g.fabric.Protocol = protocol
		g.messages = g.fabric
	}
	return g.messages
}

// UsePackets carries the links between members through a network of packets. Where that isn't possible, the cluster has no such lever.
// It must be called before Separate, and before the first link is opened.
func (g *Group) UsePackets(ctx context.Context) error {
	if g.spec.Direct || !g.oneFabric() {
		return nil
	}
	var ids []history.NodeID
	for _, m := range g.order {
		ids = append(ids, m.ID())
	}
	network, err := packets.Open(ctx, ids, g.networkKeeper(""), g.dialMember)
	if err != nil {
		const hint = "the packets fault needs network namespaces and /dev/net/tun"
		return &cluster.EnvironmentError{Doing: "set up the network for packet faults", Err: err, Hint: hint}
	}
	g.packets = network
	g.fabric.Dial = network.Dial
	g.fabric.DisturbDatagram = network.DisturbDatagram
	return nil
}

// networkKeeper describes a process that keeps a network namespace.
func (g *Group) networkKeeper(name string) procs.Command {
	dir := g.spec.NodesDir()
	return procs.Command{Name: name, Dir: dir, Log: filepath.Join(dir, "network.log"), Own: g.spec.Own}
}

// networkLever implements cluster.Network and cluster.Connections. Either end of a link may have opened a connection, so a change is made
// on the machines of both at the same time.
type networkLever struct{ *Group }

// ends returns the links of the machines on which these nodes run, each once.
func (n networkLever) ends(nodes ...history.NodeID) (all []machine.Links) {
	for _, id := range nodes {
		for _, m := range n.machinesOf(id) {
			all = distinct.Append(all, m.Links())
		}
	}
	return all
}

// machinesOf returns the machine of a member. Clients are on this machine, and on those of load generators.
func (n networkLever) machinesOf(id history.NodeID) []machine.Machine {
	if m := n.Processes[id]; m != nil {
		return []machine.Machine{m.Machine}
	}
	all := []machine.Machine{n.here}
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, outpost := range n.outposts {
		if !outpost.Lost() {
			all = append(all, outpost)
		}
	}
	return all
}

// carriers returns the links that may carry connections between two nodes. Members never connect to clients.
func (n networkLever) carriers(a, b history.NodeID) []machine.Links {
	switch history.Clients {
	case a, b:
		return n.ends(history.Clients)
	}
	return n.ends(a, b)
}

// change checks that a link exists, and changes it.
func (n networkLever) change(from, to history.NodeID, do func(machine.Links) error) error {
	for _, id := range []history.NodeID{from, to} {
		if id != history.Clients && n.Processes[id] == nil {
			return fmt.Errorf("link %s to %s: no such member: %s", from, to, id)
		}
	}
	if from == to {
		return fmt.Errorf("link %s to %s: a member has no link to itself", from, to)
	}
	return each(n.carriers(from, to), do)
}

func (n networkLever) Cut(from, to history.NodeID) error {
	return n.change(from, to, func(l machine.Links) error { return l.Cut(from, to) })
}

func (n networkLever) Mend(from, to history.NodeID) error {
	return n.change(from, to, func(l machine.Links) error { return l.Mend(from, to) })
}

func (n networkLever) Delay(from, to history.NodeID, delay, jitter time.Duration) error {
	return n.change(from, to, func(l machine.Links) error { return l.Delay(from, to, delay, jitter) })
}

func (n networkLever) MendAll() error {
	nodes := append(slices.Collect(maps.Keys(n.Processes)), history.Clients)
	return each(n.ends(nodes...), machine.Links.MendAll)
}

func (n networkLever) Traffic(from, to history.NodeID) (sum cluster.Traffic) {
	parts := askEach(n.carriers(from, to), func(l machine.Links) cluster.Traffic { return l.Traffic(from, to) })
	for _, part := range parts {
		sum.Passed += part.Passed
		sum.Held += part.Held
		sum.Lost += part.Lost
		sum.Dropped += part.Dropped
		sum.Cut = sum.Cut || part.Cut
	}
	return sum
}

func (n networkLever) Reset(a, b history.NodeID) (closed int) {
	counts := askEach(n.carriers(a, b), func(l machine.Links) int { return l.Reset(a, b) })
	for _, count := range counts {
		closed += count
	}
	return closed
}

func (n networkLever) Limit(from, to history.NodeID, bytesPerSecond int) {
	_ = each(n.carriers(from, to), func(l machine.Links) error {
		l.Limit(from, to, bytesPerSecond)
		return nil
	})
}
