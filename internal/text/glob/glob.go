// Package glob finds files by a pattern, in a directory whose own name may contain any characters.
package glob

import (
	"cmp"
	"io/fs"
	"os"
	"path/filepath"
)

// In returns the sorted paths of the files below a directory that match a pattern with slashes. Unlike filepath.Glob, it doesn't take the
// brackets in a name such as job[1] for a part of the pattern. A malformed pattern matches nothing.
func In(dir, pattern string) []string {
	paths, _ := fs.Glob(os.DirFS(cmp.Or(dir, ".")), pattern)
	for i, name := range paths {
		paths[i] = filepath.Join(dir, filepath.FromSlash(name))
	}
	return paths
}
