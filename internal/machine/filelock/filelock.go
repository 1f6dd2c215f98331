// Package filelock lets processes take turns, by locking a file or a directory. A lock ends when its file is closed, or with its process.
package filelock

import (
	"context"
	"os"
	"time"

	"github.com/whitewater-kv/whitewater/internal/machine/sleep"
)

// tryEvery is how often Wait tries again. The kernel could wait, too, but not until a context ends.
const tryEvery = 50 * time.Millisecond

// Wait locks a file as soon as it is free, or returns the error of the context.
func Wait(ctx context.Context, f *os.File) error {
	return sleep.Until(ctx, tryEvery, func() bool { return Try(f) })
}
