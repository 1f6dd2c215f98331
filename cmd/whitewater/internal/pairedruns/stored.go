package pairedruns

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"

	"github.com/whitewater-kv/whitewater/internal/reporting/compare"
	"github.com/whitewater-kv/whitewater/internal/runner/failure"
	"github.com/whitewater-kv/whitewater/internal/simulation/work"
	"github.com/whitewater-kv/whitewater/internal/text/escape"
	"github.com/whitewater-kv/whitewater/internal/text/glob"
	"github.com/whitewater-kv/whitewater/store"
)

// Load loads a side: stores, runs, baseline files, and settings.
func Load(root string, refs []string) (runs []compare.Run, err error) {
	for _, ref := range refs {
		found, err := loadOne(root, ref)
		if err != nil {
			return nil, err
		}
		runs = append(runs, found...)
	}
	return distinct(runs), nil
}

// distinct counts a run once, by whatever names it was given: twice, through the links latest and current, in a baseline
// too.
func distinct(runs []compare.Run) (once []compare.Run) {
	seen := map[string]bool{}
	for _, r := range runs {
		id := fmt.Sprintf("%s/%s/%d", r.Document.Scenario, r.Document.Run, r.Document.Seed)
		if r.Document.Run == "" || !seen[id] {
			once = append(once, r)
		}
		seen[id] = true
	}
	return once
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
		stored, err := store.Open(root, folder)
		if err == nil {
			err = stored.Intact(compare.Files...)
		}
		if err != nil {
			return nil, failure.Environment(err)
		}
		run, err := compare.Load(func(name string) ([]byte, error) { return os.ReadFile(filepath.Join(folder, name)) })
		if err != nil {
			return nil, failure.Usagef("run %s: %w", folder, err)
		}
		run.Settings, run.Dir, run.SelectedBy = SettingsOf(folder), folder, selectedBy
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
