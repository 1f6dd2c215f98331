// Package plans turns a scenario into a plan: a value that has every choice of a run, and nothing that changes while the run goes on.
package plans

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/program"
	"github.com/whitewater-kv/whitewater/internal/seed"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/workloads"
)

// Plan is what is done to a running cluster, with every choice made.
type Plan struct {
	Meta     history.Meta
	Loads    []Load
	Requests []history.Line // sent in place of Loads; the load ends when they have returned and the faults are healed
	Warmup   time.Duration  // before the measured part; faults and measuring begin after it
	Duration time.Duration  // of the measured part
	Overtime time.Duration  // how much longer it may go on, so that every fault takes effect
	Timeout  time.Duration  // of one request; past it the outcome is Unknown
	Schedule nemesis.Schedule
	Random   bool           // the schedule was chosen at random, so it does without the last faults if there is no time for them
	Script   nemesis.Script // what the schedule's "script" does
	Seed     seed.Seed
	// Serializable makes the faults' own reads serializable, as the load's are.
	Serializable bool
	// Dial opens the clients that send the load; nil = the cluster's own. Everything else uses those, so that the final reads
	// and the faults' probes show the store and not the client.
	Dial func(context.Context, history.NodeID) (cluster.Client, error)
	// DialProbe opens the clients of the faults' probes; nil = the cluster's own.
	DialProbe func(context.Context, history.NodeID) (cluster.Client, error)
	// NoRanges says that clients can't read ranges, so the final reads are of single keys.
	NoRanges bool
	// Observe keeps a watch of every key open on every member, and reads every member's whole history at the end. It
	// costs the members work, so benchmarks leave it out.
	Observe bool
	// Evidence reads the members' logs and files after the run.
	Evidence bool
	// PowerCuts says that the members' files will be checked for what power cuts would have left.
	PowerCuts bool
	// Settle bounds the wait for convergence after healing.
	Settle time.Duration

	choices Choices
}

// ChoicesOf returns a plan's further choices. It isn't a method, because package harness exports Plan with all its fields and methods.
func ChoicesOf(p *Plan) *Choices { return &p.choices }

// Choices is the part of a plan that only Resolve and the harness set.
type Choices struct {
	Program      []program.Step   // is the load, and has its own faults; nil = there is none
	Generators   int              // how many processes send the load; 0 = this one does
	Serial       bool             // a connection takes one request at a time, because it is a process of such a client program
	GiveUp       float64          // the share of the load's requests that are cancelled
	ToLeader     bool             // all clients connect to the leader
	Only         *history.Request // the Get or Range that is sent in the place of each request of the load; nil = none
	NoProbes     bool             // faults get neither probes nor witnesses
	Measured     bool             // a claim is about the load, so none of it may be withheld
	NamesRoles   bool             // the user has aimed a fault at the leader or a follower
	AsksProgress bool             // the scenario has trials, or lists progress checks
	LastWrite    int              // the size of the last write before a kill, in bytes; 0 = scenarios.DefaultLastWrite
	Sites        Geography        // nil = members and clients are in one place
	KeepsRate    bool             // overtime continues at the planned rate, so that it doesn't distort the run's figures
	Simulated    bool             // the run is in simulated time

	MaxRate  float64 // limits all requests together, per second; 0 = no limit
	Adaptive bool    // the limit follows the store's capacity
	// OvertimeRate is the rate of all open loops together in overtime, unless KeepsRate is set; 0 = VerdictRate.
	OvertimeRate float64
	// UnknownSpeed says that the store may be much slower than etcd, so the run measures its capacity and its start-up time.
	UnknownSpeed bool
}

// Load is one workload of a run and how hard it is driven.
type Load struct {
	Workload workloads.Workload
	Params   workloads.Params
	Clients  int               // workers, each bound to one member, in turn
	Conns    int               // connections, shared by the workers in turn; 0 = one for each worker
	Rate     float64           // operations per second of all workers together; 0 = closed loop
	OwnRate  bool              // the rate was chosen for this workload, and isn't a share of the scenario's
	Stages   []workloads.Stage // changes of the rate, from the start of the measured part
	Poisson  bool              // arrivals at random instead of evenly spaced
	Total    int               // measured operations in all; 0 = until the time is up
	// MostClients is up to how many workers an open loop may have, if all of its Clients are busy; 0 = it adds none.
	MostClients int
}

