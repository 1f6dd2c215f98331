// Package generate makes histories: valid ones, from a simulated store with concurrent clients, and broken ones, from
// valid ones and a named mutation. They are what checkers are tested and measured with.
package generate

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/model"
)

// Options say what a history contains. The zero value of each is none, or the least that makes sense.
type Options struct {
	Ops, Clients, Keys, Nodes int
	// Mix is the weight of each kind of operation: Get, Put, CAS, Delete, Range, Txn. Nil means the first three.
	Mix     map[history.Kind]int
	Unknown float64 // share of operations whose outcome stays unknown; every other one of them takes effect
	Fail    float64 // share of operations that are refused
	// Stale is the share of reads that are serializable: answered from a past state of their member.
	Stale    float64
	Past     float64 // share of ranges that read a past revision
	Rare     bool    // also sorted and filtered ranges, compares with ranges, and puts that keep the value or the lease
	Leases   int     // leases that keys are put under, each ending on its own
	Values   int     // distinct values; 0 = every value is written once
	Plain    bool    // a store without revisions and without previous values
	Watches  bool    // an observer on every member, and a replay from revision 1 after the end
	Final    bool    // every key is read through every member at the end
	Evidence bool    // statuses, logs and write-ahead logs of the members
	Prefix   string  // of the keys; "" = "k"

	SingleDeletes bool // no delete covers a range
}

// Everything is all that the whole key space offers.
func Everything() map[history.Kind]int {
	return map[history.Kind]int{history.Get: 4, history.Put: 4, history.CAS: 2, history.Delete: 1, history.Range: 2, history.Txn: 3}
}

// History makes a valid history.
func History(rng *rand.Rand, o Options) *history.History {
	h, s := &history.History{}, newSim(rng, o)
	s.run(func(op *history.Op) { h.Ops = append(h.Ops, *op) })
	s.finish(h)
	h.Sort()
	return h
}

// Stream makes the operations of a valid history without keeping them. They come in the order in which they take effect, which is not
// quite that of their calls or returns.
func Stream(rng *rand.Rand, o Options, each func(*history.Op)) {
	n := 0
	newSim(rng, o).run(func(op *history.Op) {
		op.ID = n
		n++
		each(op)
	})
}

// latency is the longest time that a request or its answer takes, and that a client waits before its next request.
const latency = time.Millisecond

// sim is a store and its clients, in simulated time.
type sim struct {
	Options
	rng       *rand.Rand
	now       time.Duration
	store     *model.Store
	nodes     []history.NodeID
	kinds     []history.Kind
	flights   []flight
	process   history.Process          // the last one that began
	value     int                      // the last one that was written
	ended     map[int64]bool           // leases
	compacted int64                    // revision
	shown     map[history.NodeID]int64 // the last revision that each member has shown in serializable reads
	log       []history.WatchResponse  // the changes of each revision from 2 on, if they are needed
	entries   []history.Entry          // of the members' logs
}

// flight is an operation on its way to the store.
type flight struct {
	op     history.Op // with the outcome that its client will see
	effect time.Duration
}

func newSim(rng *rand.Rand, o Options) *sim {
	o.Ops, o.Clients, o.Keys, o.Nodes = max(o.Ops, 1), max(o.Clients, 1), max(o.Keys, 1), max(o.Nodes, 1)
	if o.Mix == nil {
		o.Mix = map[history.Kind]int{history.Get: 6, history.Put: 3, history.CAS: 1}
	}
	o.Prefix = cmp.Or(o.Prefix, "k")
	s := &sim{Options: o, rng: rng, store: model.NewStore(), shown: map[history.NodeID]int64{}, ended: map[int64]bool{}}
	for i := range o.Nodes {
		s.nodes = append(s.nodes, history.NodeID(fmt.Sprintf("n%d", i+1)))
	}
	for k := range history.Kinds {
		for range o.Mix[k] {
			s.kinds = append(s.kinds, k)
		}
	}
	return s
}

func (s *sim) fresh() history.Process { s.process++; return s.process }

// soon is a moment up to one latency after another.
func (s *sim) soon(after time.Duration) time.Duration {
	return after + 1 + time.Duration(s.rng.Int64N(int64(latency)))
}

// run carries the clients' requests out in the order in which they take effect. What is still on its way at the end was never sent.
func (s *sim) run(each func(*history.Op)) {
	ends := s.grants(each)
	for i := range s.Clients {
		s.call(s.fresh(), s.nodes[i%len(s.nodes)], s.now)
	}
	last := s.now
	for n := range s.Ops {
		next := 0
		for i := range s.flights {
			if s.flights[i].effect < s.flights[next].effect {
				next = i
			}
		}
		op := s.flights[next].op
		s.now = s.flights[next].effect
		s.flights[next] = s.flights[len(s.flights)-1]
		s.flights = s.flights[:len(s.flights)-1]
		for lease, end := range ends {
			if end == n {
				s.expire(leaseID(lease))
			}
		}
		if op.Result.Outcome == history.OK {
			op.Result = s.answer(&op)
		} else if op.Result.Outcome == history.Unknown && s.rng.IntN(2) == 0 {
			s.answer(&op) // which the client never gets
		}
		if op.Result.Outcome != history.Unknown {
			s.call(op.Process, op.Node, op.Return)
		}
		last = max(last, op.Return)
		each(&op)
	}
	s.now = last
}

