//go:build unix

package hunt

import (
	"errors"
	"os"
	"syscall"
)

// tryLock locks a file until it is closed, and returns false if it is locked already. A file system without locks
// never says so.
func tryLock(f *os.File) bool {
	return !errors.Is(syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB), syscall.EWOULDBLOCK)
}
