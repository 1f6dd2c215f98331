package nemesis

import (
	"context"
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

// mostRepeats is how often a step is repeated.
const mostRepeats = 2

// repeatMisses carries out the steps again that failed or had no effect. Another fault is the usual reason, so now each runs alone.
// id is that of the first further fault.
func (r *run) repeatMisses(ctx context.Context, s Schedule, records []*history.Fault, id int) {
	for i, last := range records {
		for try := 0; try < mostRepeats && missed(last); try++ {
			if r.Until(ctx, r.Now()+r.tempo) != nil { // the members recover from the fault before
				return
			}
			step := s[i]
			if step.At = (r.Now() - r.Start).Truncate(time.Millisecond); step.waits() { // its event belonged to another fault
				step.On = ""
			}
			// The member may have the wrong role. But a user may have asked for it, and later steps rely on which members have been upgraded.
			if named(step.Target) && !step.Target.proxied() && !step.KeepsLoad && !(Schedule{step}).Needs(Releases) {
				step.Target = ""
			}
			next := r.step(ctx, id, step, r.Rand.Uint64(), func() {})
			if next == nil {
				return
			}
			last.Repeated = true
			r.Record(*last)
			if len(next.Nodes) == 0 && next.Failed(history.FoundNoLeader) {
				return // although no fault was active, so the store is down, and further attempts would only wait as long
			}
			last, id = next, id+1
		}
	}
}

// missed reports whether a fault has failed or had no effect, and has left nothing behind. A user's command is never run twice.
func missed(f *history.Fault) bool {
	return f != nil && !f.Beside && f.Name != CommandFault && (f.Error != "" || !f.TookEffect) && !f.MayRemain() && len(f.Switches) == 0
}
