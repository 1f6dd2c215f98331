package etcd

import (
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/cluster"
)

func TestStacks(t *testing.T) {
	t.Parallel()
	c := launch(t, cluster.Spec{Nodes: 1})
	stacks, err := c.Logs.Stacks(bounded(t), "n1")
	if all := strings.Join(stacks, "\n"); err != nil || !strings.Contains(all, "etcdserver.(*EtcdServer)") {
		t.Errorf("%v:\n%s", err, all)
	}
}
