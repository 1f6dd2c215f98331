package registers

import (
	"hash/maphash"
	"slices"

	"github.com/whitewater-kv/whitewater/checker/internal/linearizable/certificate"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/model"
)

// translator turns operations into steps. It compares as much of a response as model.Differs does without revisions.
type translator struct {
	rules certificate.Rules
	seed  maphash.Seed
	// unshown has the kinds of writes whose responses were taken not to show previous values.
	unshown []writeKind
}

// writeKind is a kind of write, alone or inside a transaction.
type writeKind struct {
	kind  history.Kind
	inner bool
}

func newTranslator(rules certificate.Rules) translator {
	return translator{rules: rules, seed: maphash.MakeSeed()}
}

// isSingle reports whether a request is an operation on a register.
func isSingle(req *history.Request) bool {
	switch req.Kind {
	case history.Get, history.Put, history.Delete, history.CAS:
		return req.End == "" && isPlain(req)
	}
	return false
}

// isPlain reports whether a request is about present values, and nothing else.
func isPlain(req *history.Request) bool {
	hasOptions := req.Options != nil && *req.Options != history.Options{NoPrev: req.Options.NoPrev}
	return req.Revision == 0 && req.Lease == 0 && !req.KeysOnly && !req.CountOnly && !hasOptions
}

// isBatch reports whether an operation is an acknowledged transaction of nothing but puts, each to another key.
func isBatch(op *history.Op) bool {
	req, res := &op.Request, &op.Result
	if req.Kind != history.Txn || len(req.If) > 0 || res.Outcome != history.OK || !res.Succeeded {
		return false
	}
	keys := map[string]bool{}
	for i := range req.Then {
		if put := &req.Then[i]; put.Kind == history.Put && isSingle(put) {
			keys[put.Key] = true
		}
	}
	return len(keys) == len(req.Then) && (len(res.Responses) == 0 || len(res.Responses) == len(keys))
}

// stepOf returns the step for an operation's request, or for a put in its transaction.
func (t *translator) stepOf(op *history.Op, req *history.Request, res *history.Result) step {
	s := step{id: op.ID, call: op.Call, end: verdict.Over(op)}
	switch req.Kind {
	case history.Delete:
		s.writes = absent
	case history.CAS:
		s.sees, s.writes = t.valueOf(req.Expect), t.valueOf(req.Value)
	case history.Put:
		s.writes = t.valueOf(req.Value)
	}
	if s.isOptional() {
		return s
	}
	s.op = op
	switch {
	case req.Kind == history.Get:
		s.sees = t.read(req, res)
	case req.Kind == history.CAS && !res.Succeeded:
		t.failCAS(&s, req, res)
	case !model.Unanswered(res):
		s.require(t.previous(req, res, req != &op.Request))
	}
	if req.Kind == history.Delete {
		s.countDeleted(res)
	}
	return s
}

func (t *translator) valueOf(text string) value {
	return value(maphash.String(t.seed, text) | 4) // none of the constants
}

// shown returns the value that a response shows of a key.
func (t *translator) shown(key string, kvs []history.KV) value {
	switch {
	case len(kvs) == 0:
		return absent
	case len(kvs) > 1 || kvs[0].Key != key:
		return impossible
	}
	return t.valueOf(kvs[0].Value)
}

func (t *translator) read(req *history.Request, res *history.Result) value {
	if res.Count > 0 && (res.Count != int64(len(res.KVs)) || res.More) {
		return impossible
	}
	return t.shown(req.Key, res.KVs)
}

// failCAS turns a compare-and-swap into a read. Without a revision, an empty response only says that the value was another one.
func (t *translator) failCAS(s *step, req *history.Request, res *history.Result) {
	s.writes = none
	switch found := t.shown(req.Key, res.KVs); {
	case found == absent && res.Header.Revision == 0:
		s.negated = true
	case found == s.sees:
		s.sees = impossible
	default:
		s.sees = found
	}
}

// previous returns what a write has replaced, or none if the response doesn't say.
func (t *translator) previous(req *history.Request, res *history.Result, inner bool) value {
	if len(res.Prev) > 0 || t.rules.ShowsPrev(req, inner) {
		return t.shown(req.Key, res.Prev)
	}
	if kind := (writeKind{req.Kind, inner}); !req.Option().NoPrev && !slices.Contains(t.unshown, kind) {
		t.unshown = append(t.unshown, kind)
	}
	return none
}

// Outdated reports whether the rules have since learned that some responses say more than was checked. A new checker is needed then.
func (t *translator) Outdated() bool {
	return slices.ContainsFunc(t.unshown, func(w writeKind) bool { return t.rules.ShowsPrev(&history.Request{Kind: w.kind}, w.inner) })
}

// require adds the condition that the step has seen a value.
func (s *step) require(seen value) {
	switch {
	case seen == none:
	case s.isBlind() || s.sees == seen:
		s.sees = seen
	default:
		s.sees = impossible
	}
}

// countDeleted adds what the number of deleted keys says. Without a revision, 0 only means that it wasn't reported.
func (s *step) countDeleted(res *history.Result) {
	switch {
	case res.Deleted == 0 && res.Header.Revision > 0:
		s.require(absent)
	case res.Deleted == 0:
	case res.Deleted != 1 || s.sees == absent:
		s.sees = impossible
	case s.isBlind():
		s.sees, s.negated = absent, true
	}
	if s.sees == absent && !s.negated {
		s.writes = none // there was nothing to delete
	}
}
