package described

import (
	"bufio"
	"context"
	"net"
	"sync"

	"github.com/whitewater-kv/whitewater/internal/machine/budget"
	"github.com/whitewater-kv/whitewater/internal/machine/sockets"
)

// connections is the Transport of protocols that have one request at a time on a connection. It opens as many as it has
// requests, so none waits for another. Unlike http.Transport, it never sends anything again.
type connections struct {
	endpoint string
	speak    func(*connection) exchanger

	mu     sync.Mutex
	idle   []*connection
	closed bool
}

func newConnections(endpoint string, speak func(*connection) exchanger) *connections {
	all := &connections{endpoint: endpoint, speak: speak}
	budget.Process.Register(all)
	return all
}

// exchanger sends a request on its connection, and reads the answer.
type exchanger func(Request) (Answer, error)

type connection struct {
	net.Conn
	in       *bufio.Reader
	limit    limitedReader // below in
	exchange exchanger
	last     bool // the connection takes no further request
}

// Exchange implements Transport.
func (all *connections) Exchange(ctx context.Context, r Request) (Answer, error) {
	c, err := all.take(ctx)
	if err != nil {
		return Answer{}, NoConnection
	}
	stop := context.AfterFunc(ctx, func() { c.Close() })
	c.limit.room = r.Room
	answer, err := c.exchange(r)
	if c.limit.full {
		err = errLongAnswer
	}
	if !stop() || err != nil || c.last || !all.keep(c) {
		c.Close()
	}
	return answer, err
}

func (all *connections) take(ctx context.Context) (*connection, error) {
	for c := all.takeIdle(); c != nil; c = all.takeIdle() {
		if c.in.Buffered() == 0 && sockets.Quiet(c.Conn) { // a write on a connection that the member has closed would have an unknown outcome
			return c, nil
		}
		c.Close()
	}
	conn, err := budget.Dial(ctx, "tcp", all.endpoint)
	if err != nil {
		return nil, err
	}
	conn = sockets.Direct(conn)
	c := &connection{Conn: conn, limit: limitedReader{from: conn}}
	c.in = bufio.NewReader(&c.limit)
	c.exchange = all.speak(c)
	return c, nil
}

func (all *connections) takeIdle() (c *connection) {
	all.mu.Lock()
	defer all.mu.Unlock()
	if last := len(all.idle) - 1; last >= 0 {
		c, all.idle = all.idle[last], all.idle[:last]
	}
	return c
}

func (all *connections) keep(c *connection) bool {
	all.mu.Lock()
	defer all.mu.Unlock()
	if !all.closed {
		all.idle = append(all.idle, c)
	}
	return !all.closed
}

// Reclaim closes the idle connections.
func (all *connections) Reclaim() {
	for c := all.takeIdle(); c != nil; c = all.takeIdle() {
		c.Close()
	}
}

// Close implements Transport.
func (all *connections) Close() error {
	budget.Process.Unregister(all)
	all.mu.Lock()
	defer all.mu.Unlock()
	for _, c := range all.idle {
		c.Close()
	}
	all.idle, all.closed = nil, true
	return nil
}
