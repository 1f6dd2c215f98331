package described

import (
	"bufio"
	"context"
	"net"
	"sync"

	"github.com/whitewater-kv/whitewater/internal/machine/budget"
	"github.com/whitewater-kv/whitewater/internal/stores/dialer"
)

// connections is the Transport of protocols that have one request at a time on a connection. It opens as many as it has
// requests, so none waits for another. Unlike http.Transport, it never sends anything again.
type connections struct {
	dialer dialer.Dialer
	speak  func(*connection) exchanger

	mu     sync.Mutex
	idle   []*connection
	closed bool
}

func newConnections(d dialer.Dialer, speak func(*connection) exchanger) *connections {
	all := &connections{dialer: d, speak: speak}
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
	used     bool // it has carried a request
	last     bool // the connection takes no further request
}

// Exchange implements Transport.
func (all *connections) Exchange(ctx context.Context, r Request) (Answer, error) {
	c, err := all.take(ctx)
	if err != nil {
		return Answer{}, dialFailure(err)
	}
	stop := context.AfterFunc(ctx, func() { dialer.Socket(c.Conn).Close() })
	c.limit.room = r.Room
	answer, err := c.exchange(r)
	if c.limit.full {
		err = errLongAnswer
	}
	if rejection := dialer.Rejection(err); rejection != nil && !c.used {
		err = NotSent(rejection.Error())
	}
	c.used = true
	if !stop() || err != nil || c.last || !all.keep(c) {
		c.Close()
	}
	return answer, err
}

func (all *connections) take(ctx context.Context) (*connection, error) {
	for c := all.takeIdle(); c != nil; c = all.takeIdle() {
		if c.in.Buffered() == 0 && dialer.Reusable(c.Conn) { // a write on a connection that the member has closed would have an unknown outcome
			return c, nil
		}
		c.Close()
	}
	conn, err := all.dialer.Dial(ctx)
	if err != nil {
		return nil, err
	}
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
