//go:build !linux || whitewater_portable

package sockets

import (
	"errors"
	"net"
	"net/netip"
)

// Direct returns the connection as it is.
func Direct(conn net.Conn) net.Conn { return conn }

// Lockstep reports that no connection supports it.
func Lockstep(net.Conn) bool { return false }

// WriteRequest is Write.
func WriteRequest(conn net.Conn, p []byte) (int, error) { return conn.Write(p) }

// To returns the connections to an address.
func To(netip.Addr) ([]Connection, error) {
	return nil, errors.New("only Linux counts the packets of each connection")
}

// Listeners fails, because only Linux has sock_diag.
func Listeners() ([]Listener, error) { return nil, errors.ErrUnsupported }
