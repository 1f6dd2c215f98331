package described

import (
	"context"
	"net"
	"sync"
	"time"
)

// interrupter ends the reads and writes of a connection when the context of its request ends. The requests of a worker share a Done
// channel, so it keeps watching one that it has seen twice: context.AfterFunc for each request would take longer than parsing the response.
type interrupter struct {
	conn net.Conn

	mu          sync.Mutex
	done        <-chan struct{} // of the last request
	stop        func() bool     // nil = done isn't being watched
	shared      bool            // the request before that had the same one
	ended       bool            // done is closed
	active      bool            // a request is in flight
	interrupted bool
}

// begin says that a request starts.
func (i *interrupter) begin(ctx context.Context) {
	done := ctx.Done()
	i.mu.Lock()
	defer i.mu.Unlock()
	i.active, i.shared = true, done == i.done
	if !i.shared {
		i.unwatch()
		i.done, i.ended = done, false
	}
	if i.stop == nil {
		i.stop = context.AfterFunc(ctx, func() { i.noteEnd(done) })
	}
	i.interruptIfDue()
}

// end says that the request has returned. If it was interrupted, the connection's deadline has passed.
func (i *interrupter) end() (interrupted bool) {
	i.mu.Lock()
	defer i.mu.Unlock()
	i.active = false
	if !i.shared {
		i.unwatch()
	}
	return i.interrupted
}

// close lets go of the context, which may outlive the connection.
func (i *interrupter) close() {
	i.mu.Lock()
	defer i.mu.Unlock()
	i.unwatch()
}

func (i *interrupter) unwatch() {
	if i.stop != nil {
		i.stop()
		i.stop = nil
	}
}

// noteEnd may be called so late that the connection has a request with another context.
func (i *interrupter) noteEnd(done <-chan struct{}) {
	i.mu.Lock()
	defer i.mu.Unlock()
	i.ended = i.ended || done == i.done
	i.interruptIfDue()
}

func (i *interrupter) interruptIfDue() {
	if i.active && i.ended {
		i.interrupted = true
		_ = i.conn.SetDeadline(time.Unix(1, 0)) // it only fails if the connection is closed
	}
}
