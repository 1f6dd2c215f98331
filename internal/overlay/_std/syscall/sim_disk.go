package syscall

// If a guest has a disk of its own, the conductor carries out all changes of the files there. It may refuse or delay them, and takes them
// back after a power loss.

import (
	"internal/strconv"
	"internal/stringslite"
	"internal/wire"
	"unsafe"
)

// simFile is an open file on the guest's own disk.
type simFile struct {
	handle int64
	flags  int
}

type simAnswer struct {
	wire.Frame
	data []byte
}

var (
	simFiles   = map[int]simFile{} // by descriptor
	simWaiting = map[int64]chan simAnswer{}
)

// disk answers a call if it concerns the guest's own disk.
func (c *simCall) disk() (result int, err Errno, done bool) {
	var a simAnswer
	switch c.trap {
	case SYS_OPENAT:
		return c.open()
	case SYS_MKDIRAT:
		a = simAsk(wire.Frame{Kind: wire.Mkdir, B: int64(c.int(2))}, []byte(c.absolute(0)))
	case SYS_UNLINKAT:
		kind := wire.Unlink
		if c.int(2)&_AT_REMOVEDIR != 0 {
			kind = wire.Rmdir
		}
		a = simAsk(wire.Frame{Kind: kind}, []byte(c.absolute(0)))
	case SYS_RENAMEAT, simRenameat2:
		if c.trap == simRenameat2 && c.int(4) != 0 {
			return 0, EINVAL, true
		}
		a = simAsk(wire.Frame{Kind: wire.Rename}, []byte(c.absolute(0)+"\x00"+c.absolute(2)))
	case SYS_LINKAT:
		a = simAsk(wire.Frame{Kind: wire.Link}, []byte(c.absolute(0)+"\x00"+c.absolute(2)))
	case SYS_TRUNCATE:
		return 0, simTruncate(c.text(0), int64(c.int(1))), true
	case SYS_READ, SYS_PREAD64, SYS_WRITE, SYS_PWRITE64, SYS_WRITEV, SYS_PWRITEV, SYS_FTRUNCATE, SYS_FALLOCATE, SYS_FSYNC, SYS_FDATASYNC,
		SYS_CLOSE:
		if file, own := simFiles[c.int(0)]; own {
			return c.onFile(file)
		}
		return 0, 0, false
	default:
		return 0, 0, false
	}
	return 0, Errno(a.A), a.A != wire.Elsewhere
}

// absolute returns the full path of a folder's descriptor and the name in the next argument.
func (c *simCall) absolute(i int) string {
	name := c.text(i + 1)
	if stringslite.HasPrefix(name, "/") {
		return name
	}
	var folder string
	if fd := int(int32(c.int(i))); fd == _AT_FDCWD {
		folder, _ = Getwd()
	} else {
		var path [simPathBytes]byte
		n, _ := Readlink("/proc/self/fd/"+strconv.Itoa(fd), path[:])
		folder = string(path[:max(n, 0)])
	}
	return folder + "/" + name
}

func (c *simCall) open() (fd int, err Errno, done bool) {
	flags := c.int(2)
	a := simAsk(wire.Frame{Kind: wire.Open, A: int64(flags), B: int64(c.int(3))}, []byte(c.absolute(0)))
	if a.A != 0 {
		return 0, Errno(a.A), a.A != wire.Elsewhere
	}
	c.numbers[2] &^= O_CREAT | O_EXCL | O_TRUNC | O_DIRECT
	c.root(1)
	fd, err = c.real()
	simMu.Lock()
	defer simMu.Unlock()
	if err != 0 {
		simSend(wire.Frame{Kind: wire.Release, A: a.B}, nil)
		return 0, err, true
	}
	simFiles[fd] = simFile{a.B, flags}
	return fd, 0, true
}

func simTruncate(path string, size int64) Errno {
	fd, err := Open(path, O_WRONLY|O_CLOEXEC, 0)
	if err == nil {
		err = Ftruncate(fd, size)
		Close(fd)
	}
	errno, _ := err.(Errno)
	return errno
}

func (c *simCall) onFile(file simFile) (result int, err Errno, done bool) {
	request := wire.Frame{A: file.handle}
	switch c.trap {
	case SYS_CLOSE:
		simMu.Lock()
		defer simMu.Unlock()
		delete(simFiles, c.int(0))
		simSend(wire.Frame{Kind: wire.Release, A: file.handle}, nil)
		return 0, 0, false
	case SYS_READ, SYS_PREAD64:
		if !simTurn.BrokenReads {
			return 0, 0, false
		}
		a := simAsk(wire.Frame{Kind: wire.Read, A: file.handle, B: c.offset(), C: int64(c.int(2))}, nil)
		if c.trap == SYS_READ {
			Seek(c.int(0), int64(len(a.data)), simFromCurrent)
		}
		return copy(c.buffer(1), a.data), Errno(a.A), true
	case SYS_FSYNC, SYS_FDATASYNC:
		return 0, file.sync(), true
	case SYS_FTRUNCATE:
		request.Kind, request.B = wire.Resize, int64(c.int(1))
	case SYS_FALLOCATE:
		if c.int(1) != 0 {
			return 0, EOPNOTSUPP, true
		}
		request.Kind, request.B, request.C = wire.Allocate, int64(c.int(2)), int64(c.int(3))
	default:
		result, err = c.write(file)
		return result, err, true
	}
	return 0, Errno(simAsk(request, nil).A), true
}

const (
	simFromStart   = 0
	simFromCurrent = 1
)

// offset returns where a read or write takes place.
func (c *simCall) offset() int64 {
	if c.trap == SYS_PREAD64 || c.trap == SYS_PWRITE64 || c.trap == SYS_PWRITEV {
		return int64(c.int(3))
	}
	offset, _ := Seek(c.int(0), 0, simFromCurrent)
	return offset
}

func (c *simCall) write(file simFile) (int, Errno) {
	if file.flags&O_ACCMODE == O_RDONLY {
		return 0, EBADF
	}
	var data []byte
	if c.trap == SYS_WRITEV || c.trap == SYS_PWRITEV {
		for _, part := range unsafe.Slice((*Iovec)(c.pointer(1)), c.int(2)) {
			data = append(data, unsafe.Slice(part.Base, part.Len)...)
		}
	} else {
		data = c.buffer(1)
	}
	request := wire.Frame{Kind: wire.Write, A: file.handle, B: c.offset()}
	if file.flags&O_APPEND != 0 {
		request.B = -1
	}
	a := simAsk(request, data)
	if a.A != 0 {
		return 0, Errno(a.A)
	}
	if c.trap == SYS_WRITE || c.trap == SYS_WRITEV {
		Seek(c.int(0), a.B, simFromStart)
	}
	if file.flags&O_DSYNC != 0 {
		return len(data), file.sync()
	}
	return len(data), 0
}

func (f simFile) sync() Errno { return Errno(simAsk(wire.Frame{Kind: wire.Sync, A: f.handle}, nil).A) }

// simAsk sends a request, and waits for its answer.
func simAsk(request wire.Frame, data []byte) simAnswer {
	answer := make(chan simAnswer, 1)
	simMu.Lock()
	request.ID = simNewID()
	simWaiting[request.ID] = answer
	simSend(request, data)
	simMu.Unlock()
	return <-answer
}

func simAnswered(f wire.Frame, data []byte) {
	simWaiting[f.ID] <- simAnswer{f, append([]byte(nil), data...)}
	delete(simWaiting, f.ID)
}
