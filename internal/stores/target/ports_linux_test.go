//go:build !whitewater_portable

package target

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/machine/netns"
)

// Two clusters with the same fixed port run side by side, and a member gets its earlier address back.
func TestFixedPorts(t *testing.T) {
	s := store()
	s.PortNumbers = map[string]string{"client": "19042"}
	first, _ := launch(t, s, cluster.Spec{Nodes: 2})
	second, _ := launch(t, s, cluster.Spec{Nodes: 2})
	for _, c := range []*cluster.Cluster{first, second} {
		answer, err := ask(t.Context(), c.Endpoints["n1"], "/ask")
		if err != nil || !strings.HasPrefix(answer, "n2 ") || !strings.HasSuffix(c.Endpoints["n2"], ":19042") {
			t.Errorf("n1 heard %q, %v, from n2 at %s", answer, err, c.Endpoints["n2"])
		}
	}
	if err := first.Close(); err != nil {
		t.Fatal(err)
	}
	dir, earlier := t.TempDir(), first.Endpoints["n1"]
	if err := os.WriteFile(filepath.Join(dir, AddressesFile), []byte(`{"n1": {"client": "`+earlier+`"}}`), 0o600); err != nil {
		t.Fatal(err)
	}
	again, err := s.Driver("").Launch(t.Context(), cluster.Spec{Nodes: 2, Dir: dir})
	if err != nil {
		t.Fatal(err)
	}
	defer again.Close()
	if again.Endpoints["n1"] != earlier {
		t.Errorf("n1 listens at %s, want %s", again.Endpoints["n1"], earlier)
	}
}

// With networks of their own, all members can listen on 0.0.0.0 with the same port, and can still be partitioned.
func TestSamePortOnAllAddresses(t *testing.T) {
	tier.Needs(t, "veth devices", netns.TryAddress(t.Context()))
	s := store()
	s.PortNumbers, s.Command[3], s.Peers.Each = map[string]string{"client": "19042"}, "0.0.0.0:{port}", "{peer.address}"
	c, _ := launch(t, s, cluster.Spec{Nodes: 3, Net: true})
	if answer := acrossCut(t, c, "n1", "n2"); !strings.HasPrefix(answer, "n2 ") {
		t.Errorf("after a partition, n1 heard %q from n2", answer)
	}
}
