//go:build unix

package dialer

import (
	"bytes"
	"crypto/tls"
	"io"
	"net"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/internal/dev/testcert"
)

// batched holds back writes until the next read, so that they arrive in one segment.
type batched struct {
	net.Conn
	pending bytes.Buffer
}

func (b *batched) Write(p []byte) (int, error) { return b.pending.Write(p) }

func (b *batched) Read(p []byte) (int, error) {
	b.SetWriteDeadline(time.Time{}) // CloseWrite has set one
	b.pending.WriteTo(b.Conn)
	return b.Conn.Read(p)
}

// What arrives together with a response is no longer in the socket, but in the buffer of the TLS layer.
func TestReusable(t *testing.T) {
	pair := testcert.New(t)
	for name, c := range map[string]struct {
		then func(*tls.Conn)
		want bool
	}{
		"only a session ticket": {func(*tls.Conn) {}, true},
		"a second response":     {func(conn *tls.Conn) { conn.Write([]byte("2")) }, false},
		"close_notify":          {func(conn *tls.Conn) { conn.CloseWrite() }, false},
	} {
		t.Run(name, func(t *testing.T) {
			listener, err := net.Listen("tcp", "127.0.0.1:0")
			if err != nil {
				t.Fatal(err)
			}
			defer listener.Close()
			go func() {
				if socket, err := listener.Accept(); err == nil {
					defer socket.Close()
					conn := tls.Server(&batched{Conn: socket}, pair.Config)
					conn.Write([]byte("1"))
					c.then(conn)
					io.Copy(conn, conn)
				}
			}()
			config := pair.Config.Clone()
			config.ClientSessionCache = tls.NewLRUClientSessionCache(1) // so that the server sends a ticket
			conn, err := Dialer{Address: listener.Addr().String(), TLS: config}.Dial(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			defer conn.Close()
			response := make([]byte, 1)
			if _, err := io.ReadFull(conn, response); err != nil {
				t.Fatal(err)
			}
			if got := Reusable(conn); got != c.want {
				t.Fatalf("reusable: %t, want %t", got, c.want)
			}
			if c.want {
				conn.Write([]byte("3"))
				if _, err := io.ReadFull(conn, response); err != nil || string(response) != "3" {
					t.Errorf("the next response is %q, %v", response, err)
				}
			}
		})
	}
}
