package harness

import (
	"context"
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

// usageMeter asks what one member has used, once in each second of the measured load.
type usageMeter struct {
	last time.Duration // when it asked; 0 = not yet
	next time.Duration
}

// due returns what the member used since the last look if a second has ended since then, and otherwise nil.
func (m *usageMeter) due(ctx context.Context, d *drive, node history.NodeID) *history.Usage {
	start, now := time.Duration(d.measuredFrom.Load()), d.rec.Now()
	if d.cluster.Usage == nil || start == 0 || now < max(start, m.next) || m.last >= start+d.plan.Duration {
		return nil
	}
	used := d.cluster.Usage(ctx, node)
	used.From, used.To = m.last, now
	m.last, m.next = now, start+(now-start).Truncate(time.Second)+time.Second
	if used.From == 0 { // it includes the launch
		return nil
	}
	return &used
}
