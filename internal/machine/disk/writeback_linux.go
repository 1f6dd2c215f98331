//go:build !whitewater_portable

package disk

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"
	"syscall"

	gofs "github.com/hanwen/go-fuse/v2/fs"

	"github.com/whitewater-kv/whitewater/internal/machine/procs"
)

// In real time, a write through a mapping stays in the kernel's page cache. sync and syncfs must cover it, but Linux doesn't wait for the
// write-back of a FUSE file system there. Nor can the harness ask for it: a thread that waits for its own file system can't be killed. So
// the disk reads the mapped pages from the processes, and writes those that differ from the file.

// syncAll carries out sync or syncfs for the processes of a tree.
func (d *Disk) syncAll(tree *procs.Process) syscall.Errno {
	for _, pid := range tree.PIDs() {
		switch err := d.writeBack(pid); {
		case errors.Is(err, fs.ErrPermission): // it isn't dumpable
			d.missesSyncs.Store(true)
		case err != nil && !errors.Is(err, fs.ErrNotExist) && !errors.Is(err, syscall.ESRCH): // those mean that it has ended
			return gofs.ToErrno(err)
		}
	}
	return d.BeginSyncAll().Finish(false)
}

// noteOpen records a handle through which the file can be mapped for writing. A mapping keeps it open.
func (h *handle) noteOpen(inode uint64, flags uint32) {
	if flags&syscall.O_ACCMODE == syscall.O_RDWR {
		h.disk.mappable.Store(h, inode)
	}
}

// Release is fs.FileReleaser's.
func (h *handle) Release(ctx context.Context) syscall.Errno {
	if _, isMappable := h.disk.mappable.Load(h); isMappable {
		h.disk.mu.Lock() // reopen must not get another file's descriptor
		h.disk.mappable.Delete(h)
		h.disk.mu.Unlock()
	}
	return h.LoopbackFile.Release(ctx)
}

// reopen returns a handle of the disk's own for a file that may be mapped. It returns nil if the file isn't open anymore.
func (d *Disk) reopen(inode uint64) (own *handle, err error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for h, number := range d.mappable.Range {
		if number != inode {
			continue
		}
		fd, _, errno := syscall.Syscall(syscall.SYS_FCNTL, uintptr(h.(*handle).fd()), syscall.F_DUPFD_CLOEXEC, 0)
		if errno != 0 {
			return nil, errno
		}
		return &handle{LoopbackFile: gofs.NewLoopbackFile(int(fd)).(*gofs.LoopbackFile), disk: d}, nil
	}
	return nil, nil
}

// mapping is a range of a process's memory that it shares with a file of the disk.
type mapping struct {
	start, end, offset int64
	inode              uint64
	writable           bool
}

// mappingsOf reads a process's shared mappings of files on a simulated disk. It only has one such disk.
func mappingsOf(pid int) (all []mapping, err error) {
	mounts, err := os.ReadFile(fmt.Sprintf("/proc/%d/mountinfo", pid))
	if errors.Is(err, syscall.EINVAL) { // it is exiting
		return nil, nil
	}
	maps, mapsErr := os.ReadFile(fmt.Sprintf("/proc/%d/maps", pid))
	if err := errors.Join(err, mapsErr); err != nil {
		return nil, err
	}
	var devices []string
	for line := range strings.Lines(string(mounts)) {
		if strings.Contains(line, " - "+fileSystemType+" ") {
			devices = append(devices, strings.Fields(line)[2])
		}
	}
	for line := range strings.Lines(string(maps)) {
		if !strings.Contains(line, "s ") {
			continue
		}
		var m mapping
		var access string
		var major, minor int
		_, err := fmt.Sscanf(line, "%x-%x %s %x %x:%x %d", &m.start, &m.end, &access, &m.offset, &major, &minor, &m.inode)
		if err == nil && access[3] == 's' && slices.Contains(devices, fmt.Sprint(major, ":", minor)) {
			m.writable = access[1] == 'w'
			all = append(all, m)
		}
	}
	return all, nil
}

// writeBack writes the pages that a process has changed through its mappings.
func (d *Disk) writeBack(pid int) error {
	mappings, err := mappingsOf(pid)
	mappings = slices.DeleteFunc(mappings, func(m mapping) bool { return !m.writable })
	if len(mappings) == 0 {
		return err
	}
	memory, err := os.Open(fmt.Sprintf("/proc/%d/mem", pid))
	if err != nil {
		return err
	}
	defer memory.Close()
	pagemap, err := os.Open(fmt.Sprintf("/proc/%d/pagemap", pid))
	if err != nil {
		return err
	}
	defer pagemap.Close()
	for _, m := range mappings {
		if err := d.writeBackMapping(m, memory, pagemap); err != nil {
			return err
		}
	}
	return nil
}

// writeBackMapping only reads the pages that are present, because a mapping may be far larger than the part that is in use.
func (d *Disk) writeBackMapping(m mapping, memory, pagemap *os.File) error {
	h, err := d.reopen(m.inode)
	if h == nil {
		return err
	}
	defer h.Release(context.Background())
	var info syscall.Stat_t
	if err := syscall.Fstat(h.fd(), &info); err != nil {
		return err
	}
	const entryBytes, present = 8, 1 << 63 // see proc_pid_pagemap(5)
	size := int64(os.Getpagesize())
	length := max(0, min(m.end-m.start, info.Size-m.offset))
	entries := make([]byte, (length+size-1)/size*entryBytes)
	_, _ = pagemap.ReadAt(entries, m.start/size*entryBytes) // a process that has ended has no pages
	for at := int64(0); at < length; at += size {
		if binary.NativeEndian.Uint64(entries[at/size*entryBytes:])&present == 0 {
			continue
		}
		if err := h.writeBackPage(memory, m.start+at, m.offset+at); err != nil {
			return err
		}
	}
	return nil
}

// writeBackPage starts over if the page gets another write meanwhile, which may be newer than what it has read.
func (h *handle) writeBackPage(memory *os.File, address, offset int64) error {
	for {
		stored := h.pageAt(offset)
		mapped := make([]byte, len(stored))
		if _, err := memory.ReadAt(mapped, address); err != nil || bytes.Equal(mapped, stored) { // munmap writes a page back, too
			return nil
		}
		if errno := h.disk.begin(writeOp, h.path); errno != 0 {
			return errno
		}
		var err error
		isCurrent := bytes.Equal(h.pageAt(offset), stored)
		if isCurrent {
			_, err = h.write(mapped, offset)
		}
		h.disk.mu.Unlock()
		if isCurrent {
			return err
		}
	}
}

// pageAt returns as much of a page as the file has.
func (h *handle) pageAt(offset int64) []byte {
	page := make([]byte, os.Getpagesize())
	n, _ := syscall.Pread(h.fd(), page, offset)
	return page[:max(0, n)]
}
