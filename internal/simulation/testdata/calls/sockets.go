package main

import (
	"errors"
	"fmt"
	"slices"
	"syscall"
	"time"
)

// end is a descriptor of a socket or a pipe. None blocks.
type end struct {
	kind    string
	fd      int
	address syscall.Sockaddr // of a listener, or of a UDP socket
}

// sockets is a sequence of calls about sockets and pipes.
type sockets struct {
	dice
	open []end
	made int
}

func useSockets(d dice) {
	s := &sockets{dice: d}
	for range steps {
		if len(s.open) == 0 || len(s.open) < 6 && d.IntN(4) == 0 {
			s.create()
		} else {
			s.use(d.IntN(len(s.open)))
		}
		time.Sleep(d.pause)
	}
	for _, e := range s.open {
		syscall.Close(e.fd)
	}
}

func (s *sockets) add(kind string, fds ...int) {
	for _, fd := range fds {
		must(0, syscall.SetNonblock(fd, true))
		s.open = append(s.open, end{kind: kind, fd: fd})
	}
	fmt.Println("new", kind)
}

func (s *sockets) create() {
	loopback := &syscall.SockaddrInet4{Addr: [4]byte{127, 0, 0, byte(1 + s.IntN(2))}}
	switch s.made++; s.IntN(5) {
	case 0:
		var fds [2]int
		must(0, syscall.Pipe(fds[:]))
		s.add("pipe", fds[:]...)
	case 1:
		fds := must(syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_STREAM, 0))
		s.add("pair", fds[:]...)
	case 2:
		s.connect("tcp", syscall.AF_INET, loopback)
	case 3:
		s.connect("unix", syscall.AF_UNIX, &syscall.SockaddrUnix{Name: fmt.Sprint("socket", s.made)})
	default:
		for range 2 {
			fd := must(syscall.Socket(syscall.AF_INET, syscall.SOCK_DGRAM, 0))
			must(0, syscall.Bind(fd, loopback))
			s.add("udp", fd)
			s.open[len(s.open)-1].address = must(syscall.Getsockname(fd))
		}
	}
}

// connect makes a connection with blocking calls, and tries what must fail before and after.
func (s *sockets) connect(kind string, family int, at syscall.Sockaddr) {
	socket := func() int { return must(syscall.Socket(family, syscall.SOCK_STREAM, 0)) }
	once := func(call string, do func(int, syscall.Sockaddr) error) {
		fd := socket()
		fmt.Println(call, kind, do(fd, at))
		syscall.Close(fd)
	}
	listener, client := socket(), socket()
	must(0, syscall.Bind(listener, at))
	at = must(syscall.Getsockname(listener))
	once("connect before listen", syscall.Connect)
	must(0, syscall.Listen(listener, 8))
	once("bind twice", syscall.Bind)
	must(0, syscall.Connect(client, at))
	server, from, err := syscall.Accept(listener)
	must(0, err)
	fmt.Println("addresses agree", same(from, must(syscall.Getsockname(client))), same(at, must(syscall.Getpeername(client))))
	syscall.Close(listener)
	time.Sleep(s.pause)
	once("connect after close", syscall.Connect)
	if kind == "tcp" { // otherwise, the kernel holds small writes back
		must(0, syscall.SetsockoptInt(client, syscall.IPPROTO_TCP, syscall.TCP_NODELAY, 1))
		must(0, syscall.SetsockoptInt(server, syscall.IPPROTO_TCP, syscall.TCP_NODELAY, 1))
	}
	s.add(kind, client, server)
}

func same(a, b syscall.Sockaddr) bool { return text(a) == text(b) }

func text(a syscall.Sockaddr) string {
	switch a := a.(type) {
	case *syscall.SockaddrInet4:
		return fmt.Sprint(a.Addr, a.Port)
	case *syscall.SockaddrUnix:
		return a.Name
	}
	return ""
}

// outcome leaves out what depends on timing across a network: whether a write learns that nobody reads any more, and by which error.
func (e end) outcome(n int, err error) string {
	gone := errors.Is(err, syscall.EPIPE) || errors.Is(err, syscall.ECONNRESET)
	if (e.kind == "tcp" || e.kind == "unix") && (gone || err == nil) {
		return "sent, or the other end is gone"
	}
	return fmt.Sprint(n, err)
}

func (s *sockets) use(i int) {
	e, buffer := s.open[i], make([]byte, 1+s.IntN(12))
	read := func(call string, n int, err error) {
		if errors.Is(err, syscall.ECONNRESET) && e.kind != "pair" { // likewise
			n, err = 0, nil
		}
		fmt.Printf("%s %s %d: %q %v\n", call, e.kind, i, buffer[:max(n, 0)], err)
	}
	switch s.IntN(12) {
	case 0, 1, 2:
		if to := oneOf(s.dice, s.open...); e.kind == "udp" && to.kind == "udp" {
			fmt.Println("sendto", i, syscall.Sendto(e.fd, s.text(), 0, to.address))
		} else {
			fmt.Println("write", e.kind, i, e.outcome(syscall.Write(e.fd, s.text())))
		}
	case 3, 4:
		n, err := syscall.Read(e.fd, buffer)
		read("read", n, err)
	case 5:
		n, from, err := syscall.Recvfrom(e.fd, buffer, oneOf(s.dice, 0, syscall.MSG_PEEK))
		if read("recvfrom", n, err); e.kind == "udp" {
			fmt.Println("from", slices.IndexFunc(s.open, func(other end) bool { return from != nil && same(other.address, from) }))
		}
	case 6:
		n, _, flags, _, err := syscall.Recvmsg(e.fd, buffer, nil, 0)
		read(fmt.Sprint("recvmsg ", flags), n, err)
	case 7:
		if e.kind != "udp" && s.IntN(3) == 0 {
			fmt.Println("shutdown", e.kind, i, syscall.Shutdown(e.fd, syscall.SHUT_WR) == nil || e.kind == "tcp")
		}
	case 8:
		e.fd = must(syscall.Dup(e.fd))
		s.open = append(s.open, e)
	case 9:
		var info syscall.Stat_t
		must(0, syscall.Fstat(e.fd, &info))
		kind, err := syscall.GetsockoptInt(e.fd, syscall.SOL_SOCKET, syscall.SO_TYPE)
		_, seekErr := syscall.Seek(e.fd, 0, 0)
		fmt.Println("about", e.kind, describe(info), kind, err, seekErr, syscall.Fsync(e.fd))
	default:
		fmt.Println("close", e.kind, i, syscall.Close(e.fd))
		s.open = slices.Delete(s.open, i, i+1)
	}
}
