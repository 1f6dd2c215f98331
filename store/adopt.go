package store

import (
	"fmt"
	"os"
	"path/filepath"
)

// Adopt moves the files of a run that another process has recorded into this new one, in place of its own. worked says that an operation
// was recorded there. Nothing more may be recorded afterwards.
func (r *Run) Adopt(folder string, worked bool) error {
	entries, err := os.ReadDir(folder)
	for _, entry := range entries {
		if err == nil {
			err = os.Rename(filepath.Join(folder, entry.Name()), r.File(entry.Name()))
		}
	}
	if err != nil {
		return fmt.Errorf("take over a recording for run %s: %w", r.path, err)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.worked = worked
	return nil
}
