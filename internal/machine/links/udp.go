package links

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"sync"
	"syscall"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/budget"
	"github.com/whitewater-kv/whitewater/internal/machine/sleep"
)

const (
	maxDatagramBytes = 64 << 10
	udpBufferBytes   = 1 << 20 // absorbs bursts while this process waits for a CPU
	// maxReplyProxies limits the proxies for source ports that have no link of their own. The least recently used one is closed first.
	maxReplyProxies = 128
	// replyProxyIdle is how long such a proxy must have been unused before Reclaim closes it.
	replyProxyIdle = time.Second
	// listenAttempts limits the search for a port that is free for both TCP and UDP.
	listenAttempts = 100
)

var loopback = netip.AddrFrom4([4]byte{127, 0, 0, 1})

// udpRoute leads from a member to a UDP port of another one.
type udpRoute struct {
	from, to history.NodeID
	port     uint16
}

// udpProxy is the socket that represents one port of a member to one other member. What it receives leaves through the proxy of the reverse
// route, so the receiver sees a source address that it can reply to, and the reply comes from the address that was asked.
type udpProxy struct {
	udpRoute
	socket      *net.UDPConn
	destination netip.AddrPort
	onlyFrom    netip.Addr // if it is valid, datagrams from other hosts are ignored
	lastUsed    time.Time  // guarded by udpProxies.mu
}

// udpProxies is the table of a fabric's UDP proxies.
type udpProxies struct {
	mu      sync.Mutex
	routes  map[udpRoute]*udpProxy // nil once the fabric is closed
	replies []*udpProxy            // those that were opened on demand
	warning sync.Once
}

// ListenPeer opens a link between two members as Listen does. The returned address also carries UDP.
func (f *Fabric) ListenPeer(src, dst history.NodeID, addr netip.AddrPort) (local string, err error) {
	listener, socket, err := listenTCPAndUDP(loopback)
	if err != nil {
		return "", fmt.Errorf("listen for %s: %w", src, budget.Process.Observe(err))
	}
	return listener.Addr().String(), errors.Join(f.Carry(listener, src, dst, "tcp", addr.String()), f.CarryUDP(socket, src, dst, addr))
}

// listenTCPAndUDP opens one port for both protocols. TCP chooses it, because members' ports are only reserved for TCP.
func listenTCPAndUDP(ip netip.Addr) (listener net.Listener, socket *net.UDPConn, err error) {
	for range listenAttempts {
		listener, err = net.Listen("tcp4", netip.AddrPortFrom(ip, 0).String())
		if err != nil {
			break
		}
		socket, err = net.ListenUDP("udp4", &net.UDPAddr{IP: ip.AsSlice(), Port: listener.Addr().(*net.TCPAddr).Port})
		if err == nil {
			return listener, socket, nil
		}
		listener.Close()
		if !errors.Is(err, syscall.EADDRINUSE) {
			break
		}
	}
	return nil, nil, err
}

// CarryUDP opens the link from src to a UDP port of dst, at a socket that only src reaches. The fabric closes the socket.
func (f *Fabric) CarryUDP(socket *net.UDPConn, src, dst history.NodeID, addr netip.AddrPort) error {
	f.udp.mu.Lock()
	defer f.udp.mu.Unlock()
	return f.startProxy(&udpProxy{udpRoute: udpRoute{src, dst, addr.Port()}, socket: socket, destination: addr})
}

// startProxy adds a proxy to the table, in place of any other one for its route. f.udp.mu is held.
func (f *Fabric) startProxy(p *udpProxy) error {
	if f.udp.routes == nil {
		return errors.Join(fmt.Errorf("listen for %s: %w", p.from, net.ErrClosed), p.socket.Close())
	}
	if old := f.udp.routes[p.udpRoute]; old != nil {
		f.udp.remove(old)
	}
	_ = p.socket.SetReadBuffer(udpBufferBytes) // the default works, too
	f.udp.routes[p.udpRoute] = p
	f.wg.Go(func() { f.relayDatagrams(p) })
	return nil
}

