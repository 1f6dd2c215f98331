//go:build unix

package described_test

import (
	"bufio"
	"crypto/tls"
	"io"
	"net"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/testcert"
	"github.com/whitewater-kv/whitewater/internal/stores/described"
	"github.com/whitewater-kv/whitewater/scenarios"
)

func TestTLS(t *testing.T) {
	pair, stranger := testcert.New(t), testcert.New(t)
	trusted := cluster.TLSFiles{CA: pair.Cert, Cert: pair.Cert, Key: pair.Key}
	const refused = history.Unsent + "TLS handshake: "
	for name, c := range map[string]struct {
		description               string
		files                     cluster.TLSFiles
		user, password, wantError string
	}{
		"HTTP":           {description: plainHTTP, files: trusted},
		"Redis":          {description: redis, files: trusted},
		"login":          {description: redis, files: trusted, user: "bench", password: "right"},
		"wrong password": {description: redis, files: trusted, user: "bench", password: "wrong", wantError: history.Unsent + "the store refused the login"},
		"unverified":     {description: plainHTTP, files: cluster.TLSFiles{SkipVerify: true, Cert: pair.Cert, Key: pair.Key}},
		"unknown server": {description: plainHTTP, files: cluster.TLSFiles{CA: stranger.Cert}, wantError: refused + "tls: failed to verify"},
		"no certificate": {description: plainHTTP, files: cluster.TLSFiles{CA: pair.Cert}, wantError: refused + "remote error: tls: certificate required"},
		"unknown client": {description: redis, files: cluster.TLSFiles{CA: pair.Cert, Cert: stranger.Cert, Key: stranger.Key}, wantError: refused + "remote error"},
	} {
		t.Run(name, func(t *testing.T) {
			address, connections := serveTLS(t, pair.Config, map[string]string{
				"": "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n", "value": "+OK\r\n", "right": "+OK\r\n", "wrong": "-WRONGPASS\r\n",
			})
			store, err := scenarios.ParseTarget("kv.yaml", []byte(head+c.description), scenarios.Names{})
			if err != nil {
				t.Fatal(err)
			}
			way := cluster.Way{Endpoint: address, TLS: &c.files, User: c.user, Password: c.password}
			client, err := (&described.Clients{API: store.Described}).Open("n1", way, "")
			if err != nil {
				t.Fatal(err)
			}
			defer client.Close()
			want := history.OK
			if c.wantError != "" {
				want = history.Fail
			}
			for range 3 {
				got := client.Do(t.Context(), history.Request{Kind: history.Put, Key: "k", Value: "value"})
				if got.Outcome != want || !strings.HasPrefix(got.Error, c.wantError) {
					t.Fatalf("got %v %q, want %v %q", got.Outcome, got.Error, want, c.wantError)
				}
			}
			if want == history.OK && connections.Load() != 1 {
				t.Errorf("%d connections, want 1", connections.Load())
			}
		})
	}
}

// serveTLS starts a server that responds to some lines, and counts its connections.
func serveTLS(t *testing.T, config *tls.Config, responses map[string]string) (address string, connections *atomic.Int64) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { listener.Close() })
	connections = new(atomic.Int64)
	go func() {
		for socket, err := listener.Accept(); err == nil; socket, err = listener.Accept() {
			connections.Add(1)
			conn := tls.Server(socket, config)
			for lines := bufio.NewScanner(conn); lines.Scan(); {
				io.WriteString(conn, responses[lines.Text()])
			}
			io.Copy(io.Discard, socket) // a reset could overtake the alert
			socket.Close()
		}
	}()
	return listener.Addr().String(), connections
}
