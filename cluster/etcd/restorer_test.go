package etcd

import (
	"testing"

	"github.com/whitewater-kv/whitewater/cluster"
)

func TestBuiltInServerRestoresWithoutABuild(t *testing.T) {
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	t.Setenv("HOME", t.TempDir())
	t.Setenv("PATH", t.TempDir()) // without Go
	c, err := Driver.Launch(bounded(t), cluster.Spec{Nodes: 1, Dir: t.TempDir(), Fill: cluster.Fill{Bytes: 2000, Sizes: []int64{100}, Versions: 1}})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	if c.Data.Revision != 22 {
		t.Errorf("the revision is %d after 20 objects and the marker, want 22", c.Data.Revision)
	}
}
