// Package sites chooses where members run.
package sites

import (
	"context"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/internal/places"
)

// Choose returns the spec with the Site that its Hosts or Kube describe. A Site that is already set stays.
func Choose(spec cluster.Spec) cluster.Spec {
	if spec.Site == nil {
		spec.Site = places.Of(spec).Open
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
