// Package watches opens the watches of a run, records what they deliver, and resumes them when they break.
package watches

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/harness/internal/live"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/known"
	"github.com/whitewater-kv/whitewater/internal/fit"
	"github.com/whitewater-kv/whitewater/internal/plans"
	"github.com/whitewater-kv/whitewater/nemesis"
)

// Set is the watches of a run.
type Set struct {
	*live.Run
	lags     lags
	openings openings
}

// New returns the set of a run's watches. None is open yet.
func New(run *live.Run) *Set { return &Set{Run: run} }

const (
	replayTimeout = 30 * time.Second       // of a replay without progress
	silentTimeout = 10 * time.Second       // for the load's watches to catch up
	glimpseEvery  = 200 * time.Millisecond // between two looks at the beginning of a member's history
	glimpseWait   = 3 * time.Second        // for each of them: busy members that have just started take long to answer
)

// Observe opens the watches that last for the whole run: on every member one of all keys, and those of the workloads.
// They end with ctx.
func (s *Set) Observe(ctx context.Context) {
	if s.Cluster.Watch == nil {
		return
	}
	glimpsing := s.Plan.Observe && compacts(&s.Plan)
	for i, node := range s.Cluster.Nodes {
		if glimpsing {
			s.Background.Go(func() { s.glimpse(ctx, node) })
		}
		for j, load := range s.Plan.Loads {
			if load.Workload.Watches == nil || plans.HasWatchers(load) {
				continue
			}
			rng := s.Plan.Seed.Stream("watches "+load.Workload.Name, j, i)
			for _, w := range load.Workload.Watches(load.Params, node, rng) {
				w.Node, w.Purpose, w.Resumes = node, "load", -1
				behind := s.lags.add(w)
				s.Background.Go(func() { s.follow(ctx, w, behind) })
			}
		}
		if s.Plan.Observe {
			w := everything(node, "observer")
			w.Progress = !known.MisordersProgress(release(s.Cluster)) // only a workload may provoke a known bug
			s.Background.Go(func() { s.follow(ctx, w, &lag{}) })
		}
	}
}

// release describes a cluster well enough to look up its known bugs.
func release(c *cluster.Cluster) *history.Meta {
	m := &history.Meta{Target: c.Driver, Version: c.Version}
	if c.API != nil {
		m.Etcd = c.API.Etcd
	}
	return m
}

// losesPrevious reports whether a watch that is opened under load can get its first events without their previous key-values, which is a
// known bug of every etcd release. Our own watches then only ask for them before and after the load.
func losesPrevious(c *cluster.Cluster) bool { return len(known.Of(release(c))) > 0 }

// compacts reports whether the load or the faults compact the store.
func compacts(p *plans.Plan) bool {
	return plans.LoadCompacts(p) || slices.ContainsFunc(p.Schedule, func(s nemesis.Step) bool { return s.Does(history.Compacts) })
}

// Open keeps a watch open until ctx ends. The channel is closed when the member has answered, so that the next request comes after that.
func (s *Set) Open(ctx context.Context, w history.Watch) <-chan struct{} {
	answered := make(chan struct{})
	behind := s.lags.add(w)
	behind.changed = sync.OnceFunc(func() { close(answered) })
	s.Background.Go(func() { s.follow(ctx, w, behind) })
	return answered
}

// everything is a watch of every key from the beginning of the store. It wants no bookmarks: what has been delivered is
// told by events, which a store that errs about its bookmarks cannot err about.
func everything(node history.NodeID, purpose string) history.Watch {
	return history.Watch{Node: node, Purpose: purpose, Key: "\x00", End: "\x00", Start: 1,
		PrevKV: true, Fragment: true, Resumes: -1}
}

// follow keeps a watch open until ctx ends: a broken stream is resumed behind the last revision that it delivered
// whole, a compacted one at the first revision that is left. It notes in behind how far the watch is.
func (s *Set) follow(ctx context.Context, w history.Watch, behind *lag) {
	for refusals := 0; ctx.Err() == nil; {
		accepted, answered := s.openings.await(w.Node), false
		next, id := s.stream(ctx, w, func(seen int64) {
			s.lags.set(behind, true, seen+1)
			if !answered {
				answered, refusals = true, 0
				s.openings.accepted(w.Node)
			}
		})
		s.lags.set(behind, false, next)
		w.Start, w.Resumes = next, id
		if w.Purpose == "observer" && losesPrevious(s.Cluster) {
			w.PrevKV = false
		}
		if answered || w.Purpose != "load" {
			s.rest(ctx, resumeAfter)
		} else {
			s.backOff(ctx, refusals, accepted)
			refusals++
		}
	}
}

