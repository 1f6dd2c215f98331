//go:build !whitewater_portable

package disk

import (
	"context"
	"os"
	"syscall"

	gofs "github.com/hanwen/go-fuse/v2/fs"

	"github.com/whitewater-kv/whitewater/internal/machine/writelog"
)

// Direct is a disk without a mount, for a process that hands over its file operations by itself. Paths are absolute and clean. Operations
// do what the system calls of the same names do, and may wait as long as a fault lasts.
type Direct struct{ *Disk }

// Attach prepares for a new process.
func (d Direct) Attach() error { return d.revive() }

// Detach refuses all operations until the next Attach, because the process has ended.
func (d Direct) Detach() { d.killed() }

// Everything stands for all files and directories of a disk.
const Everything = "*"

// Spare lets the changes of a file or directory, or of Everything, survive if the present process loses power.
func (d Direct) Spare(path string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.spared = path
}

// BreaksReads reports whether reads must use File.Read at present.
func (d Direct) BreaksReads() bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.fault.FailReads || d.fault.FlipBits
}

// File is an open file or folder.
type File struct {
	handle *handle
	folder bool
}

// Open opens a file or folder, and creates or truncates a file if the flags say so.
func (d Direct) Open(path string, flags int, mode uint32) (*File, syscall.Errno) {
	var fd int
	open := func() syscall.Errno {
		var err error
		fd, err = syscall.Open(path, flags&^ownFlags|syscall.O_CLOEXEC, mode)
		return gofs.ToErrno(err)
	}
	var errno syscall.Errno
	if _, err := os.Lstat(path); err != nil && flags&syscall.O_CREAT != 0 {
		errno = d.make(writelog.Create, path, "", open)
	} else {
		errno = open()
	}
	if errno != 0 {
		return nil, errno
	}
	file := &File{handle: &handle{LoopbackFile: gofs.NewLoopbackFile(fd).(*gofs.LoopbackFile), disk: d.Disk}}
	var info syscall.Stat_t
	errno = gofs.ToErrno(syscall.Fstat(fd, &info))
	if errno == 0 && flags&syscall.O_TRUNC != 0 && info.Size > 0 {
		errno = file.Resize(0)
	}
	if errno != 0 {
		file.Close()
		return nil, errno
	}
	file.folder = info.Mode&syscall.S_IFMT == syscall.S_IFDIR
	return file, 0
}

// Mkdir creates a folder.
func (d Direct) Mkdir(path string, mode uint32) syscall.Errno {
	if _, err := os.Lstat(path); err == nil { // also on a broken disk
		return syscall.EEXIST
	}
	return d.make(writelog.Mkdir, path, "", func() syscall.Errno { return gofs.ToErrno(syscall.Mkdir(path, mode)) })
}

// Unlink removes a file.
func (d Direct) Unlink(path string) syscall.Errno {
	switch info, err := os.Lstat(path); {
	case err != nil:
		return gofs.ToErrno(err)
	case info.IsDir():
		return syscall.EISDIR
	}
	return d.unlink(path)
}

// Rmdir removes an empty folder.
func (d Direct) Rmdir(path string) syscall.Errno {
	switch info, err := os.Lstat(path); {
	case err != nil:
		return gofs.ToErrno(err)
	case !info.IsDir():
		return syscall.ENOTDIR
	}
	return d.rmdir(path)
}

// Rename renames a file or folder.
func (d Direct) Rename(from, to string) syscall.Errno { return d.move(from, to) }

// Link gives a file another name.
func (d Direct) Link(from, to string) syscall.Errno {
	return d.link(from, to, func() syscall.Errno { return gofs.ToErrno(syscall.Link(from, to)) })
}

// Read reads up to length bytes.
func (f *File) Read(offset int64, length int) ([]byte, syscall.Errno) {
	buffer := make([]byte, length)
	result, errno := f.handle.Read(context.Background(), buffer, offset)
	if errno != 0 {
		return nil, errno
	}
	content, status := result.Bytes(buffer)
	return content, syscall.Errno(status)
}

// Write writes at an offset, or at the end if that is negative. It returns how much it has written, and the offset after that.
func (f *File) Write(offset int64, data []byte) (written, end int64, errno syscall.Errno) {
	f.handle.disk.mu.Lock()
	defer f.handle.disk.mu.Unlock()
	return f.handle.awaitAndWrite(data, offset)
}

// mayHoldWrites reports whether a write might have to wait at present. d.mu is held.
func (d *Disk) mayHoldWrites() bool {
	return d.fault.Stall || d.trap != nil || d.cut != nil && d.cut.Before == writeOp || closed(d.dark)
}

// WriteAtOnce is Write, unless a fault might hold that back. It then does nothing, and done is false.
func (f *File) WriteAtOnce(offset int64, data []byte) (written, end int64, errno syscall.Errno, done bool) {
	d := f.handle.disk
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.mayHoldWrites() {
		return 0, 0, 0, false
	}
	written, end, errno = f.handle.awaitAndWrite(data, offset)
	return written, end, errno, true
}

// Resize makes the file shorter or longer.
func (f *File) Resize(size int64) syscall.Errno { return f.handle.resize(size) }

// Allocate does what fallocate does.
func (f *File) Allocate(mode uint32, offset, length int64) syscall.Errno {
	return f.handle.Allocate(context.Background(), uint64(offset), uint64(length), mode)
}

// BeginSync begins the sync of a part of the file. A length of 0 stands for all of it.
func (f *File) BeginSync(offset, length int64) *Syncing {
	if f.folder {
		return f.handle.disk.beginDirectorySync(f.handle.path)
	}
	return f.handle.disk.beginFileSync(f.handle, offset, length)
}

// Close releases the file.
func (f *File) Close() { f.handle.Release(context.Background()) }
