//go:build !whitewater_portable

package procfs

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"syscall"
)

// diagRequest is a netlink header with a struct inet_diag_req_v2; see sock_diag(7).
type diagRequest struct {
	Header           syscall.NlMsghdr
	Family, Protocol uint8
	_                [2]byte
	States           uint32
	_                [48]byte // any address
}

// diagResponse is a struct inet_diag_msg.
type diagResponse struct {
	_           [4]byte
	Port        [2]byte // in network byte order
	_           [58]byte
	User, Inode uint32
}

// askForListeners asks the kernel for the listening TCP sockets of this thread's network namespace.
func askForListeners() (all []socket, err error) {
	const sockDiagByFamily, tcpListen = 20, 10
	fd, err := syscall.Socket(syscall.AF_NETLINK, syscall.SOCK_DGRAM|syscall.SOCK_CLOEXEC, syscall.NETLINK_INET_DIAG)
	if err != nil {
		return nil, err
	}
	defer syscall.Close(fd)
	for _, family := range []uint8{syscall.AF_INET, syscall.AF_INET6} {
		request := diagRequest{Family: family, Protocol: syscall.IPPROTO_TCP, States: 1 << tcpListen}
		request.Header = syscall.NlMsghdr{Len: uint32(binary.Size(request)), Type: sockDiagByFamily, Flags: syscall.NLM_F_REQUEST | syscall.NLM_F_DUMP}
		message, _ := binary.Append(nil, binary.NativeEndian, request) // it has a fixed size
		if _, err := syscall.Write(fd, message); err != nil {
			return nil, err
		}
		if all, err = appendResponses(all, fd); err != nil {
			return nil, err
		}
	}
	return all, nil
}

var errDiagRefused = errors.New("the kernel doesn't list sockets")

// appendResponses reads the responses to one request.
func appendResponses(all []socket, fd int) ([]socket, error) {
	buffer := make([]byte, 32<<10) // the kernel's datagrams are at most this long
	for {
		n, err := syscall.Read(fd, buffer)
		if err != nil {
			return nil, err
		}
		messages, err := syscall.ParseNetlinkMessage(buffer[:n])
		if err != nil {
			return nil, err
		}
		for _, m := range messages {
			if m.Header.Type == syscall.NLMSG_DONE && bytes.Equal(m.Data, make([]byte, 4)) { // those bytes are its error code
				return all, nil
			}
			if m.Header.Type == syscall.NLMSG_DONE || m.Header.Type == syscall.NLMSG_ERROR {
				return nil, errDiagRefused
			}
			var r diagResponse
			if _, err := binary.Decode(m.Data, binary.NativeEndian, &r); err != nil {
				return nil, err
			}
			all = append(all, socket{inode: fmt.Sprint(r.Inode), user: fmt.Sprint(r.User), port: int(binary.BigEndian.Uint16(r.Port[:]))})
		}
	}
}
