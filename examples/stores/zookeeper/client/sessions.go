package main

import (
	"context"
	"errors"
	"net"

	"github.com/whitewater-kv/whitewater/cluster/clients/program"
)

// idle has the sessions that no operation uses. They are kept, because opening one is a write that needs a quorum.
var idle = make(chan *session, 256)

// withSession gives an operation a session of its own.
func withSession(ctx context.Context, t program.Target, operate func(*session) (program.Result, error)) (program.Result, error) {
	s, err := takeSession(ctx, t.Endpoint)
	if err != nil {
		return program.Result{}, program.Failed(errors.New("no session"))
	}
	result, err := operate(s)
	if err != nil {
		s.conn.Close()
		closeIdle() // a member that loses its leader closes all connections
		return result, err
	}
	select {
	case idle <- s:
	default:
		s.conn.Close()
	}
	return result, err
}

func takeSession(ctx context.Context, endpoint string) (*session, error) {
	select {
	case s := <-idle:
		deadline, _ := ctx.Deadline()
		return s, s.conn.SetDeadline(deadline)
	default:
	}
	conn, err := dial(ctx, endpoint)
	if err != nil {
		return nil, err
	}
	s := &session{conn: conn}
	if err := s.open(); err != nil {
		conn.Close()
		return nil, err
	}
	return s, nil
}

func closeIdle() {
	for {
		select {
		case s := <-idle:
			s.conn.Close()
		default:
			return
		}
	}
}

// dial returns a connection with the context's deadline.
func dial(ctx context.Context, endpoint string) (net.Conn, error) {
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", endpoint)
	if err != nil {
		return nil, err
	}
	deadline, _ := ctx.Deadline()
	return conn, conn.SetDeadline(deadline)
}
