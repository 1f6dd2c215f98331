package harness

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
)

// preloadWriters is how many plain writes of a preload are under way at most. One at a time, ten thousand keys would take
// minutes.
const preloadWriters = 25

// prepare writes what the loads expect to find, and opens their watchers, which last until ending ends.
func (d *drive) prepare(ctx, ending context.Context, groups []*loadWorkers) error {
	for i, load := range d.plan.Loads {
		var group *loadWorkers
		if d.plan.generators == nil {
			group = groups[i]
		}
		first, err := d.preload(ctx, load, group)
		if err == nil {
			err = d.openWatchers(ctx, ending, load, first)
		}
		if err != nil {
			return fmt.Errorf("prepare workload %s: %w", load.Workload.Name, err)
		}
	}
	return nil
}

// preload sends a workload's setup over the connections of its workers; nil = they are in other processes. It returns
// the revision of the first answer.
func (d *drive) preload(ctx context.Context, load Load, group *loadWorkers) (first int64, err error) {
	if load.Workload.Setup == nil {
		return 0, nil
	}
	var workers []*worker
	add := func(node history.NodeID, client cluster.Client) {
		workers = append(workers, &worker{run: d, node: node, client: client, log: d.rec.Log(), process: d.rec.Process()})
	}
	unbundle := d.plan.noTransactions && slices.Equal(load.Workload.Preload, []history.Kind{history.Put})
	switch {
	case group == nil:
		node := d.plan.targets(d.cluster)[0]
		client, err := d.cluster.Dial(ctx, node)
		if err != nil {
			return 0, err
		}
		defer client.Close()
		add(node, client)
	case unbundle:
		for _, w := range group.workers[:min(len(group.workers), preloadWriters)] {
			add(w.node, w.client)
		}
	default:
		add(group.workers[0].node, group.workers[0].client)
	}
	for req := range load.Workload.SetupRequests(load.Params) {
		if unbundle && req.Kind == history.Txn {
			err = preloadEach(ctx, workers, req.Then)
		} else {
			err = workers[0].preload(ctx, req)
		}
		if err != nil {
			return 0, err
		}
		first = cmp.Or(first, workers[0].last.Result.Header.Revision)
		d.rec.AwaitRoom(ctx)
	}
	return first, nil
}

// preloadEach divides writes among workers.
func preloadEach(ctx context.Context, workers []*worker, writes []history.Request) error {
	errs := make([]error, len(workers))
	var writing sync.WaitGroup
	for i, w := range workers {
		writing.Go(func() {
			for n := i; n < len(writes) && errs[i] == nil; n += len(workers) {
				errs[i] = w.preload(ctx, writes[n])
			}
		})
	}
	writing.Wait()
	return cmp.Or(errs...)
}

func (w *worker) preload(ctx context.Context, req history.Request) error {
	if !w.run.plan.allowance.admit(&req) {
		return errors.New("the database has no room for its keys")
	}
	if op := w.now(ctx, history.Warmup, req); op.Result.Outcome != history.OK {
		return fmt.Errorf("%s at %s: %s", req.Kind, w.node, op.Result.Error)
	}
	return nil
}

// finishOperation sends the further requests of an operation that needs several. They share its time limit.
func (w *worker) finishOperation(ctx context.Context) {
	for w.last.IsStep() {
		req, ok := w.next(w.last)
		if !ok || !w.run.plan.allowance.admit(&req) {
			return
		}
		w.do(ctx, w.last.Stage, w.last.Due, &req)
	}
}
