//go:build !linux || whitewater_portable || faketime

package store

import (
	"errors"
	"os"
)

// allocate fails, because only Linux has fallocate. In a simulation, which has the tag faketime, that call only makes a hole.
func allocate(*os.File, int64) error { return errors.ErrUnsupported }
