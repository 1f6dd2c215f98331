//go:build !whitewater_portable

package kernel

import (
	"cmp"
	"maps"

	"golang.org/x/sys/unix"

	"github.com/whitewater-kv/whitewater/internal/simulation/overlay/wire"
)

// socket is a TCP, UDP, Unix, or netlink socket. Its other end is at the conductor, unless it is one of a pair.
type socket struct {
	waitQueue
	kernel       *kernel
	family, kind int
	options      map[socketOption][]byte

	id      int64   // in frames; 0 = the conductor doesn't know it
	partner *socket // the other socket of a pair

	state         socketState
	bound         bool
	local, remote address
	backlog       []*socket
	err           unix.Errno // that the next call reports
	unconfirmed   bool       // connect hasn't reported the result of the last attempt

	readShut, writeShut bool
	stream
	datagrams
}

type socketState int

const (
	unconnected socketState = iota
	listening
	connecting
	connected
	broken // the connection was refused or reset
)

func (t *thread) newSocket(a args) *socket {
	s := &socket{kernel: t.kernel, family: a.int(0), kind: a.int(1) &^ (unix.SOCK_NONBLOCK | unix.SOCK_CLOEXEC)}
	protocol := a.int(2)
	switch {
	case s.family == unix.AF_UNIX, s.family == unix.AF_NETLINK && protocol == unix.NETLINK_ROUTE:
	case !s.isIP():
		abort(unix.EAFNOSUPPORT)
	case s.kind == unix.SOCK_RAW:
		abort(unix.EPERM)
	case protocol == unix.IPPROTO_ICMP && t.kernel.container != nil: // Docker allows it, and an entrypoint may wait for the answer
		unsupported("socket for ping")
	case protocol == unix.IPPROTO_SCTP || s.kind == unix.SOCK_SEQPACKET:
		unsupported("socket for SCTP")
	case protocol != 0 && protocol != s.protocol():
		abort(unix.EPROTONOSUPPORT)
	}
	return s
}

func (t *thread) socket(a args) result { return t.newDescriptor(t.newSocket(a), a.int(1)) }

func (t *thread) socketpair(a args) result {
	first, second := t.newSocket(a), t.newSocket(a)
	if first.family != unix.AF_UNIX {
		return failure(unix.EOPNOTSUPP)
	}
	first.partner, first.state = second, connected
	second.partner, second.state = first, connected
	return t.newPair(a[3], a.int(1), &openFile{object: first, flags: unix.O_RDWR}, &openFile{object: second, flags: unix.O_RDWR})
}

func (t *thread) socketOf(fd int) *socket { return objectOf[*socket](t, fd, unix.ENOTSOCK) }

func (*socket) fileType() uint32 { return unix.S_IFSOCK }
func (s *socket) isIP() bool     { return s.family == unix.AF_INET || s.family == unix.AF_INET6 }
func (s *socket) isStream() bool { return s.kind == unix.SOCK_STREAM }

func (s *socket) protocol() int {
	switch {
	case !s.isIP():
		return 0
	case s.isStream():
		return unix.IPPROTO_TCP
	}
	return unix.IPPROTO_UDP
}

// register gives the socket an ID for frames.
func (s *socket) register() int64 {
	if s.id == 0 {
		s.id = s.kernel.conductor.newID()
		s.kernel.sockets[s.id] = s
	}
	return s.id
}

// send tells the other end something, if there is one.
func (s *socket) send(f wire.Frame, data []byte) {
	f.ID = s.id
	if s.partner != nil {
		s.partner.receive(f, data)
	} else if s.id != 0 {
		s.kernel.conductor.send(f, data)
	}
}

func (s *socket) takeError() (errno unix.Errno) {
	errno, s.err = s.err, 0
	return errno
}

