package disk

import (
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/whitewater-kv/whitewater/cluster/levers"
)

// Without a mount, a power loss also keeps what was synced, and drops later writes, new files, and renames.
func TestDirectPowerLoss(t *testing.T) {
	folder := t.TempDir()
	d := Direct{New(Options{Folder: folder, Undo: t.TempDir()})}
	done := func(errno syscall.Errno) {
		t.Helper()
		if errno != 0 {
			t.Fatal(errno)
		}
	}
	write := func(name, text string) *File {
		t.Helper()
		f, errno := d.Open(filepath.Join(folder, name), os.O_CREATE|os.O_WRONLY, 0o644)
		done(errno)
		t.Cleanup(f.Close)
		_, errno = f.Write(-1, []byte(text))
		done(errno)
		return f
	}
	done(write("log", "synced").Sync())
	write("log", " and not")
	write("new", "text")
	done(d.Rename(filepath.Join(folder, "new"), filepath.Join(folder, "log")))

	d.Break(levers.DiskFault{Full: true})
	if _, errno := d.Open(filepath.Join(folder, "more"), os.O_CREATE|os.O_WRONLY, 0o644); errno != syscall.ENOSPC {
		t.Errorf("a new file on a full disk: %v", errno)
	}
	d.Detach()
	if err := d.Lose(levers.PowerCut{}); err != nil {
		t.Fatal(err)
	}
	entries, _ := os.ReadDir(folder)
	if text, err := os.ReadFile(filepath.Join(folder, "log")); string(text) != "synced" || len(entries) != 1 {
		t.Errorf("left: %v, and the log has %q, %v", entries, text, err)
	}
}
