package pairedruns

import (
	"path/filepath"
	"testing"
)

func TestSamePath(t *testing.T) {
	dir := t.TempDir()
	t.Chdir(dir)
	stored := filepath.Join(dir, "a.yaml")
	for value, want := range map[string]bool{"a.yaml": true, "./a.yaml": true, "old/a.yaml": false, "": false} {
		if samePath(value, stored) != want || samePath(stored, value) != want {
			t.Errorf("%q matches %s: want %v", value, stored, want)
		}
	}
}
