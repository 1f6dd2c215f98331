package store

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
)

// Write puts a file into the run's folder, whole or not at all, with the folders of its name ("counterexample/r17/ops.jsonl").
func (r *Run) Write(name string, data []byte) error {
	if err := r.inside(name); err != nil {
		return err
	}
	path := r.File(name)
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return fmt.Errorf("write %s: %w", path, err)
	}
	if err := replaceFile(path, data); err != nil {
		return fmt.Errorf("write %s: %w", path, err)
	}
	return nil
}

func (r *Run) inside(name string) error {
	if r.Bare() {
		return fmt.Errorf("%s is a bare history file, not a run's directory: it has no %s", r.bare, name)
	}
	if !filepath.IsLocal(filepath.FromSlash(name)) {
		return fmt.Errorf("%q is not a file inside a run's directory", name)
	}
	return nil
}

// replaceFile writes beside the file and renames, so that no reader ever sees a part.
func replaceFile(path string, data []byte) error {
	f, err := os.CreateTemp(filepath.Dir(path), ".partial-*")
	if err != nil {
		return err
	}
	_, err = f.Write(data)
	err = errors.Join(err, f.Chmod(0o644), f.Close())
	if err == nil {
		err = os.Rename(f.Name(), path)
	}
	if err != nil {
		return errors.Join(err, os.Remove(f.Name()))
	}
	return nil
}

// Read is the contents of a file in the run's folder.
func (r *Run) Read(name string) ([]byte, error) {
	if err := r.inside(name); err != nil {
		return nil, err
	}
	data, err := os.ReadFile(r.File(name))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("run %s has no %s: %w", r.path, name, fs.ErrNotExist)
	}
	return data, err
}

// Finish ends a run, or brings up to date one that was judged again: it writes the manifest. A run that was being
// written is closed, and the links named latest point at it from now on, unless no operation was recorded: a cluster that
// did not start must not take the place of the last run.
func (r *Run) Finish() error {
	if r.Bare() {
		return nil
	}
	r.mu.Lock()
	writing, worked := r.journal != nil, r.worked
	lost, dropped := len(r.unsaved), r.dropped
	r.mu.Unlock()
	err := r.close()
	if lost > 0 {
		err = errors.Join(err, fmt.Errorf("%d bytes of the history could not be written", lost))
	}
	if dropped > 0 {
		err = errors.Join(err, fmt.Errorf("the last %d records of the history were dropped", dropped))
	}
	if writing && err == nil {
		r.saveIndex()
	}
	manifest, sumErr := r.manifest()
	if sumErr == nil {
		sumErr = r.Write(ManifestFile, manifest)
	}
	if err = errors.Join(err, sumErr); err == nil && writing && worked {
		err = link(r.path, "latest")
	}
	if err != nil {
		return fmt.Errorf("finish run %s: %w", r.path, err)
	}
	return nil
}

// manifest is a line for every file, as sha256sum writes it.
func (r *Run) manifest() ([]byte, error) {
	var b bytes.Buffer
	err := filepath.WalkDir(r.path, func(path string, d fs.DirEntry, err error) error {
		if err != nil || !d.Type().IsRegular() {
			return err
		}
		name, err := filepath.Rel(r.path, path)
		if err != nil || name == ManifestFile {
			return err
		}
		sum, err := r.hash(path)
		fmt.Fprintf(&b, "%s  %s\n", sum, filepath.ToSlash(name))
		return err
	})
	return b.Bytes(), err
}
