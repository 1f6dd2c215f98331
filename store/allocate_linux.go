//go:build !whitewater_portable && !faketime

package store

import (
	"os"
	"syscall"
)

// allocate gives a file blocks of the disk without writing them.
func allocate(file *os.File, bytes int64) error {
	return syscall.Fallocate(int(file.Fd()), 0, 0, bytes)
}
