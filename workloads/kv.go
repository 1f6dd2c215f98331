package workloads

import (
	"math/rand/v2"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/stores/traits"
)

// KV uses all operations on keys, in a small key space that is checked as one object.
var KV = Workload{
	Name:    "kv",
	Doc:     "the whole key space: puts, deletes, ranges, transactions, leases, reads of past revisions, compaction",
	Traits:  traits.Workload{Ranged: []string{"delete-range"}},
	Prefix:  "kv/",
	Divides: true,
	Params: Params{Keys: 20, TTL: 3, RangeLimit: 5, Mix: map[string]int{
		"get": 14, "put": 20, "cas": 6, "delete": 5, "delete-range": 2, "range": 6, "prefix": 4, "limit": 4, "count": 4,
		"keys": 3, "past": 6, "serializable": 6, "txn": 14, "put-lease": 5, "revoke": 2, "compact": 1,
	}},
	Requests: requests{
		"get":          {history.Get},
		"put":          {history.Put},
		"cas":          {history.CAS, history.Put, history.Get},
		"delete":       {history.Delete},
		"delete-range": {history.Delete},
		"range":        {history.Range},
		"prefix":       {history.Range},
		"limit":        {history.Range},
		"count":        {history.Range},
		"keys":         {history.Range},
		"past":         {history.Range},
		"serializable": {history.Range, history.Get},
		"txn":          {history.Txn},
		"put-lease":    {history.Grant, history.Put},
		"revoke":       {history.Grant, history.Put, history.Revoke},
		"compact":      {history.Compact, history.Get},
	},
	Settings: []string{valSizeSetting, consistencySetting},
	Share:    func(Params) any { return &newest{} },
	New: func(p Params, worker int, shared any, rng *rand.Rand) Generator {
		g := &kv{Params: p, newest: shared.(*newest), rng: rng, mix: p.chooser(), values: p.writer(worker), seen: view{},
			prefix: "kv/", seeds: p.Mix["put"]+p.Mix["put-lease"]+p.Mix["txn"] == 0}
		if p.Parts > 0 {
			g.Keys, g.prefix = p.keysOfPart(), numbered("kv/", p.Part, 1)+"/"
		}
		return g.next
	},
}

// kept is the number of revisions that a compaction keeps: enough for reads of the past, but few enough that some are
// refused.
const kept = 100

type kv struct {
	Params
	newest *newest
	rng    *rand.Rand
	mix    chooser
	values writer
	seen   view
	prefix string // of all keys that this worker uses
	seeds  bool   // write keys without a value, because nothing else creates them
	lease  int64
}

func (g *kv) key() string { return g.number(g.rng.IntN(g.Keys)) }

func (g *kv) number(i int) string { return numbered(g.prefix, i, 3) }

func (g *kv) next(last history.Op) (history.Request, bool) {
	g.learn(last)
	kind := g.mix.pick(g.rng)
	switch kind {
	case "put":
		return put(g.key(), g.values.next()), true
	case "cas":
		key := g.key()
		if seen := g.seen[key].Value; seen != "" {
			return history.Request{Kind: history.CAS, Key: key, Expect: seen, Value: g.values.next()}, true
		}
		if g.seeds {
			return put(key, g.values.next()), true
		}
		return history.Request{Kind: history.Get, Key: key, Serializable: g.Serializable}, true // a compare-and-swap needs a known value
	case "delete":
		return history.Request{Kind: history.Delete, Key: g.key()}, true
	case "delete-range":
		from, end := g.span(3)
		return history.Request{Kind: history.Delete, Key: from, End: end}, true
	case "txn":
		return g.txn(), true
	case "put-lease", "revoke":
		return g.leased(kind), true
	case "compact":
		if revision := g.newest.Load() - kept; revision > 0 {
			return history.Request{Kind: history.Compact, Revision: revision}, true
		}
	}
	return g.read(kind), true
}

