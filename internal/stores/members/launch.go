package members

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
)

// launchTimeout limits the time until all members are ready, if the context has no deadline.
const launchTimeout = 2 * time.Minute

// Launching returns a context for the launch of a cluster, which may take some more time than usual.
func Launching(ctx context.Context, more time.Duration) (context.Context, context.CancelFunc) {
	if _, bounded := ctx.Deadline(); bounded {
		return context.WithCancel(ctx)
	}
	return context.WithTimeout(ctx, launchTimeout+more)
}

// Prepared returns the spec for members that run as processes: complete, and with the full path of their folder.
func Prepared(spec cluster.Spec) (cluster.Spec, error) {
	dir, err := filepath.Abs(spec.Dir)
	if spec.Dir == "" || err != nil {
		return spec, fmt.Errorf("launch: missing directory for the members: %q", spec.Dir)
	}
	if spec.Site == nil && (len(spec.Hosts) > 0 || spec.Kube != nil) {
		return spec, errors.New("launch: Hosts and Kube need a Site: use the driver through sites.Driver")
	}
	spec.Dir = dir
	return spec.Complete(), nil
}
