package campaign

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"

	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/store"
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

// Append adds a line of JSON to a file of a campaign, and makes it and its folder. An error in writing is one of the environment.
func Append(path string, value any) error {
	line, err := json.Marshal(value)
	if err != nil {
		return err
	}
	return environment(write(path, os.O_APPEND, append(line, '\n')))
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

// RemoveRun removes the directory of a run, if it has one. The summary may be nil.
func RemoveRun(sum *reports.Summary) error {
	if sum == nil {
		return nil
	}
	dir := filepath.Dir(sum.Report)
	if _, stored := store.EntryOf(dir); !stored || sum.Report == "" {
		return nil
	}
	return store.Remove(dir)
}
