// Package model is the sequential specification of the store: what every request does to it and answers, one after
// another, as etcd documents and implements it. Replaying, searching, checking certificates and making histories all
// use this one.
package model

import (
	"cmp"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/history"
)

// View is a store's content at one moment.
type View interface {
	Get(key string) (history.KV, bool)
	// Scan calls each for the keys of a range, in order, until it returns false.
	Scan(key, end string, each func(history.KV) bool)
}

// Change is what a request did to one key.
type Change struct {
	KV      history.KV
	Deleted bool
}

// Eval carries out a request on the content of revision rev and returns its answer and its changes, which all happen
// at revision rev+1. Requests on leases, locks and elections, compactions and reads of a past revision answer nothing
// and change nothing.
func Eval(v View, rev int64, req *history.Request) (history.Result, []Change) {
	return new(Evaluator).Eval(v, rev, req)
}

// Evaluator is Eval for millions of requests: what it returns is valid until the next one.
type Evaluator struct {
	eval eval
	res  history.Result
}

// Eval carries out a request.
func (ev *Evaluator) Eval(v View, rev int64, req *history.Request) (history.Result, []Change) {
	e, res := &ev.eval, &ev.res
	*e = eval{view: v, under: v, rev: rev, changes: e.changes[:0]}
	*res = emptied(res)
	res.Outcome = history.OK
	if req.Kind == history.Txn {
		e.view = &over{under: v, changes: &e.changes}
	}
	e.request(req, res)
	res.Header.Revision = rev
	if len(e.changes) > 0 {
		res.Header.Revision++
	}
	return *res, e.changes
}

// emptied returns an empty answer that reuses the slices of the last one.
func emptied(res *history.Result) history.Result {
	return history.Result{KVs: res.KVs[:0], Prev: res.Prev[:0], Responses: res.Responses[:0]}
}

type eval struct {
	view    View // with the changes so far
	under   View // before the request
	rev     int64
	changes []Change
}

func (e *eval) request(req *history.Request, res *history.Result) {
	switch req.Kind {
	case history.Get, history.Range:
		if req.Revision == 0 {
			Read(e.view, req, res)
		}
	case history.Put:
		e.put(req, res)
	case history.Append:
		whole := *req
		if prev, ok := e.view.Get(req.Key); ok {
			whole.Value = prev.Value + req.Value
		}
		e.put(&whole, res)
	case history.Delete:
		scan(e.view, req.Key, req.End, func(kv history.KV) bool {
			res.Prev = append(res.Prev, kv)
			return true
		})
		for _, kv := range res.Prev {
			e.changes = append(e.changes, Change{KV: history.KV{Key: kv.Key, Mod: e.rev + 1}, Deleted: true})
		}
		res.Deleted = int64(len(res.Prev))
	case history.CAS:
		kv, ok := e.view.Get(req.Key)
		if res.Succeeded = ok && kv.Value == req.Expect; res.Succeeded {
			e.put(req, res)
		} else if ok {
			res.KVs = append(res.KVs, kv)
		}
	case history.Txn:
		e.txn(req, res)
	}
}

func (e *eval) put(req *history.Request, res *history.Result) {
	kv := history.KV{Key: req.Key, Value: req.Value, Create: e.rev + 1, Mod: e.rev + 1, Version: 1, Lease: req.Lease}
	if prev, ok := e.view.Get(req.Key); ok {
		kv.Create, kv.Version = prev.Create, prev.Version+1
		if req.Options != nil && req.Options.KeepLease {
			kv.Lease = prev.Lease
		}
		res.Prev = append(res.Prev, prev)
	}
	e.changes = append(e.changes, Change{KV: kv})
}

// txn compares with what was there before the whole transaction, also where it is nested in another one: etcd walks
// all compares before it carries out anything (compareToPath in server/etcdserver/txn). Reads see the writes before
// them.
func (e *eval) txn(req *history.Request, res *history.Result) {
	res.Succeeded = true
	for i := range req.If {
		if !Holds(e.under, &req.If[i]) {
			res.Succeeded = false
			break
		}
	}
	side := Side(req, res.Succeeded)
	res.Responses = slices.Grow(res.Responses, len(side))[:len(side)]
	for i := range side {
		res.Responses[i] = emptied(&res.Responses[i])
		e.request(&side[i], &res.Responses[i])
	}
}

