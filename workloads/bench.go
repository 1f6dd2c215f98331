package workloads

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/stores/traits"
)

// The benchmarks use the settings of etcd's own benchmark. All keys begin with "b/", so that benchmarks of an existing
// cluster can be cleaned up. Values are unique, and longer than ValSize if necessary.
var (
	Reads = bench(Workload{
		Name: "reads", Doc: "linearizable reads of single keys", Setup: populate,
		Requests: requests{always: {history.Get}},
		Settings: keySettings(consistencySetting),
	}, func(g *benchmark) history.Request { return g.withConsistency(get(g.key())) })

	SerializableReads = bench(Workload{
		Name: "serializable-reads", Doc: "serializable reads of single keys", Setup: populate,
		Traits:   traits.Workload{OnlySerializable: true},
		Requests: requests{always: {history.Get}},
		Settings: keySettings(consistencySetting),
	}, func(g *benchmark) history.Request {
		return history.Request{Kind: history.Get, Key: g.key(), Serializable: true}
	})

	Puts = bench(Workload{
		Name: "puts", Doc: "puts",
		Requests: requests{always: {history.Put}},
		Settings: keySettings(),
	}, func(g *benchmark) history.Request { return put(g.key(), g.values.next()) })

	Ranges = bench(Workload{
		Name: "ranges", Doc: "range reads that return as many keys as the limit allows", Setup: populate,
		Requests: requests{always: {history.Range}},
		Settings: keySettings(consistencySetting, firstPageSetting, countOnlySetting, keysOnlySetting),
		Params:   Params{RangeLimit: 10, KeySpace: 1000},
	}, func(g *benchmark) history.Request { return g.withConsistency(g.span()) })

	TxnMixed = bench(Workload{
		Name: "txn-mixed", Doc: "transactions of one range or one put, in the ratio rw-ratio", Setup: populate,
		Requests: requests{always: {history.Txn}},
		Settings: keySettings(consistencySetting, firstPageSetting, countOnlySetting, keysOnlySetting),
		Params:   Params{RangeLimit: 10, KeySpace: 1000, RWRatio: 1},
	}, func(g *benchmark) history.Request {
		if g.rng.Float64() < g.RWRatio/(1+g.RWRatio) {
			return g.withConsistency(history.Request{Kind: history.Txn, Then: []history.Request{g.withConsistency(g.span())}})
		}
		return history.Request{Kind: history.Txn, Then: []history.Request{put(g.key(), g.values.next())}}
	})

	txnPut = bench(Workload{
		Name: "txn-put", Doc: "transactions of txn-ops puts to different keys",
		Requests: requests{always: {history.Txn}},
		Settings: keySettings(),
		Params:   Params{TxnOps: 4, KeySpace: 1000},
	}, func(g *benchmark) history.Request { return history.Request{Kind: history.Txn, Then: g.puts()} })

	watchLatency = bench(Workload{
		Name: "watch-latency", Doc: "puts with a watch on every member, to measure the time from put to event",
		Requests: requests{always: {history.Put}},
		Settings: keySettings(watchersSetting),
		Watches:  watchAll,
	}, func(g *benchmark) history.Request { return put(g.key(), g.values.next()) })

	LeaseKeepalive = bench(Workload{
		Name: "lease-keepalive", Doc: "keep-alives of one lease per worker",
		Requests: requests{always: {history.Grant, history.KeepAlive}},
		Params:   Params{TTL: 100},
	}, (*benchmark).keepalive)

	STM = bench(Workload{
		Name: "stm", Doc: "software transactions: read txn-ops keys, write them if none has changed, and otherwise try again",
		Requests: requests{always: {history.Get, history.Txn}},
		Settings: keySettings(writePercentSetting, consistencySetting),
		Params:   Params{TxnOps: 1, KeySpace: 1000}, Setup: populate,
	}, (*benchmark).stm)

	Pages = bench(Workload{
		Name: "pages", Doc: "paginated lists of all keys, each at a single revision", Setup: populate,
		Requests: requests{always: {history.Range}},
		Settings: []string{keySizeSetting, valSizeSetting, keySpaceSetting, consistencySetting, keysOnlySetting},
		Params:   Params{RangeLimit: 100, KeySpace: 1000},
	}, (*benchmark).nextPage)

	leaseExpiry = bench(Workload{
		Name: "lease-expiry", Doc: "lease grants with one put each; the leases are left to expire",
		Traits:   traits.Workload{ExpiringLeases: true},
		Requests: requests{always: {history.Grant, history.Put}},
		Settings: []string{keySizeSetting, valSizeSetting},
		Params:   Params{TTL: 5},
		Watches:  watchAll,
	}, (*benchmark).expiring)

	WatchKeys = bench(Workload{
		Name: "watch-keys", Doc: "puts, with watchers that each watch one of the keys",
		Requests: requests{always: {history.Put}},
		Settings: keySettings(watchersSetting),
		Params:   Params{Watchers: 10},
		Watches: func(p Params, _ history.NodeID, _ *rand.Rand) (all []history.Watch) {
			for n := range min(p.KeySpace, p.Watchers) {
				all = append(all, history.Watch{Key: p.benchKey(n)})
			}
			return all
		},
	}, func(g *benchmark) history.Request { return put(g.key(), g.values.next()) })

	WatchGet = Workload{
		Name: "watch-get", Doc: "serializable reads of a key, until all of its watchers have caught up on past events",
		Traits:   traits.Workload{Benchmark: true, FixedShares: true, EndsEarly: true},
		Prefix:   benchPrefix,
		Requests: requests{always: {history.Get}},
		Preload:  []history.Kind{history.Put},
		Settings: []string{watchersSetting},
		Params:   Params{Watchers: 10, Events: 8},
		Setup: func(p Params) (all []history.Request) {
			values := writer{run: p.Run + "-setup"}
			for range p.Events {
				all = append(all, put(watchedKey, values.next()))
			}
			return all
		},
		Watches: func(Params, history.NodeID, *rand.Rand) []history.Watch { return []history.Watch{{Key: watchedKey}} },
		New: func(p Params, _ int, _ any, _ *rand.Rand) Generator {
			sent := 0
			return func(history.Op) (history.Request, bool) {
				sent++
				done := sent > leastWatchedReads && p.CaughtUp != nil && p.CaughtUp()
				return history.Request{Kind: history.Get, Key: watchedKey, Serializable: true}, !done
			}
		},
	}
)

