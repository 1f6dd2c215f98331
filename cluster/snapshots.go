package cluster

import (
	"context"

	"github.com/whitewater-kv/whitewater/history"
)

// Snapshots moves a store to a new cluster, with the store's own tools.
type Snapshots interface {
	// Restore saves a snapshot of the leader when nothing more can be written, ends all members, and starts them again as a new cluster with
	// the snapshot's data. It returns when they have a leader. After ErrBehind, all members run as before.
	Restore(ctx context.Context, leader history.NodeID) error
}
