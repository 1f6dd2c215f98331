//go:build !linux || whitewater_portable

package store

import (
	"errors"
	"os"
)

// allocate fails, because only Linux has fallocate.
func allocate(*os.File, int64) error { return errors.ErrUnsupported }
