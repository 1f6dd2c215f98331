//go:build !whitewater_portable

package clocks

import (
	"syscall"
	"time"
	"unsafe"
)

// clockMonotonic is CLOCK_MONOTONIC of clock_gettime(2), which Go measures durations with.
const clockMonotonic = 1

// Machine returns what the machine's own clock showed at a moment, and whether that is known. All processes of the machine share it.
// The error is the time between two readings, of which it takes the shortest of several: far less than any message needs.
func Machine(at time.Time) (time.Duration, bool) {
	var best, shortest time.Duration
	for range 20 {
		var now syscall.Timespec
		before := time.Now()
		_, _, errno := syscall.RawSyscall(syscall.SYS_CLOCK_GETTIME, clockMonotonic, uintptr(unsafe.Pointer(&now)), 0)
		took := time.Since(before)
		if errno != 0 {
			return 0, false
		}
		if best == 0 || took < shortest {
			best, shortest = time.Duration(now.Nano())-before.Sub(at)-took/2, took
		}
	}
	return best, true
}
