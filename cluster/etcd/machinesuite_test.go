package etcd_test

import (
	"testing"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/clustertest"
	"github.com/whitewater-kv/whitewater/cluster/etcd"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
)

// etcd passes the tests of all drivers on a kind of machine that it has never heard of.
func TestNewKindOfMachine(t *testing.T) {
	t.Parallel()
	tier.Slow(t, "it repeats the whole suite")
	clustertest.Run(t, etcd.Driver, cluster.Spec{Site: boxes(t)})
}
