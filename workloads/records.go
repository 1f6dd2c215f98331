package workloads

import (
	"strconv"
	"sync"
	"sync/atomic"

	"github.com/whitewater-kv/whitewater/history"
)

// Records is YCSB's core workload, with one key for each record.
var Records = bench(Workload{
	Name: "records", Doc: "any mix of operations on preloaded keys, as in YCSB", Setup: populate,
	Params: Params{KeySpace: 1000, ValSize: 1000, RangeLimit: 100, Mix: map[string]int{
		"read": 95, "write": 5, "insert": 0, "scan": 0, "read-modify-write": 0,
	}},
	Requests: requests{
		"read": {history.Get}, "write": {history.Put}, "insert": {history.Put}, "scan": {history.Range},
		"read-modify-write": {history.Get, history.Put},
	},
	Settings: keySettings(consistencySetting),
}, (*benchmark).record)

// benchKeys is what the workers of a benchmark know about its keys.
type benchKeys struct {
	turns atomic.Int64 // keys that were chosen in order
	fresh atomic.Int64 // keys that were made up during the load

	mu       sync.Mutex
	inserted []int64 // the numbers of those that are known to exist; no read asks for one before that
}

// insert adds a key unless its number is 0, and returns all of them.
func (k *benchKeys) insert(number int64) []int64 {
	k.mu.Lock()
	defer k.mu.Unlock()
	if number > 0 {
		k.inserted = append(k.inserted, number)
	}
	return k.inserted
}

func (g *benchmark) record() history.Request {
	if g.last.IsStep() {
		return put(g.last.Request.Key, g.values.next())
	}
	if !ok(g.last) {
		g.inserting = 0
	}
	inserted := g.shared.insert(g.inserting)
	g.inserting = 0

	operation := g.mix.pick(g.rng)
	if operation == "insert" {
		g.inserting = g.shared.fresh.Add(1)
		return put(g.insertedKey(g.inserting), g.values.next())
	}
	if g.Distribution != "latest" && g.Distribution != "zipf" { // YCSB's other distributions stay among the preloaded keys
		inserted = nil
	}
	var key string
	if n := g.among(g.size + len(inserted)); n < g.size {
		key = g.benchKey(g.first + n)
	} else {
		key = g.insertedKey(inserted[n-g.size])
	}
	switch operation {
	case "write":
		return put(key, g.values.next())
	case "scan":
		return g.withConsistency(g.page(key, 1+g.rng.Int64N(g.RangeLimit)))
	case "read-modify-write":
		return g.withConsistency(history.Request{Kind: history.Get, Key: key, Step: true})
	}
	return g.withConsistency(get(key))
}

// insertedKey places new keys all over the preloaded ones, as YCSB's hashed names do.
func (g *benchmark) insertedKey(number int64) string {
	return g.benchKey(g.first+scatter(uint64(number), g.size)) + "." + strconv.FormatInt(number, 10)
}
