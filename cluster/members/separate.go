package members

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"syscall"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/machine"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/budget"
	"github.com/whitewater-kv/whitewater/internal/machine/netns"
	"github.com/whitewater-kv/whitewater/internal/machine/sleep"
)

// Separate gives each member a network of its own. There, all other members' ports are links: a member reaches the others at the same
// addresses as without, so no store needs other settings. It must be called after all ports are reserved, and before a link is opened.
func (g *Group) Separate(ctx context.Context) error {
	if _, separate := g.here.(machine.Hosts); separate {
		return nil
	}
	const doing = "create the members' network namespaces"
	if !g.oneFabric() {
		err := errors.New("they are only possible on the machine that Whitewater runs on")
		return &cluster.EnvironmentError{Doing: doing, Err: err, Hint: "omit --net, and use {peer.link} in the target file"}
	}
	for _, m := range g.order {
		name := "network of " + m.Name
		space, err := netns.Open(ctx, g.networkKeeper(name))
		if err != nil {
			const hint = "--net needs network namespaces; whitewater doctor checks whether they work"
			return &cluster.EnvironmentError{Doing: "make the " + name, Err: err, Hint: hint}
		}
		m.network = space
		g.networks = append(g.networks, space)
	}
	if g.packets == nil { // otherwise, that network calls dialMember
		g.fabric.Dial = g.dialMember
	}
	g.fabric.ListenUDP = g.listenUDP
	for _, from := range g.order {
		for _, to := range g.order {
			if err := g.connect(from, to); err != nil {
				return fmt.Errorf("connect %s to %s: %w", from.Name, to.Name, err)
			}
		}
	}
	return nil
}

// connect opens TCP and UDP links from a member to all ports of another one. In the member's own network, it reserves the ports for it.
func (g *Group) connect(from, to *Member) error {
	for _, port := range to.ports {
		if from == to {
			held, err := from.network.Reserve(port.Addr)
			if err != nil {
				return err
			}
			g.networks = append(g.networks, held)
			continue
		}
		l, err := from.network.Listen(port.Addr)
		if err != nil {
			return err
		}
		if err := g.fabric.Carry(l, from.ID(), to.ID(), "tcp", port.Addr); err != nil {
			return err
		}
		addr := netip.MustParseAddrPort(port.Addr) // Listen has parsed it
		socket, err := from.network.ListenUDP(addr)
		if err != nil {
			return err
		}
		if err := g.fabric.CarryUDP(socket, from.ID(), to.ID(), addr); err != nil {
			return err
		}
	}
	return nil
}

// dialMember connects to a member's listener. If members have their own networks and addresses, it sees the sender's address.
func (g *Group) dialMember(ctx context.Context, from, to history.NodeID, network, address string) (net.Conn, error) {
	if len(g.networks) == 0 {
		return budget.Dial(ctx, network, address)
	}
	sender, receiver := g.Processes[from], g.Processes[to]
	if sender == nil {
		return receiver.network.Dial(ctx, address)
	}
	running := func() bool { return receiver.State() == "running" }
	return awaitListener(ctx, running, func() (net.Conn, error) {
		if sender.ip() == receiver.ip() {
			return receiver.network.Dial(ctx, address)
		}
		return receiver.network.DialFrom(ctx, sender.ip(), address)
	})
}

// awaitListener dials again for a while if a running member refuses the connection. The link has already accepted it, so the sender would
// get a reset in place of the refusal. ZooKeeper's followers retry after a refusal by their new leader, but a reset costs an election.
func awaitListener(ctx context.Context, running func() bool, dial func() (net.Conn, error)) (net.Conn, error) {
	const patience, pause = time.Second, 50 * time.Millisecond
	for began := time.Now(); ; {
		conn, err := dial()
		if !errors.Is(err, syscall.ECONNREFUSED) || !running() || time.Since(began) >= patience {
			return conn, err
		}
		if sleep.For(ctx, pause) != nil {
			return nil, err
		}
	}
}

// listenUDP opens a socket in one member's network at the address of another member's socket. If that port is taken, it uses another
// one, as a NAT does.
func (g *Group) listenUDP(from, to history.NodeID, port uint16) (*net.UDPConn, error) {
	network, ip := g.Processes[from].network, g.Processes[to].ip()
	socket, err := network.ListenUDP(netip.AddrPortFrom(ip, port))
	if errors.Is(err, syscall.EADDRINUSE) {
		return network.ListenUDP(netip.AddrPortFrom(ip, 0))
	}
	return socket, err
}

// ip returns the address of the ports of a member that has its own network.
func (m *Member) ip() netip.Addr { return netip.MustParseAddrPort(m.ports[0].Addr).Addr() }
