package syscall

// TCP over IPv4, where only ports count. In the conductor, both ends of a connection are sockets of the process. In a guest, the other
// end is at the conductor. Package net doesn't notice: calls fail with EAGAIN, and the poller wakes the goroutine later.

import (
	"internal/wire"
	"runtime"
	"unsafe"
)

type simSocket struct {
	fd   int        // 0 until it is accepted
	id   int64      // in frames
	peer *simSocket // in the conductor

	port, peerPort       int
	listening, connected bool
	backlog              []*simSocket

	received []byte
	taken    int // of received, which was read
	unacked  int // bytes that were read since the last Ack
	inFlight int // bytes that were sent, and have no Ack

	ended, shut, closed bool // the other side sends no more, this one doesn't, and this one reads no more
	abortive            bool // closing it resets the connection
	err                 Errno

	changed chan struct{} // only for the standard streams, whose calls wait
}

var (
	simSockets   []*simSocket // by descriptor; nil = free
	simFree      []int
	simStreams   *simSocket
	simByID      = map[int64]*simSocket{}
	simListeners = map[int]*simSocket{}
	simPorts     int // how many were chosen
)

func simOpenStreams() {
	simStreams = &simSocket{id: wire.StreamsID, connected: true, changed: make(chan struct{})}
	simByID[wire.StreamsID] = simStreams
}

// socket answers a call about a socket.
func (c *simCall) socket() (int, Errno) {
	simMu.Lock()
	defer simMu.Unlock()
	if c.trap == SYS_SOCKET {
		switch {
		case c.int(0) != AF_INET:
			return 0, EAFNOSUPPORT
		case c.int(1)&^(SOCK_NONBLOCK|SOCK_CLOEXEC) != SOCK_STREAM, c.int(2) != 0 && c.int(2) != IPPROTO_TCP:
			return 0, EPROTONOSUPPORT
		}
		return new(simSocket).open()
	}
	if c.int(0) <= 1 && simStreams != nil {
		return c.streams()
	}
	i := c.int(0) - runtime.SimFirstSocket
	if i < 0 || i >= len(simSockets) || simSockets[i] == nil {
		return 0, ENOTSOCK
	}
	return c.on(simSockets[i])
}

// streams answers a call about standard input or output. They aren't polled, so it waits.
func (c *simCall) streams() (int, Errno) {
	for c.trap != SYS_CLOSE {
		n, err := c.on(simStreams)
		if err != EAGAIN {
			return n, err
		}
		changed := simStreams.changed
		simMu.Unlock()
		<-changed
		simMu.Lock()
	}
	return 0, 0
}

func (c *simCall) on(s *simSocket) (int, Errno) {
	switch c.trap {
	case SYS_READ:
		return s.read(c.buffer(1))
	case SYS_WRITE:
		return s.write(c.buffer(1))
	case SYS_WRITEV:
		return s.writeAll(unsafe.Slice((*Iovec)(c.pointer(1)), c.int(2)))
	case SYS_BIND:
		return 0, s.bind(c.port(1))
	case SYS_LISTEN:
		return 0, s.listen()
	case SYS_ACCEPT, SYS_ACCEPT4:
		accepted, err := s.accept()
		if err != 0 {
			return 0, err
		}
		c.setAddress(1, accepted.peerPort)
		return accepted.open()
	case SYS_CONNECT:
		return 0, s.connect(c.port(1))
	case SYS_GETSOCKNAME:
		c.setAddress(1, s.port)
	case SYS_GETPEERNAME:
		if !s.connected {
			return 0, ENOTCONN
		}
		c.setAddress(1, s.peerPort)
	case SYS_SETSOCKOPT:
		if c.int(1) == SOL_SOCKET && c.int(2) == SO_LINGER {
			linger := (*Linger)(c.pointer(3))
			s.abortive = linger.Onoff != 0 && linger.Linger == 0
		}
	case SYS_GETSOCKOPT:
		clear(unsafe.Slice((*byte)(c.pointer(3)), *(*uint32)(c.pointer(4))))
		if c.int(1) == SOL_SOCKET && c.int(2) == SO_ERROR {
			*(*int32)(c.pointer(3)) = int32(s.err)
		}
	case SYS_SHUTDOWN:
		if c.int(1) != SHUT_RD && s.connected && !s.shut {
			s.shut = true
			s.send(wire.End, 0, nil)
		}
	case SYS_CLOSE:
		s.close()
		simSockets[s.fd-runtime.SimFirstSocket] = nil
		simFree = append(simFree, s.fd)
	default:
		return 0, EINVAL
	}
	return 0, 0
}

func (c *simCall) port(i int) int {
	swapped := (*RawSockaddrInet4)(c.pointer(i)).Port
	return int(swapped>>8 | swapped<<8)
}

func (c *simCall) setAddress(i, port int) {
	if c.pointer(i) != nil {
		*(*RawSockaddrInet4)(c.pointer(i)) = RawSockaddrInet4{Family: AF_INET, Port: uint16(port>>8 | port<<8), Addr: [4]byte{127, 0, 0, 1}}
		*(*uint32)(c.pointer(i + 1)) = SizeofSockaddrInet4
	}
}

// open gives the socket a descriptor.
func (s *simSocket) open() (int, Errno) {
	switch last := len(simFree) - 1; {
	case last >= 0:
		s.fd, simFree = simFree[last], simFree[:last]
	case len(simSockets) == runtime.SimSockets:
		s.close()
		return 0, EMFILE
	default:
		s.fd, simSockets = runtime.SimFirstSocket+len(simSockets), append(simSockets, nil)
	}
	simSockets[s.fd-runtime.SimFirstSocket] = s
	return s.fd, 0
}

