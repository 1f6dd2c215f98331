package watches

import (
	"context"
	"sync"
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

// The shortest and the longest time from the end of a watch until it is opened again.
const (
	resumeAfter  = 50 * time.Millisecond
	resumeLatest = 4 * time.Second
)

// openings tells watches that wait for a member when it has accepted another one.
type openings struct {
	mu   sync.Mutex
	next map[history.NodeID]chan struct{}
}

// await returns a channel that is closed when the member next accepts a watch.
func (o *openings) await(node history.NodeID) <-chan struct{} {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.next == nil {
		o.next = map[history.NodeID]chan struct{}{}
	}
	if o.next[node] == nil {
		o.next[node] = make(chan struct{})
	}
	return o.next[node]
}

func (o *openings) accepted(node history.NodeID) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if next := o.next[node]; next != nil {
		close(next)
		delete(o.next, node)
	}
}

// backOff is the wait of a load's watch that has been refused so many times in a row. A load may have hundreds of watches, so it doubles
// each time. It ends early when the member accepts another watch, such as the observer's, which keeps trying.
func (s *Set) backOff(ctx context.Context, refusals int, accepted <-chan struct{}) {
	began := s.Rec.Now()
	select {
	case <-time.After(min(resumeAfter<<min(refusals, 10), resumeLatest)):
	case <-accepted:
	case <-ctx.Done():
	}
	_ = s.Until(ctx, began+resumeAfter) // the caller's loop ends with ctx
}

// rest is the wait of one of the harness's own watches. After the load, it grows to a second: a member that refuses all watches by then
// may be waited for half a minute, and each attempt can cost it a login.
func (s *Set) rest(ctx context.Context, least time.Duration) {
	now := s.Rec.Now()
	if end := time.Duration(s.FinishedAt.Load()); end > 0 {
		least = max(least, min((now-end)/5, time.Second))
	}
	_ = s.Until(ctx, now+least)
}
