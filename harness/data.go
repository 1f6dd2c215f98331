package harness

import (
	"errors"
	"math/rand/v2"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/harness/internal/judge"
	"github.com/whitewater-kv/whitewater/harness/internal/live"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/stores/view"
	"github.com/whitewater-kv/whitewater/workloads"
)

// hideData has everything that follows see a store that started with data as if it had been empty. The driver's notes about
// the data become warnings of the result.
func (cfg Config) hideData(run *live.Run, r *Recorded) error {
	c := run.Cluster
	if c.Data == nil {
		if cfg.Scenario.Seeded() {
			return errors.New("target.from and load.fill need etcd members that Whitewater starts itself")
		}
		return nil
	}
	judge.Note(r, c.Data.Notes...)
	run.View = view.Of(c.Data)
	run.View.Apply(c)
	run.Plan.Settle += c.Data.Patience()
	run.Rec.UpdateMeta(func(m *history.Meta) {
		m.Data, m.Rehearsal = c.Data.Doc, len(cfg.Scenario.Target.From) > 0
		m.KeyPrefix, m.RevisionOffset = run.View.Prefix, run.View.Offset
	})
	return nil
}

// followAPI records how a server differs from etcd, and adapts the load's requests to that.
func followAPI(run *live.Run) {
	p, api := &run.Plan, run.Cluster.API
	if api == nil {
		return
	}
	run.Rec.UpdateMeta(func(m *history.Meta) {
		m.Features, m.Differences = api.Tried, api.Differences
		m.Etcd, m.NotEtcd = api.Etcd, api.NotEtcd
	})
	for i := range p.Loads {
		generator := p.Loads[i].Workload.New
		p.Loads[i].Workload.New = func(params workloads.Params, worker int, shared any, rng *rand.Rand) workloads.Generator {
			return adapted(generator(params, worker, shared, rng), api)
		}
	}
}

// A generator whose requests all need what the server lacks is asked so often, and then pauses.
const (
	adaptAttempts = 100
	adaptPause    = 10 * time.Millisecond
)

// adapted returns a generator of requests that the server can answer. To the workload, the others look as if they had failed.
func adapted(next workloads.Generator, api *cluster.API) workloads.Generator {
	var refused *history.Op // the workload's last request, if it wasn't sent
	return func(last history.Op) (history.Request, bool) {
		for range adaptAttempts {
			if refused != nil {
				last, refused = *refused, nil
			}
			r, more := next(last)
			if possible, ok := api.Adapt(r); ok || !more {
				return possible, more
			}
			refused = &history.Op{Request: r, Result: history.Result{Outcome: history.Fail, Error: "not sent"}}
		}
		return history.Request{Kind: history.Pause, Wait: int64(adaptPause)}, true
	}
}
