package workloads

import (
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"

	"github.com/whitewater-kv/whitewater/history"
)

// appendWorkload reads lists and appends to them in transactions, as Elle defines it (Kingsbury and Alvaro, VLDB 2020). A list
// shows the order of all earlier appends.
//
// A list consists of decimal numbers, separated by spaces. A transaction writes only if the mod revisions of the keys
// that it writes are those that this worker last saw. Otherwise, it reads all of its keys.
var appendWorkload = Workload{
	Name:     "append",
	Doc:      "transactions of reads and appends to lists",
	Prefix:   "append/",
	Divides:  true,
	Params:   Params{Keys: 4, OpsPerKey: 100, TxnOps: txnOps, Mix: map[string]int{"read": 50, "append": 50}},
	Requests: requests{always: {history.Txn}},
	Settings: []string{consistencySetting},
	Share:    func(p Params) any { return newKeys(p) },
	New: func(p Params, worker int, shared any, rng *rand.Rand) Generator {
		g := newTransactions(p, worker, shared, rng)
		g.prefix, g.write, g.guarded = "append/", "append", true
		return g.next
	},
}

// wr reads and writes registers in transactions, without conditions.
var wr = Workload{
	Name:     "wr",
	Doc:      "transactions of reads and blind writes",
	Prefix:   "wr/",
	Divides:  true,
	Params:   Params{Keys: 4, OpsPerKey: 100, TxnOps: txnOps, Mix: map[string]int{"read": 50, "write": 50}},
	Requests: requests{always: {history.Txn}},
	Settings: []string{valSizeSetting, consistencySetting},
	Share:    func(p Params) any { return newKeys(p) },
	New: func(p Params, worker int, shared any, rng *rand.Rand) Generator {
		g := newTransactions(p, worker, shared, rng)
		g.prefix, g.write = "wr/", "write"
		return g.next
	},
}

// txnOps is the default of the maximum number of reads and writes in a transaction.
const txnOps = 4

type transactions struct {
	prefix       string
	write        string // its name in the mix
	guarded      bool
	keys         *keys
	rng          *rand.Rand
	mix          chooser
	longest      int // maximum number of reads and writes in a transaction
	serializable bool
	values       writer
	seen         view
}

func newTransactions(p Params, worker int, shared any, rng *rand.Rand) *transactions {
	return &transactions{
		keys: shared.(*keys), rng: rng, mix: p.chooser(), longest: p.TxnOps, serializable: p.Serializable,
		values: p.writer(worker), seen: view{},
	}
}

func (g *transactions) next(last history.Op) (history.Request, bool) {
	g.seen.learn(last)
	dropReplaced(g.keys, g.seen, g.number)
	txn := history.Request{Kind: history.Txn}
	var written []string
	for range 1 + g.rng.IntN(g.longest) {
		key := numbered(g.prefix, g.keys.take(g.rng), 1)
		// The store rejects a transaction that puts a key twice, so the second put of a key is a read.
		if g.mix.pick(g.rng) != g.write || slices.Contains(written, key) {
			txn.Then = append(txn.Then, get(key))
			continue
		}
		written = append(written, key)
		value := ""
		if g.guarded {
			value = g.seen.appended(key, g.values.number())
			txn.If = append(txn.If, g.seen.guard(key))
		} else {
			value = g.values.next()
		}
		txn.Then = append(txn.Then, put(key, value))
	}
	if g.guarded && len(written) > 0 {
		txn.Else = readsOf(txn.Then)
	}
	if len(written) == 0 && g.serializable {
		txn.Serializable = true
		for i := range txn.Then {
			txn.Then[i].Serializable = true
		}
	}
	return txn, true
}

// number returns the number in a key.
func (g *transactions) number(key string) int {
	n, _ := strconv.Atoi(strings.TrimPrefix(key, g.prefix)) // all of its keys have one
	return n
}
