package live

import (
	"container/list"
	"context"
	"errors"
	"sync"

	"github.com/whitewater-kv/whitewater/history"
)

// ErrDrained is the cause with which a stream ends because its member is stopped gracefully.
var ErrDrained = errors.New("closed for a graceful stop")

// Drains keeps long-lived streams away from members that are shutting down, which would wait for them. The zero value admits all streams.
type Drains struct {
	mu       sync.Mutex
	draining map[history.NodeID]chan struct{} // closed when streams are admitted again
	streams  list.List                        // of *stream, in the order of their admission, which keeps simulations deterministic
}

type stream struct {
	node   history.NodeID
	cancel context.CancelCauseFunc
}

// Drain ends the streams to a member, and admits no new ones until resume is called.
func (d *Drains) Drain(node history.NodeID) (resume func()) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.draining == nil {
		d.draining = map[history.NodeID]chan struct{}{}
	}
	over := make(chan struct{})
	d.draining[node] = over
	for e := d.streams.Front(); e != nil; e = e.Next() {
		if s := e.Value.(*stream); s.node == node {
			s.cancel(ErrDrained)
		}
	}
	return func() {
		d.mu.Lock()
		defer d.mu.Unlock()
		delete(d.draining, node)
		close(over)
	}
}

// Admit waits while a member drains, and returns the context for a stream to it. Call release when the stream has ended.
func (d *Drains) Admit(ctx context.Context, node history.NodeID) (admitted context.Context, release func()) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for over := d.draining[node]; over != nil && ctx.Err() == nil; over = d.draining[node] {
		d.mu.Unlock()
		select {
		case <-over:
		case <-ctx.Done():
		}
		d.mu.Lock()
	}
	admitted, cancel := context.WithCancelCause(ctx)
	entry := d.streams.PushBack(&stream{node, cancel})
	return admitted, func() {
		cancel(nil)
		d.mu.Lock()
		defer d.mu.Unlock()
		d.streams.Remove(entry)
	}
}
