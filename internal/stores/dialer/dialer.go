// Package dialer connects to the members of a store, with or without TLS.
package dialer

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"os"
	"time"

	"github.com/whitewater-kv/whitewater/internal/machine/budget"
	"github.com/whitewater-kv/whitewater/internal/machine/sockets"
)

// Dialer connects to one member.
type Dialer struct {
	Address string      // host:port
	TLS     *tls.Config // nil = no encryption
	HTTP2   bool        // negotiate HTTP/2 in the handshake, as gRPC requires
}

// Dial opens a connection, and completes its TLS handshake.
func (d Dialer) Dial(ctx context.Context) (net.Conn, error) {
	conn, err := budget.Dial(ctx, "tcp", d.Address)
	if err != nil {
		return nil, err
	}
	if !d.HTTP2 { // gRPC does its own I/O on the socket
		conn = sockets.Direct(conn)
	}
	if d.TLS == nil {
		return conn, nil
	}
	config := d.TLS.Clone()
	config.ServerName, _, _ = net.SplitHostPort(d.Address) // the address has just worked
	if d.HTTP2 {
		config.NextProtos = []string{"h2"}
	}
	secure := tls.Client(conn, config)
	if err := secure.HandshakeContext(ctx); err != nil {
		conn.Close()
		return nil, fmt.Errorf("%w: %w", ErrHandshake, err)
	}
	return secure, nil
}

// Probe returns why the member accepts no connection, or nil. With TLS, it waits for some time for a Rejection. It sends no request.
func (d Dialer) Probe(ctx context.Context, wait time.Duration) error {
	conn, err := d.Dial(ctx)
	if err != nil {
		return err
	}
	defer conn.Close()
	if d.TLS == nil {
		return nil
	}
	return Rejection(readUntil(conn, time.Now().Add(wait)))
}

// Reusable reports whether an idle connection is still open, and has nothing to read. If not, it must be closed.
func Reusable(conn net.Conn) bool {
	if _, secure := conn.(*tls.Conn); secure {
		// The TLS layer may have buffered records behind the last response. A read with an expired deadline processes them without touching
		// the socket: it skips session tickets, and returns data or the end of the stream.
		err := readUntil(conn, time.Unix(1, 0))
		if !errors.Is(err, os.ErrDeadlineExceeded) {
			return false
		}
	}
	return sockets.Quiet(Socket(conn))
}

// Socket returns the connection below TLS, if there is any. Closing it never waits for the peer.
func Socket(conn net.Conn) net.Conn {
	if secure, ok := conn.(*tls.Conn); ok {
		return secure.NetConn()
	}
	return conn
}

// readUntil reads and discards one byte.
func readUntil(conn net.Conn, deadline time.Time) error {
	if err := conn.SetReadDeadline(deadline); err != nil {
		return err
	}
	defer conn.SetReadDeadline(time.Time{})
	_, err := conn.Read(make([]byte, 1))
	return err
}
