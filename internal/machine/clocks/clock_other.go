//go:build !linux || !amd64 || whitewater_portable

package clocks

import (
	"context"
	"fmt"
	"runtime"

	"github.com/whitewater-kv/whitewater/cluster/levers"
	"github.com/whitewater-kv/whitewater/internal/machine/platform"
)

// Supported returns why this machine can't change the clocks of a process, or nil.
func Supported() error {
	return fmt.Errorf("the clocks of a process can only be changed on Linux on amd64, and this is %s on %s", platform.Name, runtime.GOARCH)
}

// Clock changes the clocks of one process.
type Clock struct{}

// Open returns an error.
func Open(context.Context, Process) (*Clock, error) { return nil, Supported() }

// Close does nothing.
func (*Clock) Close() error { return nil }

// Change returns an error.
func (*Clock) Change(context.Context, levers.ClockKind, Change) error { return Supported() }

// Restore returns an error.
func (*Clock) Restore(context.Context) error { return Supported() }

// Read returns an error.
func (*Clock) Read(levers.ClockKind) (Reading, error) { return Reading{}, Supported() }
