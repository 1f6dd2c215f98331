//go:build !whitewater_noreports

package judge

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/whitewater-kv/whitewater/internal/text/glob"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/store"
)

// retract replaces the reports that were written before something else could not be. One that cannot be replaced is removed, so that it
// isn't taken for the run's result. The verdict comes first, in case that there is room for nothing else.
func retract(run *store.Run, sum *reports.Summary) {
	verdict, _ := reports.Find("json")
	outputs, _ := verdict.Render(sum) // without it, the old one is just removed
	os.Remove(run.File(store.VerdictFile))
	for _, format := range reports.Formats {
		outputs = append(outputs, outdated(run, format, sum)...)
	}
	for _, o := range outputs {
		_ = run.Write(o.Path, o.Data) // a missing report is better than a wrong one
	}
	if run.Finish() != nil {
		os.Remove(run.File(store.ManifestFile)) // an earlier one doesn't match any more
	}
}

// outdated removes the files of a format that were written with other contents, and returns their replacements.
func outdated(run *store.Run, format reports.Format, sum *reports.Summary) (replacements []reports.Output) {
	outputs, err := format.Render(sum)
	if err != nil {
		os.Remove(run.File(format.File))
	}
	for _, o := range outputs {
		if old, err := run.Read(o.Path); err == nil && !bytes.Equal(old, o.Data) {
			os.Remove(run.File(o.Path))
			replacements = append(replacements, o)
		}
	}
	return replacements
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
