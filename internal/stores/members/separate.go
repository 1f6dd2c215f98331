package members

import (
	"cmp"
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
	"github.com/whitewater-kv/whitewater/internal/machine/ports"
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
		if err := g.openNetwork(ctx, m); err != nil {
			const hint = "--net needs network namespaces; whitewater doctor checks whether they work"
			return &cluster.EnvironmentError{Doing: "make the network of " + m.Name, Err: err, Hint: hint}
		}
	}
	if g.packets == nil { // otherwise, that network calls dialMember
		g.fabric.Dial = g.dialMember
	}
	g.fabric.ListenUDP = g.listenUDP
	for _, m := range g.order {
		connect := g.connect
		if m.private != nil {
			connect = g.followPorts
		}
		if err := connect(m); err != nil {
			return err
		}
	}
	return nil
}

// openNetwork creates a member's network. If members have different addresses, they may have the same port numbers. The links then get a
// second network, so that they don't take those ports from a server that listens on 0.0.0.0.
func (g *Group) openNetwork(ctx context.Context, m *Member) (err error) {
	open := func(name string) (*netns.Space, error) {
		space, err := netns.Open(ctx, g.networkKeeper(name))
		if err == nil {
			g.networks = append(g.networks, space)
		}
		return space, err
	}
	if m.network, err = open("network of " + m.Name); err != nil {
		return err
	}
	m.outside = m.network
	var peers []netip.Addr
	for _, other := range g.order {
		if other.ip() != m.ip() {
			peers = append(peers, other.ip())
		}
	}
	if len(peers) == 0 && m.private == nil {
		return nil
	}
	outside, err := open("links of " + m.Name)
	if err != nil {
		return err
	}
	own := cmp.Or(m.private, &ports.Private{Address: netip.PrefixFrom(m.ip(), m.ip().BitLen())})
	err = m.network.Connect(outside, own.Address, own.Gateway, peers)
	if errors.Is(err, errors.ErrUnsupported) && m.private == nil { // a server that only listens on its own address needs no veth pair
		return nil
	}
	m.outside = outside
	return err
}

// connect opens the links to all reserved ports of a member. In the member's own network, it reserves the ports for it.
func (g *Group) connect(to *Member) error {
	for _, port := range to.ports {
		held, err := to.network.Reserve(port.Addr)
		if err != nil {
			return err
		}
		g.networks = append(g.networks, held)
		if err := g.linkPort(to, netip.MustParseAddrPort(port.Addr)); err != nil { // Reserve has parsed it
			return err
		}
	}
	return nil
}

// linkPort opens TCP and UDP links from all other members to a port.
func (g *Group) linkPort(to *Member, port netip.AddrPort) error {
	for _, from := range g.order {
		if from == to {
			continue
		}
		if err := g.link(from, to, port); err != nil {
			return fmt.Errorf("connect %s to %s: %w", from.Name, to.Name, err)
		}
	}
	return nil
}

func (g *Group) link(from, to *Member, port netip.AddrPort) error {
	l, err := from.outside.Listen(port.String())
	if err != nil {
		return err
	}
	if err := g.fabric.Carry(l, from.ID(), to.ID(), "tcp", port.String()); err != nil {
		return err
	}
	socket, err := from.outside.ListenUDP(port)
	if errors.Is(err, syscall.EADDRINUSE) { // the member has already sent from this port, so there is a link for replies
		return nil
	}
	if err != nil {
		return err
	}
	return g.fabric.CarryUDP(socket, from.ID(), to.ID(), port)
}

// dialMember connects to a member's listener. If members have their own networks and addresses, it sees the sender's address.
func (g *Group) dialMember(ctx context.Context, from, to history.NodeID, network, address string) (net.Conn, error) {
	if len(g.networks) == 0 {
		return budget.Dial(ctx, network, address)
	}
	sender, receiver := g.Processes[from], g.Processes[to]
	if sender == nil {
		return receiver.dialInside(ctx, address)
	}
	sender.findPorts() // the receiver may call back
	running := func() bool { return receiver.State() == "running" }
	return awaitListener(ctx, running, func() (net.Conn, error) {
		if sender.ip() == receiver.ip() {
			return receiver.network.Dial(ctx, address)
		}
		return receiver.outside.DialFrom(ctx, sender.ip(), address)
	})
}

// dialInside connects a client to a member that has its own network. As with Docker's published ports, a member with a private address
// sees its gateway as the client.
func (m *Member) dialInside(ctx context.Context, address string) (net.Conn, error) {
	if m.private == nil {
		return m.network.Dial(ctx, address)
	}
	return m.outside.DialFrom(ctx, m.private.Gateway, address)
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
	network, ip := g.Processes[from].outside, g.Processes[to].ip()
	socket, err := network.ListenUDP(netip.AddrPortFrom(ip, port))
	if errors.Is(err, syscall.EADDRINUSE) {
		return network.ListenUDP(netip.AddrPortFrom(ip, 0))
	}
	return socket, err
}

// ip returns the address of the ports of a member that has its own network.
func (m *Member) ip() netip.Addr { return netip.MustParseAddrPort(m.ports[0].Addr).Addr() }
