package quota

import (
	"cmp"
	"math"
	"time"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/internal/plans"
	"github.com/whitewater-kv/whitewater/internal/stores/storebudget"
)

// compactionHorizon is how much of a load is forecast for a store with revisions. Kubernetes compacts every five minutes, after which etcd
// reuses the space, so a longer load may fit although it writes more than the quota.
const compactionHorizon = 5 * time.Minute

const (
	// nameBytes is the size of the name that makes a value unique, which even a smaller value has.
	nameBytes = 24
	// A trial writes up to trialValues of the load's size, and trialBytes in small ones.
	trialValues, trialBytes = 12, 8 << 10
	// rewrittenValues is how many values one commit may copy to new pages. A leaf of etcd's database holds up to four values of any size, and
	// both the load's last commit and the cleanup rewrite one.
	rewrittenValues = 8
)

// forecast is what a plan is known to write before it begins: its preload, and a load with a fixed rate or total. It uses the costs that
// the budget charges, so a load that is forecast to fit isn't stopped.
type forecast struct {
	storage              storebudget.Storage
	puts, keys           float64
	keyBytes, valueBytes int
}

// forecastOf forecasts up to horizon of the load.
func forecastOf(plan *plans.Plan, storage storebudget.Storage, horizon time.Duration) forecast {
	f := forecast{storage: storage}
	for _, l := range plan.Loads {
		ops, keySpace := plannedOperations(plan, l, horizon), float64(l.Params.KeySpace)
		perRequest := putsPerRequest(plan, l)
		puts := ops * perRequest
		if l.Workload.Setup != nil {
			puts += keySpace
		}
		keys := min(puts, keySpace+ops*insertShare(l))
		if ops == 0 && perRequest > 0 && storage == storebudget.InMemory { // such a store is fast enough for a closed loop to write all keys
			keys = keySpace
		}
		f.puts, f.keys = f.puts+puts, f.keys+keys
		f.keyBytes, f.valueBytes = max(f.keyBytes, l.Params.KeySize, nameBytes), max(f.valueBytes, l.Params.ValSize, nameBytes)
	}
	return f
}

// plannedOperations returns 0 if the number isn't known.
func plannedOperations(plan *plans.Plan, l plans.Load, horizon time.Duration) float64 {
	if !plans.IsOpen(l) {
		return float64(l.Total)
	}
	ops, rate, left := 0.0, l.Rate, min(plan.Duration, max(0, horizon-plan.Warmup))
	for _, stage := range l.Stages {
		span := min(stage.For, left)
		ops += (rate + stage.Rate) / 2 * span.Seconds()
		rate, left = stage.Rate, left-span
	}
	ops += rate * left.Seconds()
	if l.Poisson {
		ops += 3 * math.Sqrt(ops)
	}
	return l.Rate*plan.Warmup.Seconds() + min(ops, cmp.Or(float64(l.Total), ops))
}

// insertShare returns the share of a load's operations that create keys outside of its key space.
func insertShare(l plans.Load) float64 {
	total := 0
	for _, weight := range l.Params.Mix {
		total += weight
	}
	return float64(l.Params.Mix["insert"]) / float64(max(1, total))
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

// bytes is an upper estimate of the space that the writes need.
func (f forecast) bytes() int64 {
	record := float64(f.storage.Cost(f.keyBytes + f.valueBytes))
	total := (f.puts+trialValues)*record + trialBytes
	switch f.storage {
	case storebudget.InMemory:
		total = (f.keys+trialValues)*record + trialBytes
	case storebudget.Revisions:
		total = f.puts*record + f.keys*float64(f.storage.Cost(f.keyBytes)) + float64(f.margin())
	}
	return int64(min(total, 1<<62))
}

// margin is the part of bytes that no request is charged for.
func (f forecast) margin() int64 {
	if f.storage != storebudget.Revisions {
		return 0
	}
	return rewrittenValues * int64(f.keyBytes+f.valueBytes)
}

// fittingValueBytes returns a smaller size of values with which the writes are sure to fit, or 0 if there is none.
func (f forecast) fittingValueBytes(room int64) int64 {
	for f.valueBytes /= 2; f.valueBytes >= nameBytes; f.valueBytes /= 2 {
		if f.bytes() <= room {
			return int64(f.valueBytes)
		}
	}
	return 0
}

// Keys returns how many keys the plan is expected to write. g may be nil.
func (g *Guard) Keys() float64 {
	if g == nil {
		return 0
	}
	return g.writes.keys
}
