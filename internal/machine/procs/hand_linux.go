//go:build !whitewater_portable

package procs

import (
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"syscall"
)

// handed comes with a descriptor. Any other message is the reason why there is none.
const handed = "ready"

// Pair returns two ends of a connection that keeps messages apart, one for this process and one for a child.
func Pair() (*net.UnixConn, *os.File, error) {
	fds, err := syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_SEQPACKET|syscall.SOCK_CLOEXEC, 0)
	if err != nil {
		return nil, nil, os.NewSyscallError("socketpair", err)
	}
	ours, theirs := os.NewFile(uintptr(fds[0]), "child"), os.NewFile(uintptr(fds[1]), "parent")
	defer ours.Close()
	conn, err := net.FileConn(ours)
	if err != nil {
		theirs.Close()
		return nil, nil, err
	}
	return conn.(*net.UnixConn), theirs, nil
}

// Hand sends a descriptor, or the reason why there is none.
func Hand(to *net.UnixConn, fd int, reason error) error {
	if reason != nil {
		_, err := to.Write([]byte(reason.Error()))
		return err
	}
	_, _, err := to.WriteMsgUnix([]byte(handed), syscall.UnixRights(fd), nil)
	return err
}

// ErrEnded means that the process at the other end has ended.
var ErrEnded = errors.New("the process has exited")

// Receive returns the descriptor that Hand has sent, or the reason as an error.
func Receive(from *net.UnixConn) (fd int, err error) {
	answer, rights := make([]byte, 1024), make([]byte, syscall.CmsgSpace(4))
	n, rightsLen, flags, _, err := from.ReadMsgUnix(answer, rights)
	if err == nil && n == 0 || errors.Is(err, io.EOF) {
		err = ErrEnded
	}
	if err != nil {
		return 0, err
	}
	if flags&syscall.MSG_CTRUNC != 0 { // the kernel has dropped the descriptor, because this process has no room for it
		return 0, os.NewSyscallError("recvmsg", syscall.EMFILE)
	}
	messages, err := syscall.ParseSocketControlMessage(rights[:rightsLen])
	if err != nil || len(messages) == 0 {
		return 0, errors.New(string(answer[:n]))
	}
	fds, err := syscall.ParseUnixRights(&messages[0])
	if err != nil || len(fds) == 0 {
		return 0, fmt.Errorf("receive a descriptor: %w", err)
	}
	return fds[0], nil
}
