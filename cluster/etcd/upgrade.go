package etcd

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/stores/releases"
)

// server is a server program with the flags that all members have.
type server struct {
	*binary
	flags *flags
}

// programs finds the program of the launch, and those of later upgrades.
func programs(ctx context.Context, spec cluster.Spec) ([]server, error) {
	tools := toolsOf(spec)
	path := spec.Binary
	var err error
	if spec.Release != "" {
		if path, err = tools.Find(ctx, spec.Release, string(releases.Etcd)); err != nil {
			return nil, err
		}
	}
	paths := []string{path}
	for _, release := range spec.Upgrades {
		if path, err = tools.Find(ctx, release, string(releases.Etcd)); err != nil {
			return nil, err
		}
		paths = append(paths, path)
	}
	var all []server
	for _, path := range paths {
		b, err := ask(ctx, tools, path)
		if err != nil {
			return nil, err
		}
		all = append(all, server{binary: b})
	}
	return all, nil
}

// upgrades is the cluster.Releases lever.
type upgrades struct{ s *system }

// inOrder returns the programs in the order of upgrades. Those of an earlier minor version than the first one can only be reached by a
// downgrade, so they come before it.
func (u upgrades) inOrder() []server {
	var major, minor int
	_, _ = fmt.Sscanf(u.s.version, "%d.%d", &major, &minor) // if it isn't known, nothing is earlier
	var earlier, rest []server
	for _, p := range u.s.programs {
		if major == 0 || p.atLeast(major, minor) {
			rest = append(rest, p)
		} else {
			earlier = append(earlier, p)
		}
	}
	return append(earlier, rest...)
}

// Names lists the versions.
func (u upgrades) Names() (names []string) {
	for _, p := range u.inOrder() {
		names = append(names, p.version)
	}
	return names
}

// Use has a member run another program from its next start on.
func (u upgrades) Use(id history.NodeID, release int) error {
	n, ok := u.s.nodes[id]
	if !ok || release < 0 || release >= len(u.s.programs) {
		return fmt.Errorf("%s: no such member or release", id)
	}
	if state := n.State(); state == "running" || state == "paused" {
		return fmt.Errorf("%s is %s, so its binary can't be replaced", id, state)
	}
	p := u.inOrder()[release]
	n.build.Store(int32(slices.Index(u.s.programs, p)))
	return u.s.equip(context.Background(), n, p) // the program was installed at the launch
}

// Current returns the place of a member's program.
func (u upgrades) Current(id history.NodeID) int {
	return slices.Index(u.inOrder(), u.s.programs[u.s.nodes[id].build.Load()])
}

// Running returns the version that a member reports.
func (u upgrades) Running(ctx context.Context, id history.NodeID) (string, error) {
	version, _, err := u.versions(ctx, id)
	return version, err
}

// versions returns the version of a member, and that of its data; "" = it doesn't say the latter.
func (u upgrades) versions(ctx context.Context, id history.NodeID) (program, data string, err error) {
	err = u.s.operate(ctx, id, "version of", func(conn *grpc.ClientConn) error {
		response, err := maintenance(conn).Status(ctx, "")
		if err == nil {
			program, data = response.Version, response.StorageVersion
		}
		return err
	})
	return program, data, err
}

// downgradeEvery is how often members are asked whether they are ready for a downgrade.
const downgradeEvery = 200 * time.Millisecond

// AllowDowngrade tells the cluster that members with an older release will join, and waits until all members have changed their data
// accordingly. That takes etcd a few seconds.
func (u upgrades) AllowDowngrade(ctx context.Context, id history.NodeID, release int) error {
	minor := u.inOrder()[release].version
	if parts := strings.SplitN(minor, ".", 3); len(parts) == 3 {
		minor = parts[0] + "." + parts[1] + ".0"
	}
	err := u.s.operate(ctx, id, "allow a downgrade to "+minor+" through", func(conn *grpc.ClientConn) error {
		_, err := maintenance(conn).Downgrade(ctx, clientv3.DowngradeValidate, minor) // as operators are told to
		if err == nil {
			_, err = maintenance(conn).Downgrade(ctx, clientv3.DowngradeEnable, minor)
		}
		return err
	})
	if err != nil {
		return err
	}
	tick := time.NewTicker(downgradeEvery)
	defer tick.Stop()
	for _, id := range u.s.order {
		for {
			_, data, err := u.versions(ctx, id)
			if err == nil && data == minor {
				break
			}
			select {
			case <-tick.C:
			case <-ctx.Done():
				return errors.Join(fmt.Errorf("%s still has data of version %s, not %s: %w", id, data, minor, ctx.Err()), err)
			}
		}
	}
	return nil
}
