package load

import (
	"cmp"
	"math"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/stores/connpool"
)

// storeLimit is the value of history.Meta.ClientsLimitedBy if the store has reported or enforced a limit.
const storeLimit = "the store's connection or memory limit"

// appointGovernors gives one governor to the workloads that share a rate, and one to each that has its own, so that the experiments on an
// overloaded workload don't take clients from the others. Under faults, open loops add clients freely, because each operation must show
// whether the store serves it, however many others are stuck.
func (k *Workloads) appointGovernors() {
	if len(k.Plan.Schedule) > 0 || k.Choices.Simulated {
		return
	}
	var sharing []*loadWorkers
	for _, group := range k.groups {
		if group.load.OwnRate {
			group.governor = k.newGovernor([]*loadWorkers{group})
		} else {
			sharing = append(sharing, group)
		}
	}
	if len(sharing) == 0 {
		return
	}
	shared := k.newGovernor(sharing)
	for _, group := range sharing {
		group.governor = shared
	}
}

// newGovernor returns a governor for some of the workloads. Each workload of the run may use an equal share of a member's connections.
func (k *Workloads) newGovernor(groups []*loadWorkers) *governor {
	g := &governor{lanes: len(groups) * len(k.targets), ceiling: func() int { return math.MaxInt32 }}
	g.limit.Store(math.MaxInt32)
	if !k.ConnectionPerRequest || k.Sharded { // a stalled shard mustn't hold up the others, so only the pool limits each one
		return g
	}
	lanesPerMember := len(k.Plan.Loads)
	if k.Routed {
		lanesPerMember *= len(k.targets)
	}
	initial, most := 0, 0
	for _, group := range groups {
		for _, clients := range group.clientsByMember() {
			initial = max(initial, clients)
			most = max(most, clients, (group.load.MostClients*clients+group.load.Clients-1)/group.load.Clients)
		}
	}
	g.limit.Store(int64(max(initial, connpool.DefaultLimit/lanesPerMember)))
	if k.Budget != nil && !k.Budget.ReportsConnections() { // finding its limit would lock out its other clients
		most = min(most, int(g.limit.Load()))
	}
	g.ceiling = func() int {
		connections := cmp.Or(k.Connections.LearnedLimit(), k.Budget.MaxConnections(), math.MaxInt32)
		return min(most, (connections+lanesPerMember-1)/lanesPerMember)
	}
	return g
}

func (g *loadWorkers) clientsByMember() map[history.NodeID]int {
	counts := map[history.NodeID]int{}
	for _, w := range g.workers {
		counts[w.Node]++
	}
	return counts
}

// active returns how many of the lane's workers are neither resting nor parked. The caller holds mu.
func (l *lane) active() int { return l.size - len(l.resting) - l.parked() }

// allowed returns how many of them may be. The caller holds mu.
func (l *lane) allowed() int {
	if l.group.governor == nil {
		return math.MaxInt
	}
	return l.group.governor.clients(l.size)
}

// noteCap records why the governor has kept the lane from adding a worker. The caller holds mu.
func (l *lane) noteCap() {
	k := l.group
	if !k.ConnectionPerRequest || k.governor.is(halved) || l.place(l.active()) >= k.load.MostClients {
		return
	}
	l.capped = true
	if l.active() >= k.governor.ceiling() && (k.Connections.LearnedLimit() > 0 || k.Budget.ReportsConnections()) {
		l.limitedBy = storeLimit
	}
}

// observe takes an operation that has returned. The caller holds mu.
func (l *lane) observe(t turn, op *history.Op) {
	if own, other := l.shareOf(&op.Request); len(own.parked) == 0 && len(other.parked) > 0 {
		l.waits.count(t) // its latency says nothing about why the other kind waits
		return
	}
	l.waits.add(t, op, l.group.LoadStart, l.active(), l.capped)
	if !t.early && !t.waited && l.active()-l.free <= earlyOperations && op.Result.Outcome == history.OK {
		l.waits.addUnqueued(op.Return - op.Call)
	}
	if g := l.group.governor; g != nil && t.waited {
		g.add(sample{
			due: t.due, sent: op.Call, returned: op.Return, served: op.Result.Outcome == history.OK,
			clients: t.clients, usual: l.waits.usual, explained: !l.capped && l.waits.isCongested(false),
		})
	}
}
