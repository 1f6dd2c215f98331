package keys

import (
	"cmp"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/findings/broken"
)

// laggingStore is a model of a sequentially consistent store. It has one log, and each connection reads from its own position in it. That
// position goes back whenever the connection is replaced.
type laggingStore struct {
	rng      *rand.Rand
	bug      string // the kind of finding that it deserves; "" = it is correct
	distinct int    // how many values there are

	h         history.History
	now       time.Duration
	states    []map[string]string // after each entry of the log
	delayed   []history.Request   // indeterminate writes that may still take effect
	processes history.Process
}

type laggingClient struct {
	process   history.Process
	positions map[history.NodeID]int // by member
	op        *history.Op            // under way
	served    bool
}

func laggingHistory(seed uint64, bug string) *history.History {
	s := &laggingStore{rng: rand.New(rand.NewPCG(seed, 1)), bug: bug, distinct: 1 << 30, states: []map[string]string{{}}}
	if bug == "" && seed%3 == 0 {
		s.distinct = 4
	}
	s.h.Meta = history.Meta{Nodes: []history.NodeID{"n1", "n2"}, Promised: []string{history.SessionGuarantees}}
	clients := make([]laggingClient, 1+s.rng.IntN(5))
	for i := range clients {
		s.processes++
		clients[i] = laggingClient{process: s.processes, positions: map[history.NodeID]int{}}
	}
	for range 1500 {
		s.advance(&clients[s.rng.IntN(len(clients))])
		if s.oneIn(200) {
			s.restart(clients)
		}
		if len(s.delayed) > 0 && s.oneIn(100) {
			s.commit(s.delayed[0])
			s.delayed = s.delayed[1:]
		}
	}
	for i := range clients {
		for clients[i].op != nil {
			s.advance(&clients[i])
		}
	}
	slices.SortFunc(s.h.Ops, func(a, b history.Op) int { return cmp.Compare(a.Call, b.Call) })
	for i := range s.h.Ops {
		s.h.Ops[i].ID = i
	}
	return &s.h
}

func (s *laggingStore) oneIn(n int) bool { return s.rng.IntN(n) == 0 }

func (s *laggingStore) restart(clients []laggingClient) {
	s.h.Faults = append(s.h.Faults, history.Fault{
		ID: len(s.h.Faults), Name: "kill", Nodes: []history.NodeID{"n1"}, Start: s.now, Active: s.now, Heal: s.now, End: s.now,
	})
	for _, c := range clients {
		delete(c.positions, "n1")
	}
}

// advance takes a client's next step: a call, its effect, or its return.
func (s *laggingStore) advance(c *laggingClient) {
	s.now += time.Millisecond
	switch {
	case c.op == nil:
		c.op = &history.Op{Process: c.process, Node: "n1", Due: s.now, Call: s.now, Request: s.request()}
	case !c.served:
		c.op.Result, c.served = s.serve(c, c.op.Request), true
	default:
		c.op.Return = s.now
		s.h.Ops = append(s.h.Ops, *c.op)
		c.op, c.served = nil, false
	}
}

func (s *laggingStore) request() history.Request {
	key, value := []string{"a", "b", "list"}[s.rng.IntN(3)], fmt.Sprint(s.rng.IntN(s.distinct))
	switch {
	case s.oneIn(10):
		return history.Request{Kind: history.Range, Key: "a", End: "z", Serializable: true}
	case s.oneIn(2):
		return history.Request{Kind: history.Get, Key: key, Serializable: true}
	case key == "list":
		return history.Request{Kind: history.Append, Key: key, Value: value + " "}
	case s.oneIn(6):
		return history.Request{Kind: history.Delete, Key: key}
	case s.oneIn(3):
		return history.Request{Kind: history.CAS, Key: key, Expect: s.states[len(s.states)-1][key], Value: value}
	}
	return history.Request{Kind: history.Put, Key: key, Value: value}
}

