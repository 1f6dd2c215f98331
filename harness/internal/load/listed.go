package load

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/whitewater-kv/whitewater/harness/internal/live"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/parallel"
	"github.com/whitewater-kv/whitewater/internal/plans"
	"github.com/whitewater-kv/whitewater/internal/records/problems"
)

// listed is the kind of load that sends a list of requests.
type listed struct {
	*Workloads
	clients []listedClient
	watch   func(history.Watch) <-chan struct{}
}

// listedClient is a client of a list. A process of the history belongs to one member, so it has a sender for each member that it uses.
type listedClient struct {
	lines   []history.Line
	senders map[history.NodeID]*live.Sender
}

func (l *listed) Traits() Traits { return Traits{Exact: true} }

func (l *listed) Open(ctx, ending context.Context) error {
	if err := l.check(); err != nil {
		return err
	}
	if err := l.Workloads.Open(ctx, ending); err != nil {
		return err
	}
	l.watch = func(w history.Watch) <-chan struct{} { return l.watches.Open(ending, w) }
	var senders []*live.Sender
	var nodes []history.NodeID
	for _, lines := range plans.ByClient(l.Plan.Requests) {
		c := listedClient{lines, map[history.NodeID]*live.Sender{}}
		for _, line := range lines {
			if c.senders[line.Node] == nil {
				c.senders[line.Node] = l.Sender(line.Node, nil)
				senders, nodes = append(senders, c.senders[line.Node]), append(nodes, line.Node)
			}
		}
		l.clients = append(l.clients, c)
	}
	opened, err := l.connect(ctx, l.Dialler(l.Plan.Dial), nodes)
	for i, s := range senders {
		s.Client = opened[i]
	}
	return err
}

// check returns an error if the list has a request that the cluster can't get.
func (l *listed) check() error {
	for i, line := range l.Plan.Requests {
		if line.Watch != nil && l.Cluster.Watch == nil {
			return errors.New("load.requests: the list has a watch, and the store doesn't support watches")
		}
		if line.Request.Kind == history.Call && l.Cluster.Calls != nil {
			if err := l.Cluster.Calls.Check(line.Request.Value); err != nil {
				return fmt.Errorf("load.requests: request %d: %w", i+1, err)
			}
		}
	}
	return nil
}

// Send sends the list, and returns when every client is done or the time is up.
func (l *listed) Send(ctx context.Context) {
	var left atomic.Int64
	parallel.Do(l.clients, func(_ int, c listedClient) { left.Add(int64(len(c.lines) - l.sendAs(ctx, c))) })
	if left.Load() > 0 && ctx.Err() == nil {
		l.Rec.UpdateMeta(func(m *history.Meta) {
			m.Incomplete = problems.Add(m.Incomplete, fmt.Errorf("load.duration was too short to send %d of the listed requests", left.Load()))
		})
	}
}

// sendAs sends the lines of a client, each when it is due and the one before it has returned. It returns how many it has sent.
func (l *listed) sendAs(ctx context.Context, c listedClient) int {
	requests, cancel := requestsOf(ctx)
	defer cancel()
	for i, line := range c.lines {
		if l.Until(ctx, l.LoadStart+line.At) != nil || l.Rec.Now() >= l.End {
			return i
		}
		switch { // the next round looks at ctx
		case line.Watch != nil:
			w := *line.Watch
			w.Node, w.Purpose = line.Node, "load"
			awaitClosed(ctx, l.watch(w), l.Plan.Timeout)
		case line.Request.Kind == history.Pause:
			_ = l.Until(ctx, l.Rec.Now()+min(time.Duration(line.Request.Wait), l.End-l.Rec.Now()))
		case l.Retries(&line.Request):
			l.Limiter.Wait(ctx)
			c.senders[line.Node].DoExactlyOnce(requests, history.Load, l.Rec.Now(), &line.Request)
		default:
			l.Limiter.Wait(ctx)
			c.senders[line.Node].Now(requests, history.Load, line.Request)
		}
	}
	return len(c.lines)
}

func awaitClosed(ctx context.Context, c <-chan struct{}, limit time.Duration) {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	select {
	case <-c:
	case <-ctx.Done():
	}
}
