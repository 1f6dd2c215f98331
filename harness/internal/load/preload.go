package load

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/parallel"
	"github.com/whitewater-kv/whitewater/internal/plans"
	"github.com/whitewater-kv/whitewater/internal/text/padding"
)

// preloadWriters is how many plain writes of a preload are under way at most. One at a time, ten thousand keys would take
// minutes.
const preloadWriters = 25

// Prepare writes what the loads expect to find, and opens their watchers, which last until ending ends.
func (k *Workloads) Prepare(ctx, ending context.Context) error {
	for i, load := range k.Plan.Loads {
		var group *loadWorkers
		if len(k.groups) > 0 {
			group = k.groups[i]
		}
		first, err := k.preload(ctx, load, group)
		if err == nil {
			err = k.watches.OpenWatchers(ctx, ending, load, first)
		}
		if err != nil {
			return fmt.Errorf("prepare workload %s: %w", load.Workload.Name, err)
		}
	}
	return nil
}

// preload sends a workload's setup over the connections of its workers; nil = they are in other processes. It returns
// the revision of the first answer.
func (k *Workloads) preload(ctx context.Context, load plans.Load, group *loadWorkers) (first int64, err error) {
	if load.Workload.Setup == nil {
		return 0, nil
	}
	var workers []*worker
	add := func(node history.NodeID, client cluster.Client) {
		workers = append(workers, &worker{Sender: k.Sender(node, client), run: k.Run})
	}
	unbundle := k.NoTransactions && slices.Equal(load.Workload.Preload, []history.Kind{history.Put})
	switch {
	case group == nil:
		node := k.targets[0]
		client, err := k.Dialler(nil)(ctx, node)
		if err != nil {
			return 0, err
		}
		defer client.Close()
		add(node, client)
	case unbundle:
		for _, w := range group.workers[:min(len(group.workers), preloadWriters)] {
			add(w.Node, w.Client)
		}
	default:
		add(group.workers[0].Node, group.workers[0].Client)
	}
	for req := range load.Workload.SetupRequests(load.Params) {
		began := k.Rec.Now()
		if unbundle && req.Kind == history.Txn {
			err = preloadEach(ctx, workers, req.Then)
		} else {
			err = workers[0].preload(ctx, req)
		}
		if err != nil {
			return 0, err
		}
		first = cmp.Or(first, workers[0].Last.Result.Header.Revision)
		k.Rec.AwaitRoom(ctx)
		if rate := k.Cluster.BulkRate; rate > 0 && !k.Choices.Simulated {
			_ = k.Until(ctx, began+time.Duration(len(req.Then))*time.Second/time.Duration(rate)) // the next write notices if ctx has ended
		}
	}
	return first, nil
}

// preloadEach divides writes among workers.
func preloadEach(ctx context.Context, workers []*worker, writes []history.Request) error {
	errs := make([]error, len(workers))
	parallel.Do(workers, func(i int, w *worker) {
		for n := i; n < len(writes) && errs[i] == nil; n += len(workers) {
			errs[i] = w.preload(ctx, writes[n])
		}
	})
	return cmp.Or(errs...)
}

// A write of a running store's preload is tried up to preloadAttempts times, at least preloadPause apart.
const preloadAttempts, preloadPause = 8, time.Second

// preload sends one request of a setup. A running store may be busy with other clients, so it gets several attempts, each of which is an
// operation of its own.
func (w *worker) preload(ctx context.Context, req history.Request) error {
	for attempt := 1; ; attempt++ {
		w.run.Pace(ctx)
		if err := ctx.Err(); err != nil {
			return err
		}
		if !w.run.Budget.Admit(&req) {
			return errors.New("the database has no room for the workload's keys")
		}
		op := w.Now(ctx, history.Warmup, req)
		if op.Result.Outcome == history.OK {
			return nil
		}
		hopeless := slices.Contains([]string{history.PermissionDenied, history.LoginRefused, "request too large", "too many operations"}, op.Result.Error)
		if w.run.Budget == nil || hopeless || attempt == preloadAttempts || w.run.Until(ctx, op.Call+preloadPause) != nil {
			return fmt.Errorf("%s at %s: %s", req.Kind, w.Node, op.Result.Error)
		}
		w.run.UnmeasuredRetries.Add(1)
		req = withOtherValues(req)
	}
}

// withOtherValues returns a copy of a request whose values differ. The first attempt may still take effect, and checks tell writes apart
// by their values.
func withOtherValues(req history.Request) history.Request {
	if req.Kind == history.Put {
		name := req.Value[:strings.LastIndexByte(req.Value, '-')+1]
		req.Value = padding.Value(fmt.Appendf(nil, "%s%x", name, crc32.ChecksumIEEE([]byte(req.Key+req.Value))), len(req.Value))
	}
	req.Then = slices.Clone(req.Then)
	for i := range req.Then {
		req.Then[i] = withOtherValues(req.Then[i])
	}
	return req
}
