//go:build linux && !whitewater_portable

package members

import (
	"net"
	"net/netip"
	"os"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/machine"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/machine/capability"
	"github.com/whitewater-kv/whitewater/internal/machine/netns"
	"github.com/whitewater-kv/whitewater/internal/machine/ports"
)

func TestMain(m *testing.M) {
	if !netns.MaybeKeep() {
		os.Exit(m.Run())
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// separated returns two members with their own networks, and one port each.
func separated(t *testing.T, rule ports.Rule, packets bool) (g *Group, n1, n2 *Member) {
	tier.Needs(t, "network namespaces", netns.Try(t.Context()))
	n1, n2 = &Member{Command: machine.Command{Name: "n1"}}, &Member{Command: machine.Command{Name: "n2"}}
	g, err := Open(t.Context(), cluster.Spec{Dir: t.TempDir()}.Complete(), []*Member{n1, n2})
	must(t, err)
	t.Cleanup(func() { must(t, g.Close()) })
	for _, m := range g.order {
		_, err := m.ReservePorts(t.Context(), ports.Request{Layout: ports.Layout{rule}})
		must(t, err)
	}
	if packets {
		must(t, g.UsePackets(t.Context()))
	}
	must(t, g.Separate(t.Context()))
	return g, n1, n2
}

// peerSocket is a UDP socket in a member's network.
type peerSocket struct {
	t    *testing.T
	conn *net.UDPConn
	addr netip.AddrPort
}

func listenIn(t *testing.T, m *Member, address string) peerSocket {
	addr := netip.MustParseAddrPort(address)
	conn, err := m.network.ListenUDP(addr)
	must(t, err)
	t.Cleanup(func() { conn.Close() })
	must(t, conn.SetDeadline(time.Now().Add(time.Minute)))
	return peerSocket{t, conn, netip.AddrPortFrom(m.ip(), addr.Port())}
}

func (s peerSocket) send(to peerSocket, text string) {
	_, err := s.conn.WriteToUDPAddrPort([]byte(text), to.addr)
	must(s.t, err)
}

func (s peerSocket) expect(from peerSocket, text string) {
	s.t.Helper()
	buffer := make([]byte, 100)
	size, source, err := s.conn.ReadFromUDPAddrPort(buffer)
	must(s.t, err)
	if string(buffer[:size]) != text || source != from.addr {
		s.t.Fatalf("received %q from %s, want %q from %s", buffer[:size], source, text, from.addr)
	}
}

// Datagrams keep their source address, also from a port that isn't declared. A one-way cut drops them for good.
func TestSeparateNetworksCarryUDP(t *testing.T) {
	for _, rule := range []ports.Rule{{}, {Fixed: 17946}} {
		g, n1, n2 := separated(t, rule, false)
		network, server := networkLever{g}, listenIn(t, n2, n2.ports[0].Addr)
		for _, address := range []string{n1.ports[0].Addr, "0.0.0.0:4000"} {
			client := listenIn(t, n1, address)
			client.send(server, "ping")
			server.expect(client, "ping")
			must(t, network.Cut("n1", "n2"))
			client.send(server, "lost")
			for network.Traffic("n1", "n2").Dropped == 0 {
				time.Sleep(time.Millisecond)
			}
			server.send(client, "pong")
			client.expect(server, "pong")
			must(t, network.MendAll())
			client.send(server, "healed")
			server.expect(client, "healed")
		}
	}
}

func TestPacketFaultsInSeparateNetworks(t *testing.T) {
	tier.Needs(t, "tunnels", capability.Packets())
	g, n1, n2 := separated(t, ports.Rule{Fixed: 17946}, true)
	must(t, g.packets.Disturb("n1", "n2", cluster.Disturbance{Repeat: 1}))
	client, server := listenIn(t, n1, n1.ports[0].Addr), listenIn(t, n2, n2.ports[0].Addr)
	client.send(server, "twice")
	server.expect(client, "twice")
	server.expect(client, "twice")

	listener, err := n2.network.Listen(n2.ports[0].Addr)
	must(t, err)
	defer listener.Close()
	conn, err := n1.network.Dial(t.Context(), n2.ports[0].Addr)
	must(t, err)
	defer conn.Close()
	accepted, err := listener.Accept()
	must(t, err)
	defer accepted.Close()
	if source := netip.MustParseAddrPort(accepted.RemoteAddr().String()); source.Addr() != n1.ip() {
		t.Errorf("the connection comes from %s, want %s", source, n1.ip())
	}
	if disturbed := g.packets.Disturbed("n1", "n2"); disturbed < 2 {
		t.Errorf("%d packets were disturbed, want the datagram and TCP's handshake", disturbed)
	}
}
