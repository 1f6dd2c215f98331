package memkv

import (
	"fmt"
	"slices"

	"github.com/whitewater-kv/whitewater/history"
)

var readBugs = []Bug{
	{
		Name: "stale-read", Doc: "a read returns a value that was already overwritten",
		Workload: "register", Caught: []string{"linearizable", "revisions"}, hooks: hooks{readAt: staleRead},
	},
	{
		Name: "dirty-read", Doc: "a put fails, but some reads return its value",
		Workload: "register", Caught: []string{"linearizable", "revisions", "watch"}, hooks: hooks{intercept: failDirty, report: readDirty},
	},
	{
		Name: "phantom", Doc: "a read returns a value that was never written",
		Workload: "register", Caught: []string{"linearizable", "revisions"}, every: 50, hooks: hooks{report: phantom},
	},
	{
		Name: "revision-goes-back", Doc: "the header of a read has an old revision",
		Workload: "register", Caught: []string{"revisions"}, hooks: hooks{report: revisionBack},
	},
	{
		Name: "wrong-version", Doc: "a read returns a version that is one too high",
		Workload: "kv", Caught: []string{"linearizable", "revisions", "serializable"}, hooks: hooks{report: wrongVersion},
	},
	{
		Name: "wrong-create", Doc: "a read returns a create revision that is one too low",
		Workload: "kv", Caught: []string{"linearizable", "revisions", "serializable"}, hooks: hooks{report: wrongCreate},
	},
	{
		Name: "range-misses-key", Doc: "a range omits one of its keys",
		Workload: "kv", Caught: []string{"linearizable", "revisions", "serializable"}, every: 5, hooks: hooks{report: missKey},
	},
	{
		Name: "wrong-count", Doc: "a range counts one key too many",
		Workload: "kv", Caught: []string{"linearizable", "revisions"}, every: 5, hooks: hooks{report: miscount},
	},
	{
		Name: "wrong-more", Doc: "a limited range does not say that there are more keys",
		Workload: "kv", Caught: []string{"linearizable", "revisions"}, every: 2, hooks: hooks{report: denyMore},
	},
	{
		Name: "past-read-now", Doc: "a read of a past revision returns the current state",
		Workload: "kv", Caught: []string{"linearizable", "revisions", "serializable"}, every: 5, hooks: hooks{report: presentPast},
	},
	{
		Name: "torn-read", Doc: "half of a range is from an older revision",
		Workload: "bank", Caught: []string{"linearizable", "revisions", "bank"}, every: 5, hooks: hooks{report: tear},
	},
	{
		Name: "serializable-back", Doc: "a serializable read returns an older state than an earlier one from the same member",
		Workload: "kv", Caught: []string{"serializable"}, every: 4, hooks: hooks{report: serializableBack},
	},
}

// staleRead moves a read to before the last change that was acknowledged for certain.
func staleRead(s *sim, n *node, req history.Request, now *int64) {
	if req.Kind != history.Get || req.Revision > 0 {
		return
	}
	all := s.store.versions[req.Key]
	for i := len(all) - 1; i > 0; i-- {
		if mod := all[i].Mod; mod <= n.revision && s.acknowledged(mod) {
			if s.strikes() {
				*now = mod - 1
			}
			return
		}
	}
}

// dirtyValue is the value of a put that failed.
type dirtyValue struct {
	value string
	reads int // number of reads that will still show it
}

func failDirty(s *sim, _ *node, req history.Request) (history.Result, bool) {
	if req.Kind != history.Put || !s.strikes() {
		return history.Result{}, false
	}
	s.dirty[req.Key] = &dirtyValue{value: req.Value, reads: 3}
	return refuse(errManyAtOnce), true
}

func readDirty(s *sim, n *node, req history.Request, res *history.Result) {
	d := s.dirty[req.Key]
	if req.Kind != history.Get || d == nil || d.reads == 0 {
		return
	}
	d.reads--
	kv := history.KV{Key: req.Key, Create: n.revision, Version: 1}
	if len(res.KVs) > 0 {
		kv = res.KVs[0]
		kv.Version++
	}
	kv.Value, kv.Mod = d.value, n.revision
	res.KVs = []history.KV{kv}
}

// one returns a pair of the answer to change, or nil.
func (s *sim) one(res *history.Result) *history.KV {
	if len(res.KVs) == 0 || !s.strikes() {
		return nil
	}
	return &res.KVs[s.rng.IntN(len(res.KVs))]
}

func phantom(s *sim, _ *node, req history.Request, res *history.Result) {
	if kv := s.one(res); kv != nil && !req.KeysOnly {
		kv.Value = fmt.Sprintf("phantom.%d", s.rng.IntN(1_000_000))
	}
}

func wrongVersion(s *sim, _ *node, _ history.Request, res *history.Result) {
	if kv := s.one(res); kv != nil {
		kv.Version++
	}
}

func wrongCreate(s *sim, _ *node, _ history.Request, res *history.Result) {
	if kv := s.one(res); kv != nil {
		kv.Create--
	}
}

// revisionBack returns a revision at which the answer wasn't true yet.
func revisionBack(s *sim, _ *node, _ history.Request, res *history.Result) {
	if kv := s.one(res); kv != nil && kv.Mod > 1 {
		res.Header.Revision = kv.Mod - 1
	}
}

func missKey(s *sim, _ *node, req history.Request, res *history.Result) {
	if req.Kind == history.Range && len(res.KVs) > 1 && s.strikes() {
		i := s.rng.IntN(len(res.KVs))
		res.KVs = slices.Delete(res.KVs, i, i+1)
		res.Count--
	}
}

func miscount(s *sim, _ *node, req history.Request, res *history.Result) {
	if req.Kind == history.Range && s.strikes() {
		res.Count++
	}
}

func denyMore(s *sim, _ *node, _ history.Request, res *history.Result) {
	if res.More && s.strikes() {
		res.More = false
	}
}

func presentPast(s *sim, n *node, req history.Request, res *history.Result) {
	if req.Revision > 0 && req.Revision < n.revision && res.Outcome == history.OK && s.strikes() {
		req.Revision = 0
		header := res.Header
		*res = history.Result{Outcome: history.OK, Header: header}
		s.read(req, n.revision, nil, res)
	}
}

// tear answers the second half of a range from five changes earlier.
func tear(s *sim, n *node, req history.Request, res *history.Result) {
	if req.Kind != history.Range || len(res.KVs) < 2 || !s.strikes() {
		return
	}
	for i := len(res.KVs) / 2; i < len(res.KVs); i++ {
		if kv, ok := s.store.at(res.KVs[i].Key, n.revision-5); ok {
			res.KVs[i] = kv
		}
	}
}

func serializableBack(s *sim, n *node, req history.Request, res *history.Result) {
	past := n.revision - 50
	if !req.Serializable || req.Revision > 0 || past < 2 || past < n.compact || !s.strikes() {
		return
	}
	*res = history.Result{Outcome: history.OK, Header: res.Header}
	res.Header.Revision = past
	s.read(req, past, nil, res)
}
