//go:build unix

package procs

import (
	"errors"
	"syscall"
)

// Signals that pause, resume, and end a process.
const (
	sigStop = syscall.SIGSTOP
	sigCont = syscall.SIGCONT
	sigKill = syscall.SIGKILL
)

// send sends a signal to a whole process group. If the group has ended, that isn't an error.
func send(group int, sig syscall.Signal) error { return sendWith(syscall.Kill, group, sig) }

// sendWith is send with the given implementation of kill(2).
func sendWith(kill func(int, syscall.Signal) error, group int, sig syscall.Signal) error {
	err := kill(-group, sig)
	if errors.Is(err, syscall.EPERM) {
		// macOS also gives this answer for a group of zombies. For a single process, it only does if permission is lacking.
		err = kill(group, 0)
	}
	if errors.Is(err, syscall.ESRCH) {
		return nil
	}
	return err
}
