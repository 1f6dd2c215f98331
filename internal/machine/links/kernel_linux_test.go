//go:build !whitewater_portable

package links_test

import (
	"errors"
	"io"
	"net"
	"os"
	"path/filepath"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/machine/netns"
	"github.com/whitewater-kv/whitewater/internal/machine/procs"
)

// payloadBytes is several congestion windows, but fits into a socket's send buffer.
const payloadBytes = 60_000

// ending is a way in which a sender ends its connection. It has one unread byte.
type ending struct {
	name   string
	aborts bool
	before func(testing.TB, *net.TCPConn) // the close
}

var endings = []ending{
	{"an orderly close", false, func(t testing.TB, c *net.TCPConn) { expect(t, c, "b") }},
	{"a close with unread data", true, func(testing.TB, *net.TCPConn) {}},
	{"a close without lingering", true, func(t testing.TB, c *net.TCPConn) {
		expect(t, c, "b")
		must(t, c.SetLinger(0))
	}},
}

// transfer sends the payload over a slow path, and ends the connection before anything has arrived. It returns what the receiver gets.
func (e ending) transfer(t *testing.T, sender, receiver net.Conn, slowDown, letArrive func()) (bytes int64, err error) {
	tcp := sender.(*net.TCPConn)
	must(t, tcp.SetWriteBuffer(2*payloadBytes))
	send(t, receiver, "ab")
	expect(t, sender, "a")
	slowDown()
	_, err = sender.Write(make([]byte, payloadBytes))
	must(t, err)
	e.before(t, tcp)
	must(t, sender.Close())
	letArrive()
	return io.Copy(io.Discard, receiver)
}

// throughLink is transfer over a link. Its limit makes it slow enough for any machine.
func (e ending) throughLink(t *testing.T) (bytes int64, err error) {
	f := fabric(t)
	sender, receiver := joined(t, f, "n1", "n2")
	return e.transfer(t, sender, receiver, func() { f.Limit("n1", "n2", 1) }, func() {
		waitFor(t, "the link has read everything", func() bool {
			traffic := f.Traffic("n1", "n2")
			return traffic.Held+traffic.Passed == payloadBytes && (traffic.Lost > 0 || !e.aborts)
		})
		f.Limit("n1", "n2", 0)
	})
}

// throughKernel is transfer between two network namespaces. The test delays the packets itself, because not every kernel has netem.
func (e ending) throughKernel(t *testing.T) (bytes int64, err error) {
	here, hereCable := namespace(t, "10.77.0.1")
	there, thereCable := namespace(t, "10.77.0.2")
	var inTransit sync.Mutex // no packet arrives while it is locked
	go carry(hereCable, thereCable, &inTransit)
	go carry(thereCable, hereCable, &inTransit)
	l, err := there.Listen("10.77.0.2:7000")
	must(t, err)
	defer l.Close()
	sender, err := here.Dial(t.Context(), "10.77.0.2:7000")
	must(t, err)
	receiver, err := l.Accept()
	must(t, err)
	defer receiver.Close()
	bound(sender)
	bound(receiver)
	return e.transfer(t, sender, receiver, inTransit.Lock, inTransit.Unlock)
}

func namespace(t *testing.T, address string) (*netns.Space, *os.File) {
	space, err := netns.Open(t.Context(), procs.Command{Name: "network", Log: filepath.Join(t.TempDir(), "log")})
	tier.Needs(t, "network namespaces", err)
	t.Cleanup(func() { space.Close() })
	cable, err := space.Tunnel(address)
	tier.Needs(t, "tunnel devices", err)
	t.Cleanup(func() { cable.Close() })
	return space, cable
}

// carry passes on all packets in order, each after a delay.
func carry(from, to *os.File, inTransit *sync.Mutex) {
	buffer := make([]byte, 64<<10)
	for {
		size, err := from.Read(buffer)
		if err != nil {
			return
		}
		time.Sleep(time.Millisecond)
		inTransit.Lock()
		_, _ = to.Write(buffer[:size]) // the test may be over
		inTransit.Unlock()
	}
}

func (e ending) check(t *testing.T, path string, bytes int64, err error) {
	t.Helper()
	t.Logf("%s, %s: %d bytes, %v", e.name, path, bytes, err)
	if e.aborts && (bytes == 0 || bytes >= payloadBytes || !errors.Is(err, syscall.ECONNRESET)) {
		t.Errorf("%s, %s: want the first bytes, and then a reset", e.name, path)
	}
	if !e.aborts && (bytes != payloadBytes || err != nil) {
		t.Errorf("%s, %s: want all bytes, and then the end", e.name, path)
	}
}

func TestASlowLinkLosesTheTailOnlyAfterAnAbort(t *testing.T) {
	for _, e := range endings {
		bytes, err := e.throughLink(t)
		e.check(t, "link", bytes, err)
	}
}

func TestALinkLosesNoMoreThanRealTCP(t *testing.T) {
	tier.Slow(t, "it creates network namespaces")
	for _, e := range endings {
		real, err := e.throughKernel(t)
		e.check(t, "kernel", real, err)
		// A kernel that waits long for an acknowledgment may send one more segment, as a tail loss probe.
		const probeBytes = 1460
		if ours, _ := e.throughLink(t); ours < real-probeBytes {
			t.Errorf("%s: the link delivers %d bytes, but real TCP delivers %d", e.name, ours, real)
		}
	}
}

func TestALinkWithoutAFaultPassesOnAReset(t *testing.T) {
	f := fabric(t)
	sender, receiver := joined(t, f, "n1", "n2")
	send(t, sender, "last words")
	must(t, sender.(*net.TCPConn).SetLinger(0))
	must(t, sender.Close())
	if got, err := io.ReadAll(receiver); string(got) != "last words" || !errors.Is(err, syscall.ECONNRESET) {
		t.Errorf("received %q, %v; want everything, and then a reset", got, err)
	}
}
