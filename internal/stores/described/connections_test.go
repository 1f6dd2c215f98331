package described_test

import (
	"bufio"
	"io"
	"net"
	"net/http"
	"sync"
	"testing"

	"github.com/whitewater-kv/whitewater/history"
)

func TestServerEndsAReusedConnection(t *testing.T) {
	const ok = "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n"
	for name, c := range map[string]struct {
		end       func(*net.TCPConn)
		want      history.Outcome
		wantError string
	}{
		"it drains, and waits for the client to close": {want: history.OK, end: func(conn *net.TCPConn) {
			io.WriteString(conn, ok+"Connection: close\r\n\r\n")
			io.Copy(io.Discard, conn)
		}},
		"it closes": {want: history.Unknown, wantError: "unexpected EOF", end: func(*net.TCPConn) {}},
		"it resets": {want: history.Unknown, wantError: "connection lost", end: func(conn *net.TCPConn) { conn.SetLinger(0) }},
	} {
		server, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		var serving sync.WaitGroup
		serving.Go(func() {
			conn, err := server.Accept()
			server.Close()
			if err != nil {
				return
			}
			defer conn.Close()
			in := bufio.NewReader(conn)
			http.ReadRequest(in)
			io.WriteString(conn, ok+"\r\n")
			http.ReadRequest(in)
			c.end(conn.(*net.TCPConn))
		})
		client, get := open(t, plainHTTP, server), history.Request{Kind: history.Get, Key: "k"}
		first, second := client.Do(t.Context(), get), client.Do(t.Context(), get)
		if first.Outcome != history.OK || second.Outcome != c.want || second.Error != c.wantError {
			t.Fatalf("%s: got %+v, and then %+v", name, first, second)
		}
		serving.Wait()
	}
}
