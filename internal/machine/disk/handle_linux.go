//go:build !whitewater_portable

package disk

import (
	"context"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"strings"
	"sync/atomic"
	"syscall"

	"github.com/hanwen/go-fuse/v2/fs"
	"github.com/hanwen/go-fuse/v2/fuse"

	"github.com/whitewater-kv/whitewater/internal/machine/durable"
	"github.com/whitewater-kv/whitewater/internal/machine/writelog"
)

// handle is an open file.
type handle struct {
	*fs.LoopbackFile
	disk *Disk
	last atomic.Pointer[lookup] // nil = its path hasn't been needed yet
}

// lookup is the path that an open file had after some number of undo.moves.
type lookup struct {
	path  string
	moves int64
}

func (n *node) handle(inner fs.FileHandle) *handle {
	return &handle{LoopbackFile: inner.(*fs.LoopbackFile), disk: n.disk}
}

// PassthroughFd is fs.FilePassthroughFder's. Without it, the kernel would read and write past this package.
func (h *handle) PassthroughFd() (int, bool) { return -1, false }

func (h *handle) fd() int {
	fd, _ := h.LoopbackFile.PassthroughFd()
	return fd
}

// change carries out an operation on the file, once the disk lets it.
func (h *handle) change(effect func(*file) error) syscall.Errno {
	d := h.disk
	if errno := d.begin(writeOp, h.path); errno != 0 {
		return errno
	}
	defer d.mu.Unlock()
	f, err := d.undo.prepare(h.fd())
	if err == nil {
		err = effect(f)
	}
	return fs.ToErrno(err)
}

// name returns the current path of the file for the record, if there is one; "" = it was removed.
func (h *handle) name() string {
	if h.disk.Record == nil {
		return ""
	}
	return unlessRemoved(h.path())
}

// unlessRemoved returns the path that the kernel shows for an open file, or "" if that file was removed.
func unlessRemoved(path string) string {
	if strings.HasSuffix(path, " (deleted)") { // a rename has replaced it, unless that is its name
		if _, err := os.Lstat(path); err != nil {
			return ""
		}
	}
	return path
}

// path returns where the file is now. Asking the kernel takes longer than most writes do, so the answer is kept until a name changes.
func (h *handle) path() string {
	moves := h.disk.undo.moves.Load()
	if last := h.last.Load(); last != nil && last.moves == moves {
		return last.path
	}
	path, err := os.Readlink(fmt.Sprintf("/proc/self/fd/%d", h.fd()))
	if err != nil {
		return ""
	}
	h.last.Store(&lookup{path, moves})
	return path
}

// Write is fs.FileWriter's. A full disk may take only a part of the data.
func (h *handle) Write(_ context.Context, data []byte, offset int64) (uint32, syscall.Errno) {
	h.disk.mu.Lock()
	defer h.disk.mu.Unlock()
	n, _, errno := h.awaitAndWrite(data, offset)
	return uint32(n), errno
}

// awaitAndWrite is File.Write for a caller that holds the disk's mutex. It only looks for the end of the file after the wait, because other
// appends may finish during that.
func (h *handle) awaitAndWrite(data []byte, offset int64) (written, end int64, errno syscall.Errno) {
	d := h.disk
	errno, caught := d.await(writeOp, h.path)
	if offset < 0 {
		var info syscall.Stat_t
		if err := syscall.Fstat(h.fd(), &info); err != nil {
			return 0, 0, fs.ToErrno(err)
		}
		offset = info.Size
	}
	if errno == 0 {
		n, err := h.write(data, offset)
		return int64(n), offset + int64(n), fs.ToErrno(err)
	}
	if caught && closed(d.dead) && d.undo.FileSystem != durable.Generic {
		_, _ = h.write(data[:beforeKill(offset, int64(len(data)))], offset) // nobody waits for the result
	}
	return 0, offset, errno
}

// beforeKill draws how much of a write takes place if its process is killed meanwhile. Linux looks for that signal before each page.
func beforeKill(offset, length int64) int64 {
	first, last := offset/pageBytes, (offset+max(length, 1)-1)/pageBytes
	page := first + rand.New(rand.NewPCG(uint64(offset), uint64(length))).Int64N(last-first+1)
	return max(0, page*pageBytes-offset)
}

// write writes as much as there is room for. The disk's mutex is held.
func (h *handle) write(data []byte, offset int64) (int, error) {
	d := h.disk
	f, err := d.undo.prepare(h.fd())
	if err != nil {
		return 0, err
	}
	length := int64(len(data))
	if length == 0 {
		return 0, nil
	}
	if d.fault.Full {
		if length = d.undo.Room(f.model, offset, length); length == 0 {
			d.events.Refused++
			return 0, syscall.ENOSPC
		}
	}
	return h.overwrite(f, data[:length], offset)
}