// NoTimeLimit is the duration of a load that only its total ends.
const NoTimeLimit = 10 * 365 * 24 * time.Hour

// IsOpen reports whether a load's operations are sent when due, whatever became of earlier ones.
func IsOpen(l Load) bool { return (l.Rate > 0 || len(l.Stages) > 0) && !l.Workload.Closed }

// inFlightBytes limits the keys and values that added clients may have in flight.
const inFlightBytes = 256 << 20

// mostClients returns how many workers the load may have, if the scenario allows so many.
func (l Load) mostClients(allowed int) int {
	if !IsOpen(l) {
		return l.Clients
	}
	pairs := max(1, int64(l.Params.TxnOps), l.Params.RangeLimit)
	fitting := inFlightBytes / max(1, int64(l.Params.KeySize+l.Params.ValSize)) / pairs
	return max(l.Clients, min(allowed, int(fitting)))
}

// DescribeLoads notes how many clients the loads have together, and describes each load if there are several.
func DescribeLoads(p *Plan) {
	p.Meta.Clients, p.Meta.MostClients, p.Meta.Workloads = 0, 0, nil
	for _, l := range p.Loads {
		p.Meta.Clients += l.Clients
		p.Meta.MostClients += l.MostClients
		if len(p.Loads) > 1 {
			p.Meta.Workloads = append(p.Meta.Workloads, history.Workload{
				Name: l.Workload.Name, Rate: l.meanRate(p.Duration), Open: IsOpen(l), Clients: l.Clients, MostClients: l.MostClients,
			})
		}
	}
}

// meanRate is the load's average planned rate, if it is measured for so long.
func (l Load) meanRate(duration time.Duration) float64 {
	if len(l.Stages) == 0 {
		return l.Rate
	}
	return workloads.Ramp{Rate: l.Rate, Stages: l.Stages}.Due(duration) / duration.Seconds()
}

// longRest is the shortest stage without requests that counts as a rest. Shorter ones leave enough of a run's phases to judge them as usual.
const longRest = 30 * time.Second

// RestOf returns the first long stage in which none of some loads sends anything, as times after the start of the measured load.
func RestOf(loads []Load) (from, to time.Duration) {
	if len(loads) == 0 || slices.ContainsFunc(loads, func(l Load) bool { return !IsOpen(l) || l.OwnRate }) {
		return 0, 0
	}
	rate := loads[0].Rate
	for _, stage := range loads[0].Stages { // all have the same ones
		if rate == 0 && stage.Rate == 0 && stage.For >= longRest {
			return from, from + stage.For
		}
		from, rate = from+stage.For, stage.Rate
	}
	return 0, 0
}

// LargestPair is the size of the largest key and value that the loads write, in bytes.
func LargestPair(loads []Load) (bytes int64) {
	for _, l := range loads {
		bytes = max(bytes, int64(l.Params.KeySize+l.Params.ValSize))
	}
	return bytes
}

// KeySpace is the number of keys that the loads choose from.
func KeySpace(loads []Load) (keys int) {
	for _, l := range loads {
		keys += l.Params.KeySpace
	}
	return keys
}

// HasWatchers reports whether a load is a benchmark that says how many watchers it has, even if that is none.
func HasWatchers(l Load) bool { return l.Params.Watchers != 0 && l.Workload.Takes("load.watchers") }

// Streams is the number of connections of a benchmark's watchers.
func Streams(l Load) int {
	if !HasWatchers(l) || l.Params.Watchers < 0 {
		return 0
	}
	return cmp.Or(l.Params.Streams, l.Params.Watchers)
}

// Share is how many of n things a part gets if the parts take turns; all of them if there are no parts.
func Share(n, part, parts int) int {
	if parts == 0 {
		return n
	}
	return (n - part + parts - 1) / parts
}
