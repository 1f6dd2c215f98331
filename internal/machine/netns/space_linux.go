//go:build !whitewater_portable

package netns

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/whitewater-kv/whitewater/internal/machine/procs"
	"github.com/whitewater-kv/whitewater/internal/machine/role"
)

const (
	openTimeout  = 20 * time.Second // also on a busy machine
	closeTimeout = 10 * time.Second
	backlog      = 1024 // connections that wait to be accepted
)

// Space is a network of its own. Its methods are safe for concurrent use.
type Space struct {
	keeper *procs.Process

	mu      sync.Mutex // one request at a time
	harness *net.UnixConn

	diagnosing sync.Mutex
	diagnosis  *netlink // nil until Listeners is called
}

// Open makes a network. The command says how the keeper is named, logged, and recorded.
func Open(ctx context.Context, keeper procs.Command) (*Space, error) {
	for _, program := range []string{"unshare", "nsenter"} {
		if _, err := exec.LookPath(program); err != nil {
			return nil, fmt.Errorf("%s isn't installed; it is part of util-linux", program)
		}
	}
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	ours, theirs, err := procs.Pair()
	if err != nil {
		return nil, err
	}
	defer theirs.Close()
	keeper.Wrapper, keeper.Path = procs.Unshare("--net"), self
	keeper.Env = []string{role.Network + "=1", "PATH=" + os.Getenv("PATH")}
	keeper.Stdin = theirs
	proc, err := procs.Start(keeper)
	if err != nil {
		ours.Close()
		return nil, err
	}
	theirs.Close() // so that ours ends with the keeper
	s := &Space{keeper: proc, harness: ours}
	if err := s.await(ctx); err != nil {
		return nil, errors.Join(err, s.Close())
	}
	return s, nil
}

// await waits for the keeper's first message.
func (s *Space) await(ctx context.Context) error {
	if err := s.harness.SetReadDeadline(time.Now().Add(openTimeout)); err != nil {
		return err
	}
	defer context.AfterFunc(ctx, func() { _ = s.harness.SetReadDeadline(time.Unix(1, 0)) })()
	answer := make([]byte, 1024)
	n, err := s.harness.Read(answer)
	if n == 0 && !errors.Is(err, os.ErrDeadlineExceeded) { // the keeper has ended
		return errors.New(strings.Join(append([]string{"create a network namespace"}, s.keeper.Tail(1)...), ": "))
	}
	if err != nil {
		return fmt.Errorf("wait for a network namespace: %w", err)
	}
	if word := string(answer[:n]); word != ready {
		return errors.New(word)
	}
	return s.harness.SetReadDeadline(time.Time{})
}

// socket returns a new TCP socket in this network.
func (s *Space) socket() (*os.File, error) { return s.request([]byte(tcpSocket)) }

// request asks the keeper for a descriptor.
func (s *Space) request(what []byte) (*os.File, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.harness.SetDeadline(time.Now().Add(openTimeout)); err != nil {
		return nil, err
	}
	if _, err := s.harness.Write(what); err != nil {
		return nil, err
	}
	fd, err := procs.Receive(s.harness)
	if err != nil {
		return nil, fmt.Errorf("network namespace helper process: %w", err)
	}
	if err := syscall.SetNonblock(fd, true); err != nil {
		syscall.Close(fd)
		return nil, err
	}
	return os.NewFile(uintptr(fd), "socket"), nil
}

func parse(address string) (*syscall.SockaddrInet4, error) {
	to, err := netip.ParseAddrPort(address)
	if err != nil {
		return nil, err
	}
	if !to.Addr().Is4() {
		return nil, fmt.Errorf("%s: expected an IPv4 address", address)
	}
	return &syscall.SockaddrInet4{Port: int(to.Port()), Addr: to.Addr().As4()}, nil
}

// Reserve keeps a port free for a process in this network, which must allow others to use its address, as servers do.
func (s *Space) Reserve(address string) (*os.File, error) {
	at, err := parse(address)
	if err != nil {
		return nil, err
	}
	f, err := s.socket()
	if err != nil {
		return nil, fmt.Errorf("reserve %s: %w", address, err)
	}
	err = control(f, func(fd int) error {
		if err := syscall.SetsockoptInt(fd, syscall.SOL_SOCKET, syscall.SO_REUSEADDR, 1); err != nil {
			return err
		}
		return syscall.Bind(fd, at)
	})
	if err != nil {
		f.Close()
		return nil, fmt.Errorf("reserve %s: %w", address, err)
	}
	return f, nil
}

