//go:build !whitewater_portable

package local

import (
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"os"
	"syscall"
)

// portAttempts limits the search for a TCP port that is also free for UDP.
const portAttempts = 100

// reservePort reserves a port at an address of this machine; 0 = one that is free for TCP and UDP. Only the TCP port stays bound,
// because a UDP socket would lock out the member.
func reservePort(ip [4]byte, port uint16) (addr string, held io.Closer, err error) {
	for range portAttempts {
		addr, held, err = holdPort(ip, port)
		if err != nil || port != 0 {
			return addr, held, err
		}
		err = tryBind(syscall.SOCK_DGRAM, ip, netip.MustParseAddrPort(addr).Port(), false)
		if err == nil {
			return addr, held, nil
		}
		held.Close()
	}
	return "", nil, fmt.Errorf("none of %d ports is free for UDP: %w", portAttempts, err)
}

// reserveNewPort reserves a port that no other member has; 0 = any. A fixed port may still have connections of an earlier run.
func reserveNewPort(ip [4]byte, port uint16, fixed bool) (addr string, held io.Closer, err error) {
	if port == 0 {
		return reservePort(ip, 0)
	}
	// Two runs could both hold the same port. An abstract socket is exclusive, and can't outlive this process.
	lock, err := net.ListenPacket("unixgram", "@whitewater-port-"+netip.AddrPortFrom(netip.AddrFrom4(ip), port).String())
	if err != nil {
		return "", nil, err
	}
	err = checkFree(ip, port, fixed)
	if err == nil {
		addr, held, err = holdPort(ip, port)
	}
	if err != nil {
		lock.Close()
		return "", nil, err
	}
	return addr, lockedPort{held, lock}, nil
}

type lockedPort struct{ port, lock io.Closer }

func (p lockedPort) Close() error { return errors.Join(p.port.Close(), p.lock.Close()) }

// holdPort binds a TCP port; 0 = a free one. On Linux, a socket that is bound but doesn't listen keeps the port
// from other programs. Because both sides allow reuse, as Go's listeners do, the member can listen on the port, also
// after a restart.
func holdPort(ip [4]byte, port uint16) (addr string, held io.Closer, err error) {
	fd, err := syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM|syscall.SOCK_CLOEXEC, 0)
	if err != nil {
		return "", nil, os.NewSyscallError("socket", err)
	}
	held = os.NewFile(uintptr(fd), "held port")
	if err := syscall.SetsockoptInt(fd, syscall.SOL_SOCKET, syscall.SO_REUSEADDR, 1); err != nil {
		held.Close()
		return "", nil, os.NewSyscallError("setsockopt", err)
	}
	if err := syscall.Bind(fd, &syscall.SockaddrInet4{Addr: ip, Port: int(port)}); err != nil {
		held.Close()
		return "", nil, os.NewSyscallError("bind", err)
	}
	name, err := syscall.Getsockname(fd)
	if err != nil {
		held.Close()
		return "", nil, os.NewSyscallError("getsockname", err)
	}
	return netip.AddrPortFrom(netip.AddrFrom4(ip), uint16(name.(*syscall.SockaddrInet4).Port)).String(), held, nil
}
