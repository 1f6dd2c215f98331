package component

import (
	"maps"
	"slices"
	"sort"

	"github.com/whitewater-kv/whitewater/checker/internal/linearizable/certificate"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/model"
)

// Split sorts a history into its components, the smallest first.
func Split(h *history.History, rules certificate.Rules) []*Part {
	s := &splitting{h: h, rules: rules, store: &store{showsPrev: rules.ShowsPrev}, parent: map[string]string{}, leases: map[int64]*leaseUse{}, of: map[string]*Part{}}
	s.name()
	s.findSeparable()
	s.join()
	parts := s.parts()
	appends := ReadAppends(h)
	for i := range h.Ops {
		s.file(i, appends)
	}
	s.leaseEnds()
	for _, p := range parts {
		sort.SliceStable(p.Ops, func(i, j int) bool { return p.Ops[i].Call < p.Ops[j].Call })
	}
	parts = slices.DeleteFunc(parts, func(p *Part) bool { return len(p.Ops) == 0 && p.Vague == 0 })
	sort.SliceStable(parts, func(i, j int) bool { return len(parts[i].Ops) < len(parts[j].Ops) })
	return parts
}

type splitting struct {
	h      *history.History
	rules  certificate.Rules
	store  *store
	keys   []string          // that are judged, sorted
	parent map[string]string // of the union of keys
	leases map[int64]*leaseUse
	of     map[string]*Part // by key

	separable map[int]bool // the ranges that say the same as single reads of their keys, by index
}

// leaseUse is what is known of a lease.
type leaseUse struct {
	grants  []int
	revokes []int
	keys    []string // that were put under it
}

func (s *splitting) lease(id int64) *leaseUse {
	t := s.leases[id]
	if t == nil {
		t = &leaseUse{}
		s.leases[id] = t
	}
	return t
}

// name finds the keys that requests name or answers show, the locks, and the leases. Keys that no request names belong to other clients.
func (s *splitting) name() {
	all, own := map[string]bool{}, map[string]bool{}
	for i := range s.h.Ops {
		op := &s.h.Ops[i]
		certificate.Named(&op.Request, func(key string) {
			if _, known := s.parent[key]; !known && !s.rules.Exempt(key) {
				s.parent[key] = key
			}
			all[key] = true
		})
		verdict.EachRead(&op.Result, func(kv *history.KV) { all[kv.Key] = true })
		switch ok := op.Result.Outcome == history.OK; {
		case op.Request.Kind == history.Lock || op.Request.Kind == history.Campaign || op.Request.Kind == history.Leader:
			own[op.Request.Key] = true
		case op.Request.Kind == history.Grant && ok:
			s.lease(op.Result.Lease).grants = append(s.lease(op.Result.Lease).grants, i)
		case op.Request.Kind == history.Grant && op.Result.Outcome == history.Unknown && op.Request.Lease != 0:
			s.lease(op.Request.Lease).grants = append(s.lease(op.Request.Lease).grants, i)
		case op.Request.Kind == history.Revoke && ok:
			s.lease(op.Request.Lease).revokes = append(s.lease(op.Request.Lease).revokes, i)
		}
	}
	s.keys, s.store.all, s.store.own = verdict.SortedKeys(s.parent), verdict.SortedKeys(all), verdict.SortedKeys(own)
}

// join unites the keys of every request, and those under a lease.
func (s *splitting) join() {
	for i := range s.h.Ops {
		op := &s.h.Ops[i]
		if !judged(&s.rules, op) {
			continue
		}
		if !s.separable[i] {
			s.unite(about(s.keys, &op.Request))
		}
		for sub := range model.Requests(&op.Request) {
			if _, ours := s.parent[sub.Key]; ours && sub.Lease != 0 && certificate.OnKeys(sub.Kind) {
				if t := s.lease(sub.Lease); !slices.Contains(t.keys, sub.Key) {
					t.keys = append(t.keys, sub.Key)
				}
			}
		}
	}
	for _, t := range s.leases {
		s.unite(t.keys)
	}
}

// findSeparable finds the ranges that needn't join their keys. The final ones are among them, because the load has ended by then.
func (s *splitting) findSeparable() {
	s.separable = map[int]bool{}
	ranges := certificate.NewRanges()
	var candidates []int
	for i := range s.h.Ops {
		op := &s.h.Ops[i]
		if ranges.Add(op) {
			candidates = append(candidates, i)
		}
		if op.Stage == history.Final && op.Request.Kind == history.Range {
			s.separable[i] = true
		}
	}
	for _, i := range candidates {
		if !ranges.Retracted(&s.h.Ops[i]) {
			s.separable[i] = true
		}
	}
}

// about lists those of some keys that a request names, compares, or covers.
func about(keys []string, req *history.Request) (list []string) {
	for sub := range model.Requests(req) {
		if sub.Kind != history.Txn {
			list = append(list, model.Within(keys, sub.Key, sub.End)...)
		}
		for i := range sub.If {
			list = append(list, model.Within(keys, sub.If[i].Key, sub.If[i].End)...)
		}
	}
	return list
}

func (s *splitting) unite(keys []string) {
	for _, key := range keys {
		s.parent[s.find(key)] = s.find(keys[0])
	}
}

