package keys

import (
	"context"
	"fmt"
	"hash/crc32"
	"math"
	"slices"
	"sort"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/internal/linearizable/component"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/broken"
	"github.com/whitewater-kv/whitewater/internal/model"
)

// guarantees checks the session guarantees for each key: monotonic reads and read-your-writes.
//
// A level only weakens reads, so writes still take effect between their call and their return. That makes a value older than what a
// session has observed in two cases. Either all of its writes returned before the observed write was called, or it was written only once,
// and the session has already seen it replaced. Otherwise, concurrent and indeterminate writes may be in any order.
type guarantees struct {
	findings *check.Findings

	afterRead, afterWrite int  // reads of a key that their session had read or written before
	loadReads, loadWrites bool // the load has asked for such operations

	// The keys are checked in shards, to bound memory. The other fields are about the current one.
	shard, shards uint64
	sources       map[version][]source // in the order of their calls
	usage         map[string]keyUsage
	deletedRanges model.Keys
}

// source is a write of a version.
type source struct {
	call time.Duration
	over time.Duration // when this write and all earlier ones of the version had returned
}

// beginning is the time of the initial state, in which all keys are absent.
const beginning = time.Duration(math.MinInt64)

// keyView is what a session has observed of one key.
type keyView struct {
	read, written bool
	last          uint64 // the hash of the latest value
	lastWitness   witness
	replaced      map[uint64][2]witness // earlier values, with the operations that observed them and their successors
	floor         time.Duration         // the session has observed a write that was called at this time
	floorWitness  witness

	length   int           // in bytes, of the list that was read last
	lastRead int           // the operation that returned it
	appended []ownAddition // since then
}

// witness is an earlier operation of a session.
type witness struct {
	op    int
	wrote bool
}

// ownAddition is an element that a session has appended.
type ownAddition struct {
	op      int
	element string
}

// shardOps is for how many operations of a history there is one shard of keys.
const shardOps = 1 << 20

