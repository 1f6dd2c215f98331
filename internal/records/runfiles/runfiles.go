// Package runfiles handles the directory of a run as a whole: it recognizes one, and carries its files from the machine that recorded
// them to the one that judges them.
package runfiles

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"

	"github.com/whitewater-kv/whitewater/cluster/machine"
	"github.com/whitewater-kv/whitewater/store"
)

// Files has the contents of a run's files, by their names in its directory.
type Files map[string][]byte

// Read reads the files of a run. The members' data is left out, because it is large, and a replay makes it again.
func Read(folder fs.FS) (Files, error) {
	files := Files{}
	return files, fs.WalkDir(folder, ".", func(name string, entry fs.DirEntry, err error) error {
		if data, _ := path.Match("nodes/*/"+machine.Data, name); data && entry.IsDir() {
			return fs.SkipDir
		}
		if err == nil && entry.Type().IsRegular() && name != store.OwnedFile {
			files[name], err = fs.ReadFile(folder, name)
		}
		return err
	})
}

// Write writes the files into a directory, and nowhere else.
func (files Files) Write(folder string) error {
	for name, content := range files {
		if !filepath.IsLocal(name) {
			return fmt.Errorf("a worker sent %q, which is outside of the run's directory", name)
		}
		path := filepath.Join(folder, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, content, 0o644)); err != nil {
			return err
		}
	}
	return nil
}
