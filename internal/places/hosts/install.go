package hosts

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"time"
)

const (
	// installFolder has the installed files in the agent's folder, below their full paths on the harness's machine. So they keep their
	// places relative to each other.
	installFolder = "installed"
	// uploadTimeout limits the time to upload one program or folder.
	uploadTimeout = 10 * time.Minute
	// mostFiles and mostBytes limit what one call copies, because a folder may be named by mistake.
	mostFiles = 10_000
	mostBytes = 2 << 30
)

// Install implements machine.Machine. Each path is uploaded once.
func (h *Host) Install(ctx context.Context, path string) (string, error) {
	path, err := filepath.Abs(path)
	if err != nil {
		return "", err
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	if there, ok := h.installed[path]; ok {
		return there, nil
	}
	ctx, cancel := context.WithTimeout(ctx, uploadTimeout)
	defer cancel()
	name := filepath.Join(installFolder, path)
	if err := h.send(ctx, path, name); err != nil {
		return "", fmt.Errorf("copy %s to %s: %w", path, h.Address, err)
	}
	h.installed[path] = filepath.Join(h.folder, name)
	return h.installed[path], nil
}

// Send implements machine.Machine.
func (h *Host) Send(ctx context.Context, name string) error {
	return h.send(ctx, filepath.Join(h.Mirror, name), name)
}

// send copies a file or folder to the agent's folder.
func (h *Host) send(ctx context.Context, path, name string) error {
	var list fileList
	if err := list.add(path, name); err != nil {
		return err
	}
	for _, f := range list.files {
		if err := h.sendFile(ctx, f); err != nil {
			return err
		}
	}
	return nil
}

// fileList lists what is to be copied, each folder before its content.
type fileList struct {
	files []listedFile
	bytes int64
}

type listedFile struct {
	path, name string // here, and in the agent's folder
	mode       fs.FileMode
}

// add follows symbolic links, because their targets don't exist on the host.
func (l *fileList) add(path, name string) error {
	info, err := os.Stat(path)
	if err != nil {
		return err
	}
	l.files = append(l.files, listedFile{path, name, info.Mode()})
	l.bytes += info.Size()
	switch {
	case len(l.files) > mostFiles || l.bytes > mostBytes:
		return fmt.Errorf("it has more than %d files or %d GiB", mostFiles, mostBytes>>30)
	case info.Mode().IsRegular():
		return nil
	case !info.IsDir():
		return fmt.Errorf("%s is neither a file nor a directory", path)
	}
	entries, err := os.ReadDir(path)
	if err != nil {
		return err
	}
	for _, entry := range entries {
		if err := l.add(filepath.Join(path, entry.Name()), filepath.Join(name, entry.Name())); err != nil {
			return err
		}
	}
	return nil
}

func (h *Host) sendFile(ctx context.Context, f listedFile) error {
	if f.mode.IsDir() {
		_, err := call[None](ctx, h, "MakeFolder", f.name)
		return err
	}
	file, err := os.Open(f.path)
	if err != nil {
		return err
	}
	defer file.Close()
	buffer := make([]byte, partBytes)
	for at := int64(0); ; at += partBytes {
		n, err := io.ReadFull(file, buffer)
		if err != nil && !errors.Is(err, io.EOF) && !errors.Is(err, io.ErrUnexpectedEOF) {
			return err
		}
		part := Part{Name: f.name, At: at, Bytes: buffer[:n], Run: f.mode&0o111 != 0}
		if _, err := call[None](ctx, h, "Write", part); err != nil || n < partBytes {
			return err
		}
	}
}

// MakeFolder makes a folder, if there is none.
func (a *Agent) MakeFolder(name string, _ *None) error {
	path, err := a.host.Path(name)
	if err != nil {
		return err
	}
	return os.MkdirAll(path, 0o755)
}

// Write writes a part of a file, which the first part replaces.
func (a *Agent) Write(p Part, _ *None) error {
	path, err := a.host.Path(p.Name)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	mode := fs.FileMode(0o600)
	if p.Run {
		mode = 0o700
	}
	flags := os.O_CREATE | os.O_WRONLY
	if p.At == 0 {
		flags |= os.O_TRUNC
	}
	file, err := os.OpenFile(path, flags, mode)
	if err != nil {
		return err
	}
	_, err = file.WriteAt(p.Bytes, p.At)
	return errors.Join(err, file.Close())
}
