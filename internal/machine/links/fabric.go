// Package links carries the traffic between members, and between clients and members, through proxies that can cut and
// delay each direction of each link.
//
// An edge is one direction from one node to another. If a connects to b, requests pass along edge(a, b) and answers
// along edge(b, a), whichever side sends first. Bytes within a connection are never reordered, skipped, or duplicated:
// a cut edge holds them, in order, until it is opened. A new connection needs a packet in each direction, so it waits
// until both edges are open.
//
// Only a sender that aborts its connection loses bytes: as with real TCP, a slow or cut edge then delivers one congestion window, followed
// by the reset. A stream with a full queue doesn't read, so it only learns of an abort when it has room again.
//
// Bytes that reached the receiver's socket before a cut are delivered. The proxy accepts connections across a cut, so
// the client gets no answer instead of an error.
//
// UDP datagrams between members pass the same edges. A cut edge drops them, and a delayed one may reorder them.
package links

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"regexp"
	"sync"
	"sync/atomic"
	"time"

	"github.com/whitewater-kv/whitewater/cluster/levers"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/budget"
	"github.com/whitewater-kv/whitewater/internal/machine/sleep"
	"github.com/whitewater-kv/whitewater/internal/machine/valuetrace"
	"github.com/whitewater-kv/whitewater/internal/records/traffic"
	"github.com/whitewater-kv/whitewater/internal/seed"
)

// acceptPause is the time that a listener waits when there are no file descriptors left.
const acceptPause = 20 * time.Millisecond

type pair struct{ from, to history.NodeID }

// Fabric is a set of links. Its methods are safe for concurrent use.
type Fabric struct {
	// Dial connects one member to another; nil = through this machine's own network. It is set before the first link is opened.
	Dial func(ctx context.Context, from, to history.NodeID, network, addr string) (net.Conn, error)
	// ListenUDP opens the socket at which one member reaches a port of another; nil = any port in this machine's own network. It is set
	// before the first link is opened.
	ListenUDP func(from, to history.NodeID, port uint16) (*net.UDPConn, error)
	// DisturbDatagram says how many copies of the next datagram arrive, and how late; nil = one, on time. It is set before the first link
	// is opened.
	DisturbDatagram func(from, to history.NodeID) (copies int, late time.Duration)
	// Protocol recognizes the messages between members; nil = there are only bytes. It is set before the first link is opened.
	Protocol *Protocol
	// Secrets open the encrypted connections between members; nil = they pass as bytes. It is set before the first link is opened.
	Secrets *Secrets
	// Recorder records what members send each other; nil = nothing does. It is set before the first link is opened.
	Recorder *traffic.Recorder
	// Tracer looks for written values in what members send each other; nil = nothing does. It is set before the first link is opened.
	Tracer *valuetrace.Tracer

	log  *slog.Logger
	ctx  context.Context // ends with the fabric; used for dialling
	stop context.CancelFunc
	wg   sync.WaitGroup

	reclaims bool // the budget calls Reclaim

	udp udpProxies

	watching sync.Mutex // one message at a time
	watchers []*watcher

	mu        sync.Mutex
	seed      seed.Seed
	edges     map[pair]*edge
	hosts     map[string]target
	listeners []net.Listener
	conns     map[*conn]struct{}
	closed    bool
}

// New returns a fabric without links. All edges are open.
func New(log *slog.Logger) *Fabric {
	ctx, stop := context.WithCancel(context.Background())
	f := &Fabric{
		log: log, ctx: ctx, stop: stop,
		edges: map[pair]*edge{}, hosts: map[string]target{}, conns: map[*conn]struct{}{},
		udp: udpProxies{routes: map[udpRoute]*udpProxy{}},
	}
	f.reclaims = budget.Process.Register(f)
	return f
}

// Seed sets the seed for the jitter of edges that haven't been used yet.
func (f *Fabric) Seed(s uint64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.seed = seed.Seed(s)
}

// Host sets the member for a hostport in requests to a forward proxy ("n1.whitewater.invalid:2380"), and the address of
// its listener ("unix", "tcp"). A later call replaces it.
func (f *Fabric) Host(hostport string, node history.NodeID, network, addr string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.hosts[hostport] = target{node, network, addr}
}

