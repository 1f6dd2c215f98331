//go:build linux && !whitewater_portable

package stores

import (
	"context"
	"net"
	"net/netip"
	"testing"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/local"
	"github.com/whitewater-kv/whitewater/cluster/machine"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// The examples get ready on a machine whose address isn't 127.0.0.1, as on other hosts and in pods.
func TestOtherAddress(t *testing.T) {
	for file, program := range map[string]string{
		"http/target.yaml":    "python3",
		"redis/single.yaml":   "redis-server",
		"redis/sentinel.yaml": "redis-server",
		"consul/target.yaml":  "consul",
	} {
		t.Run(file, func(t *testing.T) {
			store, err := scenarios.LoadTarget(file, harness.Names())
			if err != nil {
				t.Fatal(err)
			}
			tier.NeedsProgram(t, program)
			c, err := store.Driver("").Launch(t.Context(), cluster.Spec{Nodes: store.Nodes, Dir: t.TempDir(), Site: secondLoopback})
			if err != nil {
				t.Fatal(err)
			}
			defer c.Close()
			conn, err := net.Dial("tcp", c.Endpoints["n1"])
			if err != nil {
				t.Fatal(err)
			}
			conn.Close()
		})
	}
}

func secondLoopback(_ context.Context, spec cluster.Spec) (*cluster.Site, error) {
	m := local.New(spec.NodesDir(), spec.Log)
	m.IP = netip.MustParseAddr("127.0.0.2")
	return &cluster.Site{Machines: []machine.Machine{m}}, nil
}
