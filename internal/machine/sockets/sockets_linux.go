//go:build !whitewater_portable

package sockets

import (
	"encoding/binary"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"syscall"
)

// Numbers of the kernel's interface sock_diag, from linux/sock_diag.h and linux/inet_diag.h.
const (
	sockDiag       = 4  // NETLINK_SOCK_DIAG
	byFamily       = 20 // SOCK_DIAG_BY_FAMILY
	tcpInfo        = 2  // INET_DIAG_INFO
	timeWait       = 6  // TCP_TIME_WAIT: closed connections, which have no counters
	requestBytes   = 56 // struct inet_diag_req_v2
	answerBytes    = 72 // struct inet_diag_msg
	attributeBytes = 4  // struct rtattr
)

// Places in struct tcp_info. The end is missing in old kernels.
const (
	blockedAt  = 3   // tcpi_probes
	repeatedAt = 100 // tcpi_total_retrans
	doubledAt  = 216 // tcpi_dsack_dups
	swappedAt  = 220 // tcpi_reord_seen
)

// To returns the connections of this network namespace to an address.
func To(peer netip.Addr) (all []Connection, err error) {
	fd, err := syscall.Socket(syscall.AF_NETLINK, syscall.SOCK_RAW|syscall.SOCK_CLOEXEC, sockDiag)
	if err != nil {
		return nil, os.NewSyscallError("socket", err)
	}
	defer syscall.Close(fd)
	for _, family := range []byte{syscall.AF_INET, syscall.AF_INET6} { // a server for both has the others' IPv4 addresses in IPv6 form
		found, err := dump(fd, family, peer.Unmap())
		if err != nil {
			return nil, fmt.Errorf("connections to %s: %w", peer, err)
		}
		all = append(all, found...)
	}
	return all, nil
}

func dump(fd int, family byte, peer netip.Addr) (all []Connection, err error) {
	request := make([]byte, syscall.SizeofNlMsghdr+requestBytes)
	binary.NativeEndian.PutUint32(request, uint32(len(request)))
	binary.NativeEndian.PutUint16(request[4:], byFamily)
	binary.NativeEndian.PutUint16(request[6:], syscall.NLM_F_REQUEST|syscall.NLM_F_DUMP)
	request[16], request[17], request[18] = family, syscall.IPPROTO_TCP, 1<<(tcpInfo-1)
	binary.NativeEndian.PutUint32(request[20:], ^uint32(1<<timeWait)) // in all other states
	if err := syscall.Sendto(fd, request, 0, &syscall.SockaddrNetlink{Family: syscall.AF_NETLINK}); err != nil {
		return nil, os.NewSyscallError("sendto", err)
	}
	part := make([]byte, 64<<10)
	for {
		n, _, err := syscall.Recvfrom(fd, part, 0)
		if err != nil {
			return nil, os.NewSyscallError("recvfrom", err)
		}
		messages, err := syscall.ParseNetlinkMessage(part[:n])
		if err != nil {
			return nil, err
		}
		for _, m := range messages {
			switch {
			case m.Header.Type == syscall.NLMSG_DONE:
				return all, nil
			case m.Header.Type == syscall.NLMSG_ERROR:
				return nil, refusal(m.Data)
			case len(m.Data) >= answerBytes && remote(m.Data) == peer:
				all = append(all, connection(m.Data))
			}
		}
	}
}

func refusal(data []byte) error {
	if len(data) < 4 {
		return errors.New("the kernel refused to list the sockets")
	}
	return syscall.Errno(-int32(binary.NativeEndian.Uint32(data)))
}

// remote returns the address of the other side.
func remote(data []byte) netip.Addr {
	at := data[24:40]
	if data[0] == syscall.AF_INET {
		return netip.AddrFrom4([4]byte(at[:4]))
	}
	return netip.AddrFrom16([16]byte(at)).Unmap()
}

func connection(data []byte) Connection {
	c := Connection{ID: binary.NativeEndian.Uint64(data[44:])}
	for rest := data[answerBytes:]; len(rest) >= attributeBytes; {
		length := int(binary.NativeEndian.Uint16(rest))
		if length < attributeBytes || length > len(rest) {
			break
		}
		if binary.NativeEndian.Uint16(rest[2:]) == tcpInfo {
			info := rest[attributeBytes:length]
			if len(info) > blockedAt {
				c.Blocked = info[blockedAt]
			}
			c.Repeated, c.Doubled, c.Swapped = counter(info, repeatedAt), counter(info, doubledAt), counter(info, swappedAt)
		}
		rest = rest[min((length+3)&^3, len(rest)):]
	}
	return c
}

func counter(info []byte, at int) uint32 {
	if len(info) < at+4 {
		return 0
	}
	return binary.NativeEndian.Uint32(info[at:])
}
