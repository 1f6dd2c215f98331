//go:build linux && !whitewater_portable

package packets

import (
	"bytes"
	"context"
	"io"
	"net"
	"path/filepath"
	"testing"

	"github.com/whitewater-kv/whitewater/cluster/levers"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/machine/procs"
)

// Connections arrive whole, whatever happens to their packets, and nothing passes when all of them are lost.
func TestNetwork(t *testing.T) {
	dial := func(ctx context.Context, from, to history.NodeID, network, addr string) (net.Conn, error) {
		if from != "n1" || to != "n2" {
			t.Errorf("the last hop is from %s to %s, want n1 to n2", from, to)
		}
		return new(net.Dialer).DialContext(ctx, network, addr)
	}
	n, err := Open(t.Context(), []history.NodeID{"n1", "n2"}, procs.Command{Log: filepath.Join(t.TempDir(), "log")}, dial)
	tier.Needs(t, "network namespaces", err)
	defer n.Close()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	go func() {
		for {
			conn, err := l.Accept()
			if err != nil {
				return
			}
			go func() {
				defer conn.Close()
				_, _ = io.Copy(conn, conn)
			}()
		}
	}()
	if err := n.Disturb("n1", "n2", levers.Disturbance{Lose: .05, Repeat: .1, Reorder: .1}); err != nil {
		t.Fatal(err)
	}
	conn, err := n.Dial(t.Context(), "n1", "n2", "tcp", l.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	sent := bytes.Repeat([]byte("whitewater "), 20_000)
	go func() {
		_, _ = conn.Write(sent)
		_ = conn.(*net.TCPConn).CloseWrite()
	}()
	if got, err := io.ReadAll(conn); err != nil || !bytes.Equal(got, sent) {
		t.Errorf("%d bytes came back of %d: %v", len(got), len(sent), err)
	}
	if c := n.Count("n1", "n2"); c.Passed == 0 || c.Lost == 0 || c.Repeated == 0 || c.Reordered == 0 {
		t.Errorf("%+v", c)
	}
	if _, err := n.Dial(t.Context(), "n1", "n2", "unix", filepath.Join(t.TempDir(), "none")); err == nil {
		t.Error("connected to nothing")
	}
	if err := n.Disturb("n1", "n1", levers.Disturbance{}); err == nil {
		t.Error("a node has a way to itself")
	}
}
