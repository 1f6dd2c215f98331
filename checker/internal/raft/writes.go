package raft

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/broken"
)

// writes is what is known of how a cluster's logs carry out the operations. Only values that one operation alone asks for can be told apart.
type writes struct {
	puts     loggedPuts
	anyPut   bool     // an operation asks for one
	shared   bool     // several operations ask for one of the logs' puts
	repeated []spread // operations whose puts are in more than one entry

	// since is the first index of the log that goes back furthest, among those with the last committed entry.
	since uint64
	// from is the revision from which every write has to be in the logs: that of the first write since that index.
	from int64
	// missed is the last revision of a write that isn't in the logs.
	missed   int64
	unlogged []unlogged       // such writes, from that revision on
	askers   map[uint64]asker // of the puts that findings need
}

// spread is an operation with those of its puts that no earlier one asked for.
type spread struct {
	place int
	puts  []uint64
}

// unlogged is an acknowledged operation with those of its puts that no log has.
type unlogged struct {
	place int
	rev   int64
	puts  []uint64
}

// asker is how many operations ask for a put, and the place of the last one.
type asker struct{ place, ops int }

// loggedPuts are the puts of all different entries, ordered by their hashes, and then by their entries.
type loggedPuts struct {
	all    []loggedPut
	starts []uint32 // for each value of a hash's high bits: where its puts begin
	shift  uint     // that leaves these bits
}

type loggedPut struct {
	hash   uint64
	entry  uint32 // counted through all logs
	askers uint8  // up to two; only set in the first of those with the same hash
}

// putHash returns the hash of a put, and whether it may be an operation's own. Empty values are too common to tell operations apart.
func putHash(p verdict.Pair) (hash uint64, own bool) {
	return check.PairHash(p), p.Value != ""
}

// eachOwnPut calls do with the hash of every put of a request that may be its own.
func eachOwnPut(r *history.Request, do func(put uint64)) {
	verdict.EachPut(r, func(p verdict.Pair) {
		if put, own := putHash(p); own {
			do(put)
		}
	})
}

func (p *loggedPuts) add(e *history.Entry, number uint64) {
	if e.Request != nil {
		eachOwnPut(e.Request, func(put uint64) { p.all = append(p.all, loggedPut{hash: put, entry: uint32(number)}) })
	}
}

// index sorts the puts. Hashes are spread evenly, so that few have the same high bits.
func (p *loggedPuts) index() {
	slices.SortFunc(p.all, func(a, b loggedPut) int {
		if a.hash != b.hash {
			return cmp.Compare(a.hash, b.hash)
		}
		return cmp.Compare(a.entry, b.entry)
	})
	for p.shift = 64; 8<<(64-p.shift) < len(p.all); {
		p.shift--
	}
	p.starts = make([]uint32, 1<<(64-p.shift)+1)
	for _, put := range p.all {
		p.starts[put.hash>>p.shift+1]++
	}
	for i := 1; i < len(p.starts); i++ {
		p.starts[i] += p.starts[i-1]
	}
}

// find returns where the logs have a put.
func (p *loggedPuts) find(hash uint64) []loggedPut {
	near := p.all[p.starts[hash>>p.shift]:p.starts[hash>>p.shift+1]]
	from, _ := slices.BinarySearchFunc(near, hash, func(p loggedPut, hash uint64) int { return cmp.Compare(p.hash, hash) })
	n, _ := slices.BinarySearchFunc(near[from:], hash, func(p loggedPut, hash uint64) int { return cmp.Or(cmp.Compare(p.hash, hash), -1) })
	return near[from : from+n]
}

// own returns where the logs have a put, if exactly one operation asks for it.
func (p *loggedPuts) own(hash uint64) []loggedPut {
	if found := p.find(hash); len(found) > 0 && found[0].askers == 1 {
		return found
	}
	return nil
}

// indexPuts prepares for the operations, once the logs are read.
func (r *raft) indexPuts() {
	r.puts.index()
	last := r.lastCommitted(math.MaxUint64)
	r.since, r.from, r.missed = last.index, math.MaxInt64, math.MinInt64
	for _, l := range r.logs {
		if sameEntry(l.at(last.index), last) {
			r.since = min(r.since, l.first)
		}
	}
}

// numbered returns an entry by its number through all logs.
func (r *raft) numbered(number uint32) logEntry {
	left := uint64(number)
	for _, l := range r.logs {
		if left < l.length {
			return l.at(l.first + left)
		}
		left -= l.length
	}
	return logEntry{}
}

// asked takes the next operation.
func (r *raft) asked(place int, op *history.Op) {
	if op.Request.Kind == history.Get || len(r.logs) == 0 {
		return
	}
	var room [8]uint64
	puts := room[:0]
	verdict.EachPut(&op.Request, func(p verdict.Pair) {
		r.anyPut = true
		if put, own := putHash(p); own {
			puts = append(puts, put)
		}
	})
	slices.Sort(puts)
	first, lowest, highest := puts[:0], uint32(math.MaxUint32), uint32(0)
	for _, put := range slices.Compact(puts) {
		switch found := r.puts.find(put); {
		case len(found) == 0:
		case found[0].askers > 0:
			found[0].askers, r.shared = 2, true
		default:
			found[0].askers, first = 1, append(first, put)
			lowest, highest = min(lowest, found[0].entry), max(highest, found[len(found)-1].entry)
		}
	}
	if lowest < highest {
		r.repeated = append(r.repeated, spread{place, slices.Clone(first)})
	}
	r.wrote(op, func(uint64) { r.missed = max(r.missed, op.Result.Header.Revision) })
}

