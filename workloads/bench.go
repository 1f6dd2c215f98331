package workloads

import (
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"

	"github.com/whitewater-kv/whitewater/history"
)

// The benchmarks use the settings of etcd's own benchmark. All keys begin with "b/", so that benchmarks of an existing
// cluster can be cleaned up. Values are unique, and longer than ValSize if necessary.
var (
	Reads = bench(Workload{
		Name: "reads", Doc: "linearizable reads of single keys", Setup: populate,
		Requests: requests{always: {history.Get}},
		Settings: []string{consistencySetting},
	}, func(g *benchmark) history.Request { return g.read(get(g.key())) })

	SerializableReads = bench(Workload{
		Name: "serializable-reads", Doc: "serializable reads of single keys", Setup: populate,
		Requests: requests{always: {history.Get}},
		Settings: []string{consistencySetting},
	}, func(g *benchmark) history.Request {
		req := get(g.key())
		req.Serializable = true
		return req
	})

	Puts = bench(Workload{
		Name: "puts", Doc: "puts",
		Requests: requests{always: {history.Put}},
	}, func(g *benchmark) history.Request { return put(g.key(), g.values.next()) })

	Ranges = bench(Workload{
		Name: "ranges", Doc: "ranges of as many keys as the range limit", Setup: populate,
		Requests: requests{always: {history.Range}},
		Settings: []string{consistencySetting},
		Params:   Params{RangeLimit: 10, KeySpace: 1000},
	}, func(g *benchmark) history.Request { return g.read(g.span()) })

	TxnMixed = bench(Workload{
		Name: "txn-mixed", Doc: "transactions of one range or one put, in the ratio rw-ratio", Setup: populate,
		Requests: requests{always: {history.Txn}},
		Settings: []string{consistencySetting},
		Params:   Params{RangeLimit: 10, KeySpace: 1000, RWRatio: 1},
	}, func(g *benchmark) history.Request {
		if g.rng.Float64() < g.RWRatio/(1+g.RWRatio) {
			return g.read(history.Request{Kind: history.Txn, Then: []history.Request{g.read(g.span())}})
		}
		return history.Request{Kind: history.Txn, Then: []history.Request{put(g.key(), g.values.next())}}
	})

	TxnPut = bench(Workload{
		Name: "txn-put", Doc: "transactions of txn-ops puts to different keys",
		Requests: requests{always: {history.Txn}},
		Params:   Params{TxnOps: 4, KeySpace: 1000},
	}, func(g *benchmark) history.Request { return history.Request{Kind: history.Txn, Then: g.puts()} })

	WatchLatency = bench(Workload{
		Name: "watch-latency", Doc: "puts with a watch on every member, to measure the time from put to event",
		Requests: requests{always: {history.Put}},
		Settings: []string{watchersSetting},
		Watches: func(Params, history.NodeID, *rand.Rand) []history.Watch {
			return []history.Watch{{Key: benchPrefix, End: history.PrefixEnd(benchPrefix)}}
		},
	}, func(g *benchmark) history.Request { return put(g.key(), g.values.next()) })

	LeaseKeepalive = bench(Workload{
		Name: "lease-keepalive", Doc: "keep-alives of one lease per worker",
		Requests: requests{always: {history.Grant, history.KeepAlive}},
		Params:   Params{TTL: 100},
	}, (*benchmark).keepalive)

	STM = bench(Workload{
		Name: "stm", Doc: "software transactions: read txn-ops keys, write them if none has changed",
		Requests: requests{always: {history.Txn}},
		Params:   Params{TxnOps: 1, KeySpace: 1000}, Setup: populate,
	}, (*benchmark).stm)
)

const benchPrefix = "b/"

// bench completes a workload that repeats one kind of request.
func bench(w Workload, request func(*benchmark) history.Request) Workload {
	w.Prefix, w.Divides = benchPrefix, true
	if w.Setup != nil {
		w.Preload = []history.Kind{history.Put}
	}
	if !slices.Contains(w.Sends(nil), history.KeepAlive) { // all others use keys
		w.Settings = append(w.Settings, keySizeSetting, valSizeSetting, keySpaceSetting, sequentialSetting)
	}
	d := &w.Params
	fill(&d.KeySize, 8)
	fill(&d.ValSize, 8)
	fill(&d.KeySpace, 1)
	w.New = func(p Params, worker int, _ any, rng *rand.Rand) Generator {
		g := &benchmark{Params: p, rng: rng, values: p.writer(worker), n: worker / max(p.Parts, 1), seen: view{}}
		g.first, g.size = p.space()
		return func(last history.Op) (history.Request, bool) {
			g.last = last
			return request(g), true
		}
	}
	return w
}