func (s *simSocket) bind(port int) Errno {
	if simListeners[port] != nil {
		return EADDRINUSE
	}
	for s.port = port; s.port == 0 || simListeners[s.port] != nil; simPorts++ {
		s.port = int(runtime.SimStart.FirstPort) + simPorts
		if s.port > 0xffff {
			return EADDRNOTAVAIL
		}
	}
	return 0
}

func (s *simSocket) listen() Errno {
	if err := s.bind(s.port); err != 0 {
		return err
	}
	s.listening, simListeners[s.port] = true, s
	if runtime.SimStart.Guest {
		s.announce(wire.Listen, s.port)
	}
	return 0
}

// announce tells the conductor of a socket.
func (s *simSocket) announce(kind wire.Kind, port int) {
	s.id = simNewID()
	simByID[s.id] = s
	s.send(kind, port, nil)
}

func (s *simSocket) accept() (*simSocket, Errno) {
	if len(s.backlog) == 0 {
		return nil, EAGAIN
	}
	accepted := s.backlog[0]
	s.backlog = s.backlog[1:]
	return accepted, 0
}

// simConnects counts the connections that the process has made. Their own ports are only for show, and never those of listeners.
var simConnects int

func (s *simSocket) connect(port int) Errno {
	simConnects++
	s.port, s.peerPort = 1024+simConnects%8192, port
	if runtime.SimStart.Guest {
		s.announce(wire.Connect, port)
		return EINPROGRESS
	}
	listener := simListeners[port]
	if listener == nil {
		return ECONNREFUSED
	}
	s.connected, s.peer = true, &simSocket{peer: s}
	listener.admit(s.peer, s.port)
	return 0
}

func (s *simSocket) admit(incoming *simSocket, peerPort int) {
	incoming.port, incoming.peerPort, incoming.connected = s.port, peerPort, true
	s.backlog = append(s.backlog, incoming)
	s.wake('r')
}

func (s *simSocket) read(to []byte) (int, Errno) {
	n := copy(to, s.received[s.taken:])
	switch {
	case n > 0 || len(to) == 0:
	case s.ended:
		return 0, 0
	case s.err != 0:
		return 0, s.err
	default:
		return 0, EAGAIN
	}
	if s.taken += n; s.taken >= len(s.received)-s.taken {
		s.received, s.taken = s.received[:copy(s.received, s.received[s.taken:])], 0
	}
	if s.unacked += n; s.unacked >= wire.AckBytes {
		s.send(wire.Ack, s.unacked, nil)
		s.unacked = 0
	}
	return n, 0
}

func (s *simSocket) write(data []byte) (int, Errno) {
	n := min(len(data), wire.WindowBytes-s.inFlight)
	switch {
	case s.err != 0 || s.shut:
		return 0, EPIPE
	case !s.connected:
		return 0, ENOTCONN
	case len(data) == 0:
		return 0, 0
	case n == 0:
		return 0, EAGAIN
	}
	s.inFlight += n
	s.send(wire.Data, 0, data[:n])
	return n, 0
}

func (s *simSocket) writeAll(parts []Iovec) (written int, err Errno) {
	for _, part := range parts {
		n, err := s.write(unsafe.Slice(part.Base, part.Len))
		if written += n; written == 0 && err != 0 {
			return 0, err
		}
		if n < int(part.Len) {
			break
		}
	}
	return written, 0
}

func (s *simSocket) close() {
	s.closed = true
	if s.listening {
		delete(simListeners, s.port)
	}
	for _, waiting := range s.backlog {
		waiting.abortive = true
		waiting.close()
	}
	if s.abortive || s.taken < len(s.received) {
		s.send(wire.Reset, 0, nil)
	} else {
		s.send(wire.Close, 0, nil)
	}
	delete(simByID, s.id)
}

// send tells the other end something, if there is one.
func (s *simSocket) send(kind wire.Kind, a int, data []byte) {
	f := wire.Frame{Kind: kind, ID: s.id, A: int64(a)}
	switch {
	case s.peer != nil:
		s.peer.receive(f, data)
	case s.id != 0:
		simSend(f, data)
	}
}

// simArrived takes a frame from the conductor.
func simArrived(f wire.Frame, data []byte) {
	if f.Kind != wire.Incoming {
		if s := simByID[f.ID]; s != nil {
			s.receive(f, data)
		}
		return
	}
	listener := simByID[f.A]
	if listener == nil {
		simSend(wire.Frame{Kind: wire.Reset, ID: f.ID}, nil)
		return
	}
	simByID[f.ID] = &simSocket{id: f.ID}
	listener.admit(simByID[f.ID], int(f.B))
}

func (s *simSocket) receive(f wire.Frame, data []byte) {
	if s.closed {
		if f.Kind == wire.Data {
			s.send(wire.Reset, 0, nil)
		}
		return
	}
	switch f.Kind {
	case wire.Connected:
		s.connected, s.err = f.A == 0, Errno(f.A)
		s.wake('w')
	case wire.Data:
		s.received = append(s.received, data...)
		s.wake('r')
	case wire.Ack:
		s.inFlight -= int(f.A)
		s.wake('w')
	case wire.End:
		s.ended = true
		s.wake('r')
	case wire.Close:
		s.ended, s.inFlight = true, 0 // the next write causes a reset
		s.wake('r')
		s.wake('w')
	case wire.Reset:
		s.err = ECONNRESET
		s.wake('r')
		s.wake('w')
	}
}

func (s *simSocket) wake(mode int32) {
	runtime.SimReady(s.fd, mode)
	if s.changed != nil {
		close(s.changed)
		s.changed = make(chan struct{})
	}
}
