package generate

import (
	"math/rand/v2"
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

// leaseMutations need more time than a run of the store in memory has, or a rare order of requests. Each adds a lease after the history's end.
var leaseMutations = []Mutation{
	{"lease-never-expires", "a key is still there a minute after its lease of 2 s", registerBase, []string{"lease"}, leased(func(e *epilogue) {
		e.now += time.Minute
		e.add(history.Request{Kind: history.Get, Key: leasedKey}, history.Result{Outcome: history.OK, KVs: []history.KV{e.pair}, Count: 1})
	})},
	{"grant-lost-in-election", "a key disappears after an election, long before its grant runs out", registerBase, []string{"lease"}, leased(func(e *epilogue) {
		e.add(history.Request{Kind: history.Get, Key: leasedKey}, history.Result{Outcome: history.OK, KVs: []history.KV{e.pair}, Count: 1})
		e.header.Term++
		e.header.Revision++
		e.add(history.Request{Kind: history.Get, Key: leasedKey}, history.Result{Outcome: history.OK})
	})},
	{"revoked-lease-exists", "the ID of a revoked lease can't be granted again", registerBase, []string{"lease"}, leased(func(e *epilogue) {
		e.revoke()
		e.add(history.Request{Kind: history.Grant, Lease: addedLease, TTL: 2}, history.Result{Outcome: history.Fail, Error: "lease exists"})
	})},
	{"revoked-lease-listed", "a member lists a lease that it has revoked", registerBase, []string{"lease"}, leased(func(e *epilogue) {
		e.revoke()
		e.add(history.Request{Kind: history.Inspect, Value: "leases"}, history.Result{Outcome: history.OK, Keys: history.IDs([]uint64{addedLease})})
	})},
	{"alarm-not-listed", "a full store lists no alarm", registerBase, []string{"lists"}, leased(func(e *epilogue) {
		e.h.Faults = append(e.h.Faults, history.Fault{
			Name: "quota", Effects: []history.Effect{history.Fills}, TookEffect: true, Start: e.now, Active: e.now, Heal: e.now + time.Second, End: e.now + time.Second,
		})
		e.add(history.Request{Kind: history.Inspect, Value: "alarms"}, history.Result{Outcome: history.OK})
	})},
}

const (
	addedLease = 77
	leasedKey  = "lease/added"
)

// epilogue adds operations to the end of a history, one after the other.
type epilogue struct {
	h       *history.History
	now     time.Duration
	process history.Process
	header  history.Header
	pair    history.KV // the key under the lease
}

// leased returns a mutation that grants a lease of 2 s, puts a key under it, and then goes on wrongly.
func leased(wrong func(*epilogue)) func(*history.History, *rand.Rand) bool {
	return func(h *history.History, _ *rand.Rand) bool {
		e := &epilogue{h: h}
		for _, op := range h.Ops {
			e.now, e.process = max(e.now, op.Return), max(e.process, op.Process+1)
			if op.Result.Header.Revision > e.header.Revision {
				e.header = history.Header{Revision: op.Result.Header.Revision, Term: op.Result.Header.Term}
			}
		}
		if e.header.Revision == 0 || len(h.Meta.Nodes) == 0 {
			return false
		}
		h.Meta.ElectionTimeout, h.Meta.Simulated = time.Second, true
		e.add(history.Request{Kind: history.Grant, Lease: addedLease, TTL: 2}, history.Result{Outcome: history.OK, Lease: addedLease, TTL: 2})
		e.header.Revision++
		e.pair = history.KV{Key: leasedKey, Value: "1", Create: e.header.Revision, Mod: e.header.Revision, Version: 1, Lease: addedLease}
		e.add(history.Request{Kind: history.Put, Key: leasedKey, Value: "1", Lease: addedLease}, history.Result{Outcome: history.OK})
		wrong(e)
		return true
	}
}

func (e *epilogue) revoke() {
	e.header.Revision++
	e.add(history.Request{Kind: history.Revoke, Lease: addedLease}, history.Result{Outcome: history.OK})
}

func (e *epilogue) add(req history.Request, res history.Result) {
	if res.Outcome == history.OK {
		res.Header = e.header
	}
	call := e.now + time.Millisecond
	e.now = call + time.Millisecond
	e.h.Ops = append(e.h.Ops, history.Op{
		ID: len(e.h.Ops), Process: e.process, Node: e.h.Meta.Nodes[0], Stage: history.Probe, Due: call, Call: call, Return: e.now, Request: req, Result: res,
	})
}
