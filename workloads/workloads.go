package workloads

import (
	"cmp"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/stores/traits"
)

// Generator returns a worker's next request. It gets the worker's last operation, at first the zero Op. It returns
// false when the worker is done. Only one goroutine calls it.
type Generator func(last history.Op) (history.Request, bool)

// Workload is a kind of load.
type Workload struct {
	Name, Doc string
	// Prefix is the start of all keys of this workload. Workloads that run at the same time have different prefixes.
	Prefix string
	// New returns the generator of one worker. shared is the result of Share, the same for all workers.
	New func(p Params, worker int, shared any, rng *rand.Rand) Generator
	// Share returns the state that a run's workers have in common. It must be safe for concurrent use. nil = none.
	Share func(p Params) any
	// Watches returns watches to open on every member for the whole run. Their ID, Node, and times are not set.
	Watches func(p Params, node history.NodeID, rng *rand.Rand) []history.Watch
	// Setup returns requests to send before the load, in order, such as writes of keys that a benchmark reads. nil = none.
	Setup func(p Params) []history.Request
	// Preload has the kinds of requests that a store needs for Setup. Transactions that only bundle puts don't count:
	// a store without transactions gets those puts one by one.
	Preload []history.Kind
	// Requests has the kinds of requests that each operation of the mix sends, and under "" those that are always sent.
	Requests map[string][]history.Kind
	// Settings are fields of a scenario that the workload obeys, such as "load.keys.val-size". Takes adds those that
	// its defaults show.
	Settings []string
	// PlainWatches means that Watches needs nothing but the events of keys and ranges, which client programs can offer.
	PlainWatches bool
	// Closed means that workers proceed at their own speed whatever the rate, because they wait for locks or leases.
	Closed bool
	// Divides means that Params.Part is obeyed, so that several load generators can share the load.
	Divides bool
	// Params are the defaults of this workload's settings; see Defaults.
	Params Params
	// Traits say what is special about a built-in workload. Other workloads need none.
	Traits traits.Workload
}

// All lists the workloads.
var All = []Workload{
	Register, KV, appendWorkload, wr, Bank, setWorkload, Watch, watchMany, lease, discovery, lock, LockSet, LockEtcdSet, election, kubernetes, Mixed, Auth, API, Edges,
	ListAppend,
	Reads, SerializableReads, Puts, Ranges, TxnMixed, txnPut, watchLatency, LeaseKeepalive, STM,
	Records, Pages, leaseExpiry, WatchKeys, WatchGet,
}

// MaxWorkers is the maximum number of workers of a run. Unique numbers count in steps of it.
const MaxWorkers = 4096

// Find returns the workload with this name.
func Find(name string) (Workload, error) {
	for _, w := range slices.Backward(All) { // one that a program has appended replaces an earlier one
		if w.Name == name {
			return w, nil
		}
	}
	var names []string
	for _, w := range All {
		names = append(names, w.Name)
	}
	return Workload{}, fmt.Errorf("unknown workload %q; allowed: %s", name, strings.Join(names, ", "))
}

