package etcd

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/stores/members"
	"github.com/whitewater-kv/whitewater/internal/stores/releases"
)

// server is a server program with the flags that all members have.
type server struct {
	*binary
	flags  *flags
	suffix string // tells it from another program with the same version
}

func (p server) name() string { return p.version + p.suffix }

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
	own, err := ask(ctx, tools, path)
	if err != nil {
		return nil, err
	}
	all := []server{{binary: own}}
	for _, name := range spec.Upgrades {
		b, err := findServer(ctx, tools, name)
		if err != nil {
			return nil, err
		}
		all = append(all, server{binary: b})
	}
	if spec.UpgradeFrom == "" {
		return all, nil
	}
	b, err := findServer(ctx, tools, spec.UpgradeFrom)
	if err != nil {
		return nil, err
	}
	first := server{binary: b}
	if b.version == own.version { // as two revisions usually have
		first.suffix = " (previous)"
	}
	return slices.Insert(all, 0, first), nil
}

// findServer returns the program that an entry of Spec.Upgrades names.
func findServer(ctx context.Context, tools *cluster.Tools, name string) (_ *binary, err error) {
	path := name
	switch {
	case name == cluster.BuiltIn:
		path = ""
	case !filepath.IsAbs(name):
		if path, err = tools.Find(ctx, name, string(releases.Etcd)); err != nil {
			return nil, err
		}
	}
	return ask(ctx, tools, path)
}

func hasUpgrades(spec cluster.Spec) bool { return spec.UpgradeFrom != "" || len(spec.Upgrades) > 0 }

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
		names = append(names, p.name())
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
	n.UseBuild(members.Build{Place: slices.Index(u.s.programs, p), Name: p.name()})
	return u.s.equip(context.Background(), n, p) // the program was installed at the launch
}

// Current returns the place of a member's program.
func (u upgrades) Current(id history.NodeID) int {
	return slices.Index(u.inOrder(), u.s.programs[u.s.nodes[id].Build().Place])
}

// Running returns the version that a member reports. Only the program that its process was started from tells builds of one version apart.
func (u upgrades) Running(ctx context.Context, id history.NodeID) (string, error) {
	version, _, err := u.versions(ctx, id)
	if err != nil {
		return "", err
	}
	started, err := u.s.nodes[id].RunningBuild()
	if p := u.s.programs[started.Place]; err == nil && p.version == version {
		return p.name(), nil
	}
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
	minor := firstOfMinor(u.inOrder()[release].version)
	if !slices.ContainsFunc(u.s.order, func(id history.NodeID) bool { return firstOfMinor(u.inOrder()[u.Current(id)].version) != minor }) {
		return nil // the data has the same format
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

// firstOfMinor returns the 3.6.0 of a version such as 3.6.4.
func firstOfMinor(version string) string {
	if parts := strings.SplitN(version, ".", 3); len(parts) == 3 {
		return parts[0] + "." + parts[1] + ".0"
	}
	return version
}
