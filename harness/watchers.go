package harness

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

// watchersTimeout is how long a benchmark's watchers may take to open, and to get their last events.
const watchersTimeout = time.Minute

// hasWatchers reports whether a load is a benchmark that says how many watchers it has.
func (l Load) hasWatchers() bool { return l.Params.Watchers > 0 && l.Workload.Takes("load.watchers") }

// streams is the number of connections of a benchmark's watchers.
func (l Load) streams() int {
	if !l.hasWatchers() {
		return 0
	}
	return cmp.Or(l.Params.Streams, l.Params.Watchers)
}

// openWatchers opens the watches of a benchmark until ending ends. They take turns among the streams, and the streams
// among the members. If they start at a past revision, the load measures how they catch up; otherwise, it waits for them.
func (d *drive) openWatchers(ctx, ending context.Context, load Load, start int64) error {
	if !load.hasWatchers() || d.cluster.Watch == nil {
		return nil
	}
	nodes := d.cluster.Nodes
	shapes := load.Workload.Watches(load.Params, nodes[0], d.plan.Seed.Stream("watchers"))
	for i := range load.Params.Watchers {
		w, stream := shapes[i%len(shapes)], i%load.streams()
		w.Node, w.Purpose, w.Resumes, w.Start = nodes[stream%len(nodes)], "load", -1, start
		if load.Params.Streams > 0 {
			w.Stream = 1 + stream
		}
		behind := d.lags.add(w)
		d.background.Go(func() { d.follow(ending, w, behind) })
	}
	if start > 0 {
		d.background.Go(func() {
			d.lags.caughtUp.Store(d.awaitLags(ending, history.Forever, start+int64(load.Params.Events)))
		})
	} else if !d.awaitLags(ctx, d.rec.Now()+watchersTimeout, 0) {
		return fmt.Errorf("the store didn't accept all %d watchers within %v", load.Params.Watchers, watchersTimeout)
	}
	return nil
}

// awaitLags waits until all watches are open, and have delivered everything before a revision. It reports whether they did.
func (d *drive) awaitLags(ctx context.Context, deadline time.Duration, revision int64) bool {
	const every = 10 * time.Millisecond
	for !d.lags.reached(revision) {
		if d.rec.Now() > deadline || d.until(ctx, d.rec.Now()+every) != nil {
			return false
		}
	}
	return true
}

// drainWatchers waits while a benchmark's watchers still get events. Without the latest ones, their lag would look better.
func (d *drive) drainWatchers(ctx context.Context) {
	deadline := d.rec.Now() + watchersTimeout
	for before := int64(0); d.lags.responses.Load() > before && d.rec.Now() < deadline; {
		before = d.lags.responses.Load()
		if d.until(ctx, d.rec.Now()+statusTimeout) != nil {
			return
		}
	}
}
