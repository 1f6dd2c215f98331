package workloads

import (
	"math/rand/v2"
	"slices"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/stores/traits"
)

// Mixed runs all workloads that a correct store passes, with separate prefixes. Every second worker chooses each
// operation from the open workloads. The others are divided among the closed ones, because those wait.
var Mixed = combine("mixed", "all of the above but lock-set and list-append at once, on disjoint prefixes",
	[]Workload{Register, KV, appendWorkload, wr, Bank, setWorkload, Watch},
	[]Workload{lock, lease, discovery, election, LockEtcdSet})

// combine makes one workload of several. The mix weights the open ones, and turns closed ones on or off.
func combine(name, doc string, open, closed []Workload) Workload {
	all := append(append([]Workload{}, open...), closed...)
	mix, sent := map[string]int{}, requests{}
	for _, w := range all {
		mix[w.Name], sent[w.Name] = 10, w.Sends(nil)
	}
	return Workload{
		Name: name, Doc: doc,
		Params:   Params{Mix: mix},
		Requests: sent,
		Traits:   traits.Workload{Combined: true},
		Settings: []string{keySizeSetting, valSizeSetting, ttlSetting, consistencySetting},
		Share: func(p Params) any {
			shared := map[string]any{}
			for _, w := range all {
				if w.Share != nil {
					shared[w.Name] = w.Share(w.within(p))
				}
			}
			return shared
		},
		New: func(p Params, worker int, shared any, rng *rand.Rand) Generator {
			on := enabled(p.Mix, closed)
			if worker%2 == 0 || len(on) == 0 || worker >= p.Workers { // an open loop adds workers
				return newMixture(p, worker, enabled(p.Mix, open), shared.(map[string]any), rng)
			}
			w, place := assign(on, worker/2, p.Workers/2)
			return w.New(w.within(p), place, shared.(map[string]any)[w.Name], rng)
		},
		Watches: func(p Params, node history.NodeID, rng *rand.Rand) (watches []history.Watch) {
			for _, w := range enabled(p.Mix, all) {
				if w.Watches != nil {
					watches = append(watches, w.Watches(w.within(p), node, rng)...)
				}
			}
			return watches
		},
	}
}

// assign divides the workers among the workloads. It returns the workload of a worker, and the worker's number within it.
func assign(all []Workload, worker, workers int) (w Workload, place int) {
	kind := worker * len(all) / max(workers, 1)
	first := (kind*workers + len(all) - 1) / len(all)
	return all[kind], worker - first
}

func enabled(mix map[string]int, all []Workload) []Workload {
	return slices.DeleteFunc(slices.Clone(all), func(w Workload) bool { return mix[w.Name] <= 0 })
}

// within returns the settings of a workload that is part of a mixture. Values stay unique although a worker has several
// generators, because the run's name is extended.
func (w Workload) within(p Params) Params {
	return w.Defaults(Params{
		Run: p.Run + "-" + w.Name, Workers: p.Workers, Nodes: p.Nodes, Serializable: p.Serializable,
		KeySize: p.KeySize, ValSize: p.ValSize, TTL: p.TTL, Compressible: p.Compressible,
	})
}

// mixture chooses each operation from one of several generators. Each generator only gets its own results.
type mixture struct {
	rng   *rand.Rand
	mix   chooser
	parts map[string]Generator
	asked map[string]history.Op // each generator's last operation
	now   string                // the generator of the current request
}

func newMixture(p Params, worker int, parts []Workload, shared map[string]any, rng *rand.Rand) Generator {
	g := &mixture{rng: rng, parts: map[string]Generator{}, asked: map[string]history.Op{}}
	mix := map[string]int{}
	for _, w := range parts {
		mix[w.Name] = p.Mix[w.Name]
		own := rand.New(rand.NewPCG(rng.Uint64(), rng.Uint64()))
		g.parts[w.Name] = w.New(w.within(p), worker, shared[w.Name], own)
	}
	g.mix = choose(mix)
	return g.next
}

func (g *mixture) next(last history.Op) (history.Request, bool) {
	if g.now != "" {
		g.asked[g.now] = last
	}
	if g.now = g.mix.pick(g.rng); g.now == "" {
		return history.Request{}, false
	}
	return g.parts[g.now](g.asked[g.now])
}