// stream opens a watch once and records it to its end. It returns where a resumed watch must start, and the watch's
// id. seen is called with the revision up to which everything has been delivered.
func (s *Set) stream(ctx context.Context, w history.Watch, seen func(int64)) (next int64, id int) {
	if s.Cluster.PlainWatches {
		w.Start, w.PrevKV, w.Progress, w.Fragment, w.Stream = max(w.Start, 1), false, false, false, 0
	}
	ctx, release := s.Drains.Admit(ctx, w.Node)
	defer release()
	log := s.Rec.OpenWatch(w)
	next = w.Start
	err := s.Cluster.Watch(ctx, w, func(r history.WatchResponse) {
		log.Append(r)
		if w.Purpose == "observer" {
			s.lags.observe(w.Node, r.Events)
		}
		switch {
		case r.Progress:
			next = max(next, r.Header.Revision+1)
		case len(r.Events) > 0 && !r.Fragment:
			next = max(next, r.Events[len(r.Events)-1].KV.Mod+1)
		case r.Created && next == 0:
			next = r.Header.Revision + 1
		}
		seen(next - 1)
	})
	compacted, reason := int64(0), ""
	if gone, ok := errors.AsType[*cluster.Compacted](err); ok {
		compacted = gone.Revision
		next = max(next, compacted)
	} else if err != nil {
		reason = err.Error()
	} else if errors.Is(context.Cause(ctx), live.ErrDrained) { // without a reason, the watch would owe all later events
		reason = live.ErrDrained.Error()
	}
	log.Close(compacted, reason)
	return next, log.ID()
}

// glimpse looks again and again at where a member's history begins, which moves with every compaction: a first watch is
// told the revision, a second one begins there, and is closed when it has delivered something.
func (s *Set) glimpse(ctx context.Context, node history.NodeID) {
	for ctx.Err() == nil {
		w := everything(node, "glimpse")
		w.PrevKV = !losesPrevious(s.Cluster)
		for range 2 {
			looking, done := context.WithTimeout(ctx, glimpseWait)
			w.Start, w.Resumes = s.stream(looking, w, func(seen int64) {
				if seen >= w.Start {
					done()
				}
			})
			done()
		}
		s.rest(ctx, glimpseEvery)
	}
}

// Await gives the load's watches time to deliver what they still lack, so that only those that never will are found silent.
func (s *Set) Await(ctx context.Context) {
	if !slices.ContainsFunc(s.Plan.Loads, func(l plans.Load) bool { return l.Workload.Watches != nil }) && !slices.ContainsFunc(s.Plan.Requests, fit.OpensWatch) {
		return
	}
	for deadline := s.Rec.Now() + silentTimeout; s.Rec.Now() < deadline && s.lags.any(); {
		if s.Until(ctx, s.Rec.Now()+live.StatusEvery) != nil {
			return
		}
	}
}

// Replay reads every member's whole history once more, from its first revision to its last. After a bug, the last ones differ.
func (s *Set) Replay(ctx context.Context, revisions []int64) {
	ctx, cancel := context.WithTimeout(ctx, s.AfterLoad(replayTimeout))
	defer cancel()
	var replaying sync.WaitGroup
	for i, node := range s.Cluster.Nodes {
		last := cmp.Or(revisions[i], slices.Max(revisions))
		if last == 0 && s.Cluster.PlainWatches { // without ranges, the final reads don't show it
			last = s.Status(ctx, node).Revision
		}
		replaying.Go(func() { s.replayNode(ctx, node, last) })
	}
	replaying.Wait()
}

func (s *Set) replayNode(ctx context.Context, node history.NodeID, last int64) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	stalled := time.AfterFunc(replayTimeout, cancel)
	defer stalled.Stop()
	w, reached := everything(node, "replay"), int64(0)
	for ctx.Err() == nil && w.Start <= last {
		next, id := s.stream(ctx, w, func(seen int64) {
			if seen >= last {
				cancel()
			}
			s.Rec.AwaitRoom(ctx)
			if seen > reached {
				reached = seen
				stalled.Reset(replayTimeout)
			}
		})
		if next == w.Start {
			s.rest(ctx, resumeAfter)
		}
		w.Start, w.Resumes = next, id
	}
}
