//go:build !linux || whitewater_portable

package local

import (
	"io"
	"net"
	"net/netip"
)

// reservePort only finds a free port. If another program takes it before the member listens, the member's log shows that.
func reservePort(ip [4]byte, port uint16) (addr string, held io.Closer, err error) {
	l, err := net.Listen("tcp", netip.AddrPortFrom(netip.AddrFrom4(ip), port).String())
	if err != nil {
		return "", nil, err
	}
	return l.Addr().String(), l, l.Close()
}
