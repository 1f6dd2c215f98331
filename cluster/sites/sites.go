// Package sites chooses where members run. It is the only place that knows all kinds of machines.
package sites

import (
	"context"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/hosts"
	"github.com/whitewater-kv/whitewater/cluster/kube"
)

// Choose returns the spec with the Site that its Hosts or Kube describe. A Site that is already set stays.
func Choose(spec cluster.Spec) cluster.Spec {
	switch {
	case spec.Site != nil:
	case spec.Kube != nil:
		spec.Site = kube.OpenSite
	case len(spec.Hosts) > 0:
		spec.Site = hosts.OpenSite
	}
	return spec
}

// Driver returns a driver that launches where Choose says.
func Driver(d cluster.Driver) cluster.Driver {
	launch := d.Launch
	d.Launch = func(ctx context.Context, spec cluster.Spec) (*cluster.Cluster, error) {
		return launch(ctx, Choose(spec))
	}
	return d
}