// Listen accepts connections in this network.
func (s *Space) Listen(address string) (net.Listener, error) {
	f, err := s.Reserve(address)
	if err != nil {
		return nil, err
	}
	defer f.Close() // the listener has its own handle
	if err := control(f, func(fd int) error { return syscall.Listen(fd, backlog) }); err != nil {
		return nil, fmt.Errorf("listen at %s: %w", address, err)
	}
	return net.FileListener(f)
}

// ListenUDP opens a UDP socket at an IPv4 address in this network.
func (s *Space) ListenUDP(address netip.AddrPort) (*net.UDPConn, error) {
	f, err := s.request([]byte(udpSocket))
	if err != nil {
		return nil, fmt.Errorf("listen for UDP at %s: %w", address, err)
	}
	defer f.Close() // the connection has its own handle
	if err := bind(f, address); err != nil {
		return nil, fmt.Errorf("listen for UDP at %s: %w", address, err)
	}
	conn, err := net.FilePacketConn(f)
	if err != nil {
		return nil, err
	}
	return conn.(*net.UDPConn), nil
}

func bind(f *os.File, address netip.AddrPort) error {
	at := &syscall.SockaddrInet4{Port: int(address.Port()), Addr: address.Addr().As4()}
	return control(f, func(fd int) error { return syscall.Bind(fd, at) })
}

// Dial connects to a process in this network.
func (s *Space) Dial(ctx context.Context, address string) (net.Conn, error) {
	return s.DialFrom(ctx, netip.Addr{}, address)
}

// DialFrom is Dial with a source address. The zero value leaves that to the kernel.
func (s *Space) DialFrom(ctx context.Context, source netip.Addr, address string) (net.Conn, error) {
	to, err := parse(address)
	if err != nil {
		return nil, err
	}
	f, err := s.socket()
	if err != nil {
		return nil, fmt.Errorf("dial %s: %w", address, err)
	}
	defer f.Close() // the connection has its own handle
	if source.IsValid() {
		if err := bind(f, netip.AddrPortFrom(source, 0)); err != nil {
			return nil, fmt.Errorf("dial %s from %s: %w", address, source, err)
		}
	}
	defer context.AfterFunc(ctx, func() { _ = f.SetDeadline(time.Unix(1, 0)) })()
	if err := connect(f, to); err != nil {
		return nil, fmt.Errorf("dial %s: %w", address, errors.Join(err, ctx.Err()))
	}
	return net.FileConn(f)
}

// connect waits until a socket is connected, or refused.
func connect(f *os.File, to syscall.Sockaddr) error {
	raw, err := f.SyscallConn()
	if err != nil {
		return err
	}
	var refused error
	begun := false
	err = raw.Write(func(fd uintptr) bool {
		if !begun {
			begun = true
			refused = syscall.Connect(int(fd), to)
			return !errors.Is(refused, syscall.EINPROGRESS)
		}
		refused = nil
		code, err := syscall.GetsockoptInt(int(fd), syscall.SOL_SOCKET, syscall.SO_ERROR)
		switch {
		case err != nil:
			refused = err
		case code != 0:
			refused = syscall.Errno(code)
		default:
			_, err := syscall.Getpeername(int(fd))
			return err == nil // otherwise it was woken too early
		}
		return true
	})
	return errors.Join(err, refused)
}

func control(f *os.File, do func(fd int) error) error {
	raw, err := f.SyscallConn()
	if err != nil {
		return err
	}
	var wrong error
	return errors.Join(raw.Control(func(fd uintptr) { wrong = do(int(fd)) }), wrong)
}

// Enter returns the procs.Command.Wrapper that runs a program in this network, as the same user.
func (s *Space) Enter() []string {
	words := []string{"nsenter", "--target", strconv.Itoa(s.keeper.PID()), "--net"}
	if !procs.Privileged() {
		words = append(words, "--user", "--preserve-credentials")
	}
	return append(words, "--")
}

// Close ends the keeper. The network ends with the last process in it.
func (s *Space) Close() error {
	ctx, cancel := context.WithTimeout(context.Background(), closeTimeout)
	defer cancel()
	err := s.keeper.Kill(ctx) // first, because it ends by itself when its connection does
	s.diagnosing.Lock()
	defer s.diagnosing.Unlock()
	if s.diagnosis != nil {
		err = errors.Join(err, s.diagnosis.file.Close())
	}
	return errors.Join(err, s.harness.Close())
}
