package reduce

import (
	"cmp"
	"slices"
	"sort"
	"time"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/symptom"
	"github.com/whitewater-kv/whitewater/internal/model"
)

// entry is a request or a watch of a run, as a line of a list. Its revisions are still those of that run.
type entry struct {
	history.Line
	result   *history.Result // that it had; nil for a watch or a pause
	revision int64           // of the store, after it
	wrote    bool            // it made that revision
	moment   time.Duration   // orders the entries that made no revision
	accused  bool            // the finding names it
	probe    bool            // Whitewater sent it around a fault
}

// accusation is what a symptom says about the requests that led to it.
type accusation struct {
	ops, watches []int
	keys         []string
	until        time.Duration
}

// accusationOf looks at a symptom's first finding, and at the one that proves it best. A stored symptom has neither, and accuses nothing.
func accusationOf(bug *symptom.Symptom) accusation {
	a := accusation{until: verdict.Forever}
	if bug == nil || bug.Lead == nil || len(bug.Sightings) == 0 {
		return a
	}
	first := &bug.Sightings[0]
	if a.until = first.At; first.Watch != nil && (first.Check == bug.Lead.Check || bug.Lead.Watch != nil) {
		a.watches = []int{*first.Watch}
	}
	a.ops, a.keys = slices.Concat(first.Ops, bug.Lead.Ops), slices.Concat(first.Keys, bug.Lead.Keys)
	return a
}

// entriesOf returns the requests and watches of a run, in the order in which the store has carried them out, as far as the history shows that.
// Their times count from origin.
func entriesOf(h *history.History, a accusation, origin time.Duration) (all []*entry) {
	reached, written, clients := revisionsOver(h), revisionsOfValues(h), map[history.NodeID][]time.Duration{}
	for i := range h.Ops {
		op := &h.Ops[i]
		if op.Stage == history.Final || op.Result.Outcome == history.Fail && history.NotSent(op.Result.Error) {
			continue
		}
		e := &entry{result: &op.Result, accused: slices.Contains(a.ops, op.ID), probe: op.Stage == history.Probe}
		e.Line = history.Line{Node: op.Node, At: op.Call - origin, Request: op.Request}
		if e.probe {
			e.Client, e.At = firstProbeClient+op.Process, max(0, e.At-headStart(op))
		} else {
			e.Client = idleClient(clients, op.Node, op.Call, op.Return)
		}
		if op.Request.Kind == history.Grant { // later requests name the lease, so it must get the same ID again
			e.Request.Lease = cmp.Or(op.Request.Lease, op.Result.Lease)
		}
		e.place(op, reached, written)
		all = append(all, e)
	}
	for i := range h.Watches {
		w := &h.Watches[i]
		e := &entry{accused: slices.Contains(a.watches, w.ID), moment: w.Opened}
		if !e.accused && (w.Purpose != "load" || w.Resumes >= 0) { // the harness opens and resumes these by itself
			continue
		}
		if len(w.Responses) > 0 {
			e.moment = w.Responses[0].At
		}
		e.Line = history.Line{Client: history.Process(-1 - i), Node: w.Node, At: max(0, min(w.Opened, h.Meta.LoadEnd)-origin), Watch: w.Asked()}
		e.revision = reached(e.moment)
		all = append(all, e)
	}
	slices.SortStableFunc(all, inOrder)
	return all
}

// inOrder compares entries by when the store has carried them out.
func inOrder(a, b *entry) int {
	return cmp.Or(cmp.Compare(a.revision, b.revision), cmp.Compare(a.rank(), b.rank()), cmp.Compare(a.moment, b.moment))
}

// firstProbeClient keeps the clients of probes apart from those of the load.
const firstProbeClient = 1 << 24

// headStart returns how much earlier a probe is sent as part of a list. A fault waits for the writes of probes, but not for those of a list.
func headStart(op *history.Op) time.Duration {
	if op.Request.ReadOnly() {
		return 0
	}
	return 2*min(op.Return-op.Call, usualLatency) + time.Millisecond
}

// probedAt returns the revisions that faults have made with requests of their own, in order.
func probedAt(h *history.History) (revisions []int64) {
	for i := range h.Ops {
		if op := &h.Ops[i]; op.Stage == history.Probe && op.Result.Outcome == history.OK && changed(op) {
			revisions = append(revisions, op.Result.Header.Revision)
		}
	}
	slices.Sort(revisions)
	return revisions
}

// rank puts the request that made a revision before those that saw it.
func (e *entry) rank() int {
	if e.wrote {
		return 0
	}
	return 1
}

