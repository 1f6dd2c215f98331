package watches

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/harness/internal/live"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/plans"
)

// watchersTimeout is how long a benchmark's watchers may take to open, and to get their last events.
const watchersTimeout = time.Minute

// OpenWatchers opens the watches of a benchmark until ending ends. They take turns among the streams, and the streams
// among the members. If they start at a past revision, the load measures how they catch up; otherwise, it waits for them.
func (s *Set) OpenWatchers(ctx, ending context.Context, load plans.Load, start int64) error {
	if !plans.HasWatchers(load) || s.Cluster.Watch == nil {
		return nil
	}
	nodes := s.Cluster.Nodes
	shapes := load.Workload.Watches(load.Params, nodes[0], s.Plan.Seed.Stream("watchers"))
	for i := range load.Params.Watchers {
		w, stream := shapes[i%len(shapes)], i%plans.Streams(load)
		w.Node, w.Purpose, w.Resumes, w.Start = nodes[stream%len(nodes)], "load", -1, start
		if load.Params.Streams > 0 {
			w.Stream = 1 + stream
		}
		behind := s.lags.add(w)
		s.Background.Go(func() { s.follow(ending, w, behind) })
	}
	if start > 0 {
		s.Background.Go(func() {
			s.lags.caughtUp.Store(s.awaitLags(ending, history.Forever, start+int64(load.Params.Events)))
		})
	} else if !s.awaitLags(ctx, s.Rec.Now()+watchersTimeout, 0) {
		return fmt.Errorf("the store didn't accept all %d watchers within %v", load.Params.Watchers, watchersTimeout)
	}
	return nil
}

// CaughtUp reports whether the watchers of a benchmark have got the events of its setup.
func (s *Set) CaughtUp() bool { return s.lags.caughtUp.Load() }

// awaitLags waits until all watches are open, and have delivered everything before a revision. It reports whether they did.
func (s *Set) awaitLags(ctx context.Context, deadline time.Duration, revision int64) bool {
	const every = 10 * time.Millisecond
	for !s.lags.reached(revision) {
		if s.Rec.Now() > deadline || s.Until(ctx, s.Rec.Now()+every) != nil {
			return false
		}
	}
	return true
}

// Drain waits while a benchmark's watchers still get events. Without the latest ones, their lag would look better.
func (s *Set) Drain(ctx context.Context) {
	defer s.Waits.For("the watchers to get their last events")()
	if s.Plan.Observe || !slices.ContainsFunc(s.Plan.Loads, plans.HasWatchers) {
		return
	}
	deadline := s.Rec.Now() + watchersTimeout
	for before := int64(0); s.lags.responses.Load() > before && s.Rec.Now() < deadline; {
		before = s.lags.responses.Load()
		if s.Until(ctx, s.Rec.Now()+live.StatusTimeout) != nil {
			return
		}
	}
}
