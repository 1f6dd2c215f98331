package opinion

import (
	"hash/crc32"
	"hash/maphash"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/checker/internal/linearizable/certificate"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/model"
)

// Registers gathers the operations of a history by key. Whenever they outgrow the budget, it gives up half of the keys.
type Registers struct {
	rules  certificate.Rules
	budget Budget
	seed   maphash.Seed
	labels map[value]string // the beginnings of the first values, for pictures

	keys   map[string]*register
	ranges map[keyRange]bool // that requests have covered; true = one may have changed keys
	finals []finalRange
	quiet  *certificate.Ranges
	apart  []*history.Op // ranges that are among the finals as long as nothing turns out to overlap them
	below  uint64        // keys are kept if their checksums are lower
	bytes  int
	steps  int // that are kept

	added, expected int // operations so far, and in all

	joins        bool // some requests aren't those of registers
	historyBytes int  // what the whole history would need in memory
}

// register is what happened to one key.
type register struct {
	steps             []step
	readWithOthers    bool // so its steps can show a violation, but not that there is none
	writtenWithOthers bool // so its steps are incomplete
}

type keyRange struct{ key, end string }

// finalRange is a range that was read after the last write, or that overlaps none. It says the same as a single read of each key that it covers.
type finalRange struct {
	keyRange
	read step
}

// value is the hash of a value, or one of these.
type value uint64

const (
	none       value = iota // the step doesn't see or write anything
	absent                  // the key doesn't exist
	impossible              // nothing writes it
)

// step is an operation on a register.
type step struct {
	call, back   time.Duration
	sees, writes value
	process      int32
	differs      bool // all that it has seen is that the value was another one than sees
	maybe        bool // its outcome is unknown
	joint        bool // its transaction wrote other keys at the same moment
}

// What things take in memory, roughly.
const (
	stepBytes = 64
	keyBytes  = 128
	opBytes   = 1024
	pairBytes = 256
)

// Pictures show the first operations on a few keys, so only early values get a label.
const (
	mostLabels     = 20_000
	mostLabeledOps = 100_000
)

// Gather begins a history with so many operations. The rules have to learn from each operation before Decide is called.
func Gather(rules certificate.Rules, ops int, budget Budget) *Registers {
	return &Registers{
		rules: rules, budget: budget, expected: ops, below: allKeys, seed: maphash.MakeSeed(),
		labels: map[value]string{absent: "absent", impossible: "a contradiction"}, keys: map[string]*register{}, ranges: map[keyRange]bool{},
		quiet: certificate.NewRanges(),
	}
}

// Add takes the next operation.
func (r *Registers) Add(op *history.Op) {
	req, res := &op.Request, &op.Result
	r.added++
	r.historyBytes += opBytes + len(req.Value)
	verdict.EachRead(res, func(kv *history.KV) { r.historyBytes += pairBytes + len(kv.Value) })
	s := step{call: op.Call, back: op.Return, process: int32(op.Process), maybe: res.Outcome == history.Unknown}
	separable := r.quiet.Add(op)
	switch {
	case isRegisterRequest(req) && !r.keeps(req.Key):
	case !r.rules.Judged(op):
		certificate.Named(req, func(key string) { r.of(key) }) // final ranges must not show it
	case req.Kind == history.Range && op.Stage == history.Final && isPlain(req):
		r.addFinal(op, s)
	case separable && len(r.apart) < certificate.MostSeparable && !slices.ContainsFunc(res.KVs, r.isUnnamed):
		r.apart = append(r.apart, op)
		r.addFinal(op, s)
	case isRegisterRequest(req):
		r.describe(op, &s)
		r.add(req.Key, s)
	case !s.maybe && onlyPuts(req):
		r.joins, s.joint = true, true
		for _, put := range req.Then {
			s.writes = r.valueOf(put.Value)
			r.add(put.Key, s)
		}
	default:
		r.join(req)
	}
	for r.bytes > r.budget.Bytes && len(r.keys) > 0 || r.willOutgrowBudget() {
		r.halve()
	}
}

// isUnnamed reports whether no request has named a pair's key so far. One that does so later would miss this read.
func (r *Registers) isUnnamed(kv history.KV) bool { return r.keys[kv.Key] == nil && r.keeps(kv.Key) }

// willOutgrowBudget reports whether some keys will have to be given up, which is cheaper before their steps are gathered.
func (r *Registers) willOutgrowBudget() bool {
	const sample = 1 << 16 // operations from which the rest are estimated
	if r.added%sample != 0 || len(r.keys) < 2 {
		return false
	}
	return float64(r.steps*stepBytes)*float64(r.expected)/float64(r.added) > float64(r.budget.Bytes)
}

func isRegisterRequest(req *history.Request) bool {
	switch req.Kind {
	case history.Get, history.Put, history.Delete, history.CAS:
		return req.End == "" && isPlain(req)
	}
	return false
}

// isPlain reports whether a request is about present values, and nothing else.
func isPlain(req *history.Request) bool {
	options := req.Option()
	options.NoPrev = false
	return req.Revision == 0 && req.Lease == 0 && !req.KeysOnly && !req.CountOnly && options == history.Options{}
}

// onlyPuts reports whether a request is a transaction of nothing but puts, such as a benchmark's preload.
func onlyPuts(req *history.Request) bool {
	other := func(sub history.Request) bool { return sub.Kind != history.Put || !isPlain(&sub) }
	return req.Kind == history.Txn && len(req.If) == 0 && !slices.ContainsFunc(req.Then, other)
}

