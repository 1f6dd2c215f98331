// Package unary makes unary gRPC calls over its own HTTP/2 connection. It sends a call at most once and reports whether
// it was sent. It is used for the operations that are measured, so it supports only what these need: small requests
// with one message in each direction.
package unary

import (
	"context"
	"errors"
	"fmt"
	"net"
	"sync"
	"time"

	"github.com/whitewater-kv/whitewater/internal/machine/sleep"
)

// MaxRequest is the maximum size of a request. A larger one might have to wait for the peer after a part was sent.
const MaxRequest = 16 << 10

// maxToken is the maximum size of a token, because the headers of a call must fit into one frame.
const maxToken = 8 << 10

// gRPC codes that this package returns itself.
const (
	codeCanceled          = 1
	codeUnknown           = 2
	codeDeadlineExceeded  = 4
	codeResourceExhausted = 8
	codeInternal          = 13
	codeUnavailable       = 14
)

// Error is the error of a call: the server's status, or a code and message of this package.
type Error struct {
	Code    uint32
	Message string
}

func (e *Error) Error() string { return fmt.Sprintf("code %d: %s", e.Code, e.Message) }

// Call is a request and its answer. It can be reused after Do has returned.
type Call struct {
	Method   *Method
	Request  []byte // message without gRPC's prefix
	Token    string // etcd's authentication token; "" = none
	Response []byte // message of the answer; the next call reuses the buffer
	Sent     bool   // the request may have reached the peer

	body    []byte // the answer so far, with gRPC's prefix
	done    chan struct{}
	stream  uint32
	status  string // HTTP status
	code    string // gRPC status
	message string
	err     error
}

// Times for connecting. They are short, so that a member is found soon after it comes back.
const (
	ConnectTimeout = 20 * time.Second
	FirstBackoff   = 20 * time.Millisecond
	MaxBackoff     = 80 * time.Millisecond
)

// Client calls one address. It connects when it is first used, and again after a connection is lost.
type Client struct {
	dial   func(context.Context) (net.Conn, error)
	ctx    context.Context // ends with Close
	cancel context.CancelFunc
	work   sync.WaitGroup

	mu      sync.Mutex
	conn    *conn
	dialing bool
	failed  error         // error of the last attempt to connect; nil = it succeeded
	changed chan struct{} // closed when one of the above changes
}

// New returns a client for the address that dial connects to. It must be closed.
func New(dial func(context.Context) (net.Conn, error)) *Client {
	ctx, cancel := context.WithCancel(context.Background())
	return &Client{dial: dial, ctx: ctx, cancel: cancel, changed: make(chan struct{})}
}

// Close ends the connection and all of its calls.
func (c *Client) Close() error {
	c.mu.Lock()
	c.cancel() // with the lock held, so that no call starts afterwards
	c.mu.Unlock()
	c.work.Wait()
	return nil
}

// Do makes the call. It returns when it has the answer, the context ends, or the connection is lost. In every case,
// call.Sent says whether the request may have been sent. It waits while a connection is being made, but returns an
// error if the last attempt failed.
func (c *Client) Do(ctx context.Context, call *Call) error {
	call.reset()
	if len(call.Request) > MaxRequest {
		return &Error{codeResourceExhausted, fmt.Sprintf("request has %d bytes; the maximum is %d", len(call.Request), MaxRequest)}
	}
	if len(call.Token) > maxToken {
		return &Error{codeResourceExhausted, fmt.Sprintf("token has %d bytes; the maximum is %d", len(call.Token), maxToken)}
	}
	for {
		conn, err := c.connection(ctx)
		if err != nil {
			return err
		}
		err = conn.send(ctx, call)
		if errors.Is(err, errGone) {
			continue // nothing was sent
		}
		if err != nil {
			return err
		}
		select {
		case <-call.done:
			return orTimeout(ctx, call.err)
		case <-ctx.Done():
			conn.abandon(call)
			return ended(ctx)
		}
	}
}

func (call *Call) reset() {
	if call.done == nil {
		call.done = make(chan struct{}, 1)
	}
	*call = Call{Method: call.Method, Request: call.Request, Token: call.Token, body: call.body[:0], done: call.done}
}

// orTimeout turns a cancellation into a timeout if the deadline has passed. The server cancels a call at its deadline, which can be
// noticed before the context ends.
func orTimeout(ctx context.Context, err error) error {
	if failure, ok := err.(*Error); ok && failure.Code == codeCanceled {
		if deadline, has := ctx.Deadline(); has && !time.Now().Before(deadline) {
			return errTimeout()
		}
	}
	return err
}

func errTimeout() error { return &Error{codeDeadlineExceeded, "the deadline has passed"} }

// ended returns the error for a context that has ended.
func ended(ctx context.Context) error {
	if errors.Is(ctx.Err(), context.DeadlineExceeded) {
		return errTimeout()
	}
	return &Error{codeCanceled, "cancelled"}
}

// connection returns a connection that worked a moment ago.
func (c *Client) connection(ctx context.Context) (*conn, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for {
		switch {
		case ctx.Err() != nil:
			return nil, ended(ctx)
		case c.ctx.Err() != nil:
			return nil, &Error{codeCanceled, "the client was closed"}
		case c.conn != nil && !c.conn.isGone():
			return c.conn, nil
		}
		if !c.dialing {
			c.conn, c.dialing = nil, true
			c.work.Go(c.connect)
		}
		if c.failed != nil {
			return nil, &Error{codeUnavailable, c.failed.Error()}
		}
		changed := c.changed
		c.mu.Unlock()
		select {
		case <-changed:
		case <-ctx.Done():
		}
		c.mu.Lock()
	}
}

// connect tries to connect until it succeeds or the client is closed.
func (c *Client) connect() {
	for wait := FirstBackoff; ; wait = min(wait*3/2, MaxBackoff) {
		conn, err := c.open()
		c.mu.Lock()
		closed := c.ctx.Err() != nil
		if err == nil && !closed {
			c.conn = conn
			c.work.Go(func() { c.serve(conn) })
		}
		c.failed, c.dialing = err, err != nil && !closed
		close(c.changed)
		c.changed = make(chan struct{})
		c.mu.Unlock()
		if err == nil && closed {
			conn.net.Close()
		}
		if err == nil || closed {
			return
		}
		if sleep.For(c.ctx, wait) != nil {
			return
		}
	}
}

// serve reads and writes until the connection ends or the client is closed.
func (c *Client) serve(conn *conn) {
	defer context.AfterFunc(c.ctx, func() { conn.fail(&Error{codeCanceled, "the client was closed"}) })()
	c.work.Go(conn.write)
	conn.read()
}

// open makes one attempt to connect, and waits for the peer's settings.
func (c *Client) open() (*conn, error) {
	ctx, cancel := context.WithTimeout(c.ctx, ConnectTimeout)
	defer cancel()
	raw, err := c.dial(ctx)
	if err != nil {
		return nil, err
	}
	defer context.AfterFunc(ctx, func() { raw.SetDeadline(time.Unix(1, 0)) })()
	conn, err := greet(raw)
	if err != nil {
		raw.Close()
		return nil, fmt.Errorf("greet: %w", err)
	}
	return conn, nil
}
