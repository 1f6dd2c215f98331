package harness

import (
	"context"
	"sync"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/workloads"
)

// busy is a client whose first operation lasts until it is released; the others are answered at once.
type busy struct {
	called, released chan struct{}
	calls            int
}

func (b *busy) Do(context.Context, history.Request) history.Result {
	if b.calls++; b.calls == 1 {
		close(b.called)
		<-b.released
	}
	return history.Result{Outcome: history.OK}
}

func (b *busy) Close() error { return nil }

// Operations that were due before a gate was shut are sent when it opens: leaving them out would hide the longest waits.
// Those that fall due while it is shut are left out.
func TestShutGate(t *testing.T) {
	rec := history.NewRecorder(history.Meta{})
	d := &drive{plan: Plan{Timeout: time.Minute}, cluster: &cluster.Cluster{}, rec: rec, end: time.Hour}
	client := &busy{called: make(chan struct{}), released: make(chan struct{})}
	w := &worker{run: d, node: "n1", client: client, log: rec.Log(), process: rec.Process(),
		next: func(history.Op) (history.Request, bool) { return history.Request{Key: "k"}, true }}

	send := func(pace workloads.Pace) {
		var working sync.WaitGroup
		group := &loadWorkers{run: d, load: Load{Clients: 1, Total: 4}, workers: []*worker{w}}
		group.startOpenLoop(t.Context(), &working, pace)
		working.Wait()
	}

	atOnce := workloads.Pace(func(int) time.Duration { return 0 })
	done := make(chan struct{})
	go func() { defer close(done); send(atOnce) }()
	<-client.called
	shut := rec.Now()
	d.gates.shut([]history.NodeID{"n1"}, shut)
	close(client.released)
	select {
	case <-done:
		t.Fatalf("after %d operations the rest was left out, though it was due before", client.calls)
	case <-time.After(3 * gateLook):
	}
	d.gates.open([]history.NodeID{"n1"})
	if <-done; client.calls != 4 {
		t.Errorf("%d operations were sent, want 4", client.calls)
	}

	d.gates.shut([]history.NodeID{"n1"}, shut)
	d.end = shut + 4
	send(func(n int) time.Duration { return shut + time.Duration(n) })
	if client.calls != 4 {
		t.Errorf("%d operations were sent that fell due while the gate was shut", client.calls-4)
	}
}
