package judge

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/whitewater-kv/whitewater/internal/text/glob"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/store"
)

// retract replaces a verdict that was written before something else could not be; if it cannot be replaced either, it is
// removed, so that it isn't taken for the run's verdict.
func retract(run *store.Run, sum *reports.Summary) {
	format, _ := reports.Find("json")
	outputs, err := format.Render(sum)
	for _, o := range outputs {
		err = errors.Join(err, run.Write(o.Path, o.Data))
	}
	if err != nil {
		os.Remove(run.File(store.VerdictFile))
	}
	if run.Finish() != nil {
		os.Remove(run.File(store.ManifestFile)) // an earlier one doesn't match any more
	}
}

// write renders every format into the run's folder, whose manifest comes last. Counterexamples of an earlier verdict are removed.
func write(run *store.Run, sum *reports.Summary, onlyVerdict bool) error {
	written := map[string]bool{}
	for _, format := range reports.Formats {
		if onlyVerdict && format.Name != "json" {
			continue
		}
		outputs, err := format.Render(sum)
		if err != nil {
			return err
		}
		for _, o := range outputs {
			if err := run.Write(o.Path, o.Data); err != nil {
				return err
			}
			written[run.File(o.Path)] = true
		}
	}
	return errors.Join(dropCounterexamples(run, written), run.Finish())
}

// dropCounterexamples removes the files of counterexamples, except some, and the folders that are empty then.
func dropCounterexamples(run *store.Run, except map[string]bool) error {
	root := run.File("counterexample")
	err := filepath.WalkDir(root, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() || except[path] {
			return err
		}
		err = os.Remove(path)
		_ = os.Remove(filepath.Dir(path)) // which fails unless it is empty
		return err
	})
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	_ = os.Remove(root)
	return err
}

// Keep says when the members' data is kept with a run; its history always is.
type Keep string

// The values of Keep.
const (
	KeepNever  Keep = "never"
	KeepFailed Keep = "failed" // unless the run passed
	KeepAlways Keep = "always"
)

// keptData is the size of the members' data that a run's folder has.
func keptData(run *store.Run) (bytes int64) {
	for _, folder := range dataFolders(run) {
		size, _ := store.Size(folder) // what cannot be read is not counted
		bytes += size
	}
	return bytes
}

// dataFolders returns the paths of the members' data.
func dataFolders(run *store.Run) []string { return glob.In(run.Path(), "nodes/*/data") }

// dropData removes the members' data folders of a run that ended with the exit code, if they are not to be kept.
func dropData(run *store.Run, keep Keep, exit int) error {
	if keep == KeepAlways || keep == KeepFailed && exit != reports.ExitPass {
		return nil
	}
	for _, folder := range dataFolders(run) {
		if err := os.RemoveAll(folder); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("remove a member's data: %w", err)
		}
	}
	return nil
}
