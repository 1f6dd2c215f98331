//go:build !linux || whitewater_portable

package local

import (
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"os"
	"runtime"
	"sync/atomic"
	"syscall"
)

// portCount is the number of ports that reservePort chooses from.
const portCount = 2500

// portsTried counts the candidates so far, so that a port isn't reused right after its release.
var portsTried atomic.Uint32

// reservePort reserves a port at an address of this machine; 0 = a free one.
//
// On BSD systems, a bound socket would lock out the member, too. So the port stays unbound, and is chosen below the ephemeral range,
// where the kernel doesn't assign it to other sockets. If another program asks for that very port, the member's log shows it.
func reservePort(ip [4]byte, port uint16) (addr string, held io.Closer, err error) {
	if port != 0 {
		return reclaimPort(ip, port)
	}
	for range portCount {
		addr, held, err = claimPort(ip, nextPort(), false)
		if !errors.Is(err, syscall.EADDRINUSE) {
			return addr, held, err
		}
	}
	return "", nil, fmt.Errorf("none of %d ports is free: %w", portCount, err)
}

// reserveNewPort reserves a port that no other member has; 0 = any. A fixed port may still have connections of an earlier run.
func reserveNewPort(ip [4]byte, port uint16, fixed bool) (addr string, held io.Closer, err error) {
	if port == 0 {
		return reservePort(ip, 0)
	}
	return claimPort(ip, port, fixed)
}

// nextPort returns the next even port to try. Processes start at different places in the range.
func nextPort() uint16 {
	const processStride = 97
	first := uint32(20000) // ephemeral ports start at 32768 on Linux, and at 49152 on macOS
	if runtime.GOOS == "freebsd" {
		first = 5000 // they start at 10000
	}
	index := (uint32(os.Getpid())*processStride + portsTried.Add(1)) % portCount
	return uint16(first + 2*index)
}

// claimPort reserves a port that is neither reserved nor in use. reuse is as in tryBind.
func claimPort(ip [4]byte, port uint16, reuse bool) (addr string, lock io.Closer, err error) {
	lock, err = lockPort(ip, port)
	if err != nil {
		return "", nil, err
	}
	if err := checkFree(ip, port, reuse); err != nil {
		lock.Close()
		return "", nil, err
	}
	return netip.AddrPortFrom(netip.AddrFrom4(ip), port).String(), lock, nil
}

// reclaimPort reserves a port on which nothing listens. As on Linux, the cluster that had it before may still hold its reservation.
func reclaimPort(ip [4]byte, port uint16) (addr string, lock io.Closer, err error) {
	if err := tryBind(syscall.SOCK_STREAM, ip, port, true); err != nil {
		return "", nil, err
	}
	lock, err = lockPort(ip, port)
	if errors.Is(err, syscall.EADDRINUSE) {
		lock, err = io.NopCloser(nil), nil
	}
	return netip.AddrPortFrom(netip.AddrFrom4(ip), port).String(), lock, err
}

// lockPort keeps all Whitewater processes from choosing a port. The lock is a UDP socket, which can't outlive this process. It is bound
// to another port, because a member may use its own for UDP as well. Their distance varies, so that every offset of a derived port works.
func lockPort(ip [4]byte, port uint16) (io.Closer, error) {
	const mirror = 0x3ff
	return net.ListenPacket("udp4", netip.AddrPortFrom(netip.AddrFrom4(ip), port^mirror).String())
}
