package disk

import (
	"context"
	"os"
	"path/filepath"

	"github.com/whitewater-kv/whitewater/internal/machine/procs"
)

// Device is the kernel's interface to FUSE.
const Device = "/dev/fuse"

// Try starts a process on a new disk, and returns why that failed, or nil.
func Try(ctx context.Context) error {
	folder, err := os.MkdirTemp("", "whitewater-disk-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(folder)
	d := New(Options{Folder: filepath.Join(folder, "data")})
	proc, err := d.Start(procs.Command{
		Name: "a process on a FUSE disk", Path: "/bin/sh", Args: []string{"-c", "exit"}, Dir: folder, Log: filepath.Join(folder, "log"),
	})
	if err != nil {
		return err
	}
	return proc.Kill(ctx)
}