// Side is what a transaction carries out.
func Side(req *history.Request, succeeded bool) []history.Request {
	if succeeded {
		return req.Then
	}
	return req.Else
}

// Answer is the i-th answer within a transaction, or an empty one if it was not recorded.
func Answer(res *history.Result, i int) *history.Result {
	if i < len(res.Responses) {
		return &res.Responses[i]
	}
	return &unanswered
}

var unanswered history.Result

// Holds evaluates one compare: for a key, or for every key of a range. A key that is absent has no value, so that every compare with its
// value fails; its version, revisions and lease are zero. A range without keys is like an absent key.
func Holds(v View, c *history.Compare) bool {
	if c.End == "" {
		kv, ok := v.Get(c.Key)
		return (ok || c.Target != "value") && held(&kv, c)
	}
	found, holds := false, true
	v.Scan(c.Key, c.End, func(kv history.KV) bool {
		found, holds = true, held(&kv, c)
		return holds
	})
	return holds && (found || c.Target != "value" && held(&history.KV{}, c))
}

func held(kv *history.KV, c *history.Compare) bool {
	var order int
	switch c.Target {
	case "value":
		order = strings.Compare(kv.Value, c.Value)
	case "version":
		order = cmp.Compare(kv.Version, c.Number)
	case "mod":
		order = cmp.Compare(kv.Mod, c.Number)
	case "create":
		order = cmp.Compare(kv.Create, c.Number)
	case "lease":
		order = cmp.Compare(kv.Lease, c.Number)
	}
	switch c.Op {
	case "=":
		return order == 0
	case "!=":
		return order != 0
	case "<":
		return order < 0
	}
	return order > 0
}

// Read answers a get or a range from the view, whatever revision it asks for. Of a sorted range, the answer also has pairs beyond the limit
// that are equal to the last one within it, because the store may return any of these. Cut removes them.
func Read(v View, req *history.Request, res *history.Result) {
	if req.Options != nil {
		readArranged(v, req, res)
		return
	}
	if req.End == "" {
		if kv, ok := v.Get(req.Key); ok {
			show(req, res, kv)
		}
		return
	}
	if s, ok := v.(*Store); ok && req.Limit > 0 {
		s.readPage(req, res)
		return
	}
	v.Scan(req.Key, req.End, func(kv history.KV) bool {
		show(req, res, kv)
		return true
	})
}

func readArranged(v View, req *history.Request, res *history.Result) {
	scan(v, req.Key, req.End, func(kv history.KV) bool {
		res.KVs = append(res.KVs, kv)
		return true
	})
	if res.Count = int64(len(res.KVs)); req.CountOnly {
		res.KVs = res.KVs[:0]
		return
	}
	res.KVs = req.Arrange(res.KVs)
	if n := int(req.Limit); n > 0 && n < len(res.KVs) {
		res.More = true
		for _, order := req.Options.Order(); n < len(res.KVs) && order(res.KVs[req.Limit-1], res.KVs[n]) == 0; {
			n++
		}
		res.KVs = res.KVs[:n]
	}
}

// Cut makes of what Read or Eval returned an answer that a store could give.
func Cut(req *history.Request, res *history.Result) {
	if req.Limit > 0 && int64(len(res.KVs)) > req.Limit {
		res.KVs = res.KVs[:req.Limit]
	}
	if req.Option().NoPrev {
		res.Prev = nil
	}
	for i := range res.KVs {
		if req.KeysOnly {
			res.KVs[i].Value = ""
		}
	}
	for i, sub := range Side(req, res.Succeeded) {
		if i < len(res.Responses) {
			Cut(&sub, &res.Responses[i])
		}
	}
}

func show(req *history.Request, res *history.Result, kv history.KV) {
	res.Count++
	switch {
	case req.CountOnly:
	case req.Limit > 0 && res.Count > req.Limit:
		res.More = true
	default:
		if req.KeysOnly {
			kv.Value = ""
		}
		res.KVs = append(res.KVs, kv)
	}
}

// scan is View.Scan, but a single key is looked up.
func scan(v View, key, end string, each func(history.KV) bool) {
	if end != "" {
		v.Scan(key, end, each)
	} else if kv, ok := v.Get(key); ok {
		each(kv)
	}
}
