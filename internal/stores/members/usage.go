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
	alive  bool // whether the process can have used more since then
}

// Usage implements cluster.Cluster's function of this name.
func (p Processes) Usage(_ context.Context, id history.NodeID) history.Usage {
	proc, err := p.newest(id)
	if err != nil {
		return history.Usage{}
	}
	return p[id].meter.read(proc)
}

// read returns what was used since the last look. The totals of a process vanish when it ends.
func (m *meter) read(proc machine.Process) (used history.Usage) {
	if m.of != proc {
		used.Incomplete = m.alive
		*m = meter{of: proc, alive: true}
	}
	now := proc.Totals()
	if now == (levers.Totals{}) {
		used.Incomplete, m.alive = used.Incomplete || m.alive, false
		return used
	}
	used.Memory, used.Heap = now.Memory, now.Heap
	used.CPU, used.Written = max(0, now.CPU-m.totals.CPU), max(0, now.Written-m.totals.Written)
	m.totals, m.alive = now, true
	return used
}