// call has a client send its next request, some time after a moment. If it won't get an answer, the operation may take effect even after the
// client has given up and gone on as another process.
func (s *sim) call(process history.Process, node history.NodeID, after time.Duration) {
	at := s.soon(after)
	f := flight{op: history.Op{Process: process, Node: node, Request: s.request(), Due: at, Call: at}, effect: s.soon(at)}
	f.op.Return = s.soon(f.effect)
	switch p := s.rng.Float64(); {
	case p < s.Unknown:
		f.op.Result.Error = history.DeadlineExceeded
		f.op.Return, f.effect = at+4*latency, at+1+time.Duration(s.rng.Int64N(int64(8*latency)))
		s.call(s.fresh(), node, f.op.Return)
	case p < s.Unknown+s.Fail:
		f.op.Result = history.Result{Outcome: history.Fail, Error: "refused"}
	default:
		f.op.Result.Outcome = history.OK
	}
	s.flights = append(s.flights, f)
}

// answer carries an operation out on the store, and returns what the client is answered.
func (s *sim) answer(op *history.Op) (res history.Result) {
	req := &op.Request
	if why := s.refused(req); why != "" {
		return history.Result{Outcome: history.Fail, Error: why}
	}
	switch {
	case req.Serializable: // its member answers from a state that it has not gone back behind
		first := max(s.shown[op.Node], 1)
		rev := first + s.rng.Int64N(s.store.Revision-first+1)
		s.shown[op.Node] = rev
		model.Read(s.past(rev), req, &res)
		res.Header.Revision = rev
	case req.Kind == history.Compact:
		s.compacted = req.Revision
		res.Header.Revision = s.store.Revision
	case req.Revision != 0:
		model.Read(s.past(req.Revision), req, &res)
		res.Header.Revision = s.store.Revision
	default:
		var changes []model.Change
		if res, changes = model.Eval(s.store, s.store.Revision, req); len(changes) > 0 {
			s.change(req, changes)
		}
	}
	model.Cut(req, &res)
	res.Outcome = history.OK
	if s.Plain {
		plain(&res)
		return res
	}
	res.Header.Member, res.Header.Term = memberID(op.Node), 2
	return res
}

// refused is why the store refuses a request: a put that names a lease that has ended, or what is compacted. "" = it doesn't.
func (s *sim) refused(req *history.Request) string {
	switch {
	case req.Lease != 0 && s.ended[req.Lease]:
		return "lease not found"
	case req.KeepsPart():
		if _, ok := s.store.Get(req.Key); !ok {
			return "key not found"
		}
	case req.Kind == history.Compact && req.Revision <= s.compacted, req.Kind == history.Range && req.Revision != 0 && req.Revision < s.compacted:
		return "compacted"
	}
	return ""
}

// past is the store as it was at a revision: the present one, without all later changes.
func (s *sim) past(rev int64) model.View {
	var undone []model.Change
	for i := int64(len(s.log)) - 1; i >= rev-1; i-- {
		for _, e := range s.log[i].Events {
			if e.Prev == nil {
				undone = append(undone, model.Change{KV: e.KV, Deleted: true})
			} else {
				undone = append(undone, model.Change{KV: *e.Prev})
			}
		}
	}
	return model.Overlay(s.store, &undone)
}

// change makes a revision, and records it as far as it is needed.
func (s *sim) change(req *history.Request, changes []model.Change) {
	rev := s.store.Revision + 1
	if s.Watches || s.Stale > 0 || s.Past > 0 {
		r := history.WatchResponse{At: s.now, Header: history.Header{Revision: rev}}
		for _, c := range changes {
			e := history.Event{Delete: c.Deleted, KV: c.KV}
			if kv, ok := s.store.Get(c.KV.Key); ok {
				e.Prev = &kv
			}
			r.Events = append(r.Events, e)
		}
		s.log = append(s.log, r)
	}
	s.enter(req)
	s.store.Apply(rev, changes)
}

// plain takes from an answer what a store without revisions doesn't answer.
func plain(res *history.Result) {
	res.Header.Revision, res.Prev = 0, nil
	for i := range res.KVs {
		res.KVs[i] = history.KV{Key: res.KVs[i].Key, Value: res.KVs[i].Value}
	}
	for i := range res.Responses {
		plain(&res.Responses[i])
	}
}