func (s *splitting) find(key string) string {
	for s.parent[key] != key {
		s.parent[key] = s.parent[s.parent[key]]
		key = s.parent[key]
	}
	return key
}

// parts makes the components of the joined keys.
func (s *splitting) parts() (parts []*Part) {
	for _, key := range s.keys {
		root := s.find(key)
		p := s.of[root]
		if p == nil {
			p = &Part{store: s.store}
			s.of[root], parts = p, append(parts, p)
		}
		s.of[key], p.Keys = p, append(p.Keys, key)
	}
	return parts
}

// file adds an operation to its component, or a separable range to several.
func (s *splitting) file(i int, appends Appends) {
	op := &s.h.Ops[i]
	if !s.rules.Judged(op) {
		return
	}
	keys := about(s.keys, &op.Request)
	if len(keys) == 0 {
		return
	}
	if !judged(&s.rules, op) { // it reads a past revision
		s.of[keys[0]].Vague++
		return
	}
	o := fresh(op, i)
	o.Request, o.Result = appends.rewritten(o.Request, o.Result, s.rules.ShowsPrev)
	if !s.separable[i] {
		s.of[keys[0]].add(o)
		return
	}
	parts, ordered := map[*Part]bool{}, certificate.IsWellFormedRange(op) && op.Request.Limit == 0
	for _, key := range keys {
		if p := s.of[key]; !parts[p] {
			parts[p] = true
			vague := p.Vague
			own := o
			if ordered {
				own.Result = narrowed(o.Result, p.Keys)
			}
			p.add(own)
			p.Vague = vague // what a count or a limit hides of other keys doesn't matter here
		}
	}
}

// narrowed returns the sorted response of a range without the pairs before and after some keys. Otherwise, each of a thousand parts
// would copy a thousand pairs.
func narrowed(res *history.Result, keys []string) *history.Result {
	first := sort.Search(len(res.KVs), func(i int) bool { return res.KVs[i].Key >= keys[0] })
	end := sort.Search(len(res.KVs), func(i int) bool { return res.KVs[i].Key > keys[len(keys)-1] })
	some := *res
	some.KVs = res.KVs[first:end]
	return &some
}

// fresh is the operation as it was recorded, without its revisions.
func fresh(op *history.Op, i int) Op {
	o := Op{ID: i, Call: op.Call, Return: op.Return, Request: &op.Request, Revision: op.Result.Header.Revision}
	if op.Result.Outcome == history.Unknown {
		o.Maybe, o.Return, o.Revision = true, verdict.Forever, 0
		return o
	}
	req, res := &op.Request, plain(&op.Result)
	if req.Kind == history.CAS && !res.Succeeded && len(res.KVs) == 0 && res.Header.Revision == 0 {
		// An answer without what was found says only that it was something else.
		req = &history.Request{Kind: history.Txn, If: []history.Compare{{Key: req.Key, Target: "value", Op: "=", Value: req.Expect}},
			Then: []history.Request{{Kind: history.Put, Key: req.Key, Value: req.Value, Lease: req.Lease}}}
		res = &history.Result{Outcome: history.OK}
	}
	o.Request, o.Result = req, res
	return o
}

// plain returns an answer without revisions, versions, and leases, which many stores don't have.
func plain(res *history.Result) *history.Result {
	out := *res
	bare := func(kvs []history.KV) []history.KV {
		var list []history.KV
		for i := range kvs {
			list = append(list, history.KV{Key: kvs[i].Key, Value: kvs[i].Value})
		}
		return list
	}
	out.KVs, out.Prev, out.Responses = bare(res.KVs), bare(res.Prev), nil
	for i := range res.Responses {
		out.Responses = append(out.Responses, *plain(&res.Responses[i]))
	}
	return &out
}

// leaseEnds adds the ends of leases, as requests that delete the keys under them. A lease may end at any time after its grant was called,
// and has ended when it was revoked.
func (s *splitting) leaseEnds() {
	for _, id := range slices.Sorted(maps.Keys(s.leases)) {
		t := s.leases[id]
		if len(t.keys) == 0 {
			continue
		}
		p, end := s.of[t.keys[0]], Op{ID: None, Return: verdict.Forever, Maybe: true, Lease: id, Once: len(t.grants) == 1, Request: &history.Request{Kind: history.Txn}}
		for _, key := range t.keys {
			end.Request.Then = append(end.Request.Then, history.Request{Kind: history.Txn, If: []history.Compare{{Key: key, Target: "lease", Op: "=", Number: id}},
				Then: []history.Request{{Kind: history.Delete, Key: key}}})
		}
		for n := range max(1, len(t.grants)) {
			if n < len(t.grants) {
				end.Call = s.h.Ops[t.grants[n]].Call
			}
			p.Ops = append(p.Ops, end)
		}
		for _, i := range t.revokes {
			op, revoke := &s.h.Ops[i], end
			revoke.ID, revoke.Call, revoke.Return, revoke.Maybe, revoke.Revision = i, op.Call, op.Return, false, op.Result.Header.Revision
			p.Ops = append(p.Ops, revoke)
		}
	}
}
