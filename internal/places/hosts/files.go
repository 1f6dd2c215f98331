package hosts

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
)

// partBytes is how much of a file one call carries.
const partBytes = 1 << 20

// Fetch implements machine.Machine. What it has fetched earlier stays if the host is lost.
func (h *Host) Fetch(ctx context.Context, name string) error {
	files, err := call[[]File](ctx, h, "List", name)
	if err != nil {
		return err
	}
	fetched := map[string]bool{}
	for _, f := range files {
		if !filepath.IsLocal(f.Name) {
			return fmt.Errorf("%s: %q is outside of the agent's directory", h.Address, f.Name)
		}
		path := filepath.Join(h.Mirror, f.Name)
		if err := h.fetch(ctx, f, path); err != nil {
			return fmt.Errorf("fetch %s: %w", f.Name, err)
		}
		fetched[path] = true
	}
	return filepath.WalkDir(filepath.Join(h.Mirror, name), func(path string, entry fs.DirEntry, err error) error {
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		if err != nil || entry.IsDir() || fetched[path] {
			return err
		}
		return os.Remove(path) // it is gone from the host
	})
}

func (h *Host) fetch(ctx context.Context, f File, path string) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	file, err := os.Create(path)
	if err != nil {
		return err
	}
	at := int64(0)
	for at < f.Size {
		part, err := call[Part](ctx, h, "Read", Part{Name: f.Name, At: at, Length: f.Size - at})
		if err != nil {
			return errors.Join(err, file.Close())
		}
		if part.Length <= 0 { // it has become shorter, or was removed
			break
		}
		if _, err := file.WriteAt(part.Bytes, at); err != nil {
			return errors.Join(err, file.Close())
		}
		at += part.Length
	}
	return errors.Join(file.Truncate(at), file.Close())
}

// File is a file on a host.
type File struct {
	Name string // in the agent's folder
	Size int64
}

// Part is a part of a file. Zeros at its end are left out, because the logs of databases have many of them.
type Part struct {
	Name   string
	At     int64
	Bytes  []byte
	Length int64 // with the zeros; only to read
	Run    bool  // it may be executed; only to write
}

// List returns the files below a folder.
func (a *Agent) List(name string, files *[]File) error {
	root, err := a.host.Path(name)
	if err != nil {
		return err
	}
	return filepath.WalkDir(root, func(path string, entry fs.DirEntry, err error) error {
		if errors.Is(err, fs.ErrNotExist) {
			return nil // members remove files at any time
		}
		if err != nil || !entry.Type().IsRegular() {
			return err
		}
		info, err := entry.Info()
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		if err != nil {
			return err
		}
		within, err := filepath.Rel(a.folder, path)
		*files = append(*files, File{within, info.Size()})
		return err
	})
}

// Read returns a part of a file; nothing if the file has been removed.
func (a *Agent) Read(want Part, got *Part) error {
	path, err := a.host.Path(want.Name)
	if err != nil {
		return err
	}
	file, err := os.Open(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	defer file.Close()
	data := make([]byte, min(want.Length, partBytes))
	n, err := file.ReadAt(data, want.At)
	if err != nil && !errors.Is(err, io.EOF) {
		return err
	}
	got.Length, got.Bytes = int64(n), bytes.TrimRight(data[:n], "\x00")
	return nil
}
