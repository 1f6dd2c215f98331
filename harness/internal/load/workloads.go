package load

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/clients"
	"github.com/whitewater-kv/whitewater/harness/internal/live"
	"github.com/whitewater-kv/whitewater/harness/internal/watches"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/alarm"
	"github.com/whitewater-kv/whitewater/internal/machine/parallel"
	"github.com/whitewater-kv/whitewater/internal/plans"
)

// Workloads is the usual kind of load: the workers of this process send what the plan's workloads generate.
type Workloads struct {
	*live.Run
	watches     *watches.Set
	targets     []history.NodeID // the members that get the load
	part, parts int              // in a generator: which part of the load it sends, from 0, and of how many; parts 0 = all of it
	groups      []*loadWorkers
	alarm       *alarm.Clock  // wakes the workers of open loops on time; nil = plain timers do
	lead        time.Duration // see wakeupLead
	// keepsSchedule says that the rate limit is meant for the other phases, so it mustn't drop the operations that a stall has delayed.
	keepsSchedule bool
	// pacedFirst says that the open loops fit under the rate limit, and that a closed loop beside them only gets what they leave.
	pacedFirst bool

	mu     sync.Mutex
	opened []cluster.Client
}

// loadWorkers are the workers of one workload.
type loadWorkers struct {
	*Workloads
	load     plans.Load
	number   int       // among the run's loads
	shared   any       // see workloads.Workload.Share
	workers  []*worker // that it starts with
	lanes    []*lane   // of an open loop
	governor *governor // nil = an open loop adds clients up to its limit
	end      loadEnd
}

// Traits implements Kind.
func (k *Workloads) Traits() Traits { return Traits{} }

// Open implements Kind.
func (k *Workloads) Open(ctx, _ context.Context) error {
	if k.Choices.GiveUp > 0 && (k.Plan.Meta.Client != "" || k.Plan.DialProbe != nil) {
		return plans.ErrNoGivingUp
	}
	if err := k.useExistingKeys(ctx); err != nil {
		return err
	}
	if err := k.aim(ctx); err != nil {
		return err
	}
	for i, load := range k.Plan.Loads {
		group := &loadWorkers{Workloads: k, load: load, number: i, end: newLoadEnd()}
		k.groups = append(k.groups, group)
		if err := k.openClients(ctx, group); err != nil {
			return err
		}
	}
	return nil
}

// Send implements Kind.
func (k *Workloads) Send(ctx context.Context) {
	if !k.Choices.Simulated { // simulated timers are exact
		k.alarm, k.lead = alarm.Open(), wakeupLead(k.Plan.Loads)
		defer k.alarm.Close()
	}
	k.appointGovernors()
	fits := k.Choices.MaxRate > plans.PeakRate(k.Plan.Loads)
	hasClosedLoop := slices.ContainsFunc(k.Plan.Loads, func(l plans.Load) bool { return !plans.IsOpen(l) })
	k.keepsSchedule, k.pacedFirst = fits && k.Budget != nil, fits && hasClosedLoop && !k.Choices.Adaptive
	var working sync.WaitGroup
	for _, group := range k.groups {
		k.startWorkers(ctx, &working, group)
	}
	working.Wait()
	k.Rec.UpdateMeta(clientUseOf(k.groups).addTo)
}

// admitPaced reports whether the rate limit lets an open loop send an operation now.
func (k *Workloads) admitPaced() bool {
	if k.pacedFirst {
		k.Limiter.Charge()
		return true
	}
	return k.keepsSchedule || k.Limiter.Allow()
}

// Close closes all clients at once, because a client program may take its time to end.
func (k *Workloads) Close() error {
	parallel.Do(k.opened, func(_ int, client cluster.Client) { client.Close() })
	k.opened = nil
	return nil
}

// aim finds the leader, if the plan's clients connect to it. They stay with that member even if it loses its leadership.
func (k *Workloads) aim(ctx context.Context) error {
	if !k.Choices.ToLeader {
		return nil
	}
	leader := live.NewestLeader(k.Statuses(ctx))
	if leader.Node == "" {
		return &cluster.EnvironmentError{Doing: "find the leader for load.target-leader", Err: errors.New("no member says that it is the leader")}
	}
	k.targets = []history.NodeID{leader.Node}
	return nil
}

// openClients opens the connections of a load, and makes its workers.
func (k *Workloads) openClients(ctx context.Context, group *loadWorkers) error {
	load, conns := &group.load, k.conns(group.load)
	opened := conns
	if !plans.IsOpen(*load) && k.ConnectionPerRequest && !k.StartsPrograms() {
		opened = k.clients(*load) // each worker needs a connection all the time, and it is faster if it keeps the same one
	}
	var nodes []history.NodeID
	for i := range opened {
		nodes = append(nodes, k.targets[(k.part+i%conns)%len(k.targets)])
	}
	clients, err := k.connect(ctx, k.workerDialler(), nodes)
	if err != nil {
		return err
	}
	load.Params.CaughtUp = k.watches.CaughtUp
	load.Params.Elapsed = k.mixTime
	if load.Workload.Share != nil {
		group.shared = load.Workload.Share(load.Params)
	}
	for i := range k.clients(*load) {
		place := i*max(k.parts, 1) + k.part
		group.workers = append(group.workers, group.newWorker(place, nodes[i%opened], clients[i%opened]))
	}
	return nil
}

// connect opens a client of each node. Close closes them.
func (k *Workloads) connect(ctx context.Context, dial clients.Dialler, nodes []history.NodeID) ([]cluster.Client, error) {
	opened, errs := k.DialEach(ctx, dial, nodes)
	k.mu.Lock()
	defer k.mu.Unlock()
	for i, client := range opened {
		if errs[i] == nil {
			k.opened = append(k.opened, client)
		}
	}
	return opened, cmp.Or(errs...) // the others usually repeat the first
}

// clients is how many of a load's clients this process has. Generators take turns.
func (k *Workloads) clients(load plans.Load) int { return plans.Share(load.Clients, k.part, k.parts) }

// conns is how many connections this process opens for a load. Each generator uses every member, so that all of them see all keys.
func (k *Workloads) conns(load plans.Load) int {
	clients := k.clients(load)
	if load.Conns == 0 {
		return clients
	}
	conns := load.Conns
	if parts := k.parts; parts > 0 {
		conns = max((conns+parts-1)/parts, len(k.Cluster.Nodes))
	}
	return min(conns, clients)
}

// workerDialler returns what opens the connections of a workload's workers.
func (k *Workloads) workerDialler() clients.Dialler {
	if k.Plan.Meta.Failover {
		return k.withFailover(k.Dialler(k.Plan.Dial))
	}
	return k.Dialler(k.Plan.Dial)
}

// startWorkers starts the workers of a load.
func (k *Workloads) startWorkers(ctx context.Context, working *sync.WaitGroup, group *loadWorkers) {
	load := group.load
	if plans.IsOpen(load) {
		group.startOpenLoop(ctx, working, paceOf(load, k.Plan.Warmup, k.Plan.Seed.Stream("pace", group.number)))
		return
	}
	var taken atomic.Int64
	total := plans.Share(load.Total, k.part, k.parts)
	take := func() bool { return load.Total == 0 || taken.Add(1) <= int64(total) }
	for _, w := range group.workers {
		working.Go(func() { w.closedLoop(ctx, take) })
	}
}

// mixTime returns the time that chooses among the mixes of the load. Overtime has the first mix, because a later one may have no writes.
func (k *Workloads) mixTime() time.Duration {
	now := k.Rec.Now()
	if k.Overtime != nil && now >= k.End {
		return 0
	}
	return now - k.LoadStart
}