// wrote lowers r.from by an acknowledged write, and calls missing for each of its puts that the logs of this cluster should have, and lack.
func (r *raft) wrote(op *history.Op, missing func(put uint64)) {
	if op.Result.Outcome != history.OK {
		return
	}
	rev := op.Result.Header.Revision
	verdict.EachDone(&op.Request, &op.Result, func(p verdict.Pair) {
		put, own := putHash(p)
		switch found := r.puts.find(put); {
		case own && len(found) == 0 && r.cluster.Has(op):
			missing(put)
		case len(found) > 0 && found[0].askers == 1 && rev > 0 && rev < r.from && r.numbered(found[len(found)-1].entry).index >= r.since:
			r.from = rev
		}
	})
}

// mostUnlogged limits the writes that are kept because no log has them.
const mostUnlogged = 100_000

// findUnlogged reads the operations again if the logs may lack one of them. Most of those that they lack came before their first entries.
func (r *raft) findUnlogged(ctx context.Context, s *history.Stream) error {
	if r.since > 1 && r.shared { // a put may have seemed an operation's own
		r.from = math.MaxInt64
		if err := s.EachOp(ctx, func(op *history.Op) { r.wrote(op, func(uint64) {}) }); err != nil {
			return err
		}
	}
	if r.since <= 1 {
		r.from = 0
	}
	if r.missed < r.from || !r.matched() {
		return nil
	}
	place := -1
	return s.EachOp(ctx, func(op *history.Op) {
		place++
		w, logged := unlogged{place: place, rev: op.Result.Header.Revision}, false
		if w.rev < r.from || len(r.unlogged) == mostUnlogged {
			return
		}
		r.wrote(op, func(put uint64) { w.puts = append(w.puts, put) })
		eachOwnPut(&op.Request, func(put uint64) { logged = logged || r.puts.own(put) != nil })
		if len(w.puts) > 0 && !logged {
			r.unlogged = append(r.unlogged, w)
		}
	})
}

// matched reports whether any entry is known to carry out an operation.
func (r *raft) matched() bool {
	return slices.ContainsFunc(r.puts.all, func(p loggedPut) bool { return p.askers == 1 })
}

// again is a committed entry that carries out an operation once more.
type again struct {
	place  int
	before logEntry
}

// agains returns the operations that each entry carries out once more.
func (r *raft) agains() map[logEntry][]again {
	all := map[logEntry][]again{}
	for _, op := range r.repeated {
		var numbers []uint32
		for _, put := range op.puts {
			for _, p := range r.puts.own(put) {
				numbers = append(numbers, p.entry)
			}
		}
		slices.Sort(numbers)
		numbers = slices.Compact(numbers)
		for i := 1; i < len(numbers); i++ {
			if before, e := r.numbered(numbers[i-1]), r.numbered(numbers[i]); r.isCommitted(before) && r.isCommitted(e) {
				all[e] = append(all[e], again{op.place, before})
			}
		}
	}
	return all
}

// acknowledged looks for acknowledged writes that are in no log. A member that was killed may not have saved that it had committed its last
// entries, so an entry counts even if no member knew that.
func (r *raft) acknowledged(w *check.Window) {
	if !r.lastCommitted(math.MaxUint64).exists() || !r.anyPut {
		return
	}
	if !r.matched() {
		r.Note("no entry of the log could be matched with a client's write")
		return
	}
	if r.since > 1 {
		r.Note("the logs start after a snapshot, at entry %d: writes before revision %d are not checked", r.since, r.from)
	}
	for _, write := range r.unlogged {
		if slices.ContainsFunc(write.puts, func(put uint64) bool { return r.askers[put].ops == 1 }) {
			op := w.OpAt(write.place)
			r.Fail(verdict.OfOps(broken.AcknowledgedNotInLog, op.ID), fmt.Sprintf("op %d was acknowledged at revision %d and is in no member's log", op.ID, write.rev), []history.Op{op})
		}
	}
	if len(r.unlogged) == mostUnlogged {
		r.Doubt("limit", "only the first %d writes that are missing from all logs were examined", mostUnlogged)
	}
}

// askedFor are the operations that alone asked for what entries write.
func (r *raft) askedFor(w *check.Window, entries ...*history.Entry) (ops []history.Op) {
	var places []int
	for _, e := range entries {
		if e.Request == nil {
			continue
		}
		eachOwnPut(e.Request, func(put uint64) {
			if by := r.askers[put]; by.ops == 1 && !slices.Contains(places, by.place) {
				places, ops = append(places, by.place), append(ops, w.OpAt(by.place))
			}
		})
	}
	return ops
}
