package drivers

import (
	"errors"
	"path/filepath"
	"testing"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/internal/machine/writelog"
	"github.com/whitewater-kv/whitewater/internal/places/hosts"
)

// Hosts and Kube are enough to choose the site, which refuses power cuts before it connects to anything.
func TestPowerCutsElsewhere(t *testing.T) {
	missing := filepath.Join(t.TempDir(), "missing")
	t.Setenv("KUBECONFIG", missing)
	for name, spec := range map[string]cluster.Spec{
		"hosts": {Hosts: []cluster.Host{{Address: "127.0.0.1", Config: missing}}},
		"kube":  {Kube: &cluster.Kube{Context: "missing"}},
	} {
		spec.Dir, spec.Written = t.TempDir(), func(writelog.Op) {}
		if _, err := All[0].Launch(t.Context(), spec); !errors.Is(err, hosts.ErrPowerCuts) {
			t.Errorf("%s: got %v", name, err)
		}
	}
}
