package component

import (
	"slices"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/model"
)

// absent stands for a key that doesn't exist, and anything for any state of a key.
const (
	absent   int32 = 0
	anything int32 = -1
)

// cell is a key with the value that is needed or made there.
type cell struct{ key, value int32 }

// facts are what an operation needs and what it may make, as far as cells can say it.
type facts struct {
	needs []cell // where it happens, the keys hold this; anything: what they hold matters
	makes []cell // anything: the value isn't known
	quiet bool   // its answer says that it changed nothing
	// guarded says that its outcome is unknown, and that it does nothing unless the keys hold what it needs.
	guarded bool
}

// reader finds the facts of operations.
type reader struct {
	names     *names
	showsPrev model.ShowsPrev
	facts     facts
	own       map[string]bool // keys that the transaction has written before
}

// of returns what an operation needs and what it may make. The end of a lease needs nothing: puts under the lease count as makers of an
// absent key.
func (r *reader) of(o *Op) facts {
	r.facts, r.own = facts{quiet: o.Result != nil && quiet(o.Request, o.Result)}, map[string]bool{}
	if o.Result == nil && o.Maybe && isGuarded(o.Request) {
		// Failing is the same as never happening, so no order needs another write to make its comparisons fail.
		r.facts.guarded = true
		r.compared(o.Request.If, true)
		r.silent(o.Request, false)
		return r.facts
	}
	if o.Result == nil {
		r.silent(o.Request, o.Lease == 0)
		return r.facts
	}
	for sub, answer := range model.Done(o.Request, o.Result) {
		if model.Unanswered(answer) {
			r.silent(sub, true)
		} else {
			r.answered(sub, answer, sub != o.Request)
			r.makes(sub)
		}
		if !sub.ReadOnly() && (sub.Kind != history.CAS || answer.Succeeded) {
			r.span(sub.Key, sub.End, func(key string) { r.own[key] = true })
		}
	}
	return r.facts
}

// isGuarded reports whether a request is a transaction that has a fixed effect if its comparisons hold, and none otherwise.
func isGuarded(req *history.Request) bool {
	dependsOnState := func(sub history.Request) bool {
		return sub.Kind == history.Txn || sub.Kind == history.CAS || sub.Kind == history.Append
	}
	return req.Kind == history.Txn && len(req.Else) == 0 && !slices.ContainsFunc(req.Then, dependsOnState)
}

// need records what a key held, unless the transaction itself had written it.
func (r *reader) need(key string, value int32) {
	if !r.own[key] {
		r.before(key, value)
	}
}

// before records what a key held before the operation.
func (r *reader) before(key string, value int32) {
	if at, ok := r.names.keyAt[key]; ok {
		r.facts.needs = append(r.facts.needs, cell{at, value})
	}
}

func (r *reader) make(key string, value int32) {
	if at, ok := r.names.keyAt[key]; ok {
		r.facts.makes = append(r.facts.makes, cell{at, value})
	}
}

func (r *reader) span(key, end string, each func(key string)) {
	for _, key := range model.Within(r.names.keys, key, end) {
		each(key)
	}
}

// silent records what a request may need and make of whose answer nothing is known.
func (r *reader) silent(req *history.Request, needs bool) {
	for sub := range model.Requests(req) {
		r.makes(sub)
		if !needs {
			continue
		}
		for i := range sub.If {
			r.span(sub.If[i].Key, sub.If[i].End, func(key string) { r.before(key, anything) })
		}
		switch sub.Kind {
		case history.CAS:
			r.need(sub.Key, r.names.value(sub.Expect))
		case history.Append:
			r.need(sub.Key, anything)
		}
	}
}

// makes records what a request may leave.
func (r *reader) makes(req *history.Request) {
	switch req.Kind {
	case history.Put, history.CAS:
		r.make(req.Key, r.names.value(req.Value))
		if req.MayLease() { // whose end takes the key away
			r.make(req.Key, absent)
		}
	case history.Append:
		r.make(req.Key, anything)
	case history.Delete:
		r.span(req.Key, req.End, func(key string) { r.make(key, absent) })
	}
}

// compared records what the outcome of comparisons shows. Also nested transactions compare with what was there before the whole one.
func (r *reader) compared(compares []history.Compare, held bool) {
	for i := range compares {
		switch c := &compares[i]; {
		case held && expectsValue(c):
			r.before(c.Key, r.names.value(c.Value))
		case held && expectsAbsence(c):
			r.before(c.Key, absent)
		default:
			r.span(c.Key, c.End, func(key string) { r.before(key, anything) })
		}
	}
}

func expectsValue(c *history.Compare) bool { return c.End == "" && c.Target == "value" && c.Op == "=" }

func expectsAbsence(c *history.Compare) bool {
	isCounter := c.Target != "value" && c.Target != "lease"
	return isCounter && c.End == "" && c.Op == "=" && c.Number == 0
}

// answered records what the answer to a request shows.
func (r *reader) answered(req *history.Request, res *history.Result, inner bool) {
	r.compared(req.If, res.Succeeded)
	switch req.Kind {
	case history.Get, history.Range:
		r.pairs(req, res.KVs, !req.CountOnly && !res.More && (req.Limit == 0 || int64(len(res.KVs)) < req.Limit))
	case history.Put, history.Append:
		switch {
		case len(res.Prev) > 0:
			r.need(req.Key, r.names.value(res.Prev[0].Value))
		case r.showsPrev(req, inner):
			r.need(req.Key, absent)
		case req.Kind == history.Append:
			r.need(req.Key, anything)
		}
	case history.Delete:
		listed := len(res.Prev) > 0 || r.showsPrev(req, inner)
		counted := res.Deleted > 0 || res.Header.Revision > 0 || inner
		if listed || counted { // model.Differs compares each of the two by itself
			r.pairs(req, res.Prev, listed || res.Deleted == 0)
		}
	case history.CAS:
		switch {
		case res.Succeeded:
			r.need(req.Key, r.names.value(req.Expect))
		case len(res.KVs) > 0:
			r.need(req.Key, r.names.value(res.KVs[0].Value))
		default:
			r.need(req.Key, absent)
		}
	}
}

// pairs records that the keys held what an answer shows. If it lists all keys of the range, the others were absent.
func (r *reader) pairs(req *history.Request, kvs []history.KV, all bool) {
	held, last := map[string]int32{}, ""
	for i := range kvs {
		last = kvs[i].Key
		if held[last] = anything; !req.KeysOnly {
			held[last] = r.names.value(kvs[i].Value)
		}
	}
	r.span(req.Key, req.End, func(key string) {
		value, shown := held[key]
		if !shown && !all && key >= last {
			value = anything
		}
		r.need(key, value)
	})
}

// quiet reports whether the answer alone says that nothing was changed. Without a revision, a delete may not say how many keys it deleted.
func quiet(req *history.Request, res *history.Result) bool {
	for sub, answer := range model.Done(req, res) {
		switch {
		case sub.ReadOnly():
		case model.Unanswered(answer), sub.Kind == history.Put, sub.Kind == history.Append, sub.Kind == history.CAS && answer.Succeeded,
			sub.Kind == history.Delete && (answer.Deleted > 0 || sub == req && res.Header.Revision == 0):
			return false
		}
	}
	return true
}
