package store

import (
	"fmt"
	"os"
	"path/filepath"
)

// Remove removes the run in a folder, and the links to it. The folder of its scenario stays, because another run may be about to begin there.
func Remove(path string) error {
	if _, isRun := EntryOf(path); !isRun {
		return fmt.Errorf("remove %s: not the directory of a run", path)
	}
	if err := os.RemoveAll(path); err != nil {
		return fmt.Errorf("remove run %s: %w", filepath.Base(path), err)
	}
	scenario := filepath.Dir(path)
	dropDangling(scenario)
	dropDangling(filepath.Dir(scenario))
	return nil
}
