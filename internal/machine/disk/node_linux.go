//go:build !whitewater_portable

package disk

import (
	"context"
	"os"
	"path/filepath"
	"syscall"

	"github.com/hanwen/go-fuse/v2/fs"
	"github.com/hanwen/go-fuse/v2/fuse"

	"github.com/whitewater-kv/whitewater/internal/machine/writelog"
)

// node is a file or folder as the process sees it. What it doesn't override only reads.
type node struct {
	*fs.LoopbackNode
	disk   *Disk
	ranges *syncRanges
}

// WrapChild is fs.NodeWrapChilder's.
func (n *node) WrapChild(_ context.Context, inner fs.InodeEmbedder) fs.InodeEmbedder {
	return &node{inner.(*fs.LoopbackNode), n.disk, n.ranges}
}

func (n *node) path(name ...string) string {
	return filepath.Join(append([]string{n.disk.Folder, n.Path(n.Root())}, name...)...)
}

// effects of how a file is opened that this package brings about itself, or that the machine's disk needn't have.
const ownFlags = syscall.O_TRUNC | syscall.O_APPEND | syscall.O_DIRECT | syscall.O_SYNC | syscall.O_DSYNC

// Open is fs.NodeOpener's.
func (n *node) Open(ctx context.Context, flags uint32) (fs.FileHandle, uint32, syscall.Errno) {
	inner, options, errno := n.LoopbackNode.Open(ctx, flags&^ownFlags)
	if errno != 0 {
		return nil, 0, errno
	}
	h := n.handle(inner)
	if flags&syscall.O_TRUNC != 0 {
		if errno := h.resize(0); errno != 0 {
			h.Release(ctx)
			return nil, 0, errno
		}
	}
	h.noteOpen(n.StableAttr().Ino, flags)
	return h, options | fuse.FOPEN_KEEP_CACHE, 0
}

// Create is fs.NodeCreater's.
func (n *node) Create(ctx context.Context, name string, flags, mode uint32, out *fuse.EntryOut) (*fs.Inode, fs.FileHandle, uint32, syscall.Errno) {
	var (
		inode   *fs.Inode
		inner   fs.FileHandle
		options uint32
	)
	errno := n.disk.make(writelog.Create, n.path(name), "", func() (errno syscall.Errno) {
		inode, inner, options, errno = n.LoopbackNode.Create(ctx, name, flags&^ownFlags, mode, out)
		return errno
	})
	if errno != 0 {
		return nil, nil, 0, errno
	}
	h := n.handle(inner)
	if flags&syscall.O_TRUNC != 0 && out.Size > 0 { // it was there already
		errno = h.resize(0)
	}
	if errno == 0 {
		h.noteOpen(inode.StableAttr().Ino, flags)
	}
	return inode, h, options, errno
}

// Mkdir is fs.NodeMkdirer's.
func (n *node) Mkdir(ctx context.Context, name string, mode uint32, out *fuse.EntryOut) (inode *fs.Inode, errno syscall.Errno) {
	errno = n.disk.make(writelog.Mkdir, n.path(name), "", func() (errno syscall.Errno) {
		inode, errno = n.LoopbackNode.Mkdir(ctx, name, mode, out)
		return errno
	})
	return inode, errno
}

// Mknod is fs.NodeMknoder's.
func (n *node) Mknod(ctx context.Context, name string, mode, device uint32, out *fuse.EntryOut) (inode *fs.Inode, errno syscall.Errno) {
	errno = n.disk.make(0, n.path(name), "", func() (errno syscall.Errno) {
		inode, errno = n.LoopbackNode.Mknod(ctx, name, mode, device, out)
		return errno
	})
	return inode, errno
}

// Symlink is fs.NodeSymlinker's.
func (n *node) Symlink(ctx context.Context, target, name string, out *fuse.EntryOut) (inode *fs.Inode, errno syscall.Errno) {
	errno = n.disk.make(0, n.path(name), "", func() (errno syscall.Errno) {
		inode, errno = n.LoopbackNode.Symlink(ctx, target, name, out)
		return errno
	})
	return inode, errno
}