// usualLatency is how soon a request has probably reached the store, even if its answer came much later or never.
const usualLatency = 50 * time.Millisecond

// place finds out where an operation belongs among the store's revisions.
func (e *entry) place(op *history.Op, reached func(time.Duration) int64, written map[string]int64) {
	switch {
	case op.Request.Kind == history.Compact: // before anything that may have noticed it
		e.moment, e.revision = op.Call, reached(op.Call)
	case op.Result.Outcome == history.OK:
		e.moment, e.revision = op.Return, cmp.Or(op.Result.Header.Revision, reached(op.Return))
		e.wrote = op.Result.Header.Revision > 0 && changed(op)
	default:
		e.moment = min(op.Return, op.Call+usualLatency)
		e.revision = reached(e.moment)
		for req := range model.Requests(&op.Request) {
			if revision, seen := written[req.Value]; seen && req.Value != "" {
				e.revision, e.wrote = revision, true
			}
		}
	}
}

// changed reports whether an acknowledged operation has changed a key.
func changed(op *history.Op) bool {
	for req, res := range model.Done(&op.Request, &op.Result) {
		switch req.Kind {
		case history.Put, history.Append, history.Lock, history.Unlock, history.Campaign, history.Proclaim, history.Resign:
			return true
		}
		if res.Deleted > 0 || req.Kind == history.CAS && res.Succeeded {
			return true
		}
	}
	return false
}

// revisionsOver returns a function that says which revision clients had been told until some time.
func revisionsOver(h *history.History) func(time.Duration) int64 {
	type point struct {
		at       time.Duration
		revision int64
	}
	var points []point
	for i := range h.Ops {
		points = append(points, point{h.Ops[i].Return, h.Ops[i].Result.Header.Revision})
	}
	slices.SortFunc(points, func(a, b point) int { return cmp.Compare(a.at, b.at) })
	for i := 1; i < len(points); i++ {
		points[i].revision = max(points[i].revision, points[i-1].revision)
	}
	return func(at time.Duration) int64 {
		if n := sort.Search(len(points), func(i int) bool { return points[i].at > at }); n > 0 {
			return max(1, points[n-1].revision)
		}
		return 1
	}
}

// revisionsOfValues returns the first revision at which a watch saw each value. That places writes without an answer.
func revisionsOfValues(h *history.History) map[string]int64 {
	written := map[string]int64{}
	for i := range h.Watches {
		for _, r := range h.Watches[i].Responses {
			for _, e := range r.Events {
				written[e.KV.Value] = min(cmp.Or(written[e.KV.Value], e.KV.Mod), e.KV.Mod)
			}
		}
	}
	return written
}

// idleClient returns a client of a member that is free at a call, and notes that it is busy until the return. Runs retire a process after
// each timeout, and a list would need a connection for each of those.
func idleClient(busy map[history.NodeID][]time.Duration, node history.NodeID, call, ret time.Duration) history.Process {
	i := slices.IndexFunc(busy[node], func(until time.Duration) bool { return until <= call })
	if i < 0 {
		i, busy[node] = len(busy[node]), append(busy[node], 0)
	}
	busy[node][i] = ret
	return history.Process(i)
}

// idle reports whether the entry left the store as it was, as far as its client knows.
func (e *entry) idle() bool {
	return e.result == nil || e.Request.ReadOnly() || e.result.Outcome == history.Fail
}

// concerns reports whether a request may have to do with some keys. Those without any key do, such as compactions.
func (e *entry) concerns(keys []string) bool {
	for req := range model.Requests(&e.Request) {
		if req.Key == "" && req.Kind != history.Txn || slices.ContainsFunc(keys, func(key string) bool { return history.InRange(key, req.Key, req.End) }) {
			return true
		}
	}
	return false
}

// with returns a copy of the entry with another request.
func (e *entry) with(req history.Request) *entry {
	other := *e
	other.Request = req
	return &other
}

// decided returns a transaction without its conditions, and with only the steps that it carried out. It then does the same when the writes
// that its conditions looked at are left out.
func decided(req history.Request, res *history.Result) history.Request {
	if req.Kind != history.Txn {
		return req
	}
	steps := slices.Clone(model.Side(&req, res.Succeeded))
	for i := range steps {
		if answer := model.Answer(res, i); !model.Unanswered(answer) {
			steps[i] = decided(steps[i], answer)
		}
	}
	req.If, req.Then, req.Else = nil, steps, nil
	return req
}
