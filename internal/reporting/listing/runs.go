package listing

import (
	"encoding/json"
	"os"
	"path/filepath"
	"sync"

	"github.com/whitewater-kv/whitewater/reports/summary"
	"github.com/whitewater-kv/whitewater/store"
)

// Run is a run in a list.
type Run struct {
	store.Entry
	Running bool
	// Settings are those in which the runs of its scenario differ. Only Directory.Runs sets them.
	Settings map[string]string

	read *reading
}

// reading is what was read of a run, and the state of its folder then.
type reading struct {
	folder, verdict Stamp
	entry           store.Entry
	settings        func() map[string]string
	document        func() summary.Document
	bytes           func() int64
	hasComparison   func() bool
}

// Ref names the run within its directory: SCENARIO/ID.
func (r Run) Ref() string { return r.Scenario + "/" + r.ID }

// Document returns the content of the run's verdict.json, or the zero value if that is missing or damaged.
func (r Run) Document() summary.Document { return r.read.document() }

// Bytes returns the size of the run's folder.
func (r Run) Bytes() int64 { return r.read.bytes() }

// VerdictOf returns a run's verdict, or what there is in its place.
func VerdictOf(e store.Entry) string {
	switch {
	case FromOtherVersion(e):
		return "written by another version (" + e.Schema + ")"
	case e.Verdict != "":
		return e.Verdict
	case store.Running(e.Path):
		return "running"
	}
	return "not checked"
}

// FromOtherVersion reports whether a run's verdict has a format that this version doesn't know.
func FromOtherVersion(e store.Entry) bool { return e.Schema != "" && e.Schema != summary.VerdictSchema }

// Runs returns all runs, the newest first.
func (d *Directory) Runs() ([]Run, error) {
	folders, err := store.Folders(d.Root)
	if err != nil {
		return nil, err
	}
	runs, finished := make([]Run, 0, len(folders)), make(map[string]*reading, len(folders))
	for _, folder := range folders {
		run, _ := d.Run(folder) // all of these folders are those of runs
		runs = append(runs, run)
		if run.Finished {
			finished[folder] = run.read
		}
	}
	tellApart(runs)
	d.mu.Lock()
	defer d.mu.Unlock()
	d.runs = finished // those that were removed are forgotten
	if len(d.settings) > len(runs) {
		clear(d.settings)
	}
	return runs, nil
}

// Run returns the run in a folder, or false if the folder's name is not that of a run.
func (d *Directory) Run(folder string) (Run, bool) {
	d.mu.Lock()
	read := d.runs[folder]
	d.mu.Unlock()
	now := reading{folder: StampOf(folder), verdict: StampOf(folder, store.VerdictFile)}
	if read != nil && read.folder == now.folder && read.verdict == now.verdict {
		return Run{Entry: read.entry, read: read}, true
	}
	var isRun bool
	if now.entry, isRun = store.EntryOf(folder); !isRun {
		return Run{}, false
	}
	now.settings = sync.OnceValue(func() map[string]string { return d.settingsOf(folder) })
	now.document = sync.OnceValue(func() summary.Document { return documentOf(folder) })
	now.bytes = sync.OnceValue(func() int64 {
		size, _ := store.Size(folder) // the list is for finding a run, whatever its state
		return size
	})
	now.hasComparison = sync.OnceValue(func() bool { return StampOf(folder, ComparisonFile) != Stamp{} })
	return Run{Entry: now.entry, Running: store.Running(folder), read: &now}, true
}

func documentOf(folder string) (d summary.Document) {
	data, err := os.ReadFile(filepath.Join(folder, store.VerdictFile))
	if err != nil || json.Unmarshal(data, &d) != nil {
		return summary.Document{}
	}
	return d
}

// Running returns the runs that are being written, the newest first. It opens no file of a finished run.
func (d *Directory) Running() (runs []Run, err error) {
	folders, err := store.Folders(d.Root)
	for _, folder := range folders {
		if StampOf(folder, store.ManifestFile) != (Stamp{}) || !store.Running(folder) {
			continue
		}
		if run, _ := d.Run(folder); run.Running {
			runs = append(runs, run)
		}
	}
	return runs, err
}
