package etcd

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/etcd/member"
	"github.com/whitewater-kv/whitewater/history"
)

// Kept data contains the member's log, but not the 128 MB that the member had reserved.
func TestTrim(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	c := launch(t, cluster.Spec{Nodes: 1, Dir: dir, KeepData: true})
	if result := dial(t, c, "n1").Do(bounded(t), history.Request{Kind: history.Put, Key: "x", Value: "1"}); result.Outcome != history.OK {
		t.Fatalf("%+v", result)
	}
	if err := c.Close(); err != nil {
		t.Fatal(err)
	}
	files, err := filepath.Glob(filepath.Join(dir, "nodes", "n1", "data", "member", "wal", "*"))
	if err != nil || len(files) != 1 {
		t.Fatalf("%q, %v", files, err)
	}
	if info, err := os.Stat(files[0]); err != nil || info.Size() > 1<<20 || info.Size() == 0 {
		t.Errorf("%v, %v", info, err)
	}
	if left := member.Read(filepath.Join(dir, "nodes", "n1", "data")); left.WAL == nil || len(left.WAL.Entries) == 0 || len(left.Notes) > 0 {
		t.Errorf("its log cannot be read: %q", left.Notes)
	}
}
