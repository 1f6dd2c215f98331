package syscall

// Files are real, but the process only sees one folder, as "/". So it doesn't learn where that is, or anything else about the machine.

import (
	"internal/bytealg"
	"internal/stringslite"
	"internal/wire"
	"runtime"
	"slices"
	"unsafe"
)

const (
	simPathBytes = 4096
	simBlock     = 4096
	// simDiskBlocks is the size of the disk, of which half is always free.
	simDiskBlocks = 16 << 20
)

// simMapped is where the next file is mapped into memory. The kernel would choose at random.
var simMapped uintptr = 0x7000_0000_0000

// file answers a call that isn't about a socket.
func (c *simCall) file() (int, Errno) {
	switch c.trap {
	case SYS_FSYNC, SYS_FDATASYNC, SYS_SYNC_FILE_RANGE, simSyncfs, SYS_MSYNC:
		if mean := runtime.SimStart.SyncMean; mean > 0 {
			runtime.SimSleepAbout(mean)
		}
	}
	if runtime.SimStart.Disk {
		if result, err, done := c.disk(); done {
			return result, err
		}
	}
	c.rootPaths()
	switch c.trap {
	case SYS_FSYNC, SYS_FDATASYNC, SYS_SYNC_FILE_RANGE, simSyncfs, SYS_MSYNC:
		return 0, 0 // the real machine doesn't lose its power
	case SYS_FALLOCATE:
		return 0, simAllocate(c.int(0), c.int(1), int64(c.int(2)+c.int(3)))
	case SYS_STATFS, SYS_FSTATFS:
		const ext4 = 0xef53
		*(*Statfs_t)(c.pointer(1)) = Statfs_t{Type: ext4, Bsize: simBlock, Frsize: simBlock, Namelen: 255,
			Blocks: simDiskBlocks, Bfree: simDiskBlocks / 2, Bavail: simDiskBlocks / 2, Files: 1 << 20, Ffree: 1 << 19}
		return 0, 0
	case SYS_FSTAT, SYS_STAT, SYS_LSTAT:
		return c.stat(1)
	case SYS_NEWFSTATAT:
		return c.stat(2)
	case SYS_GETDENTS64:
		return c.list()
	case SYS_READLINKAT:
		return c.pathResult(2)
	case SYS_GETCWD:
		return c.pathResult(0)
	case SYS_MMAP:
		if c.int(0) == 0 {
			const gap = 1 << 21
			c.numbers[0] = simMapped
			simMapped += (c.numbers[1] + gap) &^ (gap - 1)
		}
	}
	return c.real()
}

// rootPaths leads the call's absolute paths into the root folder.
func (c *simCall) rootPaths() {
	switch c.trap {
	case SYS_OPEN, SYS_STAT, SYS_LSTAT, SYS_CHDIR, SYS_TRUNCATE, SYS_MKDIR, SYS_RMDIR, SYS_UNLINK, SYS_ACCESS, SYS_CHMOD, SYS_UTIMES:
		c.root(0)
	case SYS_OPENAT, SYS_NEWFSTATAT, SYS_MKDIRAT, SYS_MKNODAT, SYS_UNLINKAT, SYS_READLINKAT, SYS_FACCESSAT, simFaccessat2, SYS_FCHMODAT,
		simFchmodat2, SYS_FCHOWNAT, SYS_UTIMENSAT:
		c.root(1)
	case SYS_RENAMEAT, simRenameat2, SYS_LINKAT:
		c.root(1)
		c.root(3)
	case SYS_SYMLINKAT:
		c.root(2)
	}
}

func (c *simCall) root(i int) {
	if path := c.text(i); stringslite.HasPrefix(path, "/") && path != "/dev/null" && !stringslite.HasPrefix(path, "/proc/self/fd/") {
		c.pointers[i] = unsafe.Pointer(unsafe.StringData(wire.RootPath + path + "\x00"))
	}
}

// text returns a copy of an argument that ends with a zero byte.
func (c *simCall) text(i int) string {
	n := 0
	for c.pointer(i) != nil && *(*byte)(unsafe.Add(c.pointer(i), n)) != 0 {
		n++
	}
	return string(unsafe.Slice((*byte)(c.pointer(i)), n))
}

// simRealRoot is the real path of the root folder, and simRealPath is room for any other. Their lengths must not change what is allocated.
var (
	simRealRoot, simRealPath [simPathBytes]byte
	simRealRootBytes         int
)

// pathResult makes a call that returns a path in a buffer, and removes the path of the root folder from that.
func (c *simCall) pathResult(i int) (int, Errno) {
	if simRealRootBytes == 0 {
		ask := simCall{trap: SYS_READLINK, numbers: [6]uintptr{2: simPathBytes}}
		ask.pointers[0], ask.pointers[1] = unsafe.Pointer(unsafe.StringData(wire.RootPath+"\x00")), unsafe.Pointer(&simRealRoot)
		simRealRootBytes, _ = ask.real()
	}
	to := c.buffer(i)
	c.pointers[i], c.numbers[i+1] = unsafe.Pointer(&simRealPath), simPathBytes
	n, err := c.real()
	if err != 0 {
		return 0, err
	}
	path := simRealPath[:n]
	if root := simRealRoot[:simRealRootBytes]; n >= len(root) && bytealg.Equal(path[:len(root)], root) {
		if path = path[len(root):]; len(path) == 0 || path[0] == 0 {
			path = simRealPath[len(root)-1 : n]
			path[0] = '/'
		}
	}
	return copy(to, path), 0
}

// stat hides what depends on the real time or on the file system.
func (c *simCall) stat(i int) (int, Errno) {
	if _, err := c.real(); err != 0 {
		return 0, err
	}
	info := (*Stat_t)(c.pointer(i))
	if info.Mode&S_IFMT == S_IFDIR {
		info.Size, info.Nlink = simBlock, 2
	}
	info.Blksize, info.Blocks = simBlock, (info.Size+511)/512
	began := NsecToTimespec(runtime.SimStart.Now)
	info.Atim, info.Mtim, info.Ctim = began, began, began
	return 0, 0
}

// list sorts the entries of a folder, whose order depends on the file system.
func (c *simCall) list() (int, Errno) {
	n, err := c.real()
	if err != 0 {
		return 0, err
	}
	const nameAt = unsafe.Offsetof(Dirent{}.Name)
	var entries []string
	for rest := c.buffer(1)[:n]; len(rest) > 0; {
		size := (*Dirent)(unsafe.Pointer(&rest[0])).Reclen
		entries = append(entries, string(rest[:size]))
		rest = rest[size:]
	}
	slices.SortFunc(entries, func(a, b string) int { return bytealg.CompareString(a[nameAt:], b[nameAt:]) })
	to := c.buffer(1)
	for _, entry := range entries {
		to = to[copy(to, entry):]
	}
	return n, 0
}

// simAllocate makes a file longer by a hole. Whether the kernel would call allocated blocks data depends on its cache.
func simAllocate(fd, mode int, size int64) Errno {
	const keepSize = 1
	if mode&^keepSize != 0 {
		return EOPNOTSUPP
	}
	var info Stat_t
	err := Fstat(fd, &info)
	if err == nil && mode == 0 && info.Size < size {
		err = Ftruncate(fd, size)
	}
	errno, _ := err.(Errno)
	return errno
}
