//go:build !whitewater_portable

package procs

import (
	"os"

	"golang.org/x/sys/unix"
)

// punchHole frees the space of a file's beginning. Unlike a truncation, that loses nothing that is being appended.
func punchHole(file *os.File, length int64) error {
	return unix.Fallocate(int(file.Fd()), unix.FALLOC_FL_PUNCH_HOLE|unix.FALLOC_FL_KEEP_SIZE, 0, length)
}
