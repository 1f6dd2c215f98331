package main

import (
	"context"
	"errors"
	"net"
	"time"

	"github.com/whitewater-kv/whitewater/cluster/clients/program"
)

const reconnectDelay = 200 * time.Millisecond

// These errors replace those of package net, whose port numbers would keep reports from grouping them.
var (
	errNoSession      = program.Failed(errors.New("not sent: no session"))
	errNotSent        = program.Failed(errors.New("not sent: timeout"))
	errTimeout        = errors.New("timeout")
	errConnectionLost = errors.New("connection lost")
)

// client sends the requests of concurrent operations to one member, over one session at a time.
type client struct {
	requests chan request  // unbuffered, so a request that its caller couldn't hand over is never sent
	needed   chan struct{} // holds a signal if there has been a call since the last dial
}

type request struct {
	op    int32
	body  record
	xid   int32         // set by the session
	reply chan response // buffered, because the caller may have timed out
}

type response struct {
	body record
	err  error
}

func newClient() *client {
	return &client{requests: make(chan request), needed: make(chan struct{}, 1)}
}

// call sends a request at most once, and returns the body of the response. A timeout leaves the session open for other operations.
func (c *client) call(ctx context.Context, op int32, body record) (record, error) {
	select {
	case c.needed <- struct{}{}:
	default:
	}
	reply := make(chan response, 1)
	select {
	case c.requests <- request{op: op, body: body, reply: reply}:
	case <-ctx.Done():
		return nil, errNotSent
	}
	select {
	case r := <-reply:
		return r.body, r.err
	case <-ctx.Done():
		return nil, errTimeout
	}
}

// run keeps a session open until the context ends. It replaces a broken session instead of resuming it. Opening a session is a write,
// which the member only answers when it has applied all earlier ones, so reads can't go back in time after a reconnect.
func (c *client) run(ctx context.Context, connect func(context.Context) (net.Conn, error)) {
	for {
		select {
		case <-c.needed: // idle processes would flood the log of a member that has no leader
		case <-ctx.Done():
			return
		}
		s, err := openSession(ctx, connect)
		if err == nil {
			s.serve(ctx, c.requests)
		}
		c.backOff(ctx)
	}
}

// backOff rejects requests until it is time to reconnect.
func (c *client) backOff(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, reconnectDelay)
	defer cancel()
	for {
		select {
		case r := <-c.requests:
			r.reply <- response{err: errNoSession}
		case <-ctx.Done():
			return
		}
	}
}
