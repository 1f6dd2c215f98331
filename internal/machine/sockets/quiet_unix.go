//go:build unix && (!linux || whitewater_portable)

package sockets

import (
	"net"
	"syscall"
)

// Quiet reports whether an idle connection is still open, and has nothing to read. If not, it may have consumed a byte.
func Quiet(conn net.Conn) (yes bool) {
	raw, err := conn.(syscall.Conn).SyscallConn()
	return err == nil && raw.Read(func(fd uintptr) bool {
		_, err := syscall.Read(int(fd), make([]byte, 1))
		yes = err == syscall.EAGAIN
		return true
	}) == nil && yes
}
