package store

import (
	"fmt"
	"os"
	"path/filepath"
)

// Remove removes the run in a folder, and the links to it. If it was the latest one, the newest that is left takes its place. The folder of its
// scenario stays, because another run may be about to begin there.
func Remove(path string) error {
	if _, isRun := EntryOf(path); !isRun {
		return fmt.Errorf("remove %s: not a run directory", path)
	}
	if err := os.RemoveAll(path); err != nil {
		return fmt.Errorf("remove run %s: %w", filepath.Base(path), err)
	}
	scenario := filepath.Dir(path)
	for _, folder := range []string{scenario, filepath.Dir(scenario)} {
		latest := filepath.Join(folder, "latest")
		_, absent := os.Lstat(latest)
		dropDangling(folder)
		if _, dropped := os.Lstat(latest); absent == nil && dropped != nil {
			linkNewest(latest)
		}
	}
	return nil
}

// linkNewest points a link at the newest run beside it that has ended. The link is only a convenience, so it stays missing if that fails.
func linkNewest(path string) {
	for _, e := range runsNear(path) {
		if target, err := filepath.Rel(filepath.Dir(path), e.Path); err == nil && e.Finished {
			_ = replaceLink(path, target)
			return
		}
	}
}
