//go:build !linux || whitewater_portable

package procs

import (
	"errors"
	"os"
)

func punchHole(*os.File, int64) error { return errors.ErrUnsupported }
