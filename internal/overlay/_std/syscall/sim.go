package syscall

// All system calls of a simulated process pass simFilter, also those of golang.org/x/sys. It answers those about sockets itself, and
// those whose real answers would differ from run to run.

import (
	"internal/runtime/syscall/linux"
	"internal/wire"
	"runtime"
	"unsafe"
)

// simPID is the process ID that every simulated process sees.
const simPID = 4242

// Calls that this package has no names for.
const (
	simSyncfs        = 306
	simRenameat2     = 316
	simGetrandom     = 318
	simCopyFileRange = 326
	simStatx         = 332
	simPidfdOpen     = 434
	simOpenat2       = 437
	simFaccessat2    = 439
	simFchmodat2     = 452
)

// simCall is a system call. Its arguments that point to the stack are kept as pointers, so that they stay right when the stack moves.
type simCall struct {
	trap     uintptr
	numbers  [6]uintptr
	pointers [6]unsafe.Pointer
}

//go:nosplit
func simForking() bool { return runtime.SimForking() }

//go:nosplit
func simFilter(trap, a1, a2, a3, a4, a5, a6 uintptr) (r1, r2 uintptr, err Errno) {
	c := simCall{trap: trap, numbers: [6]uintptr{a1, a2, a3, a4, a5, a6}}
	for i := range c.numbers {
		if runtime.SimOnStack(c.numbers[i]) {
			c.pointers[i] = unsafe.Pointer(c.numbers[i])
		}
	}
	result, err := c.answer()
	if err != 0 {
		return ^uintptr(0), 0, err
	}
	return uintptr(result), 0, 0
}

// real passes the call to the kernel.
//
//go:nosplit
func (c *simCall) real() (int, Errno) {
	a := c.numbers
	for i, p := range &c.pointers {
		if p != nil {
			a[i] = uintptr(p)
		}
	}
	result, _, err := linux.Syscall6(c.trap, a[0], a[1], a[2], a[3], a[4], a[5])
	return int(result), Errno(err)
}

// simReal makes a call with a descriptor and a buffer, past the filter.
func simReal(trap uintptr, fd int, buffer []byte) (int, Errno) {
	c := simCall{trap: trap, numbers: [6]uintptr{0: uintptr(fd), 2: uintptr(len(buffer))}}
	c.pointers[1] = unsafe.Pointer(unsafe.SliceData(buffer))
	return c.real()
}

func (c *simCall) int(i int) int { return int(c.numbers[i]) }

func (c *simCall) pointer(i int) unsafe.Pointer {
	if c.pointers[i] != nil {
		return c.pointers[i]
	}
	return unsafe.Pointer(c.numbers[i])
}

// buffer returns an argument whose length is the next argument.
func (c *simCall) buffer(i int) []byte { return unsafe.Slice((*byte)(c.pointer(i)), c.numbers[i+1]) }

//go:noinline
func (c *simCall) answer() (int, Errno) {
	switch c.trap {
	case SYS_READ, SYS_WRITE, SYS_WRITEV, SYS_CLOSE, SYS_FCNTL, SYS_IOCTL:
		if fd := c.int(0); fd >= runtime.SimFirstSocket || fd <= 1 && runtime.SimStart.Streams {
			return c.socket()
		}
		if c.trap == SYS_READ && c.int(0) == wire.In {
			return 0, 0
		}
	case SYS_SOCKET, SYS_BIND, SYS_LISTEN, SYS_ACCEPT, SYS_ACCEPT4, SYS_CONNECT, SYS_SHUTDOWN, SYS_GETSOCKNAME, SYS_GETPEERNAME,
		SYS_SETSOCKOPT, SYS_GETSOCKOPT:
		return c.socket()
	case SYS_SPLICE, SYS_SENDFILE:
		return 0, EINVAL // Go reads and writes instead
	case simCopyFileRange, simStatx, simOpenat2, simPidfdOpen, SYS_SOCKETPAIR, SYS_INOTIFY_INIT1, SYS_SYSINFO:
		return 0, ENOSYS // Go and most programs do without them
	case wire.SettleCall:
		runtime.SimRun(0, 1<<63-1)
		return 0, 0
	case simGetrandom:
		random := c.buffer(0)
		for i := range random {
			random[i] = byte(runtime.SimRandom())
		}
		return len(random), 0
	case SYS_GETRUSAGE:
		*(*Rusage)(c.pointer(1)) = Rusage{}
		return 0, 0
	case SYS_UNAME:
		*(*Utsname)(c.pointer(0)) = Utsname{Sysname: simName("Linux"), Nodename: simName("simulated"), Release: simName("6.1.0")}
		return 0, 0
	case SYS_KILL:
		if c.int(0) == simPID {
			simFlush()
			c.numbers[0], _ = rawSyscallNoError(SYS_GETPID, 0, 0, 0)
		}
		return c.real()
	}
	return c.file()
}

func simName(text string) (name [65]int8) {
	for i := range len(text) {
		name[i] = int8(text[i])
	}
	return name
}
