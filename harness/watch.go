package harness

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
)

// observe opens the watches that last for the whole run: on every member one of all keys, and those of the workloads.
// They end with ctx.
func (d *drive) observe(ctx context.Context) {
	if d.cluster.Watch == nil {
		return
	}
	glimpsing := d.plan.Observe && d.plan.compacts()
	for i, node := range d.cluster.Nodes {
		if glimpsing {
			d.background.Go(func() { d.glimpse(ctx, node) })
		}
		for j, load := range d.plan.Loads {
			if load.Workload.Watches == nil || load.hasWatchers() {
				continue
			}
			rng := d.plan.Seed.Stream("watches "+load.Workload.Name, j, i)
			for _, w := range load.Workload.Watches(load.Params, node, rng) {
				w.Node, w.Purpose, w.Resumes = node, "load", -1
				behind := d.lags.add(w)
				d.background.Go(func() { d.follow(ctx, w, behind) })
			}
		}
		if d.plan.Observe {
			w := everything(node, "observer")
			w.Progress = true
			d.background.Go(func() { d.follow(ctx, w, &lag{}) })
		}
	}
}

// everything is a watch of every key from the beginning of the store. It wants no bookmarks: what has been delivered is
// told by events, which a store that errs about its bookmarks cannot err about.
func everything(node history.NodeID, purpose string) history.Watch {
	return history.Watch{Node: node, Purpose: purpose, Key: "\x00", End: "\x00", Start: 1,
		PrevKV: true, Fragment: true, Resumes: -1}
}

// follow keeps a watch open until ctx ends: a broken stream is resumed behind the last revision that it delivered
// whole, a compacted one at the first revision that is left. It notes in behind how far the watch is.
func (d *drive) follow(ctx context.Context, w history.Watch, behind *lag) {
	for refusals := 0; ctx.Err() == nil; {
		accepted, answered := d.openings.await(w.Node), false
		next, id := d.stream(ctx, w, func(seen int64) {
			if d.lags.set(behind, true, seen+1); !answered {
				answered, refusals = true, 0
				d.openings.accepted(w.Node)
			}
		})
		d.lags.set(behind, false, next)
		w.Start, w.Resumes = next, id
		if answered || w.Purpose != "load" {
			d.rest(ctx, resumeAfter)
		} else {
			d.backOff(ctx, refusals, accepted)
			refusals++
		}
	}
}

// stream opens a watch once and records it to its end. It returns where a resumed watch must start, and the watch's
// id. seen is called with the revision up to which everything has been delivered.
func (d *drive) stream(ctx context.Context, w history.Watch, seen func(int64)) (next int64, id int) {
	if d.cluster.PlainWatches {
		w.Start, w.PrevKV, w.Progress, w.Fragment, w.Stream = max(w.Start, 1), false, false, false, 0
	}
	log := d.rec.OpenWatch(w)
	next = w.Start
	err := d.cluster.Watch(ctx, w, func(r history.WatchResponse) {
		log.Append(r)
		if w.Purpose == "observer" {
			d.lags.observe(w.Node, r.Events)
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
	}
	log.Close(compacted, reason)
	return next, log.ID()
}

// glimpse looks again and again at where a member's history begins, which moves with every compaction: a first watch is
// told the revision, a second one begins there, and is closed when it has delivered something.
func (d *drive) glimpse(ctx context.Context, node history.NodeID) {
	for ctx.Err() == nil {
		w := everything(node, "glimpse")
		for range 2 {
			looking, done := context.WithTimeout(ctx, glimpseWait)
			w.Start, w.Resumes = d.stream(looking, w, func(seen int64) {
				if seen >= w.Start {
					done()
				}
			})
			done()
		}
		d.rest(ctx, glimpseEvery)
	}
}

// awaitWatches gives the load's watches time to deliver what they still lack, so that only those that never will are found silent.
func (d *drive) awaitWatches(ctx context.Context) {
	if !slices.ContainsFunc(d.plan.Loads, func(l Load) bool { return l.Workload.Watches != nil }) && !slices.ContainsFunc(d.plan.Requests, opensWatch) {
		return
	}
	for deadline := d.rec.Now() + silentTimeout; d.rec.Now() < deadline && d.lags.any(); {
		if d.until(ctx, d.rec.Now()+statusEvery) != nil {
			return
		}
	}
}

// replay reads every member's whole history once more, from its first revision to its last. After a bug, the last ones differ.
func (d *drive) replay(ctx context.Context, revisions []int64) {
	ctx, cancel := context.WithTimeout(ctx, d.afterLoad(replayTimeout))
	defer cancel()
	var replaying sync.WaitGroup
	for i, node := range d.cluster.Nodes {
		last := cmp.Or(revisions[i], slices.Max(revisions))
		if last == 0 && d.cluster.PlainWatches { // without ranges, the final reads don't show it
			last = d.status(ctx, node).Revision
		}
		replaying.Go(func() { d.replayNode(ctx, node, last) })
	}
	replaying.Wait()
}

func (d *drive) replayNode(ctx context.Context, node history.NodeID, last int64) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	stalled := time.AfterFunc(replayTimeout, cancel)
	defer stalled.Stop()
	w, reached := everything(node, "replay"), int64(0)
	for ctx.Err() == nil && w.Start <= last {
		next, id := d.stream(ctx, w, func(seen int64) {
			if seen >= last {
				cancel()
			}
			if d.rec.AwaitRoom(ctx); seen > reached {
				reached = seen
				stalled.Reset(replayTimeout)
			}
		})
		if next == w.Start {
			d.rest(ctx, resumeAfter)
		}
		w.Start, w.Resumes = next, id
	}
}
