package disk

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"strings"
	"sync/atomic"
	"syscall"

	"github.com/hanwen/go-fuse/v2/fs"
	"github.com/hanwen/go-fuse/v2/fuse"

	"github.com/whitewater-kv/whitewater/internal/writelog"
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

// change carries out an operation on the file, which changes what is in a part of it.
func (h *handle) change(op writelog.Op, offset, length int64, effect func() syscall.Errno) syscall.Errno {
	d := h.disk
	begin := d.begin
	if op.Kind == writelog.Truncate { // a longer file only gets a hole
		begin = d.beginWithoutSpace
	}
	if errno := begin(Write, h.path); errno != 0 {
		return errno
	}
	defer d.mu.Unlock()
	if err := d.undo.touch(h.fd(), offset, length); err != nil {
		return fs.ToErrno(err)
	}
	errno := effect()
	if errno == 0 {
		d.record(op, h.name())
	}
	return errno
}

// name returns the current path of the file for the record, if there is one; "" = it was removed.
func (h *handle) name() string {
	if h.disk.Record == nil {
		return ""
	}
	path := h.path()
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

// Write is fs.FileWriter's.
func (h *handle) Write(ctx context.Context, data []byte, offset int64) (n uint32, errno syscall.Errno) {
	errno = h.change(writelog.Op{Kind: writelog.Write, Offset: offset, Data: data}, offset, int64(len(data)), func() (errno syscall.Errno) {
		n, errno = h.LoopbackFile.Write(ctx, data, offset)
		return errno
	})
	return n, errno
}

// Allocate is fs.FileAllocater's. It refuses to remove anything from the file, which not all file systems can.
func (h *handle) Allocate(ctx context.Context, offset, length uint64, mode uint32) syscall.Errno {
	op := writelog.Op{Kind: writelog.Allocate, Offset: int64(offset), Size: int64(length)}
	if mode != 0 {
		return syscall.EOPNOTSUPP
	}
	return h.change(op, 0, 0, func() syscall.Errno { return h.LoopbackFile.Allocate(ctx, offset, length, mode) })
}

func (h *handle) resize(size int64) syscall.Errno {
	var info syscall.Stat_t
	if err := syscall.Fstat(h.fd(), &info); err != nil {
		return fs.ToErrno(err)
	}
	op := writelog.Op{Kind: writelog.Truncate, Size: size}
	return h.change(op, size, max(info.Size-size, 0), func() syscall.Errno { return fs.ToErrno(syscall.Ftruncate(h.fd(), size)) })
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