// standsAlone reports whether the steps, in the order of their calls, say all there is to say of the key. A transaction is the same as
// its single puts if nothing else happens to their keys meanwhile.
func (reg *register) standsAlone() bool {
	lastReturn, lastJoint := time.Duration(-1), time.Duration(-1)
	for _, s := range reg.steps {
		if s.call < lastJoint || s.joint && s.call < lastReturn {
			return false
		}
		lastReturn = max(lastReturn, s.back)
		if s.joint {
			lastJoint = s.back
		}
	}
	return !reg.readWithOthers
}

// describe fills in what an operation on a register has seen and written.
func (r *Registers) describe(op *history.Op, s *step) {
	req, res := &op.Request, &op.Result
	switch req.Kind {
	case history.Get:
		s.sees = r.found(res.KVs, absent)
	case history.Put:
		s.sees, s.writes = r.found(res.Prev, none), r.valueOf(req.Value) // many stores never say what they have replaced
	case history.Delete:
		s.sees, s.writes = r.found(res.Prev, none), absent
	case history.CAS:
		expected, found := r.valueOf(req.Expect), r.found(res.KVs, none)
		switch {
		case res.Succeeded || s.maybe:
			s.sees, s.writes = expected, r.valueOf(req.Value)
		case found == expected: // it can't have lost to that value
			s.sees = impossible
		case found == none:
			s.sees, s.differs = expected, true
		default:
			s.sees = found
		}
	}
}

func (r *Registers) found(kvs []history.KV, otherwise value) value {
	if len(kvs) == 0 {
		return otherwise
	}
	return r.valueOf(kvs[0].Value)
}

func (r *Registers) valueOf(text string) value {
	v := value(maphash.String(r.seed, text) | 4) // none of the constants
	if len(r.labels) < mostLabels && r.added < mostLabeledOps && r.labels[v] == "" {
		r.labels[v] = strings.Clone(verdict.ClipText(text, 24))
	}
	return v
}

func (r *Registers) addFinal(op *history.Op, read step) {
	covered := keyRange{op.Request.Key, op.Request.End}
	for _, kv := range op.Result.KVs {
		if r.keys[kv.Key] != nil { // the others aren't ours
			read.sees = r.valueOf(kv.Value)
			r.add(kv.Key, read)
		}
		if op.Result.More || int64(len(op.Result.KVs)) == op.Request.Limit {
			covered.end = kv.Key + "\x00"
		}
	}
	read.sees = absent
	r.finals = append(r.finals, finalRange{covered, read})
}

// join notes the keys of a request that isn't one of a register.
func (r *Registers) join(req *history.Request) {
	r.joins = true
	for sub := range model.Requests(req) {
		for _, compare := range sub.If {
			r.cover(keyRange{compare.Key, compare.End}, false)
		}
		if sub.Kind != history.Txn {
			r.cover(keyRange{sub.Key, sub.End}, !sub.ReadOnly())
		}
	}
}

func (r *Registers) cover(keys keyRange, writes bool) {
	const mostRanges = 256
	if keys.end == "" {
		r.of(keys.key).join(writes)
		return
	}
	if _, known := r.ranges[keys]; !known && len(r.ranges) >= mostRanges {
		keys = keyRange{"\x00", "\x00"} // all of them
	}
	r.ranges[keys] = r.ranges[keys] || writes
}

func (reg *register) join(writes bool) {
	if reg != nil {
		reg.readWithOthers = true
		reg.writtenWithOthers = reg.writtenWithOthers || writes
	}
}

func (r *Registers) add(key string, s step) {
	if reg := r.of(key); reg != nil && !reg.writtenWithOthers {
		reg.steps = append(reg.steps, s)
		r.bytes += stepBytes
		r.steps++
	}
}

// of returns the register of a key, or nil if the key was given up.
func (r *Registers) of(key string) *register {
	reg := r.keys[key]
	if reg == nil && r.keeps(key) {
		reg = &register{}
		r.keys[strings.Clone(key)] = reg
		r.bytes += keyBytes + len(key)
	}
	return reg
}

// allKeys is above every checksum.
const allKeys = 1 << 32

// checksum has no seed, so that the same keys are kept each time.
func checksum(key string) uint64 { return uint64(crc32.ChecksumIEEE([]byte(key))) }

func (r *Registers) keeps(key string) bool { return r.below == allKeys || checksum(key) < r.below }

// halve gives up half of the keys, and as many of those that are still to come. The last key only goes if it is too large by itself.
func (r *Registers) halve() {
	var sums []uint64
	for key := range r.keys {
		sums = append(sums, checksum(key))
	}
	slices.Sort(sums)
	r.below = sums[len(sums)/2]
	for key, reg := range r.keys {
		if !r.keeps(key) {
			r.bytes -= keyBytes + len(key) + stepBytes*len(reg.steps)
			r.steps -= len(reg.steps)
			delete(r.keys, key)
		}
	}
}

// finish applies the ranges to their keys. It returns the keys whose steps are complete, in order.
func (r *Registers) finish() []string {
	for _, op := range r.apart {
		if r.quiet.Retracted(op) {
			r.join(&op.Request)
		}
	}
	maps.DeleteFunc(r.keys, func(key string, _ *register) bool { return r.rules.Exempt(key) })
	keys := slices.Sorted(maps.Keys(r.keys))
	for covered, writes := range r.ranges {
		for _, key := range model.Within(keys, covered.key, covered.end) {
			r.keys[key].join(writes)
		}
	}
	for _, final := range r.finals {
		shown := func(s step) bool { return s.call == final.read.call && s.process == final.read.process }
		for _, key := range model.Within(keys, final.key, final.end) {
			if !slices.ContainsFunc(r.keys[key].steps, shown) {
				r.add(key, final.read)
			}
		}
	}
	return slices.DeleteFunc(keys, func(key string) bool { return r.keys[key].writtenWithOthers })
}
