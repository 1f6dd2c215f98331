//go:build !linux || whitewater_portable

package procs

import (
	"errors"

	"github.com/whitewater-kv/whitewater/cluster/levers"
	"github.com/whitewater-kv/whitewater/internal/machine/platform"
)

var errNoLimits = errors.New("the limits of a running process can only be changed on Linux, and this is " + platform.Name)

type restraints struct{}

// Limit returns an error.
func (p *Process) Limit(levers.Resource) error { return errNoLimits }

// Lift does nothing: there are no limits.
func (p *Process) Lift() error { return nil }

// Use returns an error.
func (p *Process) Use(levers.Resource) (has, most uint64, err error) { return 0, 0, errNoLimits }
