//go:build !whitewater_portable

package netns

import (
	"encoding/binary"
	"fmt"
	"net"
	"os"
	"syscall"
	"unsafe"

	"github.com/whitewater-kv/whitewater/internal/machine/procs"
	"github.com/whitewater-kv/whitewater/internal/machine/role"
)

// ready is the keeper's first message. Any other one is the reason why there is no network.
const ready = "ready"

// The messages that ask the keeper for a socket.
const tcpSocket, udpSocket, routeSocket, diagnosisSocket = "t", "u", "r", "d"

func init() { role.Play(role.Network, keep) }

// keep keeps a network until the harness no longer needs it. The keeper's standard input is a socket, on which it answers each message
// with a descriptor: an address of four bytes with the end of a new tunnel, and any other message with the kind of socket that it names.
func keep() (code int) {
	conn, err := net.FileConn(os.Stdin)
	if err != nil {
		return 1
	}
	harness, ok := conn.(*net.UnixConn)
	if !ok {
		return 1
	}
	defer harness.Close()
	// As in Docker, any process may listen on a low port, and ping. Where these files are read-only, a program that tries says why it can't.
	_ = os.WriteFile("/proc/sys/net/ipv4/ip_unprivileged_port_start", []byte("0"), 0)
	_ = os.WriteFile("/proc/sys/net/ipv4/ping_group_range", fmt.Appendf(nil, "%d %[1]d", os.Getegid()), 0)
	word := ready
	if err := raise("lo"); err != nil {
		word = "set up 127.0.0.1: " + err.Error()
	}
	if _, err := harness.Write([]byte(word)); err != nil {
		return 1
	}
	request := make([]byte, 4)
	for {
		n, err := harness.Read(request)
		if n == 0 || err != nil {
			return 0 // the harness has ended, or needs the network no longer
		}
		if err := hand(harness, request[:n]); err != nil {
			return 1
		}
	}
}

// hand sends a new socket or the end of a new tunnel, or the reason why there is none.
func hand(to *net.UnixConn, request []byte) error {
	fd, err := openDescriptor(request)
	if err == nil {
		defer syscall.Close(fd)
	}
	return procs.Hand(to, fd, err)
}

func openDescriptor(request []byte) (int, error) {
	switch {
	case len(request) == net.IPv4len:
		return tunnel([4]byte(request))
	case string(request) == udpSocket:
		return newSocket(syscall.AF_INET, syscall.SOCK_DGRAM, 0)
	case string(request) == routeSocket:
		return newSocket(syscall.AF_NETLINK, syscall.SOCK_RAW, syscall.NETLINK_ROUTE)
	case string(request) == diagnosisSocket:
		return newSocket(syscall.AF_NETLINK, syscall.SOCK_RAW, syscall.NETLINK_INET_DIAG)
	}
	return newSocket(syscall.AF_INET, syscall.SOCK_STREAM, 0)
}

func newSocket(family, socketType, protocol int) (int, error) {
	fd, err := syscall.Socket(family, socketType|syscall.SOCK_CLOEXEC|syscall.SOCK_NONBLOCK, protocol)
	return fd, os.NewSyscallError("socket", err)
}

// raise starts a network interface. That gives lo its address, too.
func raise(name string) error {
	fd, err := newSocket(syscall.AF_INET, syscall.SOCK_DGRAM, 0)
	if err != nil {
		return err
	}
	defer syscall.Close(fd)
	request := named(name)
	binary.NativeEndian.PutUint16(request.value[:], syscall.IFF_UP|syscall.IFF_RUNNING)
	return request.send(fd, syscall.SIOCSIFFLAGS, "start "+name)
}

// interfaceRequest is ifreq of netdevice(7).
type interfaceRequest struct {
	name  [syscall.IFNAMSIZ]byte
	value [24]byte
}

func named(name string) *interfaceRequest {
	r := new(interfaceRequest)
	copy(r.name[:], name)
	return r
}

func (r *interfaceRequest) send(fd int, request uintptr, what string) error {
	if _, _, err := syscall.Syscall(syscall.SYS_IOCTL, uintptr(fd), request, uintptr(unsafe.Pointer(r))); err != 0 {
		return fmt.Errorf("%s: %w", what, err)
	}
	return nil
}
