package workloads

import (
	"slices"
	"sync/atomic"

	"github.com/whitewater-kv/whitewater/history"
)

// newest is the highest revision in any answer that the workers of a run got.
type newest struct{ atomic.Int64 }

func (n *newest) raise(revision int64) {
	for {
		old := n.Load()
		if revision <= old || n.CompareAndSwap(old, revision) {
			return
		}
	}
}

// view is what a worker last saw of each key. The zero pair means absent or not seen.
type view map[string]history.KV

// learn adds the result of an operation, if it succeeded. Adding it twice does no harm.
func (v view) learn(op history.Op) {
	if op.Result.Outcome == history.OK {
		v.answer(op.Request, op.Result, op.Result.Header.Revision)
	}
}

func (v view) answer(req history.Request, res history.Result, revision int64) {
	switch req.Kind {
	case history.Get:
		v[req.Key] = history.KV{}
	case history.Range: // a missing key may only be cut off by the limit
	case history.Put:
		v[req.Key] = written(req, res, revision)
		return
	case history.Delete:
		delete(v, req.Key)
		return
	case history.CAS:
		v[req.Key] = history.KV{}
		if res.Succeeded {
			v[req.Key] = written(req, res, revision)
			return
		}
	case history.Txn:
		side := req.Else
		if res.Succeeded {
			side = req.Then
		}
		for i, r := range res.Responses[:min(len(res.Responses), len(side))] {
			v.answer(side[i], r, revision)
		}
		return
	}
	for _, kv := range res.KVs {
		v[kv.Key] = kv
	}
}

// written returns the pair that a put wrote.
func written(req history.Request, res history.Result, revision int64) history.KV {
	kv := history.KV{Key: req.Key, Value: req.Value, Create: revision, Mod: revision, Version: 1, Lease: req.Lease}
	if len(res.Prev) > 0 {
		kv.Create, kv.Version = res.Prev[0].Create, res.Prev[0].Version+1
	}
	return kv
}

// guard returns the condition that a key hasn't changed since this worker last saw it.
func (v view) guard(key string) history.Compare {
	return history.Compare{Key: key, Target: "mod", Op: "=", Number: v[key].Mod}
}

// guarded returns a transaction that writes only if the key is as this worker last saw it, and reads it otherwise.
func (v view) guarded(key string, write history.Request) history.Request {
	return history.Request{Kind: history.Txn, If: []history.Compare{v.guard(key)}, Then: []history.Request{write}, Else: []history.Request{get(key)}}
}

// appended returns the list that this worker last saw in a key, with one more element.
func (v view) appended(key, element string) string {
	if list := v[key].Value; list != "" {
		return list + " " + element
	}
	return element
}

func get(key string) history.Request { return history.Request{Kind: history.Get, Key: key} }

func put(key, value string) history.Request {
	return history.Request{Kind: history.Put, Key: key, Value: value}
}

func putLeased(key, value string, lease int64) history.Request {
	return history.Request{Kind: history.Put, Key: key, Value: value, Lease: lease}
}

// withConsistency makes a read serializable if the load asks for that.
func (p *Params) withConsistency(read history.Request) history.Request {
	read.Serializable = p.Serializable
	return read
}

// prefix returns a request for all keys with this prefix.
func prefix(name string) history.Request {
	return history.Request{Kind: history.Range, Key: name, End: history.PrefixEnd(name)}
}

// readsOf returns a get for each key in the requests.
func readsOf(ops []history.Request) (out []history.Request) {
	for _, op := range ops {
		if !slices.ContainsFunc(out, func(r history.Request) bool { return r.Key == op.Key }) {
			out = append(out, get(op.Key))
		}
	}
	return out
}