type benchmark struct {
	Params
	rng    *rand.Rand
	values writer
	n      int // number of the next key, if keys are used in order
	first  int // key of this load generator
	size   int // number of its keys
	last   history.Op
	lease  int64
	seen   view
	wanted []string // keys of the current software transaction
}

// benchKey returns the name of the n-th key. All names have the same number of digits, so that keys sort by number.
func (p Params) benchKey(n int) string {
	last := strconv.AppendInt(make([]byte, 0, 20), int64(p.KeySpace)+p.RangeLimit, 10)
	return numbered(benchPrefix, n, max(p.KeySize-len(benchPrefix), len(last)))
}

// KeyNumber returns the number in a benchmark's key.
func KeyNumber(key string) int {
	n, _ := strconv.Atoi(strings.TrimPrefix(key, benchPrefix)) // 0 for other keys
	return n
}

// WithNumber returns a benchmark's key with another number.
func WithNumber(key string, n int) string { return numbered(benchPrefix, n, len(key)-len(benchPrefix)) }

// OnlyReads reports whether the workload is a benchmark that writes nothing but the keys of its Setup.
func (w Workload) OnlyReads() bool {
	writes := func(k history.Kind) bool { return k != history.Get && k != history.Range }
	return w.Prefix == benchPrefix && !slices.ContainsFunc(w.Sends(nil), writes)
}

// number returns the number of the next key, among those of this load generator. In order, its workers take turns and go through all keys
// together.
func (g *benchmark) number() int {
	if !g.Sequential {
		return g.rng.IntN(g.size)
	}
	n := g.n % g.size
	g.n += max(1, g.Workers/max(g.Parts, 1))
	return n
}

func (g *benchmark) key() string { return g.benchKey(g.first + g.number()) }

// keys returns up to TxnOps different keys, because the store rejects a transaction that writes a key twice.
func (g *benchmark) keys() (all []string) {
	n := g.number()
	for i := range min(g.TxnOps, g.size) {
		all = append(all, g.benchKey(g.first+(n+i)%g.size))
	}
	return all
}

func (g *benchmark) puts() (all []history.Request) {
	for _, key := range g.keys() {
		all = append(all, put(key, g.values.next()))
	}
	return all
}

func (g *benchmark) read(req history.Request) history.Request {
	req.Serializable = g.Serializable
	return req
}

func (g *benchmark) span() history.Request {
	n, end := g.number(), g.size
	if g.Parts == 0 {
		end += int(g.RangeLimit) // there are no keys behind the last one
	}
	return history.Request{
		Kind: history.Range, Key: g.benchKey(g.first + n), End: g.benchKey(g.first + min(n+int(g.RangeLimit), end)), Limit: g.RangeLimit,
	}
}

func (g *benchmark) keepalive() history.Request {
	if g.last.Request.Kind == history.Grant && ok(g.last) {
		g.lease = g.last.Result.Lease
	}
	if g.last.Request.Kind == history.KeepAlive && ok(g.last) && g.last.Result.TTL <= 0 {
		g.lease = 0
	}
	if g.lease == 0 {
		return history.Request{Kind: history.Grant, TTL: g.TTL}
	}
	return history.Request{Kind: history.KeepAlive, Lease: g.lease}
}

// stm does the same as a client library for software transactions: it reads the keys, then writes them if none has
// changed. Otherwise, the answer has their new state, and the write is tried again.
func (g *benchmark) stm() history.Request {
	g.seen.learn(g.last)
	done := g.last.Result.Succeeded && len(g.last.Request.If) > 0
	if len(g.wanted) == 0 || done || !ok(g.last) {
		clear(g.seen)
		g.wanted = g.keys()
		txn := history.Request{Kind: history.Txn}
		for _, key := range g.wanted {
			txn.Then = append(txn.Then, get(key))
		}
		return txn
	}
	txn := history.Request{Kind: history.Txn}
	for _, key := range g.wanted {
		txn.If = append(txn.If, g.seen.guard(key))
		txn.Then = append(txn.Then, put(key, g.values.next()))
		txn.Else = append(txn.Else, get(key))
	}
	return txn
}

// populate writes every key once, in transactions small enough for any store.
func populate(p Params) (all []history.Request) {
	const mostPuts, mostBytes = 100, 1 << 20
	each := min(mostPuts, max(1, mostBytes/max(1, p.KeySize+p.ValSize)))
	values := writer{run: p.Run + "-setup", size: p.ValSize}
	for n := range p.KeySpace {
		if n%each == 0 {
			all = append(all, history.Request{Kind: history.Txn})
		}
		txn := &all[len(all)-1]
		txn.Then = append(txn.Then, put(p.benchKey(n), values.next()))
	}
	return all
}
