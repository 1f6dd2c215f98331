//go:build !whitewater_portable

package local

import (
	"io"
	"net/netip"
	"os"
	"syscall"
)

// reservePort reserves a port at an address of this machine; 0 = a free one. On Linux, a socket that is bound but doesn't listen keeps the port
// from other programs. Because both sides allow reuse, as Go's listeners do, the member can listen on the port, also
// after a restart.
func reservePort(ip [4]byte, port uint16) (addr string, held io.Closer, err error) {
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
