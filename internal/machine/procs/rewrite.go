package procs

import (
	"errors"
	"io/fs"
	"os"
)

// RewriteLog changes each line of a log that nobody writes any more, if it exists. If that fails, the original is gone anyway.
func RewriteLog(path string, change func(line string) string) error {
	original, err := os.Open(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	defer original.Close()
	if err := os.Remove(path); err != nil {
		return err
	}
	return CopyLog(original, path, change)
}
