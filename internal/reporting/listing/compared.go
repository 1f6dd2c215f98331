package listing

import (
	"io/fs"

	"github.com/whitewater-kv/whitewater/internal/reporting/compare"
	"github.com/whitewater-kv/whitewater/store"
)

// DamageError says that a run is not as it was when it was judged.
type DamageError struct{ error }

// Compared reads what a comparison needs from the files of the run in a folder.
func Compared(folder string, files fs.FS) (compare.Run, error) {
	stored, err := store.Open("", folder)
	if err == nil {
		err = stored.Intact(compare.Files...)
	}
	if err != nil {
		return compare.Run{}, DamageError{err}
	}
	run, err := compare.Load(func(name string) ([]byte, error) { return fs.ReadFile(files, name) })
	run.Settings, run.Dir = parseSettings(scenarioIn(files)), folder
	return run, err
}
