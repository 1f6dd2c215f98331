package links

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/budget"
)

// dialTimeout limits connecting to a member's listener, which is on this machine.
const dialTimeout = 5 * time.Second

// errAbandoned means that the client gave up while the link was cut, before the connection was made.
var errAbandoned = errors.New("the dialling side gave up")

// conn is a connection through the proxy: a was accepted from src, and b is dialled to dst.
type conn struct {
	src   history.NodeID
	dst   history.NodeID // "" until it is known; others must ask to()
	a     net.Conn
	in    *bufio.Reader // reads from a
	over  chan struct{} // closed together with the connection
	tally *Tally        // counts its bytes; nil = nobody asks

	hungUp atomic.Bool // src has closed its side

	mu   sync.Mutex
	b    net.Conn // nil until dialled
	dead bool
}

// to returns where the connection leads, once it is made.
func (c *conn) to() history.NodeID {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.b == nil {
		return ""
	}
	return c.dst
}

func newConn(src history.NodeID, a net.Conn) *conn {
	return &conn{src: src, a: a, in: bufio.NewReaderSize(a, chunkBytes), over: make(chan struct{})}
}

// kill ends the connection: it closes both sides and drops everything that is held.
func (c *conn) kill() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.dead {
		return
	}
	c.dead = true
	close(c.over)
	_ = c.a.Close()
	if c.b != nil {
		_ = c.b.Close()
	}
}

// attach sets the connection to the destination.
func (c *conn) attach(b net.Conn) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.dead {
		_ = b.Close()
		return net.ErrClosed
	}
	c.b = b
	return nil
}

// target is the destination of a connection.
type target struct {
	node          history.NodeID
	network, addr string
}

// connect dials the destination when both directions are open, because connecting needs a packet in each direction.
// head was already read from a and is sent first.
func (f *Fabric) connect(c *conn, to target, head int) error {
	c.dst = to.node
	out, back := f.edge(c.src, to.node), f.edge(to.node, c.src)
	for out.isCut() || back.isCut() {
		if err := c.await(out, back, int64(head)); err != nil {
			return err
		}
	}
	ctx, cancel := context.WithTimeout(f.ctx, dialTimeout)
	defer cancel()
	if f.reclaims && c.src == history.Clients {
		defer c.watchDial(cancel)()
	}
	dial := f.Dial
	if dial == nil {
		dial = func(ctx context.Context, _, _ history.NodeID, network, addr string) (net.Conn, error) {
			return budget.Dial(ctx, network, addr)
		}
	}
	b, err := dial(ctx, c.src, to.node, to.network, to.addr)
	if err != nil {
		return fmt.Errorf("dial %s at %s: %w", to.node, to.addr, budget.Process.Observe(err))
	}
	return c.attach(b)
}

// await returns when both edges have opened, or when the client has gone.
func (c *conn) await(out, back *edge, head int64) error {
	out.held.Add(head)
	defer out.held.Add(-head)
	opened := make(chan struct{})
	var wg sync.WaitGroup
	wg.Go(func() { c.listen(out, opened) })
	for _, e := range []*edge{out, back} {
		e.await(everything, c.over)
	}
	close(opened)
	_ = c.a.SetReadDeadline(time.Unix(1, 0)) // ends listen
	wg.Wait()
	_ = c.a.SetReadDeadline(time.Time{})
	select {
	case <-c.over:
		return errAbandoned
	default:
		return nil
	}
}

// listen buffers what the client sends before the link opens, and counts it as held. It notices if the client disconnects.
func (c *conn) listen(out *edge, opened <-chan struct{}) {
	held := int64(c.in.Buffered())
	out.held.Add(held)
	defer func() { out.held.Add(-held) }()
	for {
		before := c.in.Buffered()
		_, err := c.in.Peek(before + 1)
		more := int64(c.in.Buffered() - before)
		out.held.Add(more)
		held += more
		var timeout net.Error
		switch {
		case err == nil:
			continue
		case errors.Is(err, bufio.ErrBufferFull), errors.As(err, &timeout) && timeout.Timeout():
		default:
			c.kill()
		}
		select {
		case <-opened:
		case <-c.over:
		}
		return
	}
}

// ends are the two sides of a connection as their programs see them, without TLS.
type ends struct {
	a, b net.Conn
	in   *bufio.Reader // reads from a
}

// splice copies what a connection sends and what it is answered, until both have ended.
func (f *Fabric) splice(c *conn, e ends, sent, answered source) {
	up := c.stream(f.edge(c.src, c.dst), sent, e.b)
	down := c.stream(f.edge(c.dst, c.src), answered, e.a)
	up.peer, down.peer = down, up
	up.upstream = true
	up.seen = func(x *chunk) bool { // a request without its head would be no request
		f.seen(x, c.src, c.dst, up.edge)
		return false
	}
	down.seen = func(x *chunk) bool { return f.seen(x, c.dst, c.src, down.edge) }
	_, plain := sent.(*plainSource)
	opaque := plain || f.Protocol == nil
	up.witness, down.witness = f.witness(c.src, c.dst, opaque), f.witness(c.dst, c.src, opaque)
	up.trace, down.trace = f.Tracer.Link(c.src, c.dst), f.Tracer.Link(c.dst, c.src)
	if c.tally != nil {
		up.count, down.count = c.tally.send, c.tally.hear
	}
	var wg sync.WaitGroup
	wg.Go(up.run)
	wg.Go(down.run)
	wg.Wait()
}