// Link is fs.NodeLinker's.
func (n *node) Link(ctx context.Context, target fs.InodeEmbedder, name string, out *fuse.EntryOut) (inode *fs.Inode, errno syscall.Errno) {
	errno = n.disk.link(filepath.Join(n.disk.Folder, target.EmbeddedInode().Path(n.Root())), n.path(name), func() (errno syscall.Errno) {
		inode, errno = n.LoopbackNode.Link(ctx, target, name, out)
		return errno
	})
	return inode, errno
}

// Unlink is fs.NodeUnlinker's.
func (n *node) Unlink(_ context.Context, name string) syscall.Errno {
	return n.disk.unlink(n.path(name))
}

// Rmdir is fs.NodeRmdirer's.
func (n *node) Rmdir(_ context.Context, name string) syscall.Errno { return n.disk.rmdir(n.path(name)) }

// Rename is fs.NodeRenamer's.
func (n *node) Rename(_ context.Context, name string, parent fs.InodeEmbedder, newName string, flags uint32) syscall.Errno {
	const noReplace = 1 // RENAME_NOREPLACE
	to, ok := parent.(*node)
	if !ok || flags&^noReplace != 0 { // the kernel has checked that one, and keeps the directory locked
		return n.disk.refuse("renameat2", syscall.EINVAL) // the file system doesn't support these flags, says rename(2)
	}
	return n.disk.move(n.path(name), to.path(newName))
}

// Setattr is fs.NodeSetattrer's.
func (n *node) Setattr(ctx context.Context, f fs.FileHandle, in *fuse.SetAttrIn, out *fuse.AttrOut) syscall.Errno {
	if size, ok := in.GetSize(); ok {
		if errno := n.resize(ctx, f, int64(size)); errno != 0 {
			return errno
		}
		in.Valid &^= fuse.FATTR_SIZE
	}
	return n.LoopbackNode.Setattr(ctx, f, in, out)
}

func (n *node) resize(ctx context.Context, f fs.FileHandle, size int64) syscall.Errno {
	if h, ok := f.(*handle); ok {
		return h.resize(size)
	}
	file, err := os.OpenFile(n.path(), os.O_WRONLY, 0)
	if err != nil {
		return fs.ToErrno(err)
	}
	h := n.handle(fs.NewLoopbackFileFromOS(file))
	defer h.Release(ctx)
	return h.resize(size)
}

// Fsync is fs.NodeFsyncer's.
func (n *node) Fsync(ctx context.Context, f fs.FileHandle, flags uint32) syscall.Errno {
	const dataOnly = 1 // FUSE_FSYNC_FDATASYNC
	h, isFile := f.(*handle)
	if !isFile {
		return n.disk.beginDirectorySync(fixed(n.path())).Finish(false)
	}
	var offset, length int64
	if caller, known := fuse.FromContext(ctx); known {
		offset, length = n.ranges.take(caller.Pid)
		if length == 0 && flags&dataOnly != 0 {
			offset, length = h.msyncRange(ctx, int(caller.Pid))
		}
	}
	return n.disk.beginFileSync(h, offset, length).Finish(flags&dataOnly != 0)
}

// OpendirHandle is fs.NodeOpendirHandler's.
func (n *node) OpendirHandle(ctx context.Context, flags uint32) (fs.FileHandle, uint32, syscall.Errno) {
	inner, options, errno := n.LoopbackNode.OpendirHandle(ctx, flags)
	if errno != 0 {
		return nil, 0, errno
	}
	return listing{inner.(entries)}, options, 0
}

// listing is an open folder. It hides the method with which the library would sync it past this package.
type listing struct{ entries }

type entries interface {
	fs.FileReaddirenter
	fs.FileSeekdirer
	fs.FileReleasedirer
}

// CopyFileRange is fs.NodeCopyFileRanger's. The kernel reads and writes instead.
func (n *node) CopyFileRange(context.Context, fs.FileHandle, uint64, *fs.Inode, fs.FileHandle, uint64, uint64, uint64) (uint32, syscall.Errno) {
	return 0, syscall.ENOSYS
}

// Tmpfile is fs.NodeTmpfiler's. Programs create a file with a name instead.
func (n *node) Tmpfile(context.Context, uint32, uint32, *fuse.EntryOut) (*fs.Inode, fs.FileHandle, uint32, syscall.Errno) {
	return nil, nil, 0, n.disk.refuse("open with O_TMPFILE", syscall.EOPNOTSUPP)
}