// relayDatagrams forwards what a proxy receives, until its socket is closed.
func (f *Fabric) relayDatagrams(p *udpProxy) {
	buffer := make([]byte, maxDatagramBytes)
	for {
		size, source, err := p.socket.ReadFromUDPAddrPort(buffer)
		switch {
		case errors.Is(err, net.ErrClosed):
			return
		case err != nil:
			f.log.Warn("link cannot receive a datagram", "from", p.from, "error", err)
			_ = sleep.For(f.ctx, acceptPause)
		case !p.onlyFrom.IsValid() || source.Addr() == p.onlyFrom:
			f.sendDatagram(p.from, p.to, buffer[:size], func(data []byte) { f.deliverDatagram(p, source, data) })
		}
	}
}

func (f *Fabric) deliverDatagram(p *udpProxy, source netip.AddrPort, data []byte) {
	reverse, err := f.reverseProxy(p, source)
	if err == nil {
		_, err = reverse.socket.WriteToUDPAddrPort(data, p.destination)
	}
	if err != nil {
		f.log.Debug("link lost a datagram", "from", p.from, "to", p.to, "error", budget.Process.Observe(err))
	}
}

// reverseProxy returns the proxy through which p's destination replies to a source. It opens one if necessary.
func (f *Fabric) reverseProxy(p *udpProxy, source netip.AddrPort) (*udpProxy, error) {
	f.udp.mu.Lock()
	defer f.udp.mu.Unlock()
	p.lastUsed = time.Now()
	route := udpRoute{p.to, p.from, source.Port()}
	if reverse := f.udp.routes[route]; reverse != nil {
		reverse.lastUsed = p.lastUsed
		return reverse, nil
	}
	if len(f.udp.replies) >= maxReplyProxies {
		f.udp.warning.Do(func() {
			f.log.Warn("members use many UDP source ports, so replies only reach the most recent ones", "limit", maxReplyProxies)
		})
		f.udp.remove(slices.MinFunc(f.udp.replies, func(a, b *udpProxy) int { return a.lastUsed.Compare(b.lastUsed) }))
	}
	reverse := &udpProxy{udpRoute: route, destination: source, lastUsed: p.lastUsed}
	if err := f.bindReplyProxy(reverse, p.destination.Addr()); err != nil {
		return nil, err
	}
	if err := f.startProxy(reverse); err != nil {
		return nil, err
	}
	f.udp.replies = append(f.udp.replies, reverse)
	return reverse, nil
}

// bindReplyProxy gives a proxy a socket that the member at an IP address can reach.
func (f *Fabric) bindReplyProxy(p *udpProxy, member netip.Addr) (err error) {
	if f.ListenUDP != nil {
		p.socket, err = f.ListenUDP(p.from, p.to, p.port)
		return err
	}
	ip := loopback
	if !member.IsLoopback() {
		ip, p.onlyFrom = netip.IPv4Unspecified(), member
	}
	listener, socket, err := listenTCPAndUDP(ip)
	if err != nil {
		return err
	}
	listener.Close()
	p.socket = socket
	return nil
}

// remove closes a proxy. u.mu is held.
func (u *udpProxies) remove(p *udpProxy) {
	p.socket.Close()
	delete(u.routes, p.udpRoute)
	u.replies = slices.DeleteFunc(u.replies, func(other *udpProxy) bool { return other == p })
}

// closeIdle closes the idle proxies that were opened on demand.
func (u *udpProxies) closeIdle() {
	u.mu.Lock()
	defer u.mu.Unlock()
	for _, p := range slices.Clone(u.replies) {
		if time.Since(p.lastUsed) > replyProxyIdle {
			u.remove(p)
		}
	}
}

func (u *udpProxies) close() {
	u.mu.Lock()
	defer u.mu.Unlock()
	for _, p := range u.routes {
		p.socket.Close()
	}
	u.routes, u.replies = nil, nil
}
