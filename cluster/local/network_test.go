package local

import (
	"log/slog"
	"net"
	"net/netip"
	"path/filepath"
	"strings"
	"testing"
)

func newMachine(t *testing.T, dir string) *Machine {
	m := New(dir, slog.New(slog.DiscardHandler))
	t.Cleanup(func() { m.Close() })
	return m
}

// A member can listen at its address, also after a restart, however long the path of its directory is.
func TestReserveInLongDirectory(t *testing.T) {
	m := newMachine(t, filepath.Join(t.TempDir(), strings.Repeat("long", 40)))
	port, err := m.Reserve(t.Context(), "n1/c:1")
	if err != nil {
		t.Fatal(err)
	}
	for range 2 {
		listener, err := net.Listen(port.Network, port.Addr)
		if err != nil {
			t.Fatal(err)
		}
		conn, err := net.Dial(port.Network, port.Near)
		listener.Close()
		if err != nil {
			t.Fatal(err)
		}
		conn.Close()
	}
}

// A reserved port isn't handed out again while nothing listens on it, even after every other candidate has had its turn.
func TestPortIsReservedOnce(t *testing.T) {
	m := newMachine(t, t.TempDir())
	reserved := map[string]bool{}
	for range 50 {
		port, err := m.Reserve(t.Context(), "")
		if err != nil {
			t.Fatal(err)
		}
		reserved[port.Addr] = true
	}
	for range 3000 {
		addr, held, err := reservePort(m.IP.As4(), 0)
		if err != nil {
			t.Fatal(err)
		}
		held.Close()
		if reserved[addr] {
			t.Fatalf("%s was reserved twice", addr)
		}
	}
}

func TestReclaimRefusesPortInUse(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	taken := netip.MustParseAddrPort(listener.Addr().String())
	if _, err := newMachine(t, t.TempDir()).Reclaim(taken.Port()); err == nil {
		t.Errorf("reserved %s, which has a listener", taken)
	}
}
