//go:build !whitewater_portable

package disk

import (
	"io/fs"
	"os"
	"path/filepath"
	"syscall"

	gofs "github.com/hanwen/go-fuse/v2/fs"

	"github.com/whitewater-kv/whitewater/internal/machine/writelog"
)

// record reports an operation on the file at path, if it is in the folder.
func (d *Disk) record(op writelog.Op, path string) {
	if d.Record == nil {
		return
	}
	if name, err := filepath.Rel(d.Folder, path); err == nil && filepath.IsLocal(name) {
		op.Path = filepath.ToSlash(name)
		d.recorded++
		d.Record(op)
	}
}

// make carries out the creation of a file or folder. kind is 0 for one that isn't recorded. source is the file that a link is made to.
func (d *Disk) make(kind writelog.Kind, path, source string, effect func() syscall.Errno) syscall.Errno {
	if errno := d.begin(nameOp, fixed(path)); errno != 0 {
		return errno
	}
	defer d.mu.Unlock()
	if d.fault.Full {
		d.events.Refused++
		return syscall.ENOSPC
	}
	_, err := os.Lstat(path)
	errno := effect()
	if errno == 0 && err != nil { // opening an existing file doesn't create it
		d.undo.name(rename{to: path}, source)
		if kind != 0 {
			d.record(writelog.Op{Kind: kind}, path)
		}
	}
	return errno
}

func fixed(path string) func() string { return func() string { return path } }

// unlink moves the file to the undo folder.
func (d *Disk) unlink(path string) syscall.Errno {
	if errno := d.begin(nameOp, fixed(path)); errno != 0 {
		return errno
	}
	defer d.mu.Unlock()
	spare, err := d.undo.spare()
	if err == nil {
		err = os.Rename(path, spare)
	}
	if err != nil {
		return gofs.ToErrno(err)
	}
	d.undo.name(rename{to: path, replaced: spare}, "")
	d.record(writelog.Op{Kind: writelog.Unlink}, path)
	return 0
}

func (d *Disk) rmdir(path string) syscall.Errno {
	if errno := d.begin(nameOp, fixed(path)); errno != 0 {
		return errno
	}
	defer d.mu.Unlock()
	info, err := os.Lstat(path)
	if err == nil {
		err = syscall.Rmdir(path)
	}
	if err != nil {
		return gofs.ToErrno(err)
	}
	d.undo.name(rename{to: path, folder: info.Mode().Perm() | fs.ModeDir}, "")
	d.record(writelog.Op{Kind: writelog.Unlink}, path)
	return 0
}

// move renames a file or folder. It keeps a link to a file that is replaced.
func (d *Disk) move(from, to string) syscall.Errno {
	if errno := d.begin(nameOp, fixed(to)); errno != 0 {
		return errno
	}
	defer d.mu.Unlock()
	change := rename{from: from, to: to}
	replaced, err := os.Lstat(to)
	switch {
	case err != nil:
	case replaced.IsDir():
		change.folder = replaced.Mode().Perm() | fs.ModeDir
	default:
		if change.replaced, err = d.undo.spare(); err != nil {
			return gofs.ToErrno(err)
		}
		if err := os.Link(to, change.replaced); err != nil {
			return gofs.ToErrno(err)
		}
	}
	if err := syscall.Rename(from, to); err != nil {
		if change.replaced != "" {
			os.Remove(change.replaced)
		}
		return gofs.ToErrno(err)
	}
	d.undo.name(change, "")
	d.record(writelog.Op{Kind: writelog.Rename, To: d.relative(to)}, from)
	return 0
}

// link gives a file another name.
func (d *Disk) link(from, to string, effect func() syscall.Errno) syscall.Errno {
	return d.make(0, to, from, func() syscall.Errno {
		errno := effect()
		if errno == 0 {
			d.record(writelog.Op{Kind: writelog.Link, To: d.relative(to)}, from)
		}
		return errno
	})
}

// relative returns a path below the folder as it is recorded.
func (d *Disk) relative(path string) string {
	name, _ := filepath.Rel(d.Folder, path) // both are absolute
	return filepath.ToSlash(name)
}