// learn remembers the keys in the last answer, and the store's revision.
func (g *kv) learn(last history.Op) {
	if last.Request.Revision == 0 && !last.Request.KeysOnly { // old states and keys without values are ignored
		g.seen.learn(last)
	}
	g.newest.raise(last.Result.Header.Revision)
	switch last.Request.Kind {
	case history.Grant:
		if last.Result.Outcome == history.OK {
			g.lease = last.Result.Lease
		}
	case history.Put:
		if last.Request.Lease != 0 && last.Result.Outcome == history.Fail {
			g.lease = 0 // it has ended
		}
	}
}

// span returns a range of at most n keys.
func (g *kv) span(n int) (from, end string) {
	i := g.rng.IntN(g.Keys)
	return g.number(i), g.number(i + 1 + g.rng.IntN(n))
}

func (g *kv) read(kind string) history.Request {
	req := history.Request{Kind: history.Range, Serializable: g.Serializable}
	req.Key, req.End = g.span(g.Keys)
	switch kind {
	case "range":
	case "prefix":
		req.Key, req.End = g.prefix, history.PrefixEnd(g.prefix)
	case "limit":
		req.Limit = 1 + g.rng.Int64N(g.RangeLimit)
	case "count":
		req.CountOnly = true
	case "keys":
		req.KeysOnly = true
	case "past":
		// Some of these revisions are compacted, to test that they are refused.
		req.Revision = max(1, g.newest.Load()-g.rng.Int64N(kept+kept/4))
	case "serializable":
		req.Serializable = true
		if g.rng.IntN(2) == 0 {
			req.Kind, req.End = history.Get, ""
		}
	default:
		req.Kind, req.End = history.Get, ""
	}
	return req
}

// leased grants a lease, puts keys with it, and revokes it or lets it expire.
func (g *kv) leased(kind string) history.Request {
	switch {
	case g.lease == 0:
		return history.Request{Kind: history.Grant, TTL: g.TTL}
	case kind == "revoke":
		lease := g.lease
		g.lease = 0
		return history.Request{Kind: history.Revoke, Lease: lease}
	}
	return putLeased(g.key(), g.values.next(), g.lease)
}

// txn returns a transaction with several operations on different keys, and conditions on what this worker last saw of
// them. If they don't hold, it reads the keys. Some transactions are nested.
func (g *kv) txn() history.Request {
	keys := g.rng.Perm(g.Keys)[:min(g.Keys, 1+g.rng.IntN(4))]
	txn := history.Request{Kind: history.Txn}
	for _, i := range keys {
		key := g.number(i)
		if g.rng.IntN(2) == 0 {
			txn.If = append(txn.If, g.compare(key))
		}
		switch g.rng.IntN(10) {
		case 0, 1, 2:
			txn.Then = append(txn.Then, get(key))
		case 3:
			txn.Then = append(txn.Then, history.Request{Kind: history.Delete, Key: key})
		case 4:
			txn.Then = append(txn.Then, history.Request{
				Kind: history.Txn,
				If:   []history.Compare{g.compare(key)},
				Then: []history.Request{put(key, g.values.next())},
				Else: []history.Request{get(key)},
			})
		default:
			txn.Then = append(txn.Then, put(key, g.values.next()))
		}
		txn.Else = append(txn.Else, get(key))
	}
	return txn
}

// compare returns a condition that held when this worker last read the key, or one that rarely holds.
func (g *kv) compare(key string) history.Compare {
	seen := g.seen[key]
	op := "="
	if g.rng.IntN(4) == 0 {
		op = []string{"!=", "<", ">"}[g.rng.IntN(3)]
	}
	switch g.rng.IntN(4) {
	case 0:
		if seen.Value != "" {
			return history.Compare{Key: key, Target: "value", Op: op, Value: seen.Value}
		}
	case 1:
		return history.Compare{Key: key, Target: "version", Op: op, Number: seen.Version}
	case 2:
		return history.Compare{Key: key, Target: "create", Op: op, Number: seen.Create}
	}
	return history.Compare{Key: key, Target: "mod", Op: op, Number: seen.Mod}
}
