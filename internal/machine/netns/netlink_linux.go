//go:build !whitewater_portable

package netns

import (
	"encoding/binary"
	"os"
	"slices"
	"syscall"

	"github.com/whitewater-kv/whitewater/internal/machine/sockets"
)

// netlink is a socket for requests to the kernel about one network. It isn't safe for concurrent use.
type netlink struct {
	file   *os.File
	buffer []byte
}

// openNetlink asks the keeper for such a socket. This process owns the keeper's user namespace, so it has all privileges there.
func (s *Space) openNetlink(kind string) (*netlink, error) {
	file, err := s.request([]byte(kind))
	if err != nil {
		return nil, err
	}
	const largestReply = 32 << 10
	return &netlink{file: file, buffer: make([]byte, largestReply)}, nil
}

// ask sends a request, and returns the payloads of the replies. The kernel has queued those by the time that they are read.
func (n *netlink) ask(kind, flags uint16, payload []byte) (replies [][]byte, err error) {
	err = control(n.file, func(fd int) error {
		replies, err = sockets.AskKernel(fd, n.buffer, kind, flags, payload)
		return err
	})
	return replies, err
}

// attribute encodes a netlink attribute, whose values may be further attributes.
func attribute(kind uint16, values ...[]byte) []byte {
	value := slices.Concat(values...)
	header := syscall.RtAttr{Len: uint16(syscall.SizeofRtAttr + len(value)), Type: kind}
	padding := make([]byte, -len(value)&(syscall.RTA_ALIGNTO-1))
	return slices.Concat(encode(header), value, padding)
}

// encode returns the bytes of a number, or of a struct of numbers.
func encode(value any) []byte {
	data, _ := binary.Append(nil, binary.NativeEndian, value) // it only fails for types of variable size
	return data
}
