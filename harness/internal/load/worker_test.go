package load

import (
	"context"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/harness/internal/live"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/plans"
	"github.com/whitewater-kv/whitewater/workloads"
)

// busy is a client whose first operation lasts until it is released; the others are answered at once.
type busy struct {
	called, released chan struct{}
	calls            int
}

func (b *busy) Do(context.Context, history.Request) history.Result {
	b.calls++
	if b.calls == 1 {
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
	run := live.New(&cluster.Cluster{}, plans.Plan{Timeout: time.Minute}, rec, nil)
	run.End = time.Hour
	client := &busy{called: make(chan struct{}), released: make(chan struct{})}
	w := &worker{run: run, end: newLoadEnd(), Sender: run.Sender("n1", client),
		next: func(history.Op) (history.Request, bool) { return history.Request{Key: "k"}, true }}

	send := func(pace workloads.Pace) {
		var working sync.WaitGroup
		group := &loadWorkers{Workloads: &Workloads{Run: run}, load: plans.Load{Clients: 1, Total: 4}, workers: []*worker{w}}
		group.startOpenLoop(t.Context(), &working, pace)
		working.Wait()
	}

	atOnce := workloads.Pace(func(int) time.Duration { return 0 })
	done := make(chan struct{})
	go func() { defer close(done); send(atOnce) }()
	<-client.called
	shut := rec.Now()
	run.Gates.Shut([]history.NodeID{"n1"}, shut)
	close(client.released)
	select {
	case <-done:
		t.Fatalf("after %d operations the rest was left out, though it was due before", client.calls)
	case <-time.After(3 * gateLook):
	}
	run.Gates.Open([]history.NodeID{"n1"})
	<-done
	if client.calls != 4 {
		t.Errorf("%d operations were sent, want 4", client.calls)
	}

	run.Gates.Shut([]history.NodeID{"n1"}, shut)
	run.End = shut + 4
	send(func(n int) time.Duration { return shut + time.Duration(n) })
	if client.calls != 4 {
		t.Errorf("%d operations were sent that fell due while the gate was shut", client.calls-4)
	}
}

// refusing is a client of a member that is down.
type refusing struct{ asked int }

func (r *refusing) Do(context.Context, history.Request) history.Result {
	r.asked++
	return history.Result{Outcome: history.Fail, Error: "connection refused"}
}

func (r *refusing) Close() error { return nil }

// A closed loop does not fill the history with the refusals of a member that is down.
func TestClosedLoopWaitsWhenRefused(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		rec := history.NewRecorder(history.Meta{})
		run := &live.Run{Rec: rec, Cluster: &cluster.Cluster{Nodes: []history.NodeID{"n1"}}, End: 2 * time.Second}
		run.Plan.Timeout = time.Second
		client := &refusing{}
		next := func(history.Op) (history.Request, bool) { return history.Request{Kind: history.Get, Key: "k"}, true }
		w := &worker{run: run, end: newLoadEnd(), Sender: run.Sender("n1", client), next: workloads.Generator(next)}
		w.closedLoop(t.Context(), func() bool { return true })
		if want := int(run.End / refusedWait); client.asked != want {
			t.Errorf("asked %d times in two seconds; want %d", client.asked, want)
		}
	})
}

// answering is a client that answers with a function.
type answering func(history.Request) history.Result

func (a answering) Do(_ context.Context, r history.Request) history.Result { return a(r) }

func (answering) Close() error { return nil }

// A request that may have reached a member is never sent to another one.
func TestFailoverSendsOnce(t *testing.T) {
	for _, first := range []history.Result{{Error: "connection lost"}, {Outcome: history.Fail, Error: "no leader"}} {
		f := &failover{gates: &live.Gates{}, nodes: []history.NodeID{"n1", "n2"}, clients: []cluster.Client{
			answering(func(history.Request) history.Result { return first }),
			answering(func(history.Request) history.Result { return history.Result{Outcome: history.OK} }),
		}}
		if got := f.Do(t.Context(), history.Request{Kind: history.Put}); got.Error != first.Error {
			t.Errorf("the request was sent again after %q", first.Error)
		}
	}
}

// While all members are down, each of them gets one attempt in the history.
func TestFailoverRecordsEveryRefusal(t *testing.T) {
	for back, want := range map[history.NodeID]string{"n1": "n1 n2 n3", "n3": "n1 n2 n3", "": "n2 n3"} {
		synctest.Test(t, func(t *testing.T) {
			f, began := &failover{gates: &live.Gates{}, nodes: []history.NodeID{"n1", "n2", "n3"}}, time.Now()
			for _, node := range f.nodes {
				f.clients = append(f.clients, answering(func(history.Request) history.Result {
					if node == back && time.Since(began) > time.Second {
						return history.Result{Outcome: history.OK}
					}
					return history.Result{Outcome: history.Fail, Error: history.NotConnected}
				}))
			}
			ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second)
			defer cancel()
			var got []string
			for _, a := range f.Do(ctx, history.Request{Kind: history.Put}).Said.Earlier {
				got = append(got, string(a.Node))
			}
			slices.Sort(got)
			if strings.Join(got, " ") != want {
				t.Errorf("if %q returns, the earlier attempts are at %v, want %s", back, got, want)
			}
		})
	}
}
