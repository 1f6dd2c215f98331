//go:build !whitewater_portable

package procs

import (
	"syscall"
	"unsafe"
)

// processorSet is the kernel's cpu_set_t: one bit for each processor.
type processorSet [16]uint64

// Processors returns the numbers of the processors on which this process may run, or nil if that isn't known.
func Processors() (numbers []int) {
	var allowed processorSet
	if allowed.call(syscall.SYS_SCHED_GETAFFINITY, 0) != nil {
		return nil
	}
	for n := range 64 * len(allowed) {
		if allowed[n/64]>>(n%64)&1 == 1 {
			numbers = append(numbers, n)
		}
	}
	return numbers
}

// Pin keeps the process's main thread on one of the Processors, and so all threads and processes that it starts from now on.
func (p *Process) Pin(processor int) error {
	var only processorSet
	only[processor/64] = 1 << (processor % 64)
	return only.call(syscall.SYS_SCHED_SETAFFINITY, p.PID())
}

func (s *processorSet) call(trap uintptr, pid int) error {
	if _, _, errno := syscall.RawSyscall(trap, uintptr(pid), unsafe.Sizeof(*s), uintptr(unsafe.Pointer(s))); errno != 0 {
		return errno
	}
	return nil
}