// Listen opens the link from src to dst, whose listener is given. It returns the address that src must connect to, a
// TCP port on 127.0.0.1.
func (f *Fabric) Listen(src, dst history.NodeID, network, addr string) (local string, err error) {
	to := target{dst, network, addr}
	return f.serve(src, func(c *conn) { f.plain(c, to) })
}

// Carry opens the link from src to dst at a listener that only src reaches. The fabric closes the listener.
func (f *Fabric) Carry(l net.Listener, src, dst history.NodeID, network, addr string) error {
	to := target{dst, network, addr}
	return f.attach(l, src, func(c *conn) { f.plain(c, to) })
}

// Tap opens a link as Listen does, and counts what passes it.
func (f *Fabric) Tap(src, dst history.NodeID, network, addr string) (local string, count *Tally, err error) {
	to, count := target{dst, network, addr}, new(Tally)
	local, err = f.serve(src, func(c *conn) {
		c.tally = count
		f.plain(c, to)
	})
	return local, count, err
}

// Tally counts what passes a link.
type Tally struct {
	sent, heard, last, open, refused atomic.Int64
	redirected                       atomic.Bool
}

// deliveries numbers the deliveries of all tallies. Clocks can't order them, because simulated time may stand still between two.
var deliveries atomic.Int64

func (t *Tally) send(data []byte) {
	t.last.Store(deliveries.Add(1))
	t.redirected.Store(false)
	t.sent.Add(int64(len(data)))
}

// redirect matches the start of one in HTTP, or in the protocol of Redis.
var redirect = regexp.MustCompile(`^(HTTP/1\.[01] 30[1278]|-MOVED )`)

func (t *Tally) hear(data []byte) {
	if t.last.Store(deliveries.Add(1)); redirect.Match(data) {
		t.redirected.Store(true)
	}
	t.heard.Add(int64(len(data)))
}

// Redirected reports whether the last request was answered with a redirect.
func (t *Tally) Redirected() bool { return t.redirected.Load() }

// Last returns a number that is higher for the tally that has counted bytes more recently.
func (t *Tally) Last() int64 { return t.last.Load() }

// Traffic returns how many bytes both sides have sent, each counted before the other can receive it.
func (t *Tally) Traffic() (sent, heard int64) { return t.sent.Load(), t.heard.Load() }

// Refused returns how many connections the destination didn't accept, each counted before the source is told, and how many others
// are open. Nothing that was sent on a refused connection arrives.
func (t *Tally) Refused() (refused, open int64) { return t.refused.Load(), t.open.Load() }

// plain serves a connection with a fixed destination.
func (f *Fabric) plain(c *conn, to target) {
	if c.tally != nil {
		c.tally.open.Add(1)
		defer c.tally.open.Add(-1)
	}
	if err := f.connect(c, to, 0); err != nil {
		f.log.Debug("link refused", "from", c.src, "to", to.node, "error", err)
		if c.tally != nil {
			c.tally.refused.Add(1)
		}
		return
	}
	f.splice(c, ends{c.a, c.b, c.in}, bytesOf(c.in), bytesOf(c.b))
}

// Cut holds all traffic from one node to another.
func (f *Fabric) Cut(from, to history.NodeID) error { return f.Hold(from, to, 0) }

// Mend ends a cut and delivers what was held, in order.
func (f *Fabric) Mend(from, to history.NodeID) error { return f.Hold(from, to, everything) }

// Hold delivers what arrived up to a chunk, and holds all that arrived later. Watch tells the chunks of messages.
func (f *Fabric) Hold(from, to history.NodeID, after int64) error {
	if err := distinct(from, to); err != nil {
		return err
	}
	f.edge(from, to).pass(after)
	return nil
}

// Delay delays everything that arrives from now on by delay ± jitter. Zeros end the delay.
func (f *Fabric) Delay(from, to history.NodeID, delay, jitter time.Duration) error {
	if err := distinct(from, to); err != nil {
		return err
	}
	if delay < 0 || jitter < 0 || jitter > delay {
		return fmt.Errorf("delay %s to %s: %s±%s: want 0 ≤ jitter ≤ delay", from, to, delay, jitter)
	}
	f.edge(from, to).setDelay(delay, jitter)
	return nil
}

func distinct(from, to history.NodeID) error {
	if from == "" || to == "" || from == to {
		return fmt.Errorf("link %q to %q: want two different nodes", from, to)
	}
	return nil
}

