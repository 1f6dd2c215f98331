package harness

import (
	"context"
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

// serviceTimeout is how long a member that has caught up may fail to serve.
const serviceTimeout = 30 * time.Second

// awaitService tries to read a key through a member until that works, and reports whether it has. These reads aren't operations of the
// history: a status says why each one failed.
func (d *drive) awaitService(ctx context.Context, node history.NodeID, key string) bool {
	for end := d.rec.Now() + serviceTimeout; ; {
		why := d.tryRead(ctx, node, key)
		if why == "" || ctx.Err() != nil {
			return true
		}
		s := d.status(ctx, node)
		s.Unserved = why
		if d.rec.AddStatus(s); !s.Up {
			return true // it is left to the final reads, and to the check of crashes
		}
		if s.At >= end || d.until(ctx, s.At+time.Second) != nil {
			return false
		}
	}
}

// tryRead returns why a new client can't read a key, or "".
func (d *drive) tryRead(ctx context.Context, node history.NodeID, key string) string {
	ctx, cancel := context.WithTimeout(ctx, max(d.plan.Timeout, finalPatience))
	defer cancel()
	client, err := d.cluster.Dial(ctx, node)
	if err != nil {
		return err.Error()
	}
	defer client.Close()
	if result := client.Do(ctx, history.Request{Kind: history.Get, Key: key}); result.Outcome != history.OK {
		return "read: " + result.Error
	}
	return ""
}
