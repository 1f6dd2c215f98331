package store

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"
)

// Entry is a run in a list.
type Entry struct {
	ID       string
	Scenario string // the name of its folder
	Path     string
	Time     time.Time // when it began
	Finished bool
	Schema   string // of verdict.json; "" if there is none
	Verdict  string // as in verdict.json; "" if there is none
	ExitCode int
}

// Passed reports whether the run has a verdict, with the exit code 0.
func (e Entry) Passed() bool { return e.Verdict != "" && e.ExitCode == 0 }

// Hunts keep their folders beside those of the scenarios.
const (
	HuntsFolder = "hunts"
	HuntFile    = "hunt.json" // the state of a hunt, in its folder
)

// List is every run under root, the newest first. A root that does not exist holds none.
func List(root string) ([]Entry, error) {
	folders, err := Folders(root)
	return entriesOf(folders), err
}

// Folders returns the paths of the runs that List would return, without reading any of their files.
func Folders(root string) ([]string, error) {
	scenarios, err := os.ReadDir(root)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("list runs: %w", err)
	}
	var folders []string
	for _, scenario := range scenarios {
		if !scenario.IsDir() {
			continue
		}
		runs, err := runsOf(filepath.Join(root, scenario.Name()))
		if err != nil && !errors.Is(err, fs.ErrNotExist) { // it may have just been pruned
			return nil, fmt.Errorf("list runs: %w", err)
		}
		folders = append(folders, runs...)
	}
	slices.SortStableFunc(folders, func(a, b string) int { return cmp.Compare(filepath.Base(b), filepath.Base(a)) })
	return folders, nil
}

// runsOf returns the paths of the runs in a scenario's folder, the newest first.
func runsOf(folder string) (paths []string, err error) {
	runs, err := os.ReadDir(folder)
	for _, run := range slices.Backward(runs) {
		if path := filepath.Join(folder, run.Name()); run.IsDir() && isRunFolder(path) {
			paths = append(paths, path)
		}
	}
	return paths, err
}

func entriesOf(folders []string) (entries []Entry) {
	for _, folder := range folders {
		if e, ok := EntryOf(folder); ok {
			entries = append(entries, e)
		}
	}
	return entries
}

// IsID reports whether a name has the form of a run's ID.
func IsID(name string) bool { return idForm.MatchString(name) }

// isRunFolder goes by the name, except among the hunts: one with a four-digit seed has a name that looks like a run's ID.
func isRunFolder(path string) bool {
	if filepath.Base(filepath.Dir(path)) == HuntsFolder {
		if _, err := os.Stat(filepath.Join(path, HuntFile)); err == nil {
			return false
		}
	}
	return IsID(filepath.Base(path))
}

// EntryOf is the entry of the run in a folder; false if it is not a run's folder.
func EntryOf(path string) (Entry, bool) {
	if !isRunFolder(path) {
		return Entry{}, false
	}
	e := Entry{ID: filepath.Base(path), Scenario: filepath.Base(filepath.Dir(path)), Path: path}
	// The form of the ID was checked; a day that does not exist leaves the zero time.
	e.Time, _ = time.Parse(idTime, e.ID[:len(idTime)])
	_, err := os.Stat(filepath.Join(path, ManifestFile))
	e.Finished = err == nil
	var verdict struct {
		Schema   string `json:"schema"`
		Verdict  string `json:"verdict"`
		ExitCode int    `json:"exit_code"`
	}
	// A verdict that is missing or damaged is none.
	if data, err := os.ReadFile(filepath.Join(path, VerdictFile)); err == nil && json.Unmarshal(data, &verdict) == nil {
		e.Schema, e.Verdict, e.ExitCode = verdict.Schema, verdict.Verdict, verdict.ExitCode
	}
	return e, true
}

// Keep says which runs to keep. A run is kept if any of it says so; one that is being written always is.
type Keep struct {
	Newest  int           // this many
	Younger time.Duration // those that began less than this ago
	Failed  bool          // those that did not pass: an exit code other than 0, or no verdict
}

// Surplus is the entries (of List) that are not to be kept.
func Surplus(entries []Entry, keep Keep, now time.Time) []Entry {
	var surplus []Entry
	for i, e := range entries {
		kept := i < keep.Newest || now.Sub(e.Time) < keep.Younger || keep.Failed && !e.Passed() || Running(e.Path)
		if !kept {
			surplus = append(surplus, e)
		}
	}
	return surplus
}

// Prune removes the runs under root that are not to be kept, and the links and folders left pointing at nothing. It
// returns those removed.
func Prune(root string, keep Keep, now time.Time) ([]Entry, error) {
	entries, err := List(root)
	if err != nil {
		return nil, err
	}
	var removed []Entry
	for _, e := range Surplus(entries, keep, now) {
		scenario := filepath.Dir(e.Path)
		if err := errors.Join(restoreLinks(root), restoreLinks(scenario), os.RemoveAll(e.Path)); err != nil {
			return removed, fmt.Errorf("remove run %s: %w", e.ID, err)
		}
		removed = append(removed, e)
		dropDangling(scenario)
		os.Remove(scenario) // only if it is empty
	}
	dropDangling(root)
	return removed, nil
}

// Size is the number of bytes in the files of a folder.
func Size(path string) (int64, error) {
	var size int64
	err := filepath.WalkDir(path, func(_ string, d fs.DirEntry, err error) error {
		if err != nil || !d.Type().IsRegular() {
			return err
		}
		info, err := d.Info()
		if errors.Is(err, fs.ErrNotExist) {
			return nil // removed meanwhile
		}
		if err == nil {
			size += info.Size()
		}
		return err
	})
	return size, err
}
