package described

import (
	"bufio"
	"context"
	"errors"
	"net"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/budget"
	"github.com/whitewater-kv/whitewater/internal/machine/sockets"
	"github.com/whitewater-kv/whitewater/internal/stores/connpool"
	"github.com/whitewater-kv/whitewater/internal/stores/dialer"
)

// connections is the Transport of protocols that have one request at a time on a connection. Unlike http.Transport, it never sends a
// write again that may have arrived.
type connections struct {
	pooled      *connpool.Client
	dialer      dialer.Dialer
	speak       func(*connection) exchanger
	undisturbed bool // see connpool.Pool
}

// exchanger sends a request on its connection, and reads the answer.
type exchanger func(Request) (Answer, error)

// maxRefusals limits how often one request is retried because its connection was refused.
const maxRefusals = 8

// overLimit is connpool.ErrLimit for a request that has certainly had no effect.
const overLimit NotSent = history.ConnectionLimit

// errStale says that a member had reset a connection before it took the first byte of a request.
var errStale = errors.New("the connection was reset while it was idle")

// Exchange implements Transport.
func (all *connections) Exchange(ctx context.Context, r Request) (Answer, error) {
	for refusals := 0; ; refusals++ {
		answer, err := all.attempt(ctx, r)
		for errors.Is(err, errStale) { // each time, there is one old connection less
			answer, err = all.attempt(ctx, r)
		}
		repeatable := errors.Is(err, overLimit) || errors.Is(err, connpool.ErrLimit) && r.readOnly
		if !repeatable || refusals == maxRefusals || ctx.Err() != nil {
			answer.refusals = refusals
			return answer, err
		}
	}
}

func (all *connections) attempt(ctx context.Context, r Request) (Answer, error) {
	kind := connpool.Write
	if r.readOnly {
		kind = connpool.Read
	}
	slot, err := all.pooled.Take(ctx, kind)
	if err != nil { // it counts as unanswered, because the latencies leave out rejected requests
		return Answer{}, err
	}
	c, err := all.connect(ctx, slot)
	if err != nil {
		return Answer{}, err
	}
	c.interrupter.begin(ctx)
	c.limit.room, c.heard, c.sent = r.Room, false, false
	answer, err := c.exchange(r)
	interrupted, isNew := c.interrupter.end(), !c.used
	c.used = true
	if c.limit.full {
		err = errLongAnswer
	}
	if isNew {
		if rejection := dialer.Rejection(err); rejection != nil {
			slot.Discard()
			return answer, NotSent(rejection.Error())
		}
	}
	if untouched := c.truncated && !c.sent; untouched && c.lockstep && !interrupted {
		slot.Discard()
		return Answer{}, errStale
	}
	silent := c.failed && !c.heard
	switch {
	case isNew && answer.namesConnectionLimit():
		if slot.Refused(ctx, true) {
			err = overLimit
		}
	case err == nil && !interrupted:
		slot.Keep(!c.last)
	case !silent, interrupted && c.truncated:
		slot.Discard()
	case interrupted:
		slot.Abandon(c.awaitResponse)
	case isNew:
		err = refusal(ctx, slot, err)
	default:
		slot.Broke()
	}
	return answer, err
}

// connect returns the slot's connection, or a new one. After an error, the slot has been ended.
func (all *connections) connect(ctx context.Context, slot *connpool.Slot) (*connection, error) {
	if c, ok := slot.Conn.(*connection); ok {
		if c.Reusable() { // a write on a connection that the member has closed would have an unknown outcome
			if all.undisturbed && !c.reused { // not earlier, because some members close each connection after one response
				c.lockstep = sockets.Lockstep(c.Conn)
			}
			c.reused = true
			return c, nil
		}
		c.Close()
		slot.Conn = nil
	}
	conn, err := all.dialer.Dial(ctx)
	if err != nil {
		why := dialFailure(err)
		switch {
		case why != NoConnection || ctx.Err() != nil:
			slot.Discard()
		case errors.Is(err, dialer.ErrHandshake):
			return nil, refusal(ctx, slot, why)
		default:
			slot.Unreachable()
		}
		return nil, why
	}
	c := &connection{Conn: conn}
	c.limit.from, c.interrupter.conn = c, conn
	c.in, c.out = bufio.NewReader(&c.limit), bufio.NewWriter(c)
	c.exchange = all.speak(c)
	slot.Conn = c
	return c, nil
}

// refusal ends the slot of a new connection that its member has closed without a word, and returns the request's error.
func refusal(ctx context.Context, slot *connpool.Slot, err error) error {
	crowded := slot.Refused(ctx, false)
	switch {
	case !crowded:
		return err
	case errors.Is(err, NoConnection):
		return overLimit
	}
	return connpool.ErrLimit
}

// namesConnectionLimit recognizes what Redis, Consul, and Nomad write to a connection that they close without reading from it.
func (a *Answer) namesConnectionLimit() bool {
	return a.Status == "ERR" && strings.HasPrefix(a.Body, "max number of clients") ||
		a.Status == "429" && strings.Contains(a.Body, "too many concurrent connections")
}

// Close implements Transport.
func (all *connections) Close() error {
	budget.Process.Unregister(all.pooled)
	all.pooled.Close()
	return nil
}

// connection implements connpool.Conn.
type connection struct {
	net.Conn
	in          *bufio.Reader
	limit       limitedReader // below in
	out         *bufio.Writer
	exchange    exchanger
	interrupter interrupter

	used      bool // it has carried a request
	reused    bool // it was still open after that
	lockstep  bool // see sockets.Lockstep
	last      bool // it takes no further request
	flushing  bool // the current write ends a request
	sent      bool // some of the current request has left
	heard     bool // some of the current response has arrived
	failed    bool // a read or a write has failed
	truncated bool // a write has failed
}

func (c *connection) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	c.heard, c.failed = c.heard || n > 0, c.failed || err != nil
	return n, err
}

// flush sends the rest of a request.
func (c *connection) flush() error {
	c.flushing = true
	err := c.out.Flush()
	c.flushing = false
	return err
}

func (c *connection) Write(p []byte) (n int, err error) {
	if c.flushing {
		n, err = sockets.WriteRequest(c.Conn, p)
	} else {
		n, err = c.Conn.Write(p)
	}
	c.sent = c.sent || n > 0
	c.heard = false // a login may have preceded the request
	if err != nil {
		c.failed, c.truncated = true, true
	}
	return n, err
}

func (c *connection) Reusable() bool { return c.in.Buffered() == 0 && dialer.Reusable(c.Conn) }

// Close doesn't wait for a member that has stopped reading, as closing a TLS connection could.
func (c *connection) Close() error {
	c.interrupter.close()
	if c.failed || c.last {
		return dialer.Socket(c.Conn).Close()
	}
	return c.Conn.Close()
}

// awaitResponse returns when the response to an abandoned request begins. After some minutes, it assumes that the request is lost.
func (c *connection) awaitResponse() {
	const maxWait = 2 * time.Minute
	if c.SetReadDeadline(time.Now().Add(maxWait)) == nil {
		_, _ = c.Conn.Read(make([]byte, 1)) // an error ends the wait, too
	}
}
