package glob

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
)

// A directory named like a pattern must neither miss its own files, nor find those of its neighbor.
func TestTheDirectoryIsNoPattern(t *testing.T) {
	root, names := t.TempDir(), []string{"job1", "job[1]", "job[", "job*", "job?", `job\1`}
	for _, name := range names {
		if err := os.MkdirAll(filepath.Join(root, name, "n1", "data"), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	for _, name := range names {
		dir := filepath.Join(root, name)
		if got := In(dir, "*/data"); !slices.Equal(got, []string{filepath.Join(dir, "n1", "data")}) {
			t.Errorf("in %s: %q", name, got)
		}
	}
}
