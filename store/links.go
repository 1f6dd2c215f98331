package store

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
)

// linkNames are the names of the links to runs, in the root and in each scenario's folder.
//
// Archives, such as the artifacts of CI systems, often don't keep links. They have a copy of the run in the place of one, or a file with the
// link's text, or nothing. Reading leaves such a stand-in alone, and writing replaces it.
var linkNames = []string{"latest", "current"}

// link points root/name and root/scenario/name at a run.
func link(run, name string) error {
	scenario := filepath.Dir(run)
	id := filepath.Base(run)
	return errors.Join(
		replaceLink(filepath.Join(scenario, name), id),
		replaceLink(filepath.Join(filepath.Dir(scenario), name), filepath.Join(filepath.Base(scenario), id)))
}

func replaceLink(path, target string) error {
	if err := clearStandIn(path); err != nil {
		return err
	}
	folder, err := os.MkdirTemp(filepath.Dir(path), ".partial-*") // others may be at it, too
	if err != nil {
		return err
	}
	defer os.RemoveAll(folder)
	partial := filepath.Join(folder, "link")
	if err := os.Symlink(target, partial); err != nil {
		return err
	}
	return os.Rename(partial, path)
}

// clearing keeps runs that begin at the same time from finding a half-removed copy.
var clearing sync.Mutex

// clearStandIn makes room for a link. A copy whose original is missing gets another name, because it is all that is left of that run.
func clearStandIn(path string) error {
	clearing.Lock()
	defer clearing.Unlock()
	info, err := os.Lstat(path)
	switch {
	case err != nil || info.Mode()&fs.ModeSymlink != 0:
		return nil
	case standsFor(path) != "":
		return os.RemoveAll(path)
	case hasRunFiles(path):
		aside, err := os.MkdirTemp(filepath.Dir(path), filepath.Base(path)+"-copy-*")
		if err != nil {
			return err
		}
		return errors.Join(os.Remove(aside), os.Rename(path, aside))
	case info.IsDir() && os.Remove(path) == nil: // it was empty
		return nil
	}
	return fmt.Errorf("%s is neither a link nor a copy of a run: move it away", path)
}

// standsFor returns the folder of the run for whose link an archive has left a stand-in at a path, or "".
func standsFor(path string) string {
	info, err := os.Lstat(path)
	switch {
	case err != nil || !slices.Contains(linkNames, filepath.Base(path)):
		return ""
	case info.IsDir():
		return originalOf(path)
	case !info.Mode().IsRegular() || info.Size() > 1024:
		return ""
	}
	text, _ := os.ReadFile(path) // what can't be read names no run
	if target := strings.TrimSpace(string(text)); filepath.IsLocal(target) && idForm.MatchString(filepath.Base(target)) {
		return filepath.Join(filepath.Dir(path), target)
	}
	return ""
}

// originalOf returns the newest run that has the same history as a copy, and that a link in the copy's place could lead to, or "".
func originalOf(copied string) string {
	want, err := os.Stat(filepath.Join(copied, HistoryFile))
	if err != nil {
		return ""
	}
	digest := func(folder string) string {
		r := &Run{path: folder}
		sum, _ := r.hash(r.File(HistoryFile)) // what can't be read matches nothing
		return sum
	}
	sum := digest(copied)
	for _, e := range runsNear(copied) {
		if info, err := os.Stat(filepath.Join(e.Path, HistoryFile)); err == nil && info.Size() == want.Size() && sum != "" && digest(e.Path) == sum {
			return e.Path
		}
	}
	return ""
}

// runsNear returns the runs that a link at a path could lead to, the newest first: those of the scenario or of the store that it is in.
func runsNear(path string) []Entry {
	folder := filepath.Dir(path)
	if all, _ := List(folder); len(all) > 0 {
		return all
	}
	all, _ := runsOf(folder) // a folder that can't be read has none
	return entriesOf(all)
}

// insteadOfLink returns the newest run that a missing link could lead to, or nil.
func insteadOfLink(path string) *Run {
	if !slices.Contains(linkNames, filepath.Base(path)) {
		return nil
	}
	if all := runsNear(path); len(all) > 0 {
		return &Run{path: all[0].Path, id: all[0].ID}
	}
	return nil
}

// restoreLinks turns the stand-ins in a folder into links again.
func restoreLinks(folder string) error {
	for _, name := range linkNames {
		path := filepath.Join(folder, name)
		if run := standsFor(path); run != "" {
			target, err := filepath.Rel(folder, run)
			if err == nil {
				err = replaceLink(path, target)
			}
			if err != nil {
				return err
			}
		}
	}
	return nil
}

// dropDangling removes links to runs that are gone.
func dropDangling(folder string) {
	for _, name := range linkNames {
		path := filepath.Join(folder, name)
		info, err := os.Lstat(path)
		if err != nil || info.Mode()&fs.ModeSymlink == 0 {
			continue
		}
		if _, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) {
			os.Remove(path)
		}
	}
}