func (t *thread) bind(a args) result {
	s := t.socketOf(a.int(0))
	if s.family == unix.AF_NETLINK {
		return 0
	}
	local := t.loadAddress(s, a[1], a.int(2))
	ip := local.IP()
	switch {
	case s.bound || s.isIP() && s.state == connected:
		return failure(unix.EINVAL)
	case s.family == unix.AF_UNIX && local.name == "": // clients of systemd's journal ask for any name
		return 0
	case s.family == unix.AF_UNIX && !s.isStream():
		return unsupported("bind of a Unix datagram socket")
	case ip > wire.AnyBoth && !ip.IsLoopback() && ip != t.kernel.start.IP.Ethernet():
		return failure(unix.EADDRNOTAVAIL)
	}
	if local.isFile() {
		t.createSocketFile(local.name)
	}
	defer t.file(a.int(0)).retain().release()
	t.claim(s, local)
	return 0
}

func (t *thread) createSocketFile(name string) {
	switch r := t.linux(unix.SYS_MKNOD, t.scratch([]byte(name+"\x00")), unix.S_IFSOCK|0o777); {
	case r == failure(unix.EEXIST):
		abort(unix.EADDRINUSE)
	case r < 0:
		abort(unix.Errno(-r))
	}
	t.kernel.created(t.locate(unix.AT_FDCWD, name))
}

// claim asks the conductor for an address, because other programs may run on the same host.
func (t *thread) claim(s *socket, local address) {
	request := wire.Frame{Kind: wire.Bind, A: s.register(), B: int64(local.Addr)}
	if !s.isStream() {
		request.C = 1
	}
	s.bound = true
	answer, _ := t.ask(request, t.conductorName(local))
	s.bound = answer.A == 0
	s.wakeAll()
	switch {
	case s.bound:
		s.local = address{local.IP().At(int(answer.B)), local.name}
	case s.option(unix.SOL_SOCKET, unix.SO_REUSEPORT) != 0:
		unsupported("bind with SO_REUSEPORT to a port that is in use")
	case unix.Errno(answer.A) == unix.EADDRINUSE && !s.isStream() && s.option(unix.SOL_SOCKET, unix.SO_REUSEADDR) != 0:
		unsupported("bind with SO_REUSEADDR to a UDP port that is in use")
	default:
		abort(unix.Errno(answer.A))
	}
}

// bindAnyPort gives an IP socket a port if it has none.
func (t *thread) bindAnyPort(s *socket) {
	for s.bound && s.isIP() && s.local.Port() == 0 { // another thread is asking for one
		t.park(never, s.queue())
	}
	switch {
	case s.bound:
	case s.family == unix.AF_INET6:
		t.claim(s, address{Addr: wire.AnyBoth.At(0)})
	default:
		t.claim(s, address{})
	}
}

func (t *thread) listen(a args) result {
	s := t.socketOf(a.int(0))
	switch {
	case !s.isStream():
		return failure(unix.EOPNOTSUPP)
	case s.state == listening:
		return 0
	case s.state != unconnected || s.family == unix.AF_UNIX && !s.bound:
		return failure(unix.EINVAL)
	}
	defer t.file(a.int(0)).retain().release()
	t.bindAnyPort(s)
	s.state = listening
	if s.isIP() {
		t.process.beginServing(s.local.Port())
	}
	s.send(wire.Frame{Kind: wire.Listen}, nil)
	return 0
}

// admit takes a new connection for a listener.
func (k *kernel) admit(f wire.Frame) {
	listener := k.sockets[f.A]
	if listener == nil {
		k.conductor.send(wire.Frame{Kind: wire.Reset, ID: f.ID}, nil)
		return
	}
	s := &socket{
		kernel: k, family: listener.family, kind: listener.kind, options: maps.Clone(listener.options), id: f.ID, state: connected,
		local: address{wire.Addr(f.C), listener.local.name}, remote: address{Addr: wire.Addr(f.B)},
	}
	k.sockets[s.id], listener.backlog = s, append(listener.backlog, s)
	listener.notify(readable)
}

