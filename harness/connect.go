package harness

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/clients"
	"github.com/whitewater-kv/whitewater/history"
)

// loadWorkers are the workers of one load.
type loadWorkers struct {
	run     *drive
	load    Load
	number  int       // among the run's loads
	shared  any       // see workloads.Workload.Share
	workers []*worker // that it starts with
	lanes   []*lane   // of an open loop

	mu      sync.Mutex
	clients []cluster.Client
}

// connect opens every client's connection before anything is measured. If generators send the load, they have opened theirs.
func (d *drive) connect(ctx context.Context) ([]*loadWorkers, error) {
	if d.plan.generators != nil {
		return nil, d.plan.generators.prepare(ctx, &d.plan, d.cluster)
	}
	var groups []*loadWorkers
	for i, load := range d.plan.Loads {
		group := &loadWorkers{run: d, load: load, number: i}
		groups = append(groups, group)
		if err := d.openClients(ctx, group); err != nil {
			closeClients(groups)
			return nil, err
		}
	}
	return groups, nil
}

// openClients opens the connections of a load, and makes its workers.
func (d *drive) openClients(ctx context.Context, group *loadWorkers) error {
	load, conns := &group.load, d.conns(group.load)
	var nodes []history.NodeID
	targets := d.plan.targets(d.cluster)
	for i := range conns {
		nodes = append(nodes, targets[(d.plan.part+i)%len(targets)])
	}
	clients, errs := d.dialEach(ctx, d.workerDialler(), nodes)
	for i, client := range clients {
		if errs[i] == nil {
			group.clients = append(group.clients, client)
		}
	}
	if err := errors.Join(errs...); err != nil {
		return err
	}
	load.Params.CaughtUp = d.lags.caughtUp.Load
	if load.Params.Elapsed = d.mixTime; d.cluster.Calls != nil {
		load.Params.Draw = d.cluster.Calls.Draw
	}
	if load.Workload.Share != nil {
		group.shared = load.Workload.Share(load.Params)
	}
	for i := range d.clients(*load) {
		place := i*max(d.plan.parts, 1) + d.plan.part
		group.workers = append(group.workers, group.newWorker(place, nodes[i%conns], group.clients[i%conns]))
	}
	return nil
}

// newWorker returns the worker with this place among all clients of the load.
func (g *loadWorkers) newWorker(place int, node history.NodeID, client cluster.Client) *worker {
	d := g.run
	rng := d.plan.Seed.Stream("workload "+g.load.Workload.Name, g.number, place)
	w := &worker{
		run:     d,
		place:   place,
		node:    node,
		client:  client,
		next:    g.load.Workload.New(g.load.Params, place, g.shared, rng),
		log:     d.rec.Log(),
		process: d.rec.Process(),
	}
	if d.plan.giveUp > 0 {
		w.patience = d.plan.Seed.Stream("patience", g.number, place)
	}
	return w
}

// dial opens one more connection during the load.
func (g *loadWorkers) dial(ctx context.Context, node history.NodeID) (cluster.Client, error) {
	client, err := g.run.workerDialler()(ctx, node)
	if err != nil {
		return nil, err
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	g.clients = append(g.clients, client)
	return client, nil
}

// clients is how many of a load's clients this process has. Generators take turns.
func (d *drive) clients(load Load) int { return share(load.Clients, d.plan.part, d.plan.parts) }

// conns is how many connections this process opens for a load. Each generator uses every member, so that all of them see all keys.
func (d *drive) conns(load Load) int {
	clients := d.clients(load)
	if load.Conns == 0 {
		return clients
	}
	conns := load.Conns
	if parts := d.plan.parts; parts > 0 {
		conns = max((conns+parts-1)/parts, len(d.cluster.Nodes))
	}
	return min(conns, clients)
}

// share is how many of n things a part gets if the parts take turns; all of them if there are no parts.
func share(n, part, parts int) int {
	if parts == 0 {
		return n
	}
	return (n - part + parts - 1) / parts
}

// loadDialler returns what opens the clients of the load: the plan's own way, or else the cluster's.
func (d *drive) loadDialler() clients.Dialler {
	if d.plan.Dial != nil {
		return d.plan.Dial
	}
	return d.cluster.Dial
}

// workerDialler returns what opens the connections of a workload's workers.
func (d *drive) workerDialler() clients.Dialler {
	if d.plan.Meta.Failover {
		return d.withFailover(d.loadDialler())
	}
	return d.loadDialler()
}

// dialEach opens a client of each node, or returns why it couldn't. Client programs are started at the same time, because that takes
// a while.
func (d *drive) dialEach(ctx context.Context, dial clients.Dialler, nodes []history.NodeID) ([]cluster.Client, []error) {
	opened, errs := make([]cluster.Client, len(nodes)), make([]error, len(nodes))
	var dialling sync.WaitGroup
	for i, node := range nodes {
		open := func() {
			var err error
			if opened[i], err = dial(ctx, node); err != nil {
				errs[i] = fmt.Errorf("dial %s: %w", node, err)
			}
		}
		if d.plan.Dial != nil {
			dialling.Go(open)
			continue
		}
		open()
	}
	dialling.Wait()
	return opened, errs
}

// closeClients closes all clients at once, because a client program may take its time to end.
func closeClients(groups []*loadWorkers) {
	var closing sync.WaitGroup
	for _, group := range groups {
		for _, client := range group.clients {
			closing.Go(func() { client.Close() })
		}
	}
	closing.Wait()
}
