package etcd

import (
	"os"
	"testing"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/clustertest"
	"github.com/whitewater-kv/whitewater/cluster/sites"
)

// Members in pods pass the same tests as those on this machine. The variable names a context of the kubeconfig; tools/test-kube.sh makes one.
func TestKube(t *testing.T) {
	name := os.Getenv("WHITEWATER_TEST_KUBE")
	if name == "" {
		t.Skip("SKIPPED, NOT TESTED: members in Kubernetes: WHITEWATER_TEST_KUBE is not set")
	}
	clustertest.Run(t, Driver, sites.Choose(cluster.Spec{Kube: &cluster.Kube{Context: name}}))
}
