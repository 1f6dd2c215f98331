package store

import (
	"os"
	"testing"

	"github.com/whitewater-kv/whitewater/history"
)

func TestRemoveOnlyRemovesRuns(t *testing.T) {
	root := t.TempDir()
	run, err := Create(root, "calm", history.Meta{})
	if err != nil || run.Finish() != nil {
		t.Fatal(err)
	}
	if Remove(root) == nil {
		t.Error("the whole store was removed")
	}
	if err := Remove(run.Path()); err != nil {
		t.Fatal(err)
	}
	if left, err := os.ReadDir(root + "/calm"); len(left) > 0 || err != nil {
		t.Error(left, err)
	}
}
