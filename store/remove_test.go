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

func TestTheNewestRunThatIsLeftBecomesTheLatest(t *testing.T) {
	root := t.TempDir()
	var runs []*Run
	for range 2 {
		run, err := Create(root, "calm", history.Meta{})
		if err != nil || run.Finish() != nil || link(run.Path(), "latest") != nil {
			t.Fatal(err)
		}
		runs = append(runs, run)
	}
	if err := Remove(runs[1].Path()); err != nil {
		t.Fatal(err)
	}
	for path, want := range map[string]string{"/latest": "calm/" + runs[0].ID(), "/calm/latest": runs[0].ID()} {
		if got, err := os.Readlink(root + path); got != want {
			t.Errorf("%s leads to %q, %v", path, got, err)
		}
	}
}
