//go:build !linux || whitewater_portable

package disk

import (
	"context"
	"errors"

	"github.com/whitewater-kv/whitewater/cluster/levers"
	"github.com/whitewater-kv/whitewater/internal/machine/procs"
)

var errSystem = errors.New("disk faults need FUSE and mount namespaces, which only Linux has")

// Disk is the disk of one process, which this system can't control.
type Disk struct{ Options }

// New returns a disk that can't be used.
func New(o Options) *Disk { return &Disk{o} }

// Start returns an error.
func (*Disk) Start(procs.Command) (*procs.Process, error) { return nil, errSystem }

// UseFileSystem does nothing.
func (*Disk) UseFileSystem(string) {}

// Break does nothing.
func (*Disk) Break(levers.DiskFault) {}

// Events returns none.
func (*Disk) Events() levers.DiskEvents { return levers.DiskEvents{} }

// Darken does nothing.
func (*Disk) Darken(context.Context, levers.PowerCut, <-chan struct{}) {}

// Lose returns an error.
func (*Disk) Lose(levers.PowerCut) error { return errSystem }

// Settle does nothing.
func (*Disk) Settle() {}

// Close does nothing.
func (*Disk) Close() error { return nil }
