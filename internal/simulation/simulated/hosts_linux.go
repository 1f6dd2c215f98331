//go:build !whitewater_portable

package simulated

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"net"
	"net/netip"
	"os"
	"slices"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/simulation/overlay/wire"
)

// firstHost is the address of the first member's host: 127.0.0.11. It is a loopback address, as in real runs on one machine.
const firstHost = wire.Loopback + 10

// host is a place with addresses and ports of its own.
type host struct {
	name     string
	ip       wire.IP
	bindings []*binding // of its processes, the newest last
	dead     bool       // it has lost its power, and its member hasn't been started since
}

// network has all hosts. It is guarded by conductor.mu.
type network struct {
	own      *host // the conductor's, where clients run
	members  []*host
	reserved map[int]*host    // by port
	links    map[route]string // their addresses
	chosen   int              // how many ports were chosen for processes
	pairs    *net.TCPListener // makes connections within a host; nil until the first one
}

// route leads from a host to a listener of another one.
type route struct {
	from *host
	to   wire.Addr
}

func newNetwork() network {
	return network{own: &host{name: HostName, ip: wire.Loopback}, reserved: map[int]*host{}, links: map[route]string{}}
}

// add makes a member's host. After a power cut, the member gets the one that it had, without the links of the cluster that has ended.
func (n *network) add(name string) (*host, error) {
	if i := slices.IndexFunc(n.members, func(h *host) bool { return h.name == name }); i >= 0 {
		maps.DeleteFunc(n.links, func(way route, _ string) bool { return way.from == n.members[i] })
		return n.members[i], nil
	}
	h := &host{name: name, ip: firstHost + wire.IP(len(n.members))}
	n.members = append(n.members, h)
	names, err := os.OpenFile(HostsFile, os.O_APPEND|os.O_WRONLY, 0)
	if err != nil {
		return nil, err
	}
	_, err = fmt.Fprintln(names, toNetip(h.ip), name)
	return h, errors.Join(err, names.Close())
}

// find returns the host that gets what another one sends to an address, or nil, and the address as that host sees it.
func (n *network) find(from *host, to wire.Addr) (*host, wire.Addr) {
	ip := to.IP()
	if i := slices.IndexFunc(n.members, func(h *host) bool { return ip == h.ip || ip == h.ip.Ethernet() }); i >= 0 {
		return n.members[i], to
	}
	// A target file may say 127.0.0.1 in place of {host}, which works in real runs on one machine.
	if owner := n.reserved[to.Port()]; ip == wire.Loopback && owner != nil && owner != from {
		return owner, owner.ip.At(to.Port())
	}
	if ip.IsLoopback() || ip == from.ip.Ethernet() {
		return from, to
	}
	return nil, to
}

// receiver returns the socket of a host that gets what is sent to an address, or nil.
func (n *network) receiver(h *host, to wire.Addr, udp bool) *binding {
	at := func(ip wire.IP) int {
		return slices.IndexFunc(h.bindings, func(b *binding) bool {
			return b.udp == udp && (udp || b.listening) && b.name == "" && b.addr.Port() == to.Port() && b.addr.IP().Covers(ip)
		})
	}
	i := at(to.IP())
	if i < 0 && to.IP() == h.ip && n.reserved[to.Port()] == h {
		i = at(wire.Loopback) // as in find
	}
	if i < 0 {
		return nil
	}
	return h.bindings[i]
}

// public returns the address at which other hosts reach a listener, or 0 if they can't.
func (n *network) public(b *binding) wire.Addr {
	h, port := b.process.machine.host, b.addr.Port()
	for _, ip := range []wire.IP{h.ip, h.ip.Ethernet()} {
		if n.receiver(h, ip.At(port), false) == b {
			return ip.At(port)
		}
	}
	return 0
}

// The ports that are chosen for processes.
const (
	firstChosenPort = 50_000
	chosenPorts     = 15_000
)

// choosePort returns a port that no socket of a host has, or 0.
func (n *network) choosePort(h *host) int {
	for range chosenPorts {
		port := firstChosenPort + n.chosen%chosenPorts
		n.chosen++
		if !slices.ContainsFunc(h.bindings, func(b *binding) bool { return b.addr.Port() == port }) {
			return port
		}
	}
	return 0
}

// pair returns the two ends of a new connection.
func (n *network) pair() (near, far *net.TCPConn, err error) {
	if n.pairs == nil {
		const hidden = 1 << 24 // 1.0.0.0 is no host's address
		if n.pairs, err = net.ListenTCP("tcp4", toTCP(wire.IP(hidden).At(1))); err != nil {
			return nil, nil, err
		}
	}
	if near, err = net.DialTCP("tcp4", nil, n.pairs.Addr().(*net.TCPAddr)); err != nil {
		return nil, nil, err
	}
	far, err = n.pairs.AcceptTCP()
	return near, far, err
}

// dial is how a link connects to its destination, which must see the address of the link's source.
func (c *Conductor) dial(ctx context.Context, from, _ history.NodeID, network, addr string) (net.Conn, error) {
	var dialer net.Dialer
	c.mu.Lock()
	if i := slices.IndexFunc(c.network.members, func(h *host) bool { return h.name == string(from) }); i >= 0 {
		dialer.LocalAddr = toTCP(c.network.members[i].ip.At(0))
	}
	c.mu.Unlock()
	return dialer.DialContext(ctx, network, addr)
}

func toNetip(ip wire.IP) netip.Addr {
	return netip.AddrFrom4([4]byte(binary.BigEndian.AppendUint32(nil, uint32(ip))))
}

func toTCP(a wire.Addr) *net.TCPAddr {
	return net.TCPAddrFromAddrPort(netip.AddrPortFrom(toNetip(a.IP()), uint16(a.Port())))
}

func fromTCP(a net.Addr) wire.Addr {
	tcp := a.(*net.TCPAddr)
	return wire.IP(binary.BigEndian.Uint32(tcp.IP.To4())).At(tcp.Port)
}