func (t *thread) accept(a args) result {
	s := t.socketOf(a.int(0))
	return t.block(t.file(a.int(0)), 0, unix.SO_RCVTIMEO, func() result {
		switch {
		case !s.isStream():
			return failure(unix.EOPNOTSUPP)
		case s.state != listening:
			return failure(unix.EINVAL)
		case len(s.backlog) == 0:
			return failure(unix.EAGAIN)
		}
		t.storeAddress(s, s.backlog[0].remote, a[1], a[2])
		fd := t.newDescriptor(s.backlog[0], a.int(3))
		if fd >= 0 {
			s.backlog = s.backlog[1:]
			t.process.noteAccept(s)
		}
		return fd
	})
}

func (t *thread) connect(a args) result {
	s, f := t.socketOf(a.int(0)), t.file(a.int(0))
	defer f.retain().release()
	inProgress := unix.EALREADY
	switch {
	case !s.isStream():
		return t.connectDatagrams(s, a)
	case s.state == unconnected:
		inProgress = unix.EINPROGRESS
		t.startConnecting(s, t.loadAddress(s, a[1], a.int(2)))
	case !s.unconfirmed:
		return failure(unix.EISCONN)
	}
	for s.family == unix.AF_UNIX && s.state == connecting { // Linux knows the result at once
		t.park(never, s.queue())
	}
	r := t.block(f, 0, unix.SO_SNDTIMEO, s.confirmConnection)
	if r == failure(unix.EAGAIN) {
		return failure(inProgress)
	}
	return r
}

func (t *thread) startConnecting(s *socket, to address) {
	const firstPort, ports = 32768, 16384 // the conductor gives listeners higher ones
	k := t.kernel
	t.checkSocketFile(to)
	if s.isIP() {
		to.Addr = to.Destination()
		k.connections++
		s.local.Addr = s.sourceIP(to.IP()).At(cmp.Or(s.local.Port(), firstPort+k.connections%ports))
	}
	s.state, s.remote, s.unconfirmed = connecting, to, true
	s.register()
	s.send(wire.Frame{Kind: wire.Connect, A: int64(to.Addr), B: int64(s.local.Addr)}, t.conductorName(to))
}

// confirmConnection returns the result of connect. After a failure, the socket can be used for another attempt.
func (s *socket) confirmConnection() result {
	if s.state == connecting {
		return failure(unix.EAGAIN)
	}
	s.unconfirmed = false
	if s.state != broken {
		return 0
	}
	if !s.bound {
		s.close()
	}
	s.state, s.readShut, s.writeShut, s.stream = unconnected, false, false, stream{}
	return failure(cmp.Or(s.takeError(), unix.ECONNABORTED))
}

func (t *thread) shutdown(a args) result {
	s, how := t.socketOf(a.int(0)), a.int(1)
	defer s.notify(anyEvent)
	switch {
	case how < unix.SHUT_RD || how > unix.SHUT_RDWR:
		return failure(unix.EINVAL)
	case s.state == listening && how == unix.SHUT_WR:
		return 0
	case s.state == listening || s.state == connecting: // this is how programs wake a thread in accept or connect
		s.close()
		s.state, s.readShut, s.writeShut = broken, true, true
		return 0
	}
	s.readShut = s.readShut || how != unix.SHUT_WR
	if s.state != connected && s.isIP() {
		return failure(unix.ENOTCONN)
	}
	if how != unix.SHUT_RD && !s.writeShut {
		s.writeShut = true
		s.send(wire.Frame{Kind: wire.End}, nil)
	}
	return 0
}

func (s *socket) close() { s.closeWith(s.lingersZero() || s.received.Len() > 0) }

func (s *socket) closeWith(reset bool) {
	for _, waiting := range s.backlog {
		waiting.closeWith(true)
	}
	last := wire.Frame{Kind: wire.Close}
	if reset {
		last.Kind = wire.Reset
	}
	s.send(last, nil)
	delete(s.kernel.sockets, s.id)
	s.id, s.bound, s.backlog = 0, false, nil
}
