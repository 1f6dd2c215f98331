package harness

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/clients"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/nemesis"
)

// drive is a plan being carried out on a running cluster.
type drive struct {
	plan         Plan
	cluster      *cluster.Cluster
	rec          *history.Recorder
	log          *slog.Logger
	gates        gates
	start, end   time.Duration // of the load, warm-up included
	loadStart    time.Duration // of its measured part
	stopped      atomic.Int64  // see interruption
	measuredFrom atomic.Int64  // loadStart, for what runs since before the load
	finishedAt   atomic.Int64  // when the load had really ended; 0 = it hasn't
	readsWork    atomic.Bool   // a Get has succeeded
	background   sync.WaitGroup
	probes       *probes // nil until they are needed
	written      writtenKeys
	unsent       unsent
	lags         lags
	openings     openings
	overtime     *overtime // nil = the load ends on time
	listed       *listed   // nil = workloads make the load
}

// Drive carries out a plan on a running cluster and records it: load and faults, healing, convergence, final reads,
// evidence. When ctx ends early the load stops and the rest is still done. The error says what kept the run from being
// carried out; what was recorded until then can be judged.
func Drive(ctx context.Context, c *cluster.Cluster, plan Plan, rec *history.Recorder, log *slog.Logger) error {
	d := &drive{plan: plan, cluster: c, rec: rec, log: log}
	if err := d.place(plan.sites); err != nil {
		return err
	}
	watching, stopWatching := context.WithCancel(context.WithoutCancel(ctx))
	defer d.background.Wait()
	defer stopWatching()
	if c.Lost == nil {
		return d.carryOut(ctx, watching)
	}
	load, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	ending, giveUp := context.WithCancelCause(watching)
	d.background.Go(func() {
		if err := d.awaitLoss(watching); err != nil { // nothing that follows the load is possible either
			giveUp(err)
			stop(err)
		}
	})
	err := d.carryOut(load, ending)
	if cause := context.Cause(ending); cause != nil {
		return cause
	}
	return err
}

// carryOut does the run: the load until ctx ends, and everything that outlives the load until ending does.
func (d *drive) carryOut(ctx, ending context.Context) error {
	if err := d.canSendCalls(); err != nil {
		return err
	}
	if err := d.useExistingKeys(ctx); err != nil {
		return err
	}
	if err := d.aim(ctx); err != nil {
		return err
	}
	workers, err := d.connect(ctx)
	if err != nil {
		return err
	}
	defer closeClients(workers)
	if len(d.plan.Requests) > 0 {
		if d.listed, err = d.connectListed(ctx, ending); err != nil {
			return err
		}
		defer d.listed.close()
	}
	if d.plan.generators != nil {
		d.gates.tell = d.plan.generators.hurry
	}
	d.background.Go(func() { d.pollStatuses(ending) })
	d.observe(ending)
	if err := d.prepare(ctx, workers); err != nil {
		return err
	}
	if d.plan.DialProbe != nil && len(d.plan.Schedule) > 0 {
		// The load would slow down the start of client programs, so those for faults are started before it.
		d.probes = d.newProbes(ctx)
		spare, _ := d.dialEach(ctx, d.cluster.Dial, d.cluster.Nodes) // without one, the fault tries again
		for _, client := range spare {
			if client != nil {
				client.Close()
			}
		}
	}
	measured := d.plan.others.measure()
	unhook := context.AfterFunc(ctx, func() { d.interruption() })
	d.load(ctx, workers)
	unhook()
	end := d.rec.Now()
	if ctx.Err() != nil {
		end = d.interruption() // healing may have taken a while since then
	}
	measured()
	d.rec.UpdateMeta(func(m *history.Meta) {
		m.LoadEnd, m.Interrupted, m.Unsent = min(end, d.loadEnd()), ctx.Err() != nil, d.unsent.all()
		if d.plan.generators != nil {
			m.Unsent = d.plan.generators.unsent()
		}
	})
	d.finishedAt.Store(int64(end))
	return d.finish(ending)
}

// loadWorkers are the workers of one load.
type loadWorkers struct {
	load    Load
	workers []*worker
	clients []cluster.Client
}

