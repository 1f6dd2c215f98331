//go:build !whitewater_portable

package simulated

import (
	"errors"
	"net"
	"net/netip"
	"slices"
	"syscall"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/simulation/overlay/wire"
)

// binding is a socket of a process that has an address. It is guarded by conductor.mu.
type binding struct {
	process   *Process
	id        int64
	addr      wire.Addr
	name      string // of a Unix socket, in place of addr
	udp       bool
	listening bool
	standIn   *net.TCPListener // of a listener that other hosts can reach
}

// serveSocket carries out a frame about a socket.
func (p *Process) serveSocket(f wire.Frame, data []byte) {
	switch f.Kind {
	case wire.Bind:
		port, errno := p.bind(&binding{process: p, id: f.A, addr: wire.Addr(f.B), name: string(data), udp: f.C != 0})
		p.post(now(), wire.Frame{Kind: wire.Answer, ID: f.ID, A: int64(errno), B: int64(port)}, nil)
	case wire.Listen:
		p.bindings[f.ID].listen()
	case wire.Connect:
		if standIn, err := p.connect(wire.Addr(f.B), wire.Addr(f.A), string(data)); err == nil {
			p.carry(f.ID, standIn).post(wire.Frame{Kind: wire.Connected}, nil)
		} else {
			errno, _ := errors.AsType[syscall.Errno](err)
			p.post(now(), wire.Frame{Kind: wire.Connected, ID: f.ID, A: int64(max(errno, 1))}, nil)
		}
	case wire.Datagram:
		p.sendDatagram(f.ID, wire.Addr(f.B), wire.Addr(f.A), data)
	default:
		if b := p.bindings[f.ID]; b != nil && (f.Kind == wire.Close || f.Kind == wire.Reset) {
			b.close()
		}
		p.serveConnection(f, data)
	}
}

// bind gives a socket its address, unless another one of the host has it.
func (p *Process) bind(b *binding) (port int, errno syscall.Errno) {
	h := p.machine.host
	if b.name == "" && b.addr.Port() == 0 {
		b.addr = b.addr.IP().At(p.conductor.network.choosePort(h))
	}
	if slices.ContainsFunc(h.bindings, b.collides) {
		return 0, syscall.EADDRINUSE
	}
	p.bindings[b.id], h.bindings = b, append(h.bindings, b)
	return b.addr.Port(), 0
}

// collides reports whether two sockets can't both have their addresses. For a Unix socket with a file, that file decides.
func (b *binding) collides(other *binding) bool {
	if b.name != "" || other.name != "" {
		return b.name == other.name && b.name[0] == 0
	}
	return b.udp == other.udp && b.addr.Port() == other.addr.Port() && (b.addr.IP().Covers(other.addr.IP()) || other.addr.IP().Covers(b.addr.IP()))
}

func (b *binding) close() {
	h := b.process.machine.host
	h.bindings = slices.DeleteFunc(h.bindings, func(other *binding) bool { return other == b })
	delete(b.process.bindings, b.id)
	if b.listening = false; b.standIn != nil {
		b.standIn.Close()
	}
}

// listen opens the listener's stand-in, if other hosts can reach it.
func (b *binding) listen() {
	b.listening = true
	conductor := b.process.conductor
	if public := conductor.network.public(b); public != 0 {
		b.standIn, _ = net.ListenTCP("tcp4", toTCP(public)) // if the conductor has this port itself, only the own host reaches the listener
	}
	if b.standIn == nil {
		return
	}
	go func() {
		for {
			standIn, err := b.standIn.AcceptTCP()
			if err != nil {
				return
			}
			conductor.mu.Lock()
			b.admit(standIn, fromTCP(standIn.RemoteAddr()), fromTCP(standIn.LocalAddr()))
			conductor.mu.Unlock()
		}
	}()
}

// admit passes a new connection on to the listener.
func (b *binding) admit(standIn *net.TCPConn, from, to wire.Addr) {
	if !b.listening {
		standIn.Close()
		return
	}
	b.process.carry(b.process.newID(), standIn).post(wire.Frame{Kind: wire.Incoming, A: b.id, B: int64(from), C: int64(to)}, nil)
}

// connect returns the stand-in of a new connection to an address, or to the Unix socket with a name. It doesn't wait, because all listeners
// are in this process.
func (p *Process) connect(from, to wire.Addr, name string) (*net.TCPConn, error) {
	n, here := &p.conductor.network, p.machine.host
	if name != "" {
		for _, b := range slices.Backward(here.bindings) { // a newer one has replaced the file of an older one
			if b.name == name && b.listening {
				return b.connectWithin(0, 0)
			}
		}
		return nil, syscall.ECONNREFUSED
	}
	there, to := n.find(here, to)
	if there == nil {
		return nil, syscall.ENETUNREACH
	}
	listener := n.receiver(there, to, false)
	switch {
	case there == here && listener != nil:
		return listener.connectWithin(from, to)
	case there == here && to.IP() != wire.Loopback:
		return nil, syscall.ECONNREFUSED
	case listener != nil && listener.standIn != nil:
		to = fromTCP(listener.standIn.Addr())
	}
	if there == here || here == n.own || there == n.own { // the conductor's own links and proxies are on every host's loopback address
		return net.DialTCP("tcp4", nil, toTCP(to))
	}
	if listener == nil && !p.cutOff(there) {
		return nil, syscall.ECONNREFUSED
	}
	return p.dialLink(there, to)
}

// connectWithin connects a process of the listener's own host.
func (b *binding) connectWithin(from, to wire.Addr) (*net.TCPConn, error) {
	near, far, err := b.process.conductor.network.pair()
	if err == nil {
		b.admit(far, from, to)
	}
	return near, err
}

// cutOff reports whether the link between the process and a host is cut in any direction.
func (p *Process) cutOff(from *host) bool {
	a, b := history.NodeID(p.machine.host.name), history.NodeID(from.name)
	return p.machine.Fabric.Traffic(a, b).Cut || p.machine.Fabric.Traffic(b, a).Cut
}

// dialLink connects to another member's host through a link, which is opened when it is first needed.
func (p *Process) dialLink(there *host, to wire.Addr) (*net.TCPConn, error) {
	links, way := p.conductor.network.links, route{p.machine.host, to}
	if links[way] == "" {
		link, err := p.machine.Fabric.Listen(history.NodeID(way.from.name), history.NodeID(there.name), "tcp", toTCP(to).String())
		if err != nil {
			return nil, err
		}
		links[way] = link
	}
	link, err := netip.ParseAddrPort(links[way])
	if err != nil {
		return nil, err
	}
	return net.DialTCP("tcp4", nil, net.TCPAddrFromAddrPort(link))
}

// sendDatagram carries a datagram of a socket. If nobody has its port, the socket is told so, as by ICMP.
func (p *Process) sendDatagram(id int64, from, to wire.Addr, data []byte) {
	c, here := p.conductor, p.machine.host
	there, seen := c.network.find(here, to)
	if there == nil {
		return
	}
	due := now()
	if there != here && here != c.network.own && there != c.network.own {
		takes, arrives := p.machine.Fabric.Datagram(history.NodeID(here.name), history.NodeID(there.name), data)
		if !arrives {
			return
		}
		due += instant(takes) + c.choices.delay()
	}
	if b := c.network.receiver(there, seen, true); b != nil {
		b.process.post(due, wire.Frame{Kind: wire.Datagram, ID: b.id, A: int64(from)}, slices.Clone(data))
	} else if there == here || !p.cutOff(there) {
		p.post(due, wire.Frame{Kind: wire.Reset, ID: id, A: int64(to)}, nil)
	}
}