// overwrite carries out a write that there is room for.
func (h *handle) overwrite(f *file, data []byte, offset int64) (int, error) {
	d, end := h.disk, offset+int64(len(data))
	if err := d.absorb(f, offset, end); err != nil {
		return 0, err
	}
	old, err := f.read(offset, end)
	if err != nil {
		return 0, err
	}
	n, err := syscall.Pwrite(h.fd(), data, offset)
	if err != nil {
		return 0, err
	}
	d.undo.Write(f.model, offset, int64(n), old)
	d.record(writelog.Op{Kind: writelog.Write, Offset: offset, Data: data[:n]}, h.name())
	return n, f.refresh(offset, end)
}

// Allocate is fs.FileAllocater's. It refuses the modes that move data, which not all file systems have.
func (h *handle) Allocate(_ context.Context, from, size uint64, mode uint32) syscall.Errno {
	const keepSize, punchHole, zeroRange = 0x01, 0x02, 0x10 // FALLOC_FL_* of fallocate(2)
	offset, length := int64(from), int64(size)
	switch {
	case offset < 0 || length <= 0 || offset+length < 0:
		return syscall.EINVAL
	case mode == punchHole|keepSize:
		return h.change(func(f *file) error { return h.zero(f, offset, length) })
	case mode&^(keepSize|zeroRange) != 0:
		return h.disk.refuse("fallocate", syscall.EOPNOTSUPP)
	}
	return h.change(func(f *file) error {
		err := h.reserve(f, offset, length, mode&keepSize != 0)
		if err == nil && mode&zeroRange != 0 {
			err = h.zero(f, offset, length)
		}
		return err
	})
}

func (h *handle) reserve(f *file, offset, length int64, keepSize bool) error {
	d := h.disk
	if d.fault.Full && d.undo.Room(f.model, offset, length) < length {
		d.events.Refused++
		return syscall.ENOSPC
	}
	if keepSize {
		f.model.Reserve(offset, length)
		return nil
	}
	if err := syscall.Fallocate(h.fd(), 0, offset, length); err != nil {
		return err
	}
	d.undo.Allocate(f.model, offset, length)
	d.record(writelog.Op{Kind: writelog.Allocate, Offset: offset, Size: length}, h.name())
	return nil
}

// zero overwrites the data in a part of the file with zeros. Until a sync, a power loss can bring it back, as after a real hole is punched.
func (h *handle) zero(f *file, offset, length int64) error {
	data, err := f.read(offset, offset+length)
	for i := 0; i < len(data) && err == nil; i++ {
		_, err = h.overwrite(f, zeros[:len(data[i].data)], data[i].offset)
	}
	return err
}

// resize also works on a full disk, because a longer file only gets a hole.
func (h *handle) resize(size int64) syscall.Errno {
	return h.change(func(f *file) error {
		if err := h.disk.absorb(f, size, math.MaxInt64); err != nil {
			return err
		}
		old, err := f.read(size, f.model.Size())
		if err == nil {
			err = syscall.Ftruncate(h.fd(), size)
		}
		if err != nil {
			return err
		}
		h.disk.undo.Resize(f.model, size, old)
		h.disk.record(writelog.Op{Kind: writelog.Truncate, Size: size}, h.name())
		return f.forgetBeyond(size)
	})
}

// Read is fs.FileReader's.
func (h *handle) Read(ctx context.Context, to []byte, offset int64) (fuse.ReadResult, syscall.Errno) {
	d := h.disk
	d.mu.Lock()
	f, turn := d.fault, uint64(d.events.Flipped)
	switch {
	case f.FailReads:
		d.events.Refused++
	case f.FlipBits:
		d.events.Flipped++
	}
	d.mu.Unlock()
	switch {
	case f.FailReads:
		return nil, syscall.EIO
	case !f.FlipBits:
		return h.LoopbackFile.Read(ctx, to, offset)
	}
	n, err := syscall.Pread(h.fd(), to, offset)
	if err != nil || n == 0 {
		return fuse.ReadResultData(nil), fs.ToErrno(err)
	}
	rng := rand.New(rand.NewPCG(turn, uint64(offset)))
	to[rng.IntN(n)] ^= 1 << rng.IntN(8)
	return fuse.ReadResultData(to[:n]), 0
}
