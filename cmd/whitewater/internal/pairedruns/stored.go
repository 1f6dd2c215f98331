package pairedruns

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"

	"github.com/whitewater-kv/whitewater/internal/reporting/compare"
	"github.com/whitewater-kv/whitewater/internal/reporting/listing"
	"github.com/whitewater-kv/whitewater/internal/runner/failure"
	"github.com/whitewater-kv/whitewater/internal/simulation/work"
	"github.com/whitewater-kv/whitewater/internal/text/escape"
	"github.com/whitewater-kv/whitewater/internal/text/glob"
	"github.com/whitewater-kv/whitewater/store"
)

// Loader loads the sides of a comparison from stores, runs, baseline files, and settings.
func Loader(root string) compare.Loader {
	return func(ref string) ([]compare.Run, error) { return loadOne(root, ref) }
}

func loadOne(root, ref string) ([]compare.Run, error) {
	info, err := os.Stat(ref)
	if err == nil && info.Mode().IsRegular() {
		f, err := os.Open(ref)
		if err != nil {
			return nil, failure.Environment(err)
		}
		runs, err := compare.ReadBaseline(f)
		if err != nil {
			return nil, failure.Usagef("baseline %s: %w", ref, errors.Join(err, f.Close()))
		}
		return runs, f.Close()
	}
	var folders, selectedBy []string
	if err == nil && info.IsDir() && !isRun(ref) {
		if folders, err = stored(ref); err != nil {
			return nil, err
		}
	} else if err != nil && selector.MatchString(ref) {
		selectedBy = fieldsOf(ref)
		if folders, err = selected(root, ref); err != nil {
			return nil, err
		}
	} else {
		run, err := store.Open(root, ref)
		if err != nil {
			return nil, failure.Usage(err)
		}
		folders = []string{run.Path()}
	}
	var runs []compare.Run
	for _, folder := range folders {
		run, err := listing.Compared(folder, os.DirFS(folder))
		if _, damaged := errors.AsType[listing.DamageError](err); damaged {
			return nil, failure.Environment(err)
		}
		if err != nil {
			return nil, failure.Usagef("run %s: %w", folder, err)
		}
		run.SelectedBy = selectedBy
		runs = append(runs, run)
	}
	return runs, nil
}

func isRun(folder string) bool {
	_, err := os.Stat(filepath.Join(folder, store.VerdictFile))
	return err == nil
}

// stored are the judged runs of a store, or of one scenario's folder in it, the oldest first.
func stored(folder string) (paths []string, err error) {
	entries, err := store.List(folder)
	if err != nil {
		return nil, failure.Environment(err)
	}
	for _, e := range entries {
		if isRun(e.Path) {
			paths = append(paths, e.Path)
		}
	}
	if len(paths) == 0 { // a scenario's folder: its runs are its folders
		for _, verdict := range glob.In(folder, "*/"+store.VerdictFile) {
			paths = append(paths, filepath.Dir(verdict))
		}
		paths = slices.DeleteFunc(paths, func(p string) bool { return filepath.Base(p) == "latest" || filepath.Base(p) == "current" })
	} else {
		slices.Reverse(paths)
	}
	if len(paths) == 0 {
		return nil, failure.Usagef("%s has no runs with a verdict", folder)
	}
	return paths, nil
}

// WriteText writes a comparison as text, followed by the command for the profiles of two runs with the same seed, if there are such.
func WriteText(w io.Writer, c *compare.Comparison, width int) error {
	if _, err := io.WriteString(escape.Lines(w), c.Text(true, width)); err != nil {
		return err
	}
	for _, base := range c.Base {
		for _, other := range c.New {
			if base.Profile != nil && other.Profile != nil && base.Dir != "" && other.Dir != "" && base.Document.Seed == other.Document.Seed {
				_, err := io.WriteString(escape.Lines(w), profileHint(filepath.Join(base.Dir, work.ProfileFile), filepath.Join(other.Dir, work.ProfileFile)))
				return err
			}
		}
	}
	return nil
}

// profileHint is the line with the command that shows the difference between two profiles.
func profileHint(base, other string) string {
	return fmt.Sprintf("  profile  go tool pprof -diff_base %s %s\n", escape.Shell(base), escape.Shell(other))
}
