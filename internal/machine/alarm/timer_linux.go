//go:build !whitewater_portable

package alarm

import (
	"os"
	"syscall"
	"time"
	"unsafe"
)

// timerFD is never read: Go's poller is edge-triggered, and setting the timer clears its last expiration.
type timerFD struct {
	fd   uintptr
	file *os.File // registers the descriptor with the poller
}

func openTimer() kernelTimer {
	const clockMonotonic = 1
	fd, _, errno := syscall.RawSyscall(syscall.SYS_TIMERFD_CREATE, clockMonotonic, syscall.O_NONBLOCK|syscall.O_CLOEXEC, 0)
	if errno != 0 {
		return nil
	}
	return &timerFD{fd: fd, file: os.NewFile(fd, "timerfd")}
}

func (t *timerFD) set(after time.Duration) {
	spec := struct{ interval, value syscall.Timespec }{value: syscall.NsecToTimespec(int64(after))}
	_, _, _ = syscall.RawSyscall6(syscall.SYS_TIMERFD_SETTIME, t.fd, 0, uintptr(unsafe.Pointer(&spec)), 0, 0, 0) // Go's timer fires anyway
}

func (t *timerFD) close() { t.file.Close() }