// Limit delays what arrives from now on, so that no more than so many bytes per second pass; 0 ends the limit.
func (f *Fabric) Limit(from, to history.NodeID, bytesPerSecond int) {
	f.edge(from, to).setRate(bytesPerSecond)
}

// Reset closes all connections between two nodes, in either direction, and returns how many there were. What is held in them is lost.
func (f *Fabric) Reset(a, b history.NodeID) (closed int) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for c := range f.conns {
		if dst := c.to(); c.src == a && dst == b || c.src == b && dst == a {
			if tcp, ok := c.a.(*net.TCPConn); ok {
				_ = tcp.SetLinger(0) // the other side sees a reset, not an orderly end
			}
			c.kill()
			closed++
		}
	}
	return closed
}

// Leads reports whether the other end of a connection is a link that leads on to a node.
func (f *Fabric) Leads(from net.Conn, to history.NodeID) bool {
	faces := func(own net.Conn) bool {
		return own.LocalAddr().String() == from.RemoteAddr().String() && own.RemoteAddr().String() == from.LocalAddr().String()
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	for c := range f.conns {
		if dst := c.to(); dst == to && faces(c.a) || dst != "" && c.src == to && faces(c.b) {
			return true
		}
	}
	return false
}

// MendAll opens every edge, and ends every delay, limit, and hold of a connection.
func (f *Fabric) MendAll() error {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, e := range f.edges {
		e.setDelay(0, 0)
		e.setRate(0)
		e.release(nil)
		e.pass(everything)
	}
	return nil
}

// Traffic returns the counters of an edge.
func (f *Fabric) Traffic(from, to history.NodeID) levers.Traffic {
	e := f.edge(from, to)
	return levers.Traffic{Passed: e.passed.Load(), Held: e.held.Load(), Lost: e.lost.Load(), Cut: e.isCut(), Dropped: e.dropped.Load()}
}

// Close ends all listeners and connections, and waits for their goroutines.
func (f *Fabric) Close() error {
	budget.Process.Unregister(f)
	f.udp.close()
	f.mu.Lock()
	f.closed = true
	f.stop()
	var errs []error
	for _, l := range f.listeners {
		errs = append(errs, l.Close())
	}
	f.listeners = nil
	for c := range f.conns {
		c.kill()
	}
	f.mu.Unlock()
	f.wg.Wait()
	return errors.Join(errs...)
}

func (f *Fabric) edge(from, to history.NodeID) *edge {
	f.mu.Lock()
	defer f.mu.Unlock()
	k := pair{from, to}
	if f.edges[k] == nil {
		f.edges[k] = newEdge(f.seed.Stream("links " + string(from) + " " + string(to)))
	}
	return f.edges[k]
}

// serve listens on a free port. handle gets every connection, with src as its source.
func (f *Fabric) serve(src history.NodeID, handle func(*conn)) (string, error) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return "", fmt.Errorf("listen for %s: %w", src, budget.Process.Observe(err))
	}
	return l.Addr().String(), f.attach(l, src, handle)
}

// attach accepts connections until the fabric is closed.
func (f *Fabric) attach(l net.Listener, src history.NodeID, handle func(*conn)) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.closed {
		return errors.Join(fmt.Errorf("listen for %s: the fabric is closed", src), l.Close())
	}
	f.listeners = append(f.listeners, l)
	f.wg.Go(func() { f.accept(l, src, handle) })
	return nil
}

func (f *Fabric) accept(l net.Listener, src history.NodeID, handle func(*conn)) {
	for {
		a, err := l.Accept()
		if errors.Is(err, net.ErrClosed) {
			return
		}
		if err != nil {
			f.log.Warn("link cannot accept", "from", src, "error", budget.Process.Observe(err))
			_ = sleep.For(f.ctx, acceptPause)
			continue
		}
		c := newConn(src, a)
		if !f.admit(c) {
			return
		}
		f.wg.Go(func() {
			defer f.retire(c)
			handle(c)
		})
	}
}

func (f *Fabric) admit(c *conn) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.closed {
		c.kill()
		return false
	}
	f.conns[c] = struct{}{}
	return true
}

func (f *Fabric) retire(c *conn) {
	c.kill()
	f.mu.Lock()
	defer f.mu.Unlock()
	delete(f.conns, c)
}
