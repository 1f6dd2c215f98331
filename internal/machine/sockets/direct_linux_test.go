//go:build !whitewater_portable

package sockets

import (
	"bytes"
	"errors"
	"io"
	"net"
	"os"
	"syscall"
	"testing"
	"time"
)

// pair returns the ends of a connection, the first one direct.
func pair(t *testing.T) (net.Conn, *net.TCPConn) {
	t.Helper()
	listener, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	ours, err := net.Dial("tcp", listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	theirs, err := listener.AcceptTCP()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { ours.Close(); theirs.Close() })
	return Direct(ours), theirs
}

// More is sent than the kernel's buffers hold, so both directions have to wait.
func TestDirectEcho(t *testing.T) {
	ours, theirs := pair(t)
	sent := bytes.Repeat([]byte("0123456789a"), 2<<20)
	go func() { io.CopyN(theirs, theirs, int64(len(sent))); theirs.Close() }()
	go ours.Write(sent)
	if got, err := io.ReadAll(ours); err != nil || !bytes.Equal(got, sent) {
		t.Errorf("got %d of %d bytes back: %v", len(got), len(sent), err)
	}
}

func TestDirectErrors(t *testing.T) {
	for want, cause := range map[error]func(ours net.Conn, theirs *net.TCPConn){
		os.ErrDeadlineExceeded: func(ours net.Conn, _ *net.TCPConn) { ours.SetReadDeadline(time.Now()) },
		net.ErrClosed:          func(ours net.Conn, _ *net.TCPConn) { ours.Close() },
		syscall.ECONNRESET:     func(_ net.Conn, theirs *net.TCPConn) { theirs.SetLinger(0); theirs.Close() },
	} {
		ours, theirs := pair(t)
		go cause(ours, theirs)
		if n, err := ours.Read(make([]byte, 1)); n != 0 || !errors.Is(err, want) {
			t.Errorf("read %d bytes: %v, want %v", n, err, want)
		}
	}
}
