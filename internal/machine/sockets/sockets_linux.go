//go:build !whitewater_portable

package sockets

import (
	"encoding/binary"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"slices"
	"syscall"
)

// Numbers of the kernel's interface sock_diag, from linux/sock_diag.h and linux/inet_diag.h.
const (
	sockDiag       = 4  // NETLINK_SOCK_DIAG
	byFamily       = 20 // SOCK_DIAG_BY_FAMILY
	tcpInfo        = 2  // INET_DIAG_INFO
	timeWait       = 6  // TCP_TIME_WAIT: closed connections, which have no counters
	listening      = 10 // TCP_LISTEN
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

// Places in struct inet_diag_msg.
const (
	portAt  = 4  // idiag_sport, in network byte order
	userAt  = 64 // idiag_uid
	inodeAt = 68 // idiag_inode
)

// To returns the connections of this network namespace to an address.
func To(peer netip.Addr) (all []Connection, err error) {
	replies, err := dumpTCP(^uint32(1<<timeWait), 1<<(tcpInfo-1))
	if err != nil {
		return nil, fmt.Errorf("connections to %s: %w", peer, err)
	}
	for _, data := range replies {
		if remote(data) == peer.Unmap() {
			all = append(all, connection(data))
		}
	}
	return all, nil
}

// Listeners returns the listening TCP sockets of this network namespace.
func Listeners() (all []Listener, err error) {
	replies, err := dumpTCP(1<<listening, 0)
	for _, data := range replies {
		all = append(all, Listener{
			Port:  binary.BigEndian.Uint16(data[portAt:]),
			User:  binary.NativeEndian.Uint32(data[userAt:]),
			Inode: binary.NativeEndian.Uint32(data[inodeAt:]),
		})
	}
	return all, err
}

// dumpTCP returns a struct inet_diag_msg for each TCP socket in some states, followed by the wanted extensions. Both are bit masks.
func dumpTCP(states uint32, extensions byte) (all [][]byte, err error) {
	fd, err := syscall.Socket(syscall.AF_NETLINK, syscall.SOCK_RAW|syscall.SOCK_CLOEXEC, sockDiag)
	if err != nil {
		return nil, os.NewSyscallError("socket", err)
	}
	defer syscall.Close(fd)
	buffer := make([]byte, 64<<10)
	for _, family := range []byte{syscall.AF_INET, syscall.AF_INET6} { // a server for both has the others' IPv4 addresses in IPv6 form
		request := make([]byte, requestBytes)
		request[0], request[1], request[2] = family, syscall.IPPROTO_TCP, extensions
		binary.NativeEndian.PutUint32(request[4:], states)
		replies, err := AskKernel(fd, buffer, byFamily, syscall.NLM_F_DUMP, request)
		if err != nil {
			return nil, err
		}
		all = append(all, replies...)
	}
	return slices.DeleteFunc(all, func(data []byte) bool { return len(data) < answerBytes }), nil
}

// AskKernel sends a request on a netlink socket, and returns the payloads of the replies. The buffer must have room for the largest reply.
func AskKernel(fd int, buffer []byte, kind, flags uint16, payload []byte) (replies [][]byte, err error) {
	header := syscall.NlMsghdr{Len: uint32(syscall.NLMSG_HDRLEN + len(payload)), Type: kind, Flags: flags | syscall.NLM_F_REQUEST}
	request, _ := binary.Append(nil, binary.NativeEndian, header) // it only fails for types of variable size
	if err := syscall.Sendto(fd, append(request, payload...), 0, &syscall.SockaddrNetlink{}); err != nil {
		return nil, err
	}
	for {
		size, err := syscall.Read(fd, buffer)
		if err != nil {
			return nil, err
		}
		messages, err := syscall.ParseNetlinkMessage(buffer[:size])
		if err != nil {
			return nil, err
		}
		for _, m := range messages {
			if m.Header.Type == syscall.NLMSG_ERROR || m.Header.Type == syscall.NLMSG_DONE {
				return replies, refusal(m.Data)
			}
			replies = append(replies, slices.Clone(m.Data))
		}
	}
}

// refusal returns the error in the last reply to a request; nil = it was carried out.
func refusal(data []byte) error {
	if len(data) < 4 {
		return errors.New("the kernel refused the request")
	}
	if code := int32(binary.NativeEndian.Uint32(data)); code < 0 {
		return syscall.Errno(-code)
	}
	return nil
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
