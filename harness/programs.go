package harness

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/clients"
	"github.com/whitewater-kv/whitewater/cluster/view"
	"github.com/whitewater-kv/whitewater/history"
)

// useClientProgram has a client program send the load, and everything else, too, if the cluster has no clients of its own.
func (p *Plan) useClientProgram(ctx context.Context, programs *clients.Pool, c *cluster.Cluster, rec *history.Recorder) error {
	programs.Reach = c.Reach
	p.noTransactions = !slices.Contains(programs.Program.Supports, history.Txn.Function())
	if c.Dial != nil {
		p.Dial, c.Dial = p.view.Dial(programs.DialLoad), programs.Program.Restrain(c.Dial)
		return nil
	}
	supports := programs.Program.Supports
	c.Dial, p.NoRanges = programs.DialBest, !slices.Contains(supports, history.Range.Function())
	if slices.Contains(supports, cluster.AskWatch) {
		c.PlainWatches = true
		c.Watch = func(ctx context.Context, w history.Watch, each func(history.WatchResponse)) error {
			w.Start = max(w.Start, p.view.Offset+2) // what was written before the load isn't part of the history
			return programs.Watch(ctx, w, each)
		}
	}
	first, err := firstRevision(ctx, c, supports)
	if err != nil && c.Watch != nil {
		return fmt.Errorf("client %s supports watch, but the store's first revision isn't known: %w", programs.Program.Name, err)
	}
	if first > 1 {
		p.view = view.View{Offset: first - 1}
		p.view.Apply(c)
		rec.UpdateMeta(func(m *history.Meta) { m.RevisionOffset = p.view.Offset })
	}
	p.Dial, p.DialProbe = p.view.Dial(programs.DialLoad), p.view.Dial(programs.Dial)
	if slices.Contains(supports, cluster.AskLocalRead) {
		p.dialLocal = p.view.Dial(programs.DialLocal)
	}
	return nil
}

// mostProcesses limits the processes of a client program, unless the scenario asks for more connections.
const mostProcesses = 128

// serialize gives each client a process of its own, for a program that works on one request at a time. In a shared one, requests would
// wait where no clock sees it. It returns a warning if that leaves fewer clients than were asked for.
func (p *Plan) serialize(members int) (warnings []string) {
	if len(p.Loads) == 0 {
		return nil
	}
	p.serial, p.Meta.SerialClient = true, true
	processes, asked := mostProcesses/len(p.Loads), p.Meta.Clients
	if p.Meta.Failover {
		processes /= members
	}
	for i := range p.Loads {
		l := &p.Loads[i]
		limit := max(processes, cmp.Or(l.Conns, l.Clients))
		l.Clients, l.MostClients, l.Conns = min(l.Clients, limit), min(l.MostClients, limit), 0
		l.Params.Workers = l.Clients
	}
	p.countClients()
	if p.Meta.Clients == asked {
		return nil
	}
	return []string{fmt.Sprintf("only %d of the %d clients were started, because each needs a process; "+
		"raise --conns, or make the client program concurrent", p.Meta.Clients, asked)}
}

const (
	// revisionKey is used to find out where a store's revisions begin. No workload has it.
	revisionKey = "whitewater-revision"
	// revisionPatience is how long that is tried, unless there are watches, which can't do without it.
	revisionPatience = 2 * time.Second
)

// firstRevision returns the revision at which the store is before the load. Checkers expect 1, as in an empty etcd, so the history counts from
// there. If reads don't show a revision, a write does. That also brings a store that begins at 0 to revision 1.
func firstRevision(ctx context.Context, c *cluster.Cluster, supports []string) (int64, error) {
	client, err := c.Dial(ctx, c.Nodes[0])
	if err != nil {
		return 0, err
	}
	defer client.Close()
	patience := revisionPatience
	if c.Watch != nil {
		patience = history.TimeToRecover
	}
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	requests := []history.Kind{history.Get, history.Put}
	if slices.Contains(supports, history.Range.Function()) { // ranges would show the key
		if requests = append(requests, history.Delete); !slices.Contains(supports, history.Delete.Function()) {
			requests = requests[:1]
		}
	}
	var revision int64
	for _, kind := range requests {
		r := history.Request{Kind: kind, Key: revisionKey}
		if kind == history.Put {
			r.Value = "1"
		}
		result, err := untilAnswered(ctx, client, r)
		if err != nil {
			return 0, err
		}
		if revision = result.Header.Revision; kind == history.Get && revision > 0 {
			break
		}
	}
	if revision == 0 {
		return 0, errors.New(`its answers have no "rev"`)
	}
	return revision, nil
}

func untilAnswered(ctx context.Context, client cluster.Client, r history.Request) (history.Result, error) {
	for {
		result := client.Do(ctx, r)
		if result.Outcome == history.OK {
			return result, nil
		}
		select {
		case <-time.After(statusEvery):
		case <-ctx.Done():
			return result, fmt.Errorf("%s: %s", r.Kind.Function(), result.Error)
		}
	}
}
