package registers

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"strconv"
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

// shape says what a random history contains.
type shape struct {
	ops, clients, keys int
	kinds              []history.Kind
	values             int     // distinct ones; 0 = each is written once
	unknown, wrong     float64 // shares of the operations
	latency            int     // the longest way to the store or back, in ticks; a small one makes times equal

	showsPrev, countsDeleted, showsFound bool
}

var (
	readsAndWrites = []history.Kind{history.Get, history.Put}
	withSwaps      = []history.Kind{history.Get, history.Put, history.CAS, history.CAS}
	withDeletes    = []history.Kind{history.Get, history.Get, history.Put, history.Delete}
	allKinds       = []history.Kind{history.Get, history.Get, history.Put, history.Put, history.CAS, history.CAS, history.Delete}
)

// generate returns the operations of a correct store in the order of their calls, except that some see an earlier or a later value.
func (s shape) generate(rng *rand.Rand) []*history.Op {
	type timed struct {
		*history.Op
		effect time.Duration
	}
	tick := func() time.Duration { return time.Duration(rng.IntN(s.latency + 1)) }
	ops, free := make([]timed, s.ops), make([]time.Duration, s.clients)
	for i := range ops {
		op := &history.Op{Call: free[i%s.clients] + tick()/2}
		effect := op.Call + tick()
		op.Return = effect + tick()
		free[i%s.clients] = op.Return + 1
		op.Request = history.Request{Kind: s.kinds[rng.IntN(len(s.kinds))], Key: "k" + strconv.Itoa(rng.IntN(s.keys))}
		if rng.Float64() >= s.unknown {
			op.Result.Outcome = history.OK
		} else if rng.IntN(4) == 0 {
			effect += 5 * tick()
		}
		ops[i] = timed{op, effect}
	}
	slices.SortStableFunc(ops, func(a, b timed) int { return cmp.Compare(a.effect, b.effect) })
	past := map[string][]string{}
	for i, op := range ops {
		key := op.Request.Key
		if past[key] == nil {
			past[key] = []string{""}
		}
		past[key] = s.carryOut(rng, op.Op, i, past[key])
	}
	slices.SortStableFunc(ops, func(a, b timed) int { return cmp.Compare(a.Call, b.Call) })
	all := make([]*history.Op, len(ops))
	for i, op := range ops {
		op.ID, op.Process, all[i] = i, history.Process(i), op.Op
	}
	return all
}

// carryOut fills in an operation, and returns the values that its key has had. "" stands for an absent key.
func (s shape) carryOut(rng *rand.Rand, op *history.Op, n int, past []string) []string {
	req, res := &op.Request, history.Result{Outcome: history.OK}
	recent := func() string { return past[max(0, len(past)-1-rng.IntN(3))] }
	name := func(n int) string {
		if s.values > 0 {
			n = rng.IntN(s.values)
		}
		return "v" + strconv.Itoa(n)
	}
	current := past[len(past)-1]
	if rng.Float64() < s.wrong {
		current = []string{recent(), recent(), recent(), name(n + 1)}[rng.IntN(4)]
	}
	var pairs []history.KV
	if current != "" {
		pairs = []history.KV{{Key: req.Key, Value: current}}
	}
	writes := req.Kind != history.Get
	switch req.Kind {
	case history.Get:
		res.KVs = pairs
	case history.Put:
		req.Value = name(n)
	case history.Delete:
		if s.countsDeleted {
			res.Deleted = int64(len(pairs))
		}
	case history.CAS:
		req.Expect, req.Value = cmp.Or(recent(), "other"), name(n)
		res.Succeeded = req.Expect == current
		writes = res.Succeeded
		if !writes && s.showsFound {
			res.KVs = pairs
		}
	}
	if writes && s.showsPrev {
		res.Prev = pairs
	}
	if op.Result.Outcome == history.OK {
		op.Result = res
	} else if rng.IntN(2) == 0 {
		writes = false
	}
	if writes {
		return append(past, req.Value)
	}
	return past
}
