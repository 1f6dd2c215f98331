package simulation

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

const (
	// unfinished begins the names of folders in which programs are being built.
	unfinished = ".building-"
	// abandoned is the age from which such a folder can't belong to a running program.
	abandoned = 6 * time.Hour
	// keptPrograms is how many programs the cache has at most. Each change of a server's source makes a new one.
	keptPrograms = 48
)

// cached returns the program with a sum. If it isn't in the cache, build must write it to out; scratch is an empty folder.
func (t *toolchain) cached(sum string, build func(scratch, out string) error) (program, error) {
	p := program{Sum: sum, path: filepath.Join(t.cache, sum)}
	if touch(p.path) {
		return p, nil
	}
	sweep(t.cache, time.Now())
	scratch, err := os.MkdirTemp(t.cache, unfinished)
	if err != nil {
		return p, err
	}
	defer os.RemoveAll(scratch)
	out := filepath.Join(scratch, "program")
	if err := build(scratch, out); err != nil {
		return p, err
	}
	return p, os.Rename(out, p.path)
}

// touch notes that a program is used, and reports whether it exists.
func touch(path string) bool {
	now := time.Now()
	_ = os.Chtimes(path, now, now) // the cache may be read-only
	_, err := os.Stat(path)
	return err == nil
}

// sweep makes room for one more program by removing those that weren't used for the longest time. It also removes what killed builds left.
func sweep(cache string, now time.Time) {
	entries, _ := os.ReadDir(cache) // what can't be removed now is tried again with the next build
	var programs []os.FileInfo
	for _, entry := range entries {
		switch info, err := entry.Info(); {
		case err != nil:
		case !strings.HasPrefix(info.Name(), unfinished):
			programs = append(programs, info)
		case now.Sub(info.ModTime()) > abandoned:
			os.RemoveAll(filepath.Join(cache, info.Name()))
		}
	}
	slices.SortFunc(programs, func(a, b os.FileInfo) int { return b.ModTime().Compare(a.ModTime()) })
	for _, old := range programs[min(len(programs), keptPrograms-1):] {
		os.Remove(filepath.Join(cache, old.Name()))
	}
}
