package links

import (
	"context"
	"errors"
	"os"
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

// Reclaim closes the connections that clients have given up. Each timeout at a member that is paused or cut off leaves one behind, which
// otherwise stays open until the member has seen its end. It also closes idle UDP proxies.
func (f *Fabric) Reclaim() {
	f.udp.closeIdle()
	f.mu.Lock()
	defer f.mu.Unlock()
	for c := range f.conns {
		if c.src == history.Clients && c.hungUp.Load() {
			c.kill()
		}
	}
}

// slowDial is how long a dial may take before the link watches its client.
const slowDial = 10 * time.Millisecond

// watchDial lets Reclaim end a connection that is still being dialled, until stop is called. A dial blocks once the backlog of a paused
// member is full, and nothing else would notice that the client has given up.
func (c *conn) watchDial(cancel context.CancelFunc) (stop func()) {
	dialled, done := make(chan struct{}), make(chan struct{})
	timer := time.AfterFunc(slowDial, func() {
		defer close(done)
		_, err := c.in.Peek(c.in.Size())
		if err != nil && !errors.Is(err, os.ErrDeadlineExceeded) {
			c.hungUp.Store(true)
		}
		select {
		case <-c.over:
			cancel()
		case <-dialled:
		}
	})
	return func() {
		if timer.Stop() {
			return
		}
		close(dialled)
		_ = c.a.SetReadDeadline(time.Unix(1, 0)) // ends Peek
		<-done
		_ = c.a.SetReadDeadline(time.Time{})
	}
}
