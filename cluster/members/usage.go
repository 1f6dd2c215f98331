package members

import (
	"context"

	"github.com/whitewater-kv/whitewater/cluster/levers"
	"github.com/whitewater-kv/whitewater/cluster/machine"
	"github.com/whitewater-kv/whitewater/history"
)

// meter remembers what a member's process had used at the last look.
type meter struct {
	of     machine.Process
	totals levers.Totals
}

// Usage implements cluster.Cluster's function of this name.
func (p Processes) Usage(_ context.Context, id history.NodeID) history.Usage {
	proc, err := p.newest(id)
	if err != nil {
		return history.Usage{}
	}
	now, last := proc.Totals(), &p[id].meter
	if now == (levers.Totals{}) {
		return history.Usage{}
	}
	if last.of != proc {
		*last = meter{of: proc}
	}
	used := history.Usage{Memory: now.Memory, Heap: now.Heap, CPU: max(0, now.CPU-last.totals.CPU), Written: max(0, now.Written-last.totals.Written)}
	last.totals = now
	return used
}
