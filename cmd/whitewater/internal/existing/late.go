package existing

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/stores/storebudget"
)

// removeLateWrites deletes the keys again that writes with an unknown outcome have brought back.
func (r remover) removeLateWrites(ctx context.Context, doubtful []string) error {
	if len(doubtful) == 0 {
		return nil
	}
	stalled := func() bool {
		return anyStalled(ctx, r.nodes, func(ctx context.Context, node history.NodeID) {
			r.members[slices.Index(r.nodes, node)].Do(ctx, history.Request{Kind: history.Get, Key: doubtful[0]})
		})
	}
	return storebudget.From(ctx).AwaitLateWrites(ctx, stalled, func() (bool, error) {
		var found atomic.Bool
		err := r.inParallel(doubtful, func(part []string) error {
			for _, key := range part {
				if !found.Load() && isPresent(ctx, r.members, key) {
					found.Store(true)
				}
			}
			return r.deleteKeys(ctx, part) // all of them, because a read may be stale
		})
		return found.Load(), err
	})
}

// anyStalled reports whether a read hangs at some member. Unlike one that is down, such a member may still hold writes.
func anyStalled(ctx context.Context, nodes []history.NodeID, read func(context.Context, history.NodeID)) bool {
	const timeout = 3 * time.Second
	return slices.ContainsFunc(nodes, func(node history.NodeID) bool {
		began := time.Now()
		ctx, cancel := context.WithTimeout(ctx, 2*timeout)
		defer cancel()
		read(ctx, node)
		return time.Since(began) >= timeout
	})
}
