//go:build !whitewater_portable

package sockets

import (
	"io"
	"net"
	"os"
	"syscall"
	"unsafe"
)

// Direct returns a connection that reads and writes without telling Go's scheduler. That is safe because sockets never block. An ordinary
// system call after a pause wakes the runtime's monitor thread, which then looks around every 20 µs: for a client that mostly waits, a tenth
// of its processor time. Only one goroutine may read at a time, and only one may write. Other connections than TCP are returned as they are.
func Direct(conn net.Conn) net.Conn {
	tcp, isTCP := conn.(*net.TCPConn)
	if !isTCP {
		return conn
	}
	raw, err := tcp.SyscallConn()
	if err != nil {
		return conn
	}
	reads, writes := newTransfer("read", syscall.SYS_READ, raw.Read), newTransfer("write", syscall.SYS_WRITE, raw.Write)
	return &direct{Conn: conn, raw: raw, reads: reads, writes: writes}
}

// Quiet reports whether an idle TCP connection is still open, and has nothing to read. If not, it may have consumed a byte.
func Quiet(conn net.Conn) bool {
	d, isTCP := Direct(conn).(*direct)
	if !isTCP {
		return false
	}
	if d.lockstep.justEmptied() {
		d.lockstep.quiet = true
		return true
	}
	t := d.reads
	t.data = d.probe[:]
	quiet := t.await(t.attemptOnce) == nil && t.errno == syscall.EAGAIN
	if d.lockstep != nil {
		d.lockstep.quiet = quiet
	}
	return quiet
}

type direct struct {
	net.Conn
	raw           syscall.RawConn
	reads, writes *transfer
	probe         [1]byte   // the buffer of Quiet
	lockstep      *lockstep // nil unless Lockstep has set it
}

func (d *direct) Read(p []byte) (int, error) {
	if len(p) == 0 {
		return 0, nil
	}
	n, err := d.reads.some(p)
	if n == 0 && err == nil {
		err = io.EOF
	}
	return n, err
}

func (d *direct) Write(p []byte) (written int, err error) {
	if d.lockstep != nil {
		d.lockstep.expectResponse()
	}
	for written < len(p) && err == nil {
		var n int
		n, err = d.writes.some(p[written:])
		written += n
	}
	return written, err
}

// transfer is one direction of a connection. It has the arguments and results of the current call, so that calls allocate nothing.
type transfer struct {
	name        string
	trap        uintptr
	await       func(attempt func(fd uintptr) bool) error // repeats attempt whenever the socket is ready, until that returns true
	attempt     func(fd uintptr) bool
	attemptOnce func(fd uintptr) bool // never waits

	data  []byte
	n     uintptr
	errno syscall.Errno
}

func newTransfer(name string, trap uintptr, await func(func(uintptr) bool) error) *transfer {
	t := &transfer{name: name, trap: trap, await: await}
	t.attempt = func(fd uintptr) bool {
		for t.errno = syscall.EINTR; t.errno == syscall.EINTR; {
			t.n, _, t.errno = syscall.RawSyscall(t.trap, fd, uintptr(unsafe.Pointer(&t.data[0])), uintptr(len(t.data)))
		}
		return t.errno != syscall.EAGAIN
	}
	t.attemptOnce = func(fd uintptr) bool {
		t.attempt(fd)
		return true
	}
	return t
}

// some waits until it has read or written at least one byte, or the connection has ended.
func (t *transfer) some(data []byte) (int, error) {
	t.data = data
	err := t.await(t.attempt)
	switch t.data = nil; {
	case err != nil:
		return 0, err
	case t.errno != 0:
		return 0, t.failure()
	}
	return int(t.n), nil
}

func (t *transfer) failure() error { return os.NewSyscallError(t.name, t.errno) }
