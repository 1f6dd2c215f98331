package cluster

import (
	"github.com/whitewater-kv/whitewater/cluster/levers"
	"github.com/whitewater-kv/whitewater/history"
)

// Limits keeps members' processes from getting more of a resource than they have. A process that is started again has no such limit.
type Limits interface {
	// Limit allows the process no more than it has now.
	Limit(history.NodeID, Resource) error
	// Use returns how much the process has, and how much it may have. For Processor, it returns how often the process had to wait.
	Use(history.NodeID, Resource) (has, most uint64, err error)
	// Lift removes the limits of the process, if it still runs.
	Lift(history.NodeID) error
}

// Resource is something that processes need.
type Resource = levers.Resource

// The resources that can be limited.
const (
	Memory    = levers.Memory
	OpenFiles = levers.OpenFiles
	Processor = levers.Processor
)
