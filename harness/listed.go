package harness

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// list makes a plan send the requests of a list in place of its workloads.
func (p *Plan) list(texts []string) (err error) {
	if p.Requests, err = history.ParseLines(texts); err != nil {
		return fmt.Errorf("load.requests: %w", err)
	}
	p.Loads = nil
	p.Meta.Workload, p.Meta.Rate, p.Meta.Open, p.Meta.Clients = history.ListedRequests, 0, false, len(byClient(p.Requests))
	return nil
}

// running returns the workloads that generate requests. Beside a list, they only say where it came from.
func running(l scenarios.Load) []string {
	if len(l.Requests)+len(l.Program) > 0 {
		return nil
	}
	return l.Workloads
}

// byClient returns the lines of each client, in the order in which the clients first appear.
func byClient(lines []history.Line) (all [][]history.Line) {
	places := map[history.Process]int{}
	for _, l := range lines {
		if _, known := places[l.Client]; !known {
			places[l.Client], all = len(all), append(all, nil)
		}
		all[places[l.Client]] = append(all[places[l.Client]], l)
	}
	return all
}

// kindsOf returns the kind of each request of a list that goes to a client.
func kindsOf(lines []history.Line) (kinds []history.Kind) {
	for _, l := range lines {
		if l.Watch == nil && l.Request.Kind != history.Pause {
			kinds = append(kinds, l.Request.Kind)
		}
	}
	return kinds
}

func opensWatch(l history.Line) bool { return l.Watch != nil }

// listedClient is a client of a list. A process of the history belongs to one member, so it has a worker for each member that it uses.
type listedClient struct {
	lines   []history.Line
	workers map[history.NodeID]*worker
}

// listed is the load of a plan with a list of requests.
type listed struct {
	run     *drive
	clients []listedClient
	opened  loadWorkers // only its connections
	watch   func(history.Watch) <-chan struct{}
}

// connectListed opens the connections for the plan's list. Its watches last until ending does.
func (d *drive) connectListed(ctx, ending context.Context) (*listed, error) {
	if d.cluster.Watch == nil && slices.ContainsFunc(d.plan.Requests, opensWatch) {
		return nil, errors.New("load.requests: the list has a watch, and the store has no watches")
	}
	l := &listed{run: d, watch: func(w history.Watch) <-chan struct{} { return d.openListed(ending, w) }}
	var workers []*worker
	var nodes []history.NodeID
	for _, lines := range byClient(d.plan.Requests) {
		c := listedClient{lines, map[history.NodeID]*worker{}}
		for _, line := range lines {
			if c.workers[line.Node] == nil {
				c.workers[line.Node] = &worker{run: d, node: line.Node, log: d.rec.Log(), process: d.rec.Process()}
				workers, nodes = append(workers, c.workers[line.Node]), append(nodes, line.Node)
			}
		}
		l.clients = append(l.clients, c)
	}
	clients, errs := d.dialEach(ctx, d.loadDialler(), nodes)
	for i, w := range workers {
		if w.client = clients[i]; errs[i] == nil {
			l.opened.clients = append(l.opened.clients, w.client)
		}
	}
	if err := errors.Join(errs...); err != nil {
		l.close()
		return nil, err
	}
	return l, nil
}

func (l *listed) close() { closeClients([]*loadWorkers{&l.opened}) }

// send sends the list, and returns when every client is done or the time is up.
func (l *listed) send(ctx context.Context) {
	var sending sync.WaitGroup
	var left atomic.Int64
	for _, c := range l.clients {
		sending.Go(func() { left.Add(int64(len(c.lines) - l.sendAs(ctx, c))) })
	}
	if sending.Wait(); left.Load() > 0 && ctx.Err() == nil {
		l.run.rec.UpdateMeta(func(m *history.Meta) {
			m.Incomplete = joinErrors(m.Incomplete, fmt.Errorf("load.duration was too short to send %d of the listed requests", left.Load()))
		})
	}
}

// sendAs sends the lines of a client, each when it is due and the one before it has returned. It returns how many it has sent.
func (l *listed) sendAs(ctx context.Context, c listedClient) int {
	d := l.run
	for i, line := range c.lines {
		if d.until(ctx, d.loadStart+line.At) != nil || d.rec.Now() >= d.end {
			return i
		}
		switch { // the next round looks at ctx
		case line.Watch != nil:
			w := *line.Watch
			w.Node, w.Purpose = line.Node, "load"
			awaitClosed(ctx, l.watch(w), d.plan.Timeout)
		case line.Request.Kind == history.Pause:
			_ = d.until(ctx, d.rec.Now()+min(time.Duration(line.Request.Wait), d.end-d.rec.Now()))
		default:
			c.workers[line.Node].now(ctx, history.Load, line.Request)
		}
	}
	return len(c.lines)
}

// openListed keeps a watch open until ctx ends. The channel is closed when the member has answered, so that the next request comes after that.
func (d *drive) openListed(ctx context.Context, w history.Watch) <-chan struct{} {
	answered := make(chan struct{})
	behind := d.lags.add(w)
	behind.changed = sync.OnceFunc(func() { close(answered) })
	d.background.Go(func() { d.follow(ctx, w, behind) })
	return answered
}

func awaitClosed(ctx context.Context, c <-chan struct{}, limit time.Duration) {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	select {
	case <-c:
	case <-ctx.Done():
	}
}
