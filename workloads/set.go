package workloads

import (
	"maps"
	"math/rand/v2"
	"strconv"
	"sync/atomic"

	"github.com/whitewater-kv/whitewater/history"
)

// setWorkload adds elements to sets and reads them. No element may be lost, and no other element may appear.
//
// One set is a list in a single key, "set/all". An addition requires that the key's mod revision is unchanged. After
// setLength additions, the list continues in "set/all/1", and so on, because every addition writes the whole list. The
// other set has one key per element, "set/e/<n>", added without a condition and read by ranges: usually the newest
// setWindow elements, sometimes all.
var setWorkload = Workload{
	Name:   "set",
	Doc:    "additions to a set in one key (guarded) and in many keys (unguarded)",
	Prefix: "set/",
	Params: Params{Mix: map[string]int{"add": 30, "read": 10, "add-element": 40, "read-elements": 20}},
	Requests: requests{
		"add":           {history.Txn},
		"read":          {history.Get},
		"add-element":   {history.Put},
		"read-elements": {history.Range},
	},
	Settings: []string{consistencySetting},
	Share:    func(Params) any { return &sets{} },
	New: func(p Params, worker int, shared any, rng *rand.Rand) Generator {
		g := &set{sets: shared.(*sets), rng: rng, mix: p.chooser(), serializable: p.Serializable, seen: view{},
			numbers: p.writer(worker)}
		return g.next
	},
}

const (
	setLength = 300 // additions to a list before the next one starts
	setWindow = 200 // elements that most reads return
	setDigits = 7
)

// sets counts the additions of all workers.
type sets struct{ added, elements atomic.Int64 }

type set struct {
	*sets
	rng          *rand.Rand
	mix          chooser
	serializable bool
	seen         view
	numbers      writer
}

// list returns the key of the current list.
func (g *set) list() string {
	if n := g.added.Load() / setLength; n > 0 {
		return "set/all/" + strconv.FormatInt(n, 10)
	}
	return "set/all"
}

func (g *set) next(last history.Op) (history.Request, bool) {
	if last.Request.Kind == history.Txn || last.Request.Kind == history.Get { // only the current list is needed again
		g.seen.learn(last)
		current := g.list()
		maps.DeleteFunc(g.seen, func(key string, _ history.KV) bool { return key != current })
	}
	var req history.Request
	switch g.mix.pick(g.rng) {
	case "add":
		key := g.list()
		g.added.Add(1)
		return g.seen.guarded(key, put(key, g.seen.appended(key, g.numbers.number()))), true
	case "add-element":
		n := int(g.elements.Add(1))
		return put(numbered("set/e/", n, setDigits), strconv.Itoa(n)), true
	case "read-elements":
		req = prefix("set/e/")
		if n := int(g.elements.Load()); n > setWindow && g.rng.IntN(25) > 0 {
			req.Key = numbered("set/e/", n-setWindow, setDigits)
		}
	default:
		req = get(g.list())
	}
	req.Serializable = g.serializable
	return req, true
}