func (s *laggingStore) serve(c *laggingClient, req history.Request) history.Result {
	res := history.Result{Outcome: history.OK}
	switch s.rng.IntN(30) {
	case 0:
		clear(c.positions)
		s.processes++
		c.process, s.delayed = s.processes, append(s.delayed, req)
		return history.Result{Error: "timeout"}
	case 1, 2:
		clear(c.positions)
		if s.bug == broken.FailedWrite {
			s.commit(req)
		}
		return history.Result{Outcome: history.Fail, Error: "refused"}
	case 3:
		clear(c.positions)
		res.Said = &history.Said{Earlier: []history.Attempt{{Node: "n1", Error: "reset"}}}
	case 4, 5, 6, 7, 8:
		res.By = "n2"
	}
	node := cmp.Or(res.By, "n1")
	if !req.ReadOnly() {
		res.Succeeded = s.commit(req) && req.Kind == history.CAS
		if s.bug != broken.MissedOwnWrite {
			c.positions[node] = len(s.states) - 1
		}
		return res
	}
	position := c.positions[node] + s.rng.IntN(len(s.states)-c.positions[node])
	if s.bug != broken.NonMonotonicRead {
		c.positions[node] = position
	}
	state := s.states[position]
	for _, key := range verdict.SortedKeys(state) {
		if history.InRange(key, req.Key, req.End) {
			res.KVs = append(res.KVs, history.KV{Key: key, Value: state[key]})
		}
	}
	if s.bug == broken.NeverWritten && len(res.KVs) > 0 && state["b"] != "" && s.oneIn(10) {
		res.KVs[0].Value = state["b"]
	}
	return res
}

func (s *laggingStore) commit(req history.Request) (changed bool) {
	state := maps.Clone(s.states[len(s.states)-1])
	switch {
	case req.ReadOnly(), req.Kind == history.CAS && state[req.Key] != req.Expect:
		return false
	case req.Kind == history.Delete:
		delete(state, req.Key)
	case req.Kind == history.Append:
		state[req.Key] += req.Value
	default:
		state[req.Key] = req.Value
	}
	s.states = append(s.states, state)
	return true
}

// judgeBothWays checks a history in memory, and as a stream with so little memory that every bound is reached.
func judgeBothWays(t *testing.T, h *history.History) []verdict.Result {
	frugal := func(w *check.Window) check.Follower {
		p := Serializable(w).(*pastReads)
		p.values.maxSize, p.sessions.shards = 500, 2
		return p
	}
	results, _, err := check.Follow(t.Context(), h.Pieces(8), []func(*check.Window) check.Follower{frugal}, verdict.Limits{}.OrDefaults(), check.Reading{})
	if err != nil {
		t.Fatal(err)
	}
	return append(results, check.Alone(Serializable)(t.Context(), h, verdict.Limits{}))
}

func TestSequentialStorePasses(t *testing.T) {
	for seed := range uint64(tier.Rounds(t, 100, 2000)) {
		results := judgeBothWays(t, laggingHistory(seed, ""))
		if results[0].Verdict != verdict.Pass || results[0].Why != results[1].Why {
			t.Fatalf("seed %d: as a stream: %s %s\nin memory: %s", seed, results[0].Why, results[0].Bug, results[1].Why)
		}
	}
}

func TestWeakReadBugsAreFound(t *testing.T) {
	for _, bug := range []string{broken.NeverWritten, broken.FailedWrite, broken.MissedOwnWrite, broken.NonMonotonicRead} {
		for seed := range uint64(3) {
			for _, res := range judgeBothWays(t, laggingHistory(seed, bug)) {
				planted := func(c verdict.Counterexample) bool { return c.Kind == bug }
				misnamed := func(c verdict.Counterexample) bool {
					return bug == broken.MissedOwnWrite && c.Kind == broken.NonMonotonicRead
				}
				if !slices.ContainsFunc(res.Counterexample, planted) || slices.ContainsFunc(res.Counterexample, misnamed) {
					t.Errorf("%s, seed %d: %v: %s", bug, seed, res.Verdict, res.Why)
				}
			}
		}
	}
}
