package campaign

import (
	"errors"
	"os"
	"path/filepath"

	"github.com/whitewater-kv/whitewater/reports"
)

// Save replaces a file of a campaign, and makes its folder. A reader never sees a part of it. The error is one of the environment.
func Save(path string, data []byte) error {
	partial := path + ".partial"
	if err := write(partial, os.O_TRUNC, data); err != nil {
		_ = os.Remove(partial) // it may not exist
		return environment(err)
	}
	return environment(os.Rename(partial, path))
}

// Append adds to a file of a campaign, and makes it and its folder. The error is one of the environment.
func Append(path string, data []byte) error {
	return environment(write(path, os.O_APPEND, data))
}

func write(path string, mode int, data []byte) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|mode, 0o644)
	if err != nil {
		return err
	}
	_, err = f.Write(data)
	return errors.Join(err, f.Close())
}

func environment(err error) error {
	if err == nil {
		return nil
	}
	return &Error{Exit: reports.ExitEnvironment, Err: err}
}