// Params are the settings of workloads. Zero fields mean the workload's default, which Defaults fills in.
type Params struct {
	Run                 string // makes values unique between runs
	Workers             int
	Nodes               int
	Keys                int            // keys in use at a time
	OpsPerKey           int            // operations on a key before a new key replaces it; 0 = never
	KeySize             int            // minimum size in bytes
	ValSize             int            // minimum size in bytes
	Mix                 map[string]int // kind of operation to weight
	Serializable        bool
	TTL                 int64         // time to live of leases, in seconds
	Hold                time.Duration // average time for which a lock or leadership is held
	Locks               int           // for which the workers compete; 0 = one for every three workers (lock)
	RangeLimit          int64
	CountOnly, KeysOnly bool    // ranges return only the number of their keys, or the keys without values (bench)
	Sequential          bool    // keys in order instead of at random (bench)
	KeySpace            int     // number of distinct keys (bench)
	RWRatio             float64 // reads per write (txn-mixed)
	TxnOps              int     // operations per transaction (txn-put, stm)
	TxnReadPercent      int     // share of a transaction's keys that are only read (stm)
	Distribution        string  // of the keys: "zipf" or "latest"; anything else is uniform (bench)
	FirstPage           bool    // ranges ask for all keys, up to the limit (ranges, txn-mixed)
	Compressible        bool    // values are filled up with one letter
	Watchers            int     // on all members together; 0 = the watches of Workload.Watches on each member; negative = none (bench)
	Streams             int     // that those watchers share; 0 = each has its own
	Events              int     // that Setup makes for the watchers to catch up on (watch-get)
	// CaughtUp reports whether they have done so; nil = they never will.
	CaughtUp func() bool
	// Part is the number of a load generator, from 0, if Parts of them share the load. Each uses keys of its own, so Keys and KeySpace are
	// divided among them. Workers are numbered through all parts: those of a part are Part, Part+Parts, … . Parts 0 = the whole load.
	Part, Parts int
	// Shared says that other workloads use the store at the same time.
	Shared bool
	// Changes replace Mix during the load, in order. They need Elapsed, which returns the time since the start of the measured load.
	Changes []MixChange
	Elapsed func() time.Duration
	// Draw is the method of the cluster's Calls; see Edges.
	Draw func(rng *rand.Rand, operation string) string
}

// Defaults replaces zero fields of p by the workload's defaults. New, Share, and Watches get the result.
func (w Workload) Defaults(p Params) Params {
	d := w.Params
	p.Run = cmp.Or(p.Run, "w")
	p.Workers = cmp.Or(p.Workers, 1)
	p.Nodes = cmp.Or(p.Nodes, 1)
	p.Keys = cmp.Or(p.Keys, d.Keys)
	p.OpsPerKey = cmp.Or(p.OpsPerKey, d.OpsPerKey)
	p.KeySize = cmp.Or(p.KeySize, d.KeySize)
	p.ValSize = cmp.Or(p.ValSize, d.ValSize)
	p.TTL = cmp.Or(p.TTL, d.TTL)
	p.Hold = cmp.Or(p.Hold, d.Hold)
	p.RangeLimit = cmp.Or(p.RangeLimit, d.RangeLimit)
	p.KeySpace = cmp.Or(p.KeySpace, d.KeySpace)
	p.RWRatio = cmp.Or(p.RWRatio, d.RWRatio)
	p.TxnOps = cmp.Or(p.TxnOps, d.TxnOps)
	p.Events = cmp.Or(p.Events, d.Events)
	p.Watchers = cmp.Or(p.Watchers, max(d.Watchers, p.Streams))
	p.Sequential = p.Sequential || d.Sequential
	if len(p.Mix) == 0 {
		p.Mix = maps.Clone(d.Mix)
	}
	return p
}

// CheckMix returns an error if the mix has an unknown operation or an invalid weight.
func (w Workload) CheckMix(mix map[string]int) error {
	if len(mix) > 0 && len(w.Params.Mix) == 0 {
		return fmt.Errorf("mix: workload %s has no mix; for a benchmark with a mix, use the records workload", w.Name)
	}
	total := 0
	for name, weight := range mix {
		if _, ok := w.Params.Mix[name]; !ok {
			return fmt.Errorf("mix: unknown operation %q of workload %s; allowed: %s", name, w.Name, strings.Join(choose(w.Params.Mix).names, ", "))
		}
		if weight < 0 {
			return fmt.Errorf("mix: weight of %q is negative: %d", name, weight)
		}
		total += weight
	}
	if len(mix) > 0 && total == 0 {
		return fmt.Errorf("mix: at least one weight must be above 0")
	}
	return nil
}

// Pace returns the planned start of the n-th operation (from 0), counted from the start of the load. A nil Pace is a
// closed loop.
type Pace func(n int) time.Duration
