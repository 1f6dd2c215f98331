package load

import (
	"context"
	"time"

	"github.com/whitewater-kv/whitewater/internal/plans"
)

// Waking an idle CPU and a goroutine takes tens of microseconds, so workers ask to be woken a little early. One that is awake too soon spins
// for the rest of that lead.
const (
	maxLead      = 80 * time.Microsecond
	maxSpinShare = 0.05 // of one core, even if waking up took no time at all
)

// wakeupLead returns how early the workers of some loads are woken.
func wakeupLead(loads []plans.Load) time.Duration {
	return min(maxLead, time.Duration(maxSpinShare*float64(time.Second)/max(plans.PeakRate(loads), 1)))
}

// waitUntil waits for a planned start, or for the end of the load. Any lateness would count as the store's latency.
func (k *Workloads) waitUntil(ctx context.Context, due time.Duration) {
	if k.alarm == nil { // time may be virtual, and then doesn't pass while a goroutine spins
		_ = k.DuringLoad(ctx, due) // the caller checks ctx
		return
	}
	now, wakeup := time.Now(), due-k.lead
	if wait := wakeup - k.Rec.Now(); wait > 0 {
		k.alarm.Add(now.Add(wait))
		_ = k.DuringLoad(ctx, wakeup)
		k.alarm.Advance()
	}
	if k.Rec.Now() < wakeup { // the load has ended
		return
	}
	for k.Rec.Now() < due {
	}
}