const (
	benchPrefix = "b/"
	watchedKey  = benchPrefix + "watched"
	// leastWatchedReads are enough for a verdict, however quickly the watchers catch up.
	leastWatchedReads = 50
)

// keySettings returns the settings of benchmarks that choose among keys, and more.
func keySettings(more ...string) []string {
	return append(more, keySizeSetting, valSizeSetting, keySpaceSetting, sequentialSetting, distributionSetting)
}

func watchAll(Params, history.NodeID, *rand.Rand) []history.Watch {
	return []history.Watch{{Key: benchPrefix, End: history.PrefixEnd(benchPrefix)}}
}

// bench completes a workload that repeats one kind of request.
func bench(w Workload, request func(*benchmark) history.Request) Workload {
	w.Prefix, w.Divides, w.Traits.Benchmark = benchPrefix, true, true
	w.Traits.FixedShares = !slices.Contains(w.Requests[always], history.KeepAlive) // the grants for keep-alives use up a part of the rate
	if w.Setup != nil {
		w.Preload = []history.Kind{history.Put}
	}
	d := &w.Params
	d.KeySize = cmp.Or(d.KeySize, 8)
	d.ValSize = cmp.Or(d.ValSize, 8)
	d.KeySpace = cmp.Or(d.KeySpace, 1)
	w.Share = func(Params) any { return &benchKeys{} }
	w.New = func(p Params, worker int, shared any, rng *rand.Rand) Generator {
		g := &benchmark{Params: p, rng: rng, values: p.writer(worker), mix: p.chooser(), seen: view{}}
		if g.shared, _ = shared.(*benchKeys); g.shared == nil { // a worker on its own
			g.shared = &benchKeys{}
		}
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
	rng       *rand.Rand
	values    writer
	mix       chooser
	shared    *benchKeys
	ages      zipf // for the distribution latest
	first     int  // key of this load generator
	size      int  // number of its keys
	last      history.Op
	lease     int64
	seen      view
	wanted    []string // keys of the current software transaction
	inserting int64    // number of the key that the last request has inserted; 0 = none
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
	return w.Prefix == benchPrefix && w.Watches == nil && !slices.ContainsFunc(w.Sends(nil), writes)
}

// number returns the number of the next key, among those of this load generator.
func (g *benchmark) number() int { return g.among(g.size) }

func (g *benchmark) key() string { return g.benchKey(g.first + g.number()) }

// keys returns up to TxnOps neighboring keys. They differ, because the store rejects a transaction that writes a key twice.
func (g *benchmark) keys() (all []string) {
	count := int64(min(g.TxnOps, g.size))
	var first int64
	if g.Sequential { // the next transaction goes on after the last of them
		first = g.shared.turns.Add(count) - count
	} else {
		first = int64(g.number())
	}
	for i := range count {
		all = append(all, g.benchKey(g.first+int((first+i)%int64(g.size))))
	}
	return all
}

// scatteredKeys is like keys, but chooses each one by itself. Transactions on neighboring keys would conflict less often.
func (g *benchmark) scatteredKeys() (all []string) {
	taken := map[int]bool{}
	for range min(g.TxnOps, g.size) {
		n := g.number()
		for taken[n] { // drawing again could take long with a few hot keys
			n = (n + 1) % g.size
		}
		taken[n] = true
		all = append(all, g.benchKey(g.first+n))
	}
	return all
}

func (g *benchmark) puts() (all []history.Request) {
	for _, key := range g.keys() {
		all = append(all, put(key, g.values.next()))
	}
	return all
}

// span returns the range of the workloads ranges and txn-mixed.
func (g *benchmark) span() history.Request {
	if g.FirstPage {
		req := g.page(g.benchKey(g.first), g.RangeLimit)
		req.CountOnly = g.CountOnly
		return req
	}
	n, end := g.number(), g.size
	if g.Parts == 0 {
		end += int(g.RangeLimit) // there are no keys behind the last one
	}
	return history.Request{
		Kind: history.Range, Key: g.benchKey(g.first + n), End: g.benchKey(g.first + min(n+int(g.RangeLimit), end)), Limit: g.RangeLimit,
		CountOnly: g.CountOnly, KeysOnly: g.KeysOnly,
	}
}

// page asks for all keys from one on. etcd counts them all, however few the limit lets it return.
func (g *benchmark) page(from string, limit int64) history.Request {
	return history.Request{Kind: history.Range, Key: from, End: g.benchKey(g.first + g.size), Limit: limit, KeysOnly: g.KeysOnly}
}

// nextPage continues a list as Kubernetes does, or begins a new one.
func (g *benchmark) nextPage() history.Request {
	last := &g.last.Result
	if !ok(g.last) || !last.More || len(last.KVs) == 0 {
		return g.withConsistency(g.page(g.benchKey(g.first), g.RangeLimit))
	}
	req := g.page(last.KVs[len(last.KVs)-1].Key+"\x00", g.RangeLimit)
	req.Revision = cmp.Or(g.last.Request.Revision, last.Header.Revision)
	return g.withConsistency(req)
}

// expiring puts a new key under the lease that was just granted, or asks for the next lease. At a low rate, a worker's
// next turn may come after the lease has ended, so both are one operation.
func (g *benchmark) expiring() history.Request {
	if !g.last.IsStep() {
		return history.Request{Kind: history.Grant, TTL: g.TTL, Step: true}
	}
	number := int(g.shared.fresh.Add(1))*max(g.Parts, 1) + g.Part
	key := numbered(benchPrefix+"l", number, g.KeySize-len(benchPrefix)-1)
	return putLeased(key, g.values.next(), g.last.Result.Lease)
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

// stm sends what etcd's client library does for a software transaction with repeatable reads: it reads the keys one by
// one, and writes them if none has changed. After a conflict, it starts over.
func (g *benchmark) stm() history.Request {
	switch {
	case !g.last.IsStep():
		g.wanted = g.scatteredKeys()
		clear(g.seen)
	case g.last.Request.Kind == history.Txn:
		clear(g.seen)
	default:
		g.seen.learn(g.last)
	}
	if len(g.seen) < len(g.wanted) {
		return g.withConsistency(history.Request{Kind: history.Get, Key: g.wanted[len(g.seen)], Step: true})
	}
	txn := history.Request{Kind: history.Txn, Step: true}
	for i, key := range g.wanted {
		txn.If = append(txn.If, g.seen.guard(key))
		txn.Else = append(txn.Else, get(key))
		if i < len(g.wanted)*(100-g.TxnReadPercent)/100 {
			txn.Then = append(txn.Then, put(key, g.values.next()))
		}
	}
	return txn
}

// populate writes every key of a part once, in transactions small enough for any store.
func populate(p Params) (all []history.Request) {
	const mostPuts, mostBytes = 100, 1 << 20
	each := min(mostPuts, max(1, mostBytes/max(1, p.KeySize+p.ValSize)))
	first, size := p.space()
	values := writer{run: p.Run + "-setup", seq: first, size: p.ValSize, plain: p.Compressible}
	for n := range size {
		if n%each == 0 {
			all = append(all, history.Request{Kind: history.Txn})
		}
		txn := &all[len(all)-1]
		txn.Then = append(txn.Then, put(p.benchKey(first+n), values.next()))
	}
	return all
}
