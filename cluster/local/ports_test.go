package local

import (
	"errors"
	"net"
	"net/netip"
	"syscall"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/machine/ports"
)

// Derived ports have their offsets, and no other run can claim them, even while nothing listens.
func TestDerivedPortsAreExclusive(t *testing.T) {
	m := newMachine(t, t.TempDir())
	layout := ports.Layout{{}, {Offset: 1}, {Offset: -1000}}
	reserved, err := m.ReservePorts(t.Context(), ports.Request{Layout: layout})
	if err != nil {
		t.Fatal(err)
	}
	base := netip.MustParseAddrPort(reserved[0].Addr).Port()
	for i, port := range reserved {
		number := netip.MustParseAddrPort(port.Addr).Port()
		if int(number) != int(base)+layout[i].Offset {
			t.Errorf("got port %d, want %d%+d", number, base, layout[i].Offset)
		}
		if _, _, err := reserveNewPort(m.IP.As4(), number, i == 1); !errors.Is(err, syscall.EADDRINUSE) {
			t.Errorf("a second reservation of %s: %v", port.Addr, err)
		}
	}
}

func TestPortsAreFreeForUDP(t *testing.T) {
	ip, taken := [4]byte{127, 0, 0, 1}, map[string]bool{}
	for range 100 {
		socket, err := net.ListenPacket("udp4", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		defer socket.Close()
		addr := socket.LocalAddr().String()
		taken[addr] = true
		if _, _, err := reserveNewPort(ip, netip.MustParseAddrPort(addr).Port(), true); err == nil {
			t.Fatalf("reserved %s, which has a UDP socket", addr)
		}
	}
	for range 2000 {
		addr, held, err := reservePort(ip, 0)
		if err != nil || taken[addr] {
			t.Fatalf("chose %q, %v; want a port without a UDP socket", addr, err)
		}
		held.Close()
	}
}
