//go:build !whitewater_portable

package netns

import (
	"encoding/binary"
	"errors"
	"fmt"
	"net"
	"os"
	"syscall"
)

const tunnelName = "packets"

// Tunnel gives this network an address and returns the other end of its cable: each read returns a packet that leaves the network, and
// each write is one that arrives. All addresses that begin with the same three bytes are behind it.
func (s *Space) Tunnel(address string) (*os.File, error) {
	ip := net.ParseIP(address).To4()
	if ip == nil {
		return nil, fmt.Errorf("%s: expected an IPv4 address", address)
	}
	f, err := s.request(ip)
	if err != nil {
		return nil, fmt.Errorf("tunnel to %s: %w", address, err)
	}
	return f, nil
}

// tunnel makes a network interface whose packets a program reads and writes.
func tunnel(ip [4]byte) (int, error) {
	fd, err := syscall.Open(TunnelDevice, syscall.O_RDWR|syscall.O_CLOEXEC, 0)
	if err != nil {
		return 0, &os.PathError{Op: "open", Path: TunnelDevice, Err: err}
	}
	socket, err := newSocket(syscall.AF_INET, syscall.SOCK_DGRAM, 0)
	if err != nil {
		return 0, errors.Join(err, syscall.Close(fd))
	}
	defer syscall.Close(socket)
	create, address, mask := named(tunnelName), named(tunnelName), named(tunnelName)
	binary.NativeEndian.PutUint16(create.value[:], syscall.IFF_TUN|syscall.IFF_NO_PI)
	address.setAddress(ip)
	mask.setAddress([4]byte{255, 255, 255, 0})
	for _, step := range []func() error{
		func() error { return create.send(fd, syscall.TUNSETIFF, "create a tunnel") },
		func() error { return address.send(socket, syscall.SIOCSIFADDR, "set the tunnel's address") },
		func() error { return mask.send(socket, syscall.SIOCSIFNETMASK, "set the tunnel's mask") },
		func() error { return raise(tunnelName) },
	} {
		if err := step(); err != nil {
			return 0, errors.Join(err, syscall.Close(fd))
		}
	}
	return fd, nil
}

// setAddress writes a sockaddr_in.
func (r *interfaceRequest) setAddress(ip [4]byte) {
	binary.NativeEndian.PutUint16(r.value[:], syscall.AF_INET)
	copy(r.value[4:], ip[:])
}
