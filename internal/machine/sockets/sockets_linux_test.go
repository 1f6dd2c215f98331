//go:build !whitewater_portable

package sockets

import (
	"net"
	"net/netip"
	"testing"
	"unsafe"

	"golang.org/x/sys/unix"
)

// The places of the counters agree with the kernel's structure.
func TestPlaces(t *testing.T) {
	var info unix.TCPInfo
	for _, tt := range []struct {
		name     string
		got      int
		declared uintptr
	}{
		{"probes", blockedAt, unsafe.Offsetof(info.Probes)},
		{"total_retrans", repeatedAt, unsafe.Offsetof(info.Total_retrans)},
		{"dsack_dups", doubledAt, unsafe.Offsetof(info.Dsack_dups)},
		{"reord_seen", swappedAt, unsafe.Offsetof(info.Reord_seen)},
	} {
		if tt.got != int(tt.declared) {
			t.Errorf("%s is at %d, not %d", tt.name, tt.declared, tt.got)
		}
	}
}

// Both sides of a connection are found by the other one's address, and no others.
func TestTo(t *testing.T) {
	for i, network := range []string{"tcp4", "tcp"} {
		address := func(last byte) string { return netip.AddrFrom4([4]byte{127, 0, byte(i), last}).String() }
		listener, err := net.Listen(network, ":0")
		if err != nil {
			t.Fatal(err)
		}
		defer listener.Close()
		_, port, _ := net.SplitHostPort(listener.Addr().String())
		dialer := net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(address(78))}}
		client, err := dialer.Dial("tcp4", address(77)+":"+port)
		if err != nil {
			t.Fatal(err)
		}
		defer client.Close()
		server, err := listener.Accept()
		if err != nil {
			t.Fatal(err)
		}
		defer server.Close()
		for last, want := range map[byte]int{77: 1, 78: 1, 79: 0} {
			found, err := To(netip.MustParseAddr(address(last)))
			if err != nil || len(found) != want || want == 1 && (found[0].ID == 0 || found[0].Disturbed() != 0) {
				t.Errorf("%s, %s: %+v, %v; want %d", network, address(last), found, err, want)
			}
		}
	}
}
