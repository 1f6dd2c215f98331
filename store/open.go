package store

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"unsafe"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/text/plaintext"
	"github.com/whitewater-kv/whitewater/internal/text/spelling"
)

// Open finds a run: by the path of its folder or of a bare history file, by its ID or a unique beginning of it, as
// "latest" (the newest that finished; if none has, the newest) or "register-chaos/latest", or counted from the newest as "-1", "-2".
func Open(root, ref string) (*Run, error) {
	if n, err := strconv.Atoi(ref); err == nil && n < 0 {
		return nth(root, -n)
	}
	if ref == "" {
		return nil, errors.New("no run given; expected a path, an ID or ID prefix, latest, or -1, -2 …")
	}
	for _, path := range []string{filepath.Join(root, ref), ref} {
		if r, err := openPath(path); r != nil || err != nil {
			return r, err
		}
	}
	if r := insteadOfLink(filepath.Join(root, ref)); r != nil {
		return r, nil
	}
	if ref == "latest" { // the error says that there are no runs
		return nth(root, 1)
	}
	return byID(root, ref)
}

func nth(root string, n int) (*Run, error) {
	entries, err := List(root)
	if err != nil {
		return nil, err
	}
	if n > len(entries) {
		return nil, fmt.Errorf("run -%d not found: %s has %s", n, root, spelling.Count(len(entries), "run"))
	}
	return &Run{path: entries[n-1].Path, id: entries[n-1].ID}, nil
}

// openPath is the run at a path; nil if nothing is there.
func openPath(path string) (*Run, error) {
	path, err := filepath.EvalSymlinks(cmp.Or(standsFor(path), path))
	if err != nil {
		return nil, nil // nothing there: it may be an ID
	}
	info, err := os.Stat(path)
	if err != nil {
		return nil, err
	}
	if !info.IsDir() {
		return &Run{path: filepath.Dir(path), id: filepath.Base(path), bare: path}, nil
	}
	if hasRunFiles(path) || idForm.MatchString(filepath.Base(path)) {
		return &Run{path: path, id: filepath.Base(path)}, nil
	}
	return nil, fmt.Errorf("%s is not a run: it has no %s", path, HistoryFile)
}

// hasRunFiles reports whether a folder has any of the files by which a run is recognized.
func hasRunFiles(folder string) bool {
	return slices.ContainsFunc([]string{HistoryFile, plainHistory, ManifestFile, OwnedFile}, func(name string) bool {
		_, err := os.Stat(filepath.Join(folder, name))
		return err == nil
	})
}

func byID(root, ref string) (*Run, error) {
	entries, err := List(root)
	if err != nil {
		return nil, err
	}
	var found []Entry
	for _, e := range entries {
		if e.ID == ref {
			found = []Entry{e}
			break
		}
		if strings.HasPrefix(e.ID, ref) {
			found = append(found, e)
		}
	}
	switch len(found) {
	case 1:
		return &Run{path: found[0].Path, id: found[0].ID}, nil
	case 0:
		return nil, fmt.Errorf("run %q not found: neither a path nor a run in %s (%s); expected a path, an ID or ID prefix, latest, or -1, -2 …: %w",
			ref, root, spelling.Count(len(entries), "run"), fs.ErrNotExist)
	}
	var ids []string
	for _, e := range found {
		ids = append(ids, e.ID)
	}
	return nil, fmt.Errorf("%q matches %d runs: %s", ref, len(found), strings.Join(ids, ", "))
}

// plainHistory is what a history is called that someone unpacked.
const plainHistory = "history.jsonl"

// History reads the history back. If its end is torn, as by the death of the harness, the rest is read, and
// Meta.Interrupted says so.
func (r *Run) History() (*history.History, error) {
	h, err := r.text()
	if err != nil {
		return nil, err
	}
	if h == nil {
		var j history.Journal
		torn, err := r.records(history.ReadSettled, func(record history.Record) error { j.Add(record); return nil })
		if err != nil {
			return nil, err
		}
		h = j.End()
		h.Meta.Interrupted = h.Meta.Interrupted || torn
	}
	if h.Meta.Run == "" && !r.Bare() {
		h.Meta.Run = r.id
	}
	return h, nil
}

// text is the history if it is written as text; nil otherwise.
func (r *Run) text() (*history.History, error) {
	f, size, err := r.openHistory()
	if err != nil {
		return nil, err
	}
	defer f.Close()
	if form(f) != text {
		return nil, nil
	}
	read := bytes.NewBuffer(make([]byte, 0, size+bytes.MinRead))
	if _, err := read.ReadFrom(plaintext.NewReader(f)); err != nil {
		return nil, err
	}
	all := read.Bytes()
	if err := plaintext.Check(all); err != nil {
		return nil, fmt.Errorf("read %s: %w", f.Name(), err)
	}
	h, err := history.ParseHistory(unsafe.String(unsafe.SliceData(all), len(all))) // without a copy: nothing else has these bytes
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", f.Name(), err)
	}
	return h, nil
}

// errText is the error of reading text record by record.
var errText = errors.New("a text history cannot be read record by record")

// Records gives the history's records to each, one after another as they were written, and keeps none. torn says that its
// end is cut off. It ends with each's error. Text has to be read whole.
func (r *Run) Records(each func(history.Record) error) (torn bool, err error) {
	return r.records(history.ReadLines, each)
}

func (r *Run) records(read lineReader, each func(history.Record) error) (torn bool, err error) {
	f, size, err := r.openHistory()
	if err != nil {
		return false, err
	}
	defer f.Close()
	var eachErr error // it says nothing about the file, so it is returned as it is
	take := func(record history.Record) error {
		eachErr = each(record)
		return eachErr
	}
	switch form(f) {
	case packed:
		torn, err = readFrames(f, size, read, take)
	case jsonLines:
		torn, err = read(f, take)
	default:
		err = errText
	}
	if eachErr != nil {
		return torn, eachErr
	}
	if err != nil {
		return torn, fmt.Errorf("read %s: %w", f.Name(), err)
	}
	return torn, nil
}

// openHistory opens the history's file.
func (r *Run) openHistory() (*os.File, int64, error) {
	path := r.bare
	if path == "" {
		path = r.File(HistoryFile)
		if _, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) {
			path = r.File(plainHistory)
		}
	}
	f, err := os.Open(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, 0, fmt.Errorf("run %s has no history (%s): %w", r.path, HistoryFile, fs.ErrNotExist)
	}
	if err != nil {
		return nil, 0, err
	}
	info, err := f.Stat()
	if err != nil {
		return nil, 0, errors.Join(err, f.Close())
	}
	return f, info.Size(), nil
}
