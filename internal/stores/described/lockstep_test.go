package described

import (
	"bufio"
	"errors"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/internal/stores/connpool"
)

// okServer replies +OK to each Redis command. It returns an undisturbed transport to it, and the number of commands so far.
func okServer(t testing.TB) (*connections, *atomic.Int64) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	var commands atomic.Int64
	serve := func(conn net.Conn) {
		defer conn.Close()
		for in := bufio.NewReader(conn); ; io.WriteString(conn, "+OK\r\n") {
			if _, err := readReply(in, 0, new(Items)); err != nil { // a command looks like a list
				return
			}
			commands.Add(1)
		}
	}
	var serving sync.WaitGroup
	serving.Go(func() {
		for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
			serving.Go(func() { serve(conn) })
		}
	})
	all := &Clients{API: &API{Protocol: Redis}, Pool: &connpool.Pool{Undisturbed: true}}
	transport, err := all.transport(Redis, "n1", cluster.Way{Endpoint: listener.Addr().String()}, true)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		transport.Close()
		listener.Close()
		serving.Wait()
	})
	return transport.(*connections), &commands
}

// resetConn takes some bytes, and then fails like a connection that was reset.
type resetConn struct {
	net.Conn
	takes int
}

func (c resetConn) Write([]byte) (int, error) { return c.takes, syscall.ECONNRESET }

// In lockstep, a reset may only be noticed by the write. The request moves to a new connection, unless any of it may have arrived.
func TestAResetThatOnlyTheWriteNotices(t *testing.T) {
	for taken, wantErr := range map[int]error{0: nil, 1: syscall.ECONNRESET} {
		transport, commands := okServer(t)
		var first *connection
		transport.speak = func(c *connection) exchanger {
			if first == nil {
				first = c
			}
			return speakRedis(c)
		}
		set := Request{Words: []string{"SET", "k", "v"}}
		for range 3 {
			if _, err := transport.Exchange(t.Context(), set); err != nil {
				t.Fatal(err)
			}
		}
		exchange, socket := first.exchange, first.Conn
		first.lockstep = true // also on systems that don't support it
		first.exchange = func(r Request) (Answer, error) {
			first.Conn = resetConn{socket, taken}
			return exchange(r)
		}
		wantCommands := int64(4 - taken)
		if _, err := transport.Exchange(t.Context(), set); !errors.Is(err, wantErr) || commands.Load() != wantCommands {
			t.Errorf("after %d bytes: %v, and %d commands have arrived", taken, err, commands.Load())
		}
	}
}

func BenchmarkRedisExchange(b *testing.B) {
	transport, _ := okServer(b)
	set := Request{Words: []string{"SET", "k", "v"}}
	for b.Loop() {
		if _, err := transport.Exchange(b.Context(), set); err != nil {
			b.Fatal(err)
		}
	}
}
