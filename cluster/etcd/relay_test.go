package etcd

import (
	"io"
	"net"
	"testing"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
)

// roundRobin passes each new connection on to the next endpoint, and returns its own address.
func roundRobin(t *testing.T, network, addr string, endpoints ...string) string {
	l, err := net.Listen(network, addr)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	go func() {
		for n := 0; ; n++ {
			in, err := l.Accept()
			if err != nil {
				return
			}
			out, err := net.Dial("tcp", endpoints[n%len(endpoints)])
			if err != nil {
				in.Close()
				continue
			}
			go func() { io.Copy(out, in); out.Close() }()
			go func() { io.Copy(in, out); in.Close() }()
		}
	}()
	return l.Addr().String()
}

func TestWaysToAnExistingCluster(t *testing.T) {
	theirs := launch(t, cluster.Spec{Nodes: 3, Direct: true, UnsafeNoFsync: true})
	all := []string{theirs.Endpoints["n1"], theirs.Endpoints["n2"], theirs.Endpoints["n3"]}
	connect := func(t *testing.T, a Access) *cluster.Cluster {
		a.Prefix = "b/"
		c, err := Connect(bounded(t), a, cluster.Spec{})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { c.Close() })
		return c
	}
	// answering returns how many members answer on some new connections.
	answering := func(t *testing.T, c *cluster.Cluster) int {
		members := map[uint64]bool{}
		for range 3 {
			res := dial(t, c, "n1").Do(bounded(t), history.Request{Kind: history.Get, Key: "b/1", Serializable: true})
			if members[res.Header.Member] = true; res.Outcome != history.OK {
				t.Fatalf("%+v", res)
			}
		}
		return len(members)
	}

	t.Run("a load balancer", func(t *testing.T) {
		c := connect(t, Access{Endpoints: []string{roundRobin(t, "tcp", "127.0.0.1:0", all...)}})
		if n := answering(t, c); n != 3 || c.Detour != "a load balancer" || !c.Status(bounded(t), "n1").Up {
			t.Errorf("%d members answer, by way of %q", n, c.Detour)
		}
	})
	t.Run("a Unix socket", func(t *testing.T) {
		t.Chdir(t.TempDir()) // a whole path may be too long
		access := Access{Endpoints: []string{"unix://" + roundRobin(t, "unix", "localhost:2379", all[0])}, Prefix: "b/"}
		c := connect(t, access)
		if n := answering(t, c); n != 1 || c.Detour != "" || c.Lost(bounded(t)) != nil {
			t.Errorf("%d members answer, by way of %q", n, c.Detour)
		}
		if capacity, err := c.Capacity(bounded(t), "n1"); err != nil || capacity.QuotaBytes == 0 {
			t.Errorf("%+v, %v", capacity, err)
		}
		if _, _, err := Remove(bounded(t), access, Leftover{Mark: "none"}); err != nil {
			t.Error(err)
		}
	})
	t.Run("the leader, through any member", func(t *testing.T) {
		for _, endpoint := range all {
			c := connect(t, Access{Endpoints: []string{endpoint}, Leader: true})
			if last := c.Nodes[len(c.Nodes)-1]; c.Status(bounded(t), last).Leader != last {
				t.Errorf("through %s, the leader isn't among %v", endpoint, c.Endpoints)
			}
		}
	})
}
