package quota

import (
	"cmp"
	"fmt"
	"time"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/harness/internal/plans"
)

// forecastHorizon is how much of a load is forecast. Kubernetes compacts every five minutes, after which etcd reuses the space, so a longer
// load may fit although it writes more than the quota.
const forecastHorizon = 5 * time.Minute

// forecast is what a plan is known to write before it begins: its preload, and the first minutes of a load with a fixed rate or total.
type forecast struct {
	puts, keys           float64
	keyBytes, valueBytes int
}

func forecastOf(plan *plans.Plan) (f forecast) {
	for _, l := range plan.Loads {
		ops := float64(l.Total)
		if plans.IsOpen(l) && len(l.Stages) == 0 {
			due := l.Rate * min(plan.Warmup+plan.Duration, forecastHorizon).Seconds()
			ops = min(due, cmp.Or(ops, due))
		}
		puts := ops * putsPerRequest(plan, l)
		if l.Workload.Setup != nil {
			puts += float64(l.Params.KeySpace)
		}
		f.puts, f.keys = f.puts+puts, f.keys+min(puts, float64(l.Params.KeySpace))
		f.keyBytes, f.valueBytes = max(f.keyBytes, l.Params.KeySize), max(f.valueBytes, l.Params.ValSize)
	}
	return f
}

// putsPerRequest samples a workload. It doesn't see puts that depend on earlier answers.
func putsPerRequest(plan *plans.Plan, l plans.Load) float64 {
	const samples = 200
	puts := 0
	for _, req := range plans.SampleRequests(plan, l, samples) {
		verdict.EachPut(&req, func(verdict.Pair) { puts++ })
	}
	return float64(puts) / samples
}

// leastBytes is the size of the keys and values alone.
func (f forecast) leastBytes() int64 {
	return int64(min(f.puts*float64(f.keyBytes+f.valueBytes), 1<<62))
}

// fittingValueBytes returns a smaller size of values with which the writes are sure to fit, or 0 if there is none.
func (f forecast) fittingValueBytes(room int64) int64 {
	const smallest = 16
	for size := f.valueBytes / 2; size >= smallest; size /= 2 {
		cost := (f.puts+rewrittenValues)*float64(recordCost(f.keyBytes+size)) + f.keys*float64(recordCost(f.keyBytes))
		if cost <= float64(room) {
			return int64(size)
		}
	}
	return 0
}

// connectionsFor returns an error if the plan's connections would leave a member too few file descriptors for its other clients, its
// peers, and its log.
func connectionsFor(plan *plans.Plan, endpoint string, member cluster.Capacity) error {
	const socketsPerClient = 2 // Whitewater's own client has a second connection for requests about leases
	members, generators := len(plan.Meta.Nodes), max(plan.Meta.Generators, 1)
	if plans.ChoicesOf(plan).ToLeader || plan.Meta.Failover { // all connections reach this member
		members = 1
	}
	needed, hint := int64(0), "let the clients share fewer connections with --conns"
	for _, l := range plan.Loads {
		conns := min(cmp.Or(l.Conns, l.Clients), l.Clients)
		needed += int64(socketsPerClient * max((conns+members-1)/members, generators))
		if plans.HasWatchers(l) {
			needed += int64(plans.Share(plans.Streams(l), 0, len(plan.Meta.Nodes)))
			hint += ", or ask for fewer --watchers"
		}
	}
	if member.MaxFiles == 0 || member.OpenFiles+needed <= member.MaxFiles/100*usablePercent {
		return nil
	}
	return &cluster.EnvironmentError{
		Doing: fmt.Sprintf("open up to %d connections to %s", needed, endpoint),
		Err:   fmt.Errorf("it uses %d of its %d file descriptors, and a benchmark stays below %d%%", member.OpenFiles, member.MaxFiles, usablePercent),
		Hint:  hint,
	}
}