// connect opens every client's connection before anything is measured. If generators send the load, they have opened theirs.
func (d *drive) connect(ctx context.Context) ([]*loadWorkers, error) {
	if d.plan.generators != nil {
		return nil, d.plan.generators.prepare(ctx, &d.plan, d.cluster)
	}
	var groups []*loadWorkers
	for i, load := range d.plan.Loads {
		group := &loadWorkers{load: load}
		groups = append(groups, group)
		if err := d.openClients(ctx, group, i); err != nil {
			closeClients(groups)
			return nil, err
		}
	}
	return groups, nil
}

// openClients opens the connections of a load, and makes its workers.
func (d *drive) openClients(ctx context.Context, group *loadWorkers, number int) error {
	load, conns := group.load, d.conns(group.load)
	var nodes []history.NodeID
	targets := d.plan.targets(d.cluster)
	for i := range conns {
		nodes = append(nodes, targets[(d.plan.part+i)%len(targets)])
	}
	clients, errs := d.dialEach(ctx, d.loadDialler(), nodes)
	for i, client := range clients {
		if errs[i] == nil {
			group.clients = append(group.clients, client)
		}
	}
	if err := errors.Join(errs...); err != nil {
		return err
	}
	if load.Params.Elapsed = d.mixTime; d.cluster.Calls != nil {
		load.Params.Draw = d.cluster.Calls.Draw
	}
	var shared any
	if load.Workload.Share != nil {
		shared = load.Workload.Share(load.Params)
	}
	for i := range d.clients(load) {
		place := i*max(d.plan.parts, 1) + d.plan.part
		rng := d.plan.Seed.Stream("workload "+load.Workload.Name, number, place)
		group.workers = append(group.workers, &worker{
			run:     d,
			place:   place,
			node:    nodes[i%conns],
			client:  group.clients[i%conns],
			next:    load.Workload.New(load.Params, place, shared, rng),
			log:     d.rec.Log(),
			process: d.rec.Process(),
		})
		if d.plan.giveUp > 0 {
			group.workers[i].patience = d.plan.Seed.Stream("patience", number, place)
		}
	}
	return nil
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

// prepare writes what the loads expect to find.
func (d *drive) prepare(ctx context.Context, groups []*loadWorkers) error {
	for i, load := range d.plan.Loads {
		if load.Workload.Setup == nil {
			continue
		}
		w := &worker{run: d, node: d.plan.targets(d.cluster)[0], log: d.rec.Log(), process: d.rec.Process()}
		if d.plan.generators == nil {
			w.client = groups[i].clients[0]
		} else {
			client, err := d.cluster.Dial(ctx, w.node)
			if err != nil {
				return err
			}
			defer client.Close()
			w.client = client
		}
		for _, req := range load.Workload.Setup(load.Params) {
			if !d.plan.allowance.admit(&req) {
				return fmt.Errorf("prepare workload %s: the database has no room for its keys", load.Workload.Name)
			}
			if op := w.now(ctx, history.Warmup, req); op.Result.Outcome != history.OK {
				return fmt.Errorf("prepare workload %s: %s at %s: %s", load.Workload.Name, req.Kind, w.node, op.Result.Error)
			}
		}
	}
	return nil
}

// load runs the workers and the nemesis side by side until the time is up, and the nemesis is healed.
func (d *drive) load(ctx context.Context, groups []*loadWorkers) {
	start := d.rec.Now()
	if d.plan.generators != nil {
		start += startMargin
	}
	d.begin(start)
	d.rec.UpdateMeta(func(m *history.Meta) {
		m.LoadStart, m.Planned = d.loadStart, d.plan.Schedule.Faults()
		if from, to := restOf(d.plan.Loads); to > from {
			m.RestStart, m.RestEnd = d.loadStart+from, d.loadStart+to
		}
	})

	breaking, stopBreaking := context.WithCancel(ctx)
	var nemesis sync.WaitGroup
	if d.plan.Overtime > 0 {
		d.overtime = newOvertime(d.end + d.plan.Overtime)
	}
	nemesis.Go(func() {
		if d.injectFaults(breaking); d.overtime != nil {
			d.endOvertime(breaking)
		}
	})
	var working sync.WaitGroup
	for i, group := range groups {
		d.startWorkers(ctx, &working, group, i)
	}
	if d.plan.generators != nil {
		d.plan.generators.run(ctx, d)
	}
	if d.listed != nil {
		d.listed.send(ctx)
		nemesis.Wait()
	}
	working.Wait()
	stopBreaking()
	nemesis.Wait()
}

// interruption is when the load was ended early: the time of the first call.
func (d *drive) interruption() time.Duration {
	d.stopped.CompareAndSwap(0, int64(d.rec.Now()))
	return time.Duration(d.stopped.Load())
}

// begin sets the times of the load.
func (d *drive) begin(start time.Duration) {
	d.start = start
	d.loadStart = d.start + d.plan.Warmup
	d.end = d.loadStart + d.plan.Duration
	d.measuredFrom.Store(int64(d.loadStart))
}

// unsent counts the operations that workers left unsent; see history.Meta.
type unsent struct {
	mu      sync.Mutex
	seconds []int64
}

func (u *unsent) add(second int) {
	u.mu.Lock()
	defer u.mu.Unlock()
	for len(u.seconds) <= second {
		u.seconds = append(u.seconds, 0)
	}
	u.seconds[second]++
}

func (u *unsent) all() []int64 {
	u.mu.Lock()
	defer u.mu.Unlock()
	return slices.Clone(u.seconds)
}

// addUp adds counts to others, second by second.
func addUp(all, more []int64) []int64 {
	if len(more) > len(all) {
		all = append(all, make([]int64, len(more)-len(all))...)
	}
	for second, n := range more {
		all[second] += n
	}
	return all
}

// startWorkers starts the workers of a load.
func (d *drive) startWorkers(ctx context.Context, working *sync.WaitGroup, group *loadWorkers, number int) {
	load := group.load
	if load.open() {
		pace := load.pace(d.plan.Warmup, d.plan.Seed.Stream("pace", number))
		total := load.Total
		for n := 0; total > 0 && pace(n) < d.plan.Warmup; n++ { // the warm-up comes on top
			total++
		}
		for _, w := range group.workers {
			working.Go(func() { w.openLoop(ctx, pace, w.place, load.Clients, total) })
		}
		return
	}
	var taken atomic.Int64
	total := share(load.Total, d.plan.part, d.plan.parts)
	take := func() bool { return load.Total == 0 || taken.Add(1) <= int64(total) }
	for _, w := range group.workers {
		working.Go(func() { w.closedLoop(ctx, take) })
	}
}

// injectFaults carries out the schedule. Its times count from the beginning of the measured part.
func (d *drive) injectFaults(ctx context.Context) {
	if len(d.plan.Schedule) == 0 {
		return
	}
	if d.probes == nil {
		d.probes = d.newProbes(ctx)
	}
	defer d.probes.close()
	var ended atomic.Int64
	nemesis.Run(ctx, d.cluster, d.plan.Schedule, nemesis.Deps{
		Now:   d.rec.Now,
		Until: d.until,
		Start: d.loadStart,
		Record: func(f history.Fault) {
			if d.rec.AddFault(f); f.End > 0 && !f.Beside {
				ended.Add(1)
			}
		},
		Rand:    d.plan.Seed.Stream("nemesis targets"),
		Probe:   d.probes.hook,
		Script:  d.plan.Script,
		Ask:     d.probes.ask,
		Execute: d.plan.execute,
		Insist:  d.overtime != nil,
	})
	// Faults never begin if earlier ones took too long. Of random ones, nine in ten test as much.
	planned := d.plan.Schedule.Faults()
	if late := planned - int(ended.Load()); d.plan.Random && late > 0 && late*10 <= planned {
		d.log.Info("no time was left for the last faults", "faults", late)
		d.rec.UpdateMeta(func(m *history.Meta) { m.Planned -= late })
	}
}

// stage says to which part of the run an operation that is due then belongs.
func (d *drive) stage(due time.Duration) history.Stage {
	if due < d.loadStart {
		return history.Warmup
	}
	return history.Load
}

// until waits for a moment on the run's clock.
func (d *drive) until(ctx context.Context, at time.Duration) error {
	wait := at - d.rec.Now()
	if wait <= 0 {
		return ctx.Err()
	}
	timer := time.NewTimer(wait)
	defer timer.Stop()
	select {
	case <-timer.C:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}
