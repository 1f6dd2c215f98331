//go:build !whitewater_portable

package sockets

import (
	"net"
	"syscall"
	"time"
	"unsafe"
)

// tcpInq is TCP_INQ of linux/tcp.h. With that option, recvmsg also says how many bytes are left to read, and the end of the stream counts
// as one.
const tcpInq = 36

// quietFor is how long Quiet relies on the last read. A peer's close can cross a request on the wire in any case, and this adds about one
// round trip on loopback to the time in which it can.
const quietFor = 50 * time.Microsecond

// Lockstep halves the system calls of a Direct connection on which requests and responses alternate: Quiet needs none right after a
// response, and WriteRequest saves the read that would find no response yet. It reports whether the connection supports that.
//
// In return, a close or a reset in the moment between a response and the next request may go unnoticed until that request is written. If the
// peer only closes its own direction in that moment, the next read may last until its deadline. Reads and writes must not overlap.
func Lockstep(conn net.Conn) bool {
	d, isDirect := conn.(*direct)
	if !isDirect {
		return false
	}
	var refused error
	err := d.raw.Control(func(fd uintptr) { refused = syscall.SetsockoptInt(int(fd), syscall.IPPROTO_TCP, tcpInq, 1) })
	if err != nil || refused != nil {
		return false
	}
	l := &lockstep{direct: d, began: time.Now()}
	l.message.Iov, l.message.Iovlen = &l.buffer, 1
	l.message.Control = (*byte)(unsafe.Pointer(&l.control))
	l.writeThenWait = l.attemptRequest
	d.lockstep, d.reads.attempt = l, l.attemptRead
	return true
}

// WriteRequest is Write for the last bytes of a request. It may also wait for the response, and leaves any error of that to the next read.
func WriteRequest(conn net.Conn, p []byte) (int, error) {
	d, isDirect := conn.(*direct)
	if !isDirect || d.lockstep == nil || !d.lockstep.quiet || len(p) == 0 {
		return conn.Write(p)
	}
	// Go's poller forgets at the start of each read that a socket has become ready, so the write must happen inside of a read. The socket
	// must be quiet, because the poller is only told about changes.
	t, l := d.writes, d.lockstep
	t.data, t.errno, l.written = p, 0, 0
	l.expectResponse()
	_ = d.raw.Read(l.writeThenWait) // Write or Read will fail in the same way
	t.data = nil
	if t.errno != 0 && t.errno != syscall.EAGAIN {
		return 0, t.failure()
	}
	n, err := d.Write(p[l.written:])
	return l.written + n, err
}

// lockstep has the state of Lockstep.
type lockstep struct {
	*direct
	began     time.Time
	emptiedAt time.Duration // since began: when a read left nothing behind; 0 = the last one didn't
	quiet     bool          // Quiet has said so, and nothing was written since

	message syscall.Msghdr
	buffer  syscall.Iovec
	control struct {
		syscall.Cmsghdr
		left int32
	}

	writeThenWait func(fd uintptr) bool // attemptRequest, which would be allocated for each use
	written       int                   // of the current request
}

// justEmptied reports whether a read has found the connection open and without further data a moment ago. l may be nil.
func (l *lockstep) justEmptied() bool {
	return l != nil && l.emptiedAt > 0 && time.Since(l.began)-l.emptiedAt < quietFor
}

// expectResponse forgets that the socket was quiet.
func (l *lockstep) expectResponse() { l.quiet, l.emptiedAt = false, 0 }

// attemptRead is transfer.attempt for reads.
func (l *lockstep) attemptRead(fd uintptr) bool {
	t := l.reads
	l.buffer.Base = &t.data[0]
	l.buffer.SetLen(len(t.data))
	l.message.SetControllen(int(unsafe.Sizeof(l.control)))
	l.control.left, l.emptiedAt = -1, 0
	for t.errno = syscall.EINTR; t.errno == syscall.EINTR; {
		t.n, _, t.errno = syscall.RawSyscall(sysRecvmsg, fd, uintptr(unsafe.Pointer(&l.message)), 0)
	}
	l.buffer.Base = nil
	if t.errno == 0 && t.n > 0 && l.control.Type == tcpInq && l.control.left == 0 {
		l.emptiedAt = time.Since(l.began)
	}
	return t.errno != syscall.EAGAIN
}

// attemptRequest writes when it is first called, and asks to wait if that has sent the whole request.
func (l *lockstep) attemptRequest(fd uintptr) (done bool) {
	if l.written > 0 {
		return true
	}
	t := l.writes
	t.attempt(fd)
	if t.errno == 0 {
		l.written = int(t.n)
	}
	return l.written < len(t.data)
}
