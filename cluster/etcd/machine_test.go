package etcd_test

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/etcd"
	"github.com/whitewater-kv/whitewater/cluster/local"
	"github.com/whitewater-kv/whitewater/cluster/machine"
)

// box is a new kind of machine. It has a folder outside of the run's and links of its own, but no disks, and its processes have no
// clocks that can be changed.
type box struct {
	*local.Machine
	folder, mirror string
}

func (b box) Start(c machine.Command) (machine.Process, error) {
	p, err := b.Machine.Start(c)
	return boxed{p}, err
}

func (box) Disk(context.Context, string, func(machine.FileOp)) (machine.Disk, error) {
	return nil, errors.ErrUnsupported
}

func (b box) Send(_ context.Context, name string) error  { return copyFiles(name, b.mirror, b.folder) }
func (b box) Fetch(_ context.Context, name string) error { return copyFiles(name, b.folder, b.mirror) }
func (b box) Close() error                               { return errors.Join(b.Machine.Close(), os.RemoveAll(b.folder)) }

type boxed struct{ machine.Process }

func (boxed) Clock() machine.Clock { return nil }

// copyFiles replaces a file or folder below one root with that below another.
func copyFiles(name, from, to string) error {
	if err := os.RemoveAll(filepath.Join(to, name)); err != nil {
		return err
	}
	return fs.WalkDir(os.DirFS(from), name, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.Type().IsRegular() {
			return err
		}
		data, err := os.ReadFile(filepath.Join(from, path))
		if errors.Is(err, fs.ErrNotExist) { // a running member has removed it
			return nil
		}
		target := filepath.Join(to, path)
		return errors.Join(err, os.MkdirAll(filepath.Dir(target), 0o700), os.WriteFile(target, data, 0o600))
	})
}

// boxes returns a site with a box for each member.
func boxes(t *testing.T) func(context.Context, cluster.Spec) (*cluster.Site, error) {
	return func(_ context.Context, spec cluster.Spec) (*cluster.Site, error) {
		site := &cluster.Site{}
		for range spec.Nodes {
			folder := t.TempDir()
			site.Machines = append(site.Machines, box{local.New(folder, spec.Log), folder, spec.NodesDir()})
		}
		return site, nil
	}
}

// What such a machine can't do is missing from the cluster, or is an error if the launch depends on it.
func TestMissingLevers(t *testing.T) {
	t.Parallel()
	spec := cluster.Spec{Nodes: 1, Dir: t.TempDir(), Site: boxes(t), TLS: true, AuthToken: "jwt", Disks: true, Packets: true, Snapshots: true}
	c, err := etcd.Launch(t.Context(), spec)
	if err != nil {
		t.Fatal(err)
	}
	if c.Clock != nil || c.Disks != nil || c.Files != nil || c.Snapshots != nil || c.Packets != nil || c.Messages != nil {
		t.Errorf("it has levers that can't work: %+v", c)
	}
	if c.Process == nil || c.Network == nil || c.Limits == nil {
		t.Errorf("it lacks levers that would work: %+v", c)
	}
	if err := c.Close(); err != nil {
		t.Error(err)
	}
	spec.Written = func(machine.FileOp) {}
	if _, err := etcd.Launch(t.Context(), spec); !errors.Is(err, errors.ErrUnsupported) {
		t.Errorf("recorded the files without disks: %v", err)
	}
}
