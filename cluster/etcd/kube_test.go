package etcd

import (
	"os"
	"testing"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/clustertest"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/places/sites"
)

// Members in pods pass the same tests as those on this machine. The variable names a context of the kubeconfig; tools/test-kube.sh makes one.
func TestKube(t *testing.T) {
	t.Parallel()
	name := os.Getenv("WHITEWATER_TEST_KUBE")
	if name == "" {
		tier.Lacks(t, "a Kubernetes cluster, whose context WHITEWATER_TEST_KUBE names")
	}
	clustertest.Run(t, Driver, sites.Choose(cluster.Spec{Kube: &cluster.Kube{Context: name}}))
}
