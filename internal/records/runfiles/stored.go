package runfiles

import (
	"os"
	"path/filepath"
	"slices"

	"github.com/whitewater-kv/whitewater/store"
)

// IsStored reports whether a directory is that of a run or a hunt.
func IsStored(dir string) bool {
	return slices.ContainsFunc([]string{store.VerdictFile, store.HuntFile}, func(name string) bool {
		_, err := os.Stat(filepath.Join(dir, name))
		return err == nil
	})
}
