package workloads

import (
	"cmp"
	"math/rand/v2"
	"strings"
	"sync/atomic"

	"github.com/whitewater-kv/whitewater/history"
)

// kubernetes sends what an API server sends to etcd: writes that require an unchanged revision, lists in pages that all show the
// same revision, events that expire, compactions to an earlier revision, and watches with bookmarks.
var kubernetes = Workload{
	Name:   "kubernetes",
	Doc:    "what a Kubernetes API server does: guarded writes, paged lists, watches with progress notifications, events under leases, compaction",
	Prefix: registry,
	Params: Params{Keys: 100, TTL: 5, RangeLimit: 20, Mix: map[string]int{
		"create": 10, "update": 40, "delete": 8, "get": 15, "list": 15, "event": 10, "compact": 2,
	}},
	Requests: requests{
		"create":  {history.Txn},
		"update":  {history.Txn, history.Get},
		"delete":  {history.Txn, history.Get},
		"get":     {history.Get},
		"list":    {history.Range},
		"event":   {history.Grant, history.Txn},
		"compact": {history.Compact, history.Get},
	},
	Settings: []string{valSizeSetting, consistencySetting},
	Share:    func(Params) any { return &apiServers{} },
	New: func(p Params, worker int, shared any, rng *rand.Rand) Generator {
		g := &apiServer{Params: p, apiServers: shared.(*apiServers), rng: rng, mix: p.chooser(), values: p.writer(worker), cache: view{}}
		return g.next
	},
	Watches: func(Params, history.NodeID, *rand.Rand) []history.Watch {
		watches := []history.Watch{watching(pods), watching(events)}
		for i := range watches {
			watches[i].NeedsLeader = true // an API server would rather ask again than wait at a member that is cut off
		}
		return watches
	},
}

const (
	registry = "/registry/"
	pods     = registry + "pods/default/"
	events   = registry + "events/default/"

	eventsPerLease = 20 // API servers use a lease for many events, too
)

// apiServers is what all workers share.
type apiServers struct {
	newest    newest
	compactTo atomic.Int64 // the newest revision at the time of the last compaction, which the next one uses
}

type apiServer struct {
	Params
	*apiServers
	rng    *rand.Rand
	mix    chooser
	values writer
	cache  view // objects as this worker last saw them
	page   history.Request
	lease  int64
	events int // written with the lease
	number int // of the last event
}

func (g *apiServer) next(last history.Op) (history.Request, bool) {
	g.learn(last)
	if g.page.Kind == history.Range {
		return g.page, true
	}
	kind := g.mix.pick(g.rng)
	key := numbered(pods, g.rng.IntN(g.Keys), 4)
	switch kind {
	case "create":
		g.cache[key] = history.KV{} // requires that there is no such object
		return g.cache.guarded(key, put(key, g.values.next())), true
	case "update":
		if g.cache[key].Mod > 0 {
			return g.cache.guarded(key, put(key, g.values.next())), true
		}
	case "delete":
		if g.cache[key].Mod > 0 {
			return g.cache.guarded(key, history.Request{Kind: history.Delete, Key: key}), true
		}
	case "list":
		list := prefix(pods)
		list.Limit, list.Serializable = g.RangeLimit, g.Serializable
		return list, true
	case "event":
		return g.event(), true
	case "compact":
		if revision := g.compactTo.Swap(g.newest.Load()); revision > 0 {
			return history.Request{Kind: history.Compact, Revision: revision}, true
		}
	}
	return g.withConsistency(get(key)), true
}

// event creates an event that expires.
func (g *apiServer) event() history.Request {
	if g.lease == 0 || g.events == eventsPerLease {
		g.lease, g.events = 0, 0
		return history.Request{Kind: history.Grant, TTL: g.TTL}
	}
	g.events++
	g.number++
	key := numbered(events, g.number*MaxWorkers+g.values.worker, 8)
	return g.cache.guarded(key, putLeased(key, g.values.next(), g.lease))
}

// learn remembers the objects in the last answer, and prepares the next page of a list.
func (g *apiServer) learn(last history.Op) {
	g.newest.raise(last.Result.Header.Revision)
	g.page = history.Request{}
	switch {
	case last.Request.Kind == history.Grant:
		g.lease = last.Result.Lease
	case last.Result.Outcome != history.OK:
		g.lease = 0 // it may have ended
	case last.Request.Kind == history.Range:
		g.cache.learn(last)
		if n := len(last.Result.KVs); last.Result.More && n > 0 {
			g.page = last.Request
			g.page.Key = last.Result.KVs[n-1].Key + "\x00"
			g.page.Revision = cmp.Or(g.page.Revision, last.Result.Header.Revision)
		}
	case len(last.Request.If) > 0 && strings.HasPrefix(last.Request.If[0].Key, events): // an event is never written again
	default:
		g.cache.learn(last)
	}
}
