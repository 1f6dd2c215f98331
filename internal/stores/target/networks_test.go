//go:build linux && !whitewater_portable

package target

import (
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/machine/netns"
	"github.com/whitewater-kv/whitewater/internal/machine/procs"
)

// A store whose members connect to each other directly can be partitioned all the same, if each has a network of its own: one way, too.
func TestNetworks(t *testing.T) {
	s := store()
	s.Peers.Each = "{peer.address}"
	s.Ready = Probe{Command: []string{"/bin/sh", "-c", "cat /proc/net/dev"}, Contains: "lo:"}
	space, err := netns.Open(t.Context(), procs.Command{Name: "trial", Log: filepath.Join(t.TempDir(), "log")})
	tier.Needs(t, "network namespaces", err)
	if err := space.Close(); err != nil {
		t.Error(err)
	}
	c, _ := launch(t, s, cluster.Spec{Nodes: 3, Net: true})
	if c.Unlinked != "" {
		t.Errorf("links between members: %s", c.Unlinked)
	}
	way, err := c.Reach("n1")
	if err != nil {
		t.Fatal(err)
	}
	for _, err := ask(t.Context(), way.Endpoint, "/"); err != nil; _, err = ask(t.Context(), way.Endpoint, "/") {
		time.Sleep(time.Millisecond) // the probe above doesn't wait until a member listens
	}
	answer, err := ask(t.Context(), way.Endpoint, "/ask")
	if err != nil || !strings.HasPrefix(answer, "n2 ") {
		t.Fatalf("n1 heard %q from n2, %v", answer, err)
	}
	before := c.Network.Traffic("n1", "n2")
	if before.Passed == 0 || c.Network.Traffic("n1", "n3").Passed != 0 {
		t.Errorf("traffic from n1: %+v to n2, %+v to n3", before, c.Network.Traffic("n1", "n3"))
	}
	for _, cut := range [][2]history.NodeID{{"n1", "n2"}, {"n2", "n1"}} {
		if answer := acrossCut(t, c, cut[0], cut[1]); !strings.HasPrefix(answer, "n2 ") {
			t.Errorf("after cutting %v, n1 heard %q from n2", cut, answer)
		}
	}
	if err := c.Process.Kill(t.Context(), "n2"); err != nil {
		t.Fatal(err)
	}
	if err := c.Process.Start(t.Context(), "n2"); err != nil { // in the same network, where the others' links lead
		t.Fatal(err)
	}
	for !c.Status(t.Context(), "n2").Up {
		time.Sleep(time.Millisecond)
	}
}
