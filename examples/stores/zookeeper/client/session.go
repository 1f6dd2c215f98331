package main

import (
	"context"
	"math"
	"net"
	"sync"
	"time"
)

const (
	connectTimeout = 5 * time.Second  // for the dial and the handshake together
	sessionTimeout = 10 * time.Second // by default, a member grants at most 20 ticks
	maxInFlight    = 1000             // further requests wait, and fail if they time out first
)

// session is a pipelined ZooKeeper session, which ends with its connection. Like ZooKeeper's own client, it pings after a third of the
// session timeout, and gives up on a member that is silent for two thirds.
type session struct {
	conn     net.Conn
	timeout  time.Duration // as granted by the member
	inFlight chan request  // oldest first, which is the order of the responses
}

// openSession relies on connect to give the connection the context's deadline.
func openSession(ctx context.Context, connect func(context.Context) (net.Conn, error)) (*session, error) {
	ctx, cancel := context.WithTimeout(ctx, connectTimeout)
	defer cancel()
	conn, err := connect(ctx)
	if err != nil {
		return nil, err
	}
	timeout, err := handshake(conn)
	if err != nil {
		conn.Close()
		return nil, err
	}
	return &session{conn: conn, timeout: timeout, inFlight: make(chan request, maxInFlight)}, nil
}

// serve sends requests until the connection breaks or the context ends. The requests still in flight then have an unknown outcome.
func (s *session) serve(ctx context.Context, requests <-chan request) {
	ctx, stop := context.WithCancel(ctx)
	var wg sync.WaitGroup
	wg.Go(func() {
		defer stop()
		s.send(ctx, requests)
	})
	wg.Go(func() {
		defer stop()
		s.receive()
	})
	<-ctx.Done()
	s.conn.Close()
	wg.Wait()

	close(s.inFlight)
	for r := range s.inFlight {
		r.reply <- response{err: errConnectionLost}
	}
}

// send writes requests and pings, without waiting for their responses.
func (s *session) send(ctx context.Context, requests <-chan request) {
	pings := time.Tick(s.timeout / 3)
	var xid int32
	for {
		var r request
		select {
		case <-ctx.Done():
			return
		case <-pings:
			r = request{op: opPing, xid: pingXid}
		case r = <-requests:
			xid = xid%math.MaxInt32 + 1 // negative xids are reserved
			r.xid = xid
			select {
			case s.inFlight <- r:
			case <-ctx.Done():
				r.reply <- response{err: errNoSession}
				return
			}
		}
		s.conn.SetWriteDeadline(time.Now().Add(s.timeout))
		if err := writeRequest(s.conn, r); err != nil {
			return
		}
	}
}

// receive delivers each response to the oldest request in flight.
func (s *session) receive() {
	for {
		s.conn.SetReadDeadline(time.Now().Add(s.timeout * 2 / 3))
		xid, answer, err := readResponse(s.conn)
		if err != nil {
			return
		}
		if xid == pingXid {
			continue
		}
		if len(s.inFlight) == 0 { // a response without a request
			return
		}
		oldest := <-s.inFlight
		if oldest.xid != xid {
			oldest.reply <- response{err: errMalformed}
			return
		}
		oldest.reply <- answer
	}
}
