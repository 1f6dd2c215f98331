package harness

import (
	"context"
	"hash/maphash"
	"slices"
	"sync"
	"time"

	"github.com/whitewater-kv/whitewater/checker/model"
	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
)

// timeToCatchUp returns how long the final reads wait for old values to go away.
func (d *drive) timeToCatchUp() time.Duration {
	if !d.cluster.StaleReads || d.cluster.Lossy && d.plan.Meta.Judge == "" { // nothing is asked of a store that may lose writes
		return 0
	}
	return d.recoveryTime()
}

// staleFinalReads are the final reads of a store that only has stale reads. An old value isn't a lost write there, unless it stays. So each
// key is read until all members show the same one of its newest values, or until they have had their time to recover. clients has one for
// each member that serves, and nil for the others. They are closed.
func (d *drive) staleFinalReads(ctx context.Context, clients []cluster.Client, keys []string, revisions []int64) {
	until := d.rec.Now() + d.timeToCatchUp()
	var teams [][]*worker // each has a worker at each member
	for n, client := range clients {
		if client == nil {
			continue
		}
		workers, end := d.finalWorkers(ctx, d.cluster.Nodes[n], client, len(keys))
		defer end()
		if teams == nil {
			teams = make([][]*worker, len(workers))
		}
		for i, w := range workers {
			teams[i] = append(teams[i], w)
		}
	}
	var reading sync.WaitGroup
	for i, workers := range teams {
		reading.Go(func() {
			for k := i; k < len(keys) && ctx.Err() == nil; k += len(teams) {
				d.readSettled(ctx, workers, keys[k], until)
			}
		})
	}
	reading.Wait()
	if d.written.tooMany.Load() { // only ranges show these keys, and nothing says when they have settled
		_ = d.until(ctx, until)
	}
	for n, client := range clients {
		if client != nil {
			reading.Go(func() {
				defer client.Close()
				revisions[n] = d.finalRanges(ctx, d.cluster.Nodes[n], client)
			})
		}
	}
	reading.Wait()
}

// readSettled reads a key through all workers. Each records one operation, which lasts until the last attempt and has its answer.
func (d *drive) readSettled(ctx context.Context, workers []*worker, key string, until time.Duration) {
	req := history.Request{Kind: history.Get, Key: key, Serializable: true}
	for _, w := range workers {
		w.log.Invoke(w.process, w.node, history.Final, d.rec.Now(), req)
	}
	results := make([]history.Result, len(workers))
	for {
		late := d.rec.Now() >= until
		var reading sync.WaitGroup
		for i, w := range workers {
			reading.Go(func() {
				ctx, cancel := context.WithTimeout(ctx, d.plan.patience(history.Final))
				defer cancel()
				results[i] = w.client.Do(ctx, req)
			})
		}
		reading.Wait()
		if late || d.settled(key, results) || d.until(ctx, d.rec.Now()+statusEvery) != nil {
			break
		}
	}
	for i, w := range workers {
		w.complete(&req, results[i])
	}
}

// settled reports whether all members have given the same answer, and that may be the key's last state.
func (d *drive) settled(key string, results []history.Result) bool {
	differs := func(r history.Result) bool {
		return r.Outcome != history.OK || !slices.EqualFunc(r.KVs, results[0].KVs, alike)
	}
	return !slices.ContainsFunc(results, differs) && d.written.newest.allow(key, results[0].KVs)
}

// newestWrites has those writes of each key that no acknowledged write has certainly replaced. It only decides how long final reads wait:
// the check "durable" judges their answers. The zero value has none.
type newestWrites struct {
	mu   sync.Mutex
	keys map[string][]newestWrite
}

// newestWrite is what a write leaves. Values may be large, so it only has a hash.
type newestWrite struct {
	kind     history.Kind
	length   int
	hash     uint64
	revision int64         // 0 = not known
	over     time.Duration // history.Forever if its outcome is unknown
}

var valueSeed = maphash.MakeSeed()

// add takes an operation that has returned.
func (n *newestWrites) add(op *history.Op) {
	switch {
	case op.Request.ReadOnly():
	case op.Result.Outcome == history.Unknown:
		for req := range model.Requests(&op.Request) {
			n.note(op, req)
		}
	case op.Result.Outcome == history.OK:
		for req, res := range model.Done(&op.Request, &op.Result) {
			if req.Kind != history.CAS || res.Succeeded {
				n.note(op, req)
			}
		}
	}
}

// note takes a request that an operation has carried out, or may have.
func (n *newestWrites) note(op *history.Op, req *history.Request) {
	if req.End != "" || !req.Kind.SetsValue() && req.Kind != history.Delete {
		return
	}
	write := newestWrite{kind: req.Kind, length: len(req.Value), hash: maphash.String(valueSeed, req.Value), over: history.Forever}
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.keys == nil {
		n.keys = map[string][]newestWrite{}
	}
	all, known := n.keys[req.Key]
	if !known { // it was absent at first
		all = []newestWrite{{kind: history.Delete, over: -1}}
	}
	if op.Result.Outcome == history.OK {
		write.revision, write.over = op.Result.Header.Revision, op.Return
		if write.revision > 0 && slices.ContainsFunc(all, func(w newestWrite) bool { return w.revision > write.revision }) {
			return
		}
		all = slices.DeleteFunc(all, func(w newestWrite) bool { return w.over <= op.Call || w.revision > 0 && w.revision < write.revision })
	}
	n.keys[req.Key] = append(all, write)
}

// allow reports whether one of a key's newest writes may have left what a read has shown.
func (n *newestWrites) allow(key string, shown []history.KV) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	all, written := n.keys[key]
	var acknowledged int64
	for _, w := range all {
		acknowledged = max(acknowledged, w.revision)
	}
	if !written || len(shown) > 0 && shown[0].Mod > 0 && shown[0].Mod < acknowledged {
		return !written
	}
	return slices.ContainsFunc(all, func(w newestWrite) bool {
		if w.kind == history.Delete || len(shown) == 0 {
			return w.kind == history.Delete && len(shown) == 0
		}
		value := shown[0].Value
		if w.kind == history.Append {
			value = value[max(0, len(value)-w.length):]
		}
		return maphash.String(valueSeed, value) == w.hash
	})
}
