//go:build unix

package budget

import (
	"bytes"
	"context"
	"math"
	"os"
	"os/exec"
	"runtime"
	"strconv"
	"syscall"
	"time"

	"github.com/whitewater-kv/whitewater/internal/machine/platform"
	"github.com/whitewater-kv/whitewater/internal/machine/room"
)

// ReadLimits asks the system for the limits of this process.
func ReadLimits() Limits { return Limits{Files: fileLimit(), Processes: processLimit()} }

// ShareFileLimit lets child processes open as many files as this one. Go raises its own soft limit, but restores the original one for
// children unless the program sets the limit itself. With the 256 of macOS, members couldn't accept all of our connections.
func ShareFileLimit() {
	const maxShared = 1 << 20 // some programs allocate memory for each possible descriptor
	var limit syscall.Rlimit
	if syscall.Getrlimit(syscall.RLIMIT_NOFILE, &limit) == nil && limit.Cur < limit.Max {
		limit.Cur = min(limit.Cur, maxShared)
		_ = syscall.Setrlimit(syscall.RLIMIT_NOFILE, &limit) // after an error, the limit stays as it is
	}
}

func fileLimit() Limit {
	const maxScanned = 1024 // the lowest descriptors are used first, and few are open between runs
	l := Limit{Max: softLimit(syscall.RLIMIT_NOFILE), Setting: "ulimit -n"}
	l.Used = margin(l.Max)
	for fd := range min(l.Max, maxScanned) {
		if isOpen(fd) {
			l.Used++
		}
	}
	return l
}

// isOpen reports whether a descriptor is in use. Unlike fstat, getsockopt never waits for a file system.
func isOpen(fd int) bool {
	_, err := syscall.GetsockoptInt(fd, syscall.SOL_SOCKET, syscall.SO_TYPE)
	return err != syscall.EBADF
}

// processLimit returns the user's limit or the control group's, whichever leaves less.
func processLimit() (l Limit) {
	if most := softLimit(rlimitNproc()); most > 0 && os.Getuid() != 0 { // root is exempt
		l = Limit{Max: most, Used: userTasks(), Setting: "ulimit -u"}
	}
	if most, used := room.GroupTasks(); most > 0 && l.allows(most-used) {
		l = Limit{Max: most, Used: used, Setting: "pids.max"}
	}
	l.Used += Tasks(ServerThreads()) // Go crashes if it can't start a thread
	return l
}

// rlimitNproc returns RLIMIT_NPROC, which package syscall doesn't define.
func rlimitNproc() int {
	if runtime.GOOS == "linux" {
		return 6
	}
	return 7
}

// softLimit returns 0 if a resource has no limit.
func softLimit(resource int) int {
	var limit syscall.Rlimit
	if syscall.Getrlimit(resource, &limit) != nil || limit.Cur > math.MaxInt32 {
		return 0
	}
	return int(limit.Cur)
}

// userTasks returns how much of RLIMIT_NPROC is in use, or 0 if that isn't known.
func userTasks() int {
	if platform.Linux {
		return room.UserThreads(os.Getuid())
	}
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	pids, _ := exec.CommandContext(ctx, "ps", "-x", "-o", "pid=", "-U", strconv.Itoa(os.Getuid())).Output()
	return len(bytes.Fields(pids))
}
