package quota

import (
	"cmp"
	"fmt"
	"math"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/internal/plans"
	"github.com/whitewater-kv/whitewater/internal/stores/connpool"
	"github.com/whitewater-kv/whitewater/internal/text/units"
)

const (
	// bufferBytes is the memory of a connection to Redis, apart from the values in transit.
	bufferBytes = 48 << 10
	// bufferPercent is the part of a memory limit that connections may always use, beyond usablePercent.
	bufferPercent = 5
)

// limitConnections sets a member's share of the budget. It returns an error if the plan needs more connections than the member can
// spare for us.
func (g *Guard) limitConnections(plan *plans.Plan, d *database) error {
	spare, why := g.spareConnections(d)
	if why == "" {
		const minConnections = 4 // for the final reads and the cleanup
		g.budget.LimitConnections(d.node, max(minConnections, plan.Meta.Clients, min(connpool.DefaultLimit, plan.Meta.MostClients)), false)
		return nil
	}
	needed, hint := g.neededConnections(plan)
	if needed > spare {
		doing := fmt.Sprintf("open up to %d connections to %s", needed, g.cluster.Endpoints[d.node])
		return &cluster.EnvironmentError{Doing: doing, Err: fmt.Errorf("there is room for %d: %s", max(0, spare), why), Hint: hint}
	}
	g.budget.LimitConnections(d.node, int(spare), true)
	return nil
}

// spareConnections returns how many connections a member has room for, and which limit decides that; "" = it reports none.
func (g *Guard) spareConnections(d *database) (spare int64, why string) {
	spare = math.MaxInt32
	limitTo := func(used, limit int64, what string) {
		if left := limit*usablePercent/100 - used; limit > 0 && left < spare {
			spare, why = left, fmt.Sprintf("it uses %d of its %d %s, and a benchmark stays below %d%%", used, limit, what, usablePercent)
		}
	}
	limitTo(d.first.OpenFiles, d.first.MaxFiles, "file descriptors")
	limitTo(d.first.Connections, d.first.MaxConnections, "connections")
	if !d.first.InMemory {
		return spare, why
	}
	quota, _ := g.quota(d)
	memory := quota/100*bufferPercent + g.buffers
	fitting := max(1, memory/(bufferBytes+2*int64(g.writes.valueBytes)))
	if fitting < spare && (why != "" || fitting < connpool.DefaultLimit) {
		return fitting, fmt.Sprintf("connections need memory, and %s is left for them", units.Approximate(memory))
	}
	return spare, why
}

// neededConnections returns how many connections to one member the plan can't do without, and how to need fewer.
func (g *Guard) neededConnections(plan *plans.Plan) (needed int64, hint string) {
	const socketsPerClient = 2 // Whitewater's own client has a second connection for requests about leases
	members, generators := len(plan.Meta.Nodes), max(plan.Meta.Generators, 1)
	if plans.ChoicesOf(plan).ToLeader || plan.Meta.Failover { // all connections reach this member
		members = 1
	}
	if g.cluster.Dial == nil { // each request of a target file needs a connection
		for _, l := range plan.Loads {
			if l.MostClients <= l.Clients { // otherwise, the number of clients follows the budget
				needed += int64(plans.Share(l.Clients, 0, members))
			}
		}
		return max(1, needed), "use fewer --clients, or raise the store's limit"
	}
	hint = "let the clients share fewer connections with --conns"
	for _, l := range plan.Loads {
		conns := min(cmp.Or(l.Conns, l.Clients), l.Clients)
		needed += int64(socketsPerClient * max((conns+members-1)/members, generators))
		if plans.HasWatchers(l) {
			needed += int64(plans.Share(plans.Streams(l), 0, len(plan.Meta.Nodes)))
			hint += ", or ask for fewer --watchers"
		}
	}
	return needed, hint
}
