// Package listing says what a directory of runs has: its runs, and the campaigns that they belong to. The commands and the web server
// both use it, so that they agree.
package listing

import (
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/whitewater-kv/whitewater/internal/search/hunt"
)

// Directory is a directory of runs. It only reads a file again if that has changed. Its methods may be called by any goroutine.
type Directory struct {
	Root string // it needn't exist
	// Program is how the user calls Whitewater, and Option the flag that leads to Root, with a space before it. Commands are made of them.
	Program, Option string

	mu       sync.Mutex
	runs     map[string]*reading          // the finished ones, by path
	settings map[string]map[string]string // by the text of the scenario, without its seed
	pages    map[string]pageReading       // by path
	hunts    huntsReading
}

// Hunts returns the directory as hunts see it.
func (d *Directory) Hunts() hunt.Store {
	return hunt.Store{Root: d.Root, Program: d.Program, Option: d.Option}
}

// Stamp changes when a file is written. That of a missing file is zero.
type Stamp struct {
	at   time.Time
	size int64
}

// StampOf returns the stamp of the file or folder with this path.
func StampOf(path ...string) Stamp {
	info, err := os.Stat(filepath.Join(path...))
	if err != nil {
		return Stamp{}
	}
	return Stamp{info.ModTime(), info.Size()}
}