// check reads the history twice for each shard: first for the writes, and then for the sessions.
func (g *guarantees) check(ctx context.Context, stream *history.Stream) error {
	for g.shard = 0; g.shard < g.shards; g.shard++ {
		g.sources, g.usage, g.deletedRanges = map[version][]source{}, map[string]keyUsage{}, model.NewKeys()
		if err := stream.EachOp(ctx, g.index); err != nil {
			return err
		}
		all := sessions{history: stream.Outline, open: map[history.Process]map[history.NodeID]*session{}}
		err := stream.EachOp(ctx, func(op *history.Op) {
			if s := all.of(op); s != nil {
				g.follow(s, op)
			}
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// inShard uses a hash without a seed, so that findings always come in the same order.
func (g *guarantees) inShard(key string) bool {
	return g.shards == 1 || uint64(crc32.ChecksumIEEE([]byte(key)))%g.shards == g.shard
}

func (g *guarantees) index(op *history.Op) {
	if op.Stage == history.Load && op.Request.Kind.OnKeys() {
		g.loadReads = g.loadReads || op.Request.Local()
		g.loadWrites = g.loadWrites || !op.Request.ReadOnly()
	}
	for req := range possibleWrites(op) {
		if req.End != "" {
			g.deletedRanges.Ranges[[2]string{req.Key, req.End}] = true
			continue
		}
		if !g.inShard(req.Key) {
			continue
		}
		g.usage[strings.Clone(req.Key)] = g.usage[req.Key].with(req)
		v, next := versionWritten(req), source{op.Call, verdict.Over(op)}
		earlier := g.sourcesOf(v, history.Forever)
		if len(earlier) > 0 {
			next.over = max(next.over, earlier[len(earlier)-1].over)
		}
		g.sources[v] = append(earlier, next)
	}
}

// sourcesOf returns the writes of a version that had been called by some time. The initial state counts as a deletion.
func (g *guarantees) sourcesOf(v version, by time.Duration) []source {
	all := g.sources[v]
	if all == nil && v.value == absent {
		return []source{{beginning, beginning}}
	}
	return all[:sort.Search(len(all), func(i int) bool { return all[i].call > by })]
}

// follow takes the next operation of a session.
func (g *guarantees) follow(s *session, op *history.Op) {
	for req, res := range model.Answers(&op.Request, &op.Result) {
		switch req.Kind {
		case history.Get, history.Range:
			if op.Request.Local() && req.Revision == 0 && !req.KeysOnly && !req.CountOnly {
				g.response(s, op, req, res)
			}
		case history.Put, history.Append, history.Delete, history.CAS:
			if req.End == "" && (req.Kind != history.CAS || res.Succeeded) {
				g.write(s, op, req)
			}
		}
	}
}

// view returns what a session has observed of a key, or nil if the key isn't checked in this shard.
func (g *guarantees) view(s *session, key string) *keyView {
	u, written := g.usage[key]
	mayShrink := u.appended && (u.deleted || g.mayVanish(key))
	if !written || u.opaque() || mayShrink {
		return nil
	}
	if s.keys[key] == nil {
		s.keys[strings.Clone(key)] = &keyView{floor: beginning, replaced: map[uint64][2]witness{}}
	}
	return s.keys[key]
}

// mayVanish reports whether a key can be removed by something other than a deletion that names it.
func (g *guarantees) mayVanish(key string) bool {
	return g.usage[key].leased || g.deletedRanges.Has(key)
}

func (g *guarantees) write(s *session, op *history.Op, req *history.Request) {
	view := g.view(s, req.Key)
	switch {
	case view == nil, req.Kind == history.Append && req.Value == "":
		return
	case req.Kind == history.Append:
		view.appended = append(view.appended, ownAddition{op.ID, strings.Clone(req.Value)})
	default:
		view.observe(versionWritten(req).value, op.Call, witness{op.ID, true})
	}
	view.written = true
}

// response judges the keys that a read has shown, and those that it has shown to be absent.
func (g *guarantees) response(s *session, op *history.Op, req *history.Request, res *history.Result) {
	shown := map[string]bool{}
	for _, kv := range res.KVs {
		shown[kv.Key] = true
		g.read(s, op, kv.Key, component.Text{Value: kv.Value})
	}
	if req.Partial() || res.More {
		return
	}
	covered := []string{req.Key}
	if req.End != "" {
		covered = model.Within(verdict.SortedKeys(s.keys), req.Key, req.End)
	}
	for _, key := range covered {
		if !shown[key] && !g.mayVanish(key) {
			g.read(s, op, key, component.Text{Absent: true})
		}
	}
}

func (g *guarantees) read(s *session, op *history.Op, key string, saw component.Text) {
	view := g.view(s, key)
	if view == nil {
		return
	}
	if view.read && (view.floor > beginning || view.length > 0) { // nothing is older than the initial state
		g.afterRead++
	}
	if view.written {
		g.afterWrite++
	}
	var proof []witness
	if g.usage[key].appended {
		proof = view.readList(op, saw.Value)
	} else {
		v := version{hashOf(key), absent}
		if !saw.Absent {
			v.value = hashOf(saw.Value)
		}
		proof = view.readValue(op, v.value, g.sourcesOf(v, op.Return))
	}
	if proof != nil {
		g.file(op, key, saw, proof)
	}
}

// file reports a read with the earlier operations of its session that contradict it.
func (g *guarantees) file(op *history.Op, key string, saw component.Text, proof []witness) {
	first, last := proof[0], proof[len(proof)-1]
	kind, why := broken.NonMonotonicRead, fmt.Sprintf("op %d of the same session had already read a newer or conflicting state", last.op)
	switch {
	case last.wrote:
		kind, why = broken.MissedOwnWrite, fmt.Sprintf("op %d of the same session had already written a newer state", last.op)
	case len(proof) > 1: // nothing shows which of the two states is newer
		why = fmt.Sprintf("it was written only once, and the same session had observed it in op %d, and then another state in op %d", first.op, last.op)
		if first.wrote {
			kind = broken.InconsistentSession
		}
	}
	found, ops := verdict.OfOps(kind, op.ID).About(key), []history.Op{*op}
	for _, w := range proof {
		found.Ops, ops = append(found.Ops, w.op), append(ops, check.Forgotten(w.op))
	}
	g.findings.Fail(found, fmt.Sprintf("key %s: %s saw %s, but %s", key, op.Name(), saw, why), ops)
}

// readValue takes a value with its possible writes. It returns the session's operations that contradict it, or nil.
func (v *keyView) readValue(op *history.Op, value uint64, sources []source) []witness {
	change, replaced := v.replaced[value]
	switch {
	case len(sources) == 0: // provenance reports it
		return nil
	case sources[len(sources)-1].over < v.floor:
		return []witness{v.floorWitness}
	case replaced && len(sources) == 1:
		return change[:]
	}
	v.observe(value, sources[0].call, witness{op: op.ID})
	v.read = true
	return nil
}

// observe notes a value that wasn't written before a given time.
func (v *keyView) observe(value uint64, since time.Duration, by witness) {
	if (v.read || v.written) && value != v.last {
		v.replaced[v.last] = [2]witness{v.lastWitness, by}
	}
	v.last, v.lastWitness = value, by
	if since > v.floor {
		v.floor, v.floorWitness = since, by
	}
}

// readList is readValue for a list, which must begin with the one that was read last, and contain what the session has appended.
func (v *keyView) readList(op *history.Op, list string) []witness {
	if v.read && (len(list) < v.length || hashOf(list[:v.length]) != v.last) {
		return []witness{{op: v.lastRead}}
	}
	added := elementsOf(list[v.length:])
	for _, own := range v.appended {
		if !slices.Contains(added, own.element) {
			return []witness{{own.op, true}}
		}
	}
	v.read, v.last, v.length, v.lastRead, v.appended = true, hashOf(list), len(list), op.ID, nil
	return nil
}

// untested says which guarantee no session has exercised, or returns "".
func (g *guarantees) untested() string {
	switch {
	case g.afterWrite == 0:
		return "read-your-writes wasn't tested: no session read a key that it had written"
	case g.afterRead == 0:
		return "monotonic reads weren't tested: no session read a written key twice"
	}
	return ""
}
