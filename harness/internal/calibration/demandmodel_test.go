package calibration

import (
	"context"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/records/exchange"
	"github.com/whitewater-kv/whitewater/internal/records/exchange/exchangetest"
	"github.com/whitewater-kv/whitewater/internal/seed"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/workloads"
)

// This file has the model of TestEveryFigure: a cluster whose outages and latencies are known, and the loads that measure it.

// The kinds of loads.
const (
	openLoad     = "open"     // with a claim, so nothing may be withheld
	closedLoad   = "closed"   // a few clients without a pace
	lightLoad    = "light"    // a few operations a second
	mixedLoad    = "mixed"    // paced writes beside reads in a closed loop
	withheldLoad = "withheld" // without a claim, and judged afterwards
	importedLoad = "imported" // a Jepsen test, which sleeps in between
)

// world is a cluster, what happens to it, and a load.
type world struct {
	seed    uint64
	members int
	median  time.Duration // of the latency
	manner  string        // what a member does with a request while the cluster is out
	kills   []kill
	stalls  []span // outages without a fault, in which the leader stays

	load            string
	length, timeout time.Duration
	rate, clients   int
	poisson         bool
	sleep           span // of an imported test
}

// kill takes a member down. If that was the leader, the cluster is out until it has another.
type kill struct {
	span
	member    int
	leader    int  // before it
	successor int  // the leader after it
	election  span // zero = the cluster went on
}

// restart is how long a member stays down after its fault has been healed.
const restart = 200 * time.Millisecond

func drawWorld(number uint64, load string) world {
	rng := rand.New(rand.NewPCG(number, 5))
	lasting := func(low, high float64) time.Duration { return seconds(between(rng, low, high)) }
	w := world{
		seed: number, members: oneOf(rng, 1, 3, 3), median: lasting(.004, .02), manner: oneOf(rng, holds, refuses, loses), load: load,
		timeout: oneOf(rng, time.Second, 2*time.Second, 5*time.Second), rate: oneOf(rng, 60, 120), poisson: rng.IntN(2) == 0,
	}
	kills := rng.IntN(3)
	switch w.clients = w.members * oneOf(rng, 1, 2, 4); load {
	case lightLoad:
		w.rate = oneOf(rng, 2, 4, 10)
	case withheldLoad:
		w.members, kills = 3, 3
	case importedLoad:
		kills = 0
	}
	at, leader := 4*time.Second, 0
	for range kills {
		k := kill{span: span{at, at + oneOf(rng, 4*time.Second, 6*time.Second)}, member: rng.IntN(w.members), leader: leader}
		switch {
		case w.members == 1:
			k.election = span{at, k.to + lasting(.3, 2)}
		case k.member == leader:
			k.election, leader = span{at, at + lasting(1, 3.5)}, (leader+1)%w.members
		}
		k.successor = leader
		w.kills = append(w.kills, k)
		at += 25 * time.Second // a stall is then no part of the recovery
	}
	if kills == 0 {
		for range rng.IntN(4) {
			w.stalls = append(w.stalls, span{at, at + lasting(.4, 8)})
			at = w.stalls[len(w.stalls)-1].to + lasting(2, 6)
		}
		at += 12 * time.Second
	}
	if load == importedLoad && rng.IntN(2) == 0 {
		w.sleep = span{at - 3*time.Second, at + lasting(5, 25)}
		at = w.sleep.to + time.Second
	}
	w.length = at.Truncate(time.Second)
	return w
}

// outages returns when a member can't serve, or with -1 when none can, in order.
func (w world) outages(member int) []span {
	all := slices.Clone(w.stalls)
	for _, k := range w.kills {
		if k.member == member {
			all = append(all, span{k.from, max(k.to, k.election.to)})
		} else if k.election != (span{}) {
			all = append(all, k.election)
		}
	}
	return all
}

// fate returns what becomes of a request that reaches a member at some time.
func (w world) fate(member int, at time.Duration) request {
	rng := rand.New(rand.NewPCG(w.seed, uint64(at)))
	took := time.Duration(float64(w.median) * math.Exp(.3*rng.NormFloat64()))
	r := request{span{at, at + took}, history.OK}
	for _, outage := range w.outages(member) {
		dead := slices.ContainsFunc(w.kills, func(k kill) bool { return k.member == member && k.from == outage.from })
		switch {
		case r.to <= outage.from || at >= outage.to:
		case dead || w.manner == refuses:
			r.outcome = history.Fail
		case w.manner == holds:
			r.to = outage.to + took
		default:
			r.to = history.Forever
		}
	}
	if r.length() > w.timeout {
		r.to, r.outcome = at+w.timeout, history.Unknown
	}
	return r
}

// sentRequest is a request with the member that it went to.
type sentRequest struct {
	request
	member int
	write  bool
}

// asPlanned returns the requests of an application that sends each when it is due, to the members in turn. If it is paced, it has the
// arrival times of the open loop, and otherwise a steady stream.
func (w world) asPlanned(paced bool, start time.Duration) (all []sentRequest) {
	arrival := workloads.Constant(300)
	if paced && w.poisson {
		arrival = workloads.Poisson(float64(w.rate), seed.Seed(w.seed).Stream("pace", 0))
	} else if paced {
		arrival = workloads.Constant(float64(w.rate))
	}
	for n := 0; arrival(n) < w.length; n++ {
		if due := start + arrival(n); due < w.sleep.from || due >= w.sleep.to {
			all = append(all, sentRequest{request: w.fate(n%w.members, due), member: n % w.members})
		}
	}
	return all
}

// liveWorld is a world that is being measured. It notes what it was sent.
type liveWorld struct {
	world
	mu   sync.Mutex
	sent []sentRequest
}

func (w *liveWorld) note(member int, at time.Duration, write bool) request {
	r := w.fate(member, at)
	w.mu.Lock()
	defer w.mu.Unlock()
	w.sent = append(w.sent, sentRequest{r, member, write})
	return r
}

type worldClient struct {
	*liveWorld
	member int
	now    func() time.Duration
}

func (c worldClient) Do(_ context.Context, req history.Request) history.Result {
	r := c.note(c.member, c.now(), !req.ReadOnly())
	time.Sleep(r.length())
	return history.Result{Outcome: r.outcome, Error: map[history.Outcome]string{history.Fail: "no leader", history.Unknown: "deadline exceeded"}[r.outcome]}
}

func (worldClient) Close() error { return nil }

func (w world) scenario(t *testing.T) *scenarios.Scenario {
	arrival := map[bool]string{false: "constant", true: "poisson"}[w.poisson]
	load := fmt.Sprintf("workload: puts, rate: %d/s, arrival: %s, clients: 6..3000", w.rate, arrival)
	switch w.load {
	case closedLoad:
		load = fmt.Sprintf("workload: puts, rate: 0, clients: %d", w.clients)
	case mixedLoad:
		load = fmt.Sprintf("workload: [puts, reads], rate: {puts: %d/s, reads: 0}, arrival: %s, clients: {puts: 6..3000, reads: %d}", w.rate, arrival, w.clients)
	}
	var steps []string
	for _, k := range w.kills {
		provoke := w.load == openLoad || w.load == withheldLoad
		steps = append(steps, fmt.Sprintf("{t: %s, do: kill, target: n%d, for: %s, provoke: %t}", k.from, k.member+1, k.length()-restart, provoke))
	}
	s := parse(t, fmt.Sprintf("version: 1\nseed: %d\ntarget: {nodes: %d, direct: true}\n", w.seed, w.members)+
		fmt.Sprintf("load: {%s, keys: {key-space: 3}, warmup: 0s, duration: %s, timeout: %s}\n", load, w.length, w.timeout)+
		fmt.Sprintf("faults: {at: [%s]}\n", strings.Join(steps, ", ")))
	if w.load != withheldLoad {
		s.Claims = []scenarios.Claim{{Expr: "availability > 1%"}}
	}
	return s
}

// run returns the history of the world's load, and the world's own notes.
func (w world) run(t *testing.T, s *scenarios.Scenario) (*history.History, []sentRequest) {
	live := &liveWorld{world: w}
	if w.load == importedLoad {
		return live.jepsenTest(t), live.sent
	}
	h := record(t, s, func(member int, now func() time.Duration) cluster.Client { return worldClient{live, member, now} })
	for i, k := range w.kills {
		h.Faults[i].LeaderBefore, h.Faults[i].TermBefore = h.Meta.Nodes[k.leader], w.termAt(k.from)
	}
	// The probes and the final reads went to the memkv, which knows nothing of this world.
	h.Ops = slices.DeleteFunc(h.Ops, func(op history.Op) bool { return op.Stage != history.Load })
	h.Statuses, h.Evidence = w.polls(h.Meta.Nodes), nil
	return h, live.sent
}

func (w world) termAt(at time.Duration) uint64 {
	term := uint64(1)
	for _, k := range w.kills {
		if k.election != (span{}) && k.election.to <= at {
			term++
		}
	}
	return term
}

// polls returns what the members say about their leader. They don't answer during a stall, and now and then without a reason.
func (w world) polls(nodes []history.NodeID) (all []history.Status) {
	rng := rand.New(rand.NewPCG(w.seed, 6))
	var silent span
	for at := time.Duration(0); at < w.length; at += pollRound {
		if rng.IntN(100) == 0 {
			silent = span{at, at + seconds(between(rng, .2, 3))}
		}
		during := func(s span) bool { return s.from <= at && at < s.to }
		for member, node := range nodes {
			s := history.Status{At: at, Node: node, Up: true, State: "running", Leader: nodes[0], Term: w.termAt(at)}
			for _, k := range w.kills {
				if at >= k.from {
					s.Leader = nodes[k.successor]
				}
				if during(k.election) {
					s.Leader = ""
				}
				if k.member == member && during(k.span) {
					s = history.Status{At: at, Node: node, State: "killed"}
					break
				}
			}
			if s.Up && (during(silent) || slices.ContainsFunc(w.stalls, during)) {
				s = history.Status{At: at, Node: node, State: "running"}
			}
			all = append(all, s)
		}
	}
	return all
}

// jepsenTest imports the history of clients that each wait for a while between two writes.
func (w *liveWorld) jepsenTest(t *testing.T) *history.History {
	type event struct {
		at   time.Duration
		line string
	}
	var events []event
	rng := rand.New(rand.NewPCG(w.seed, 7))
	for client := range w.clients {
		process, member := client, client%w.members
		for at := time.Duration(client) * time.Millisecond; at < w.length; at += seconds(between(rng, .02, .2)) {
			if at >= w.sleep.from && at < w.sleep.to {
				continue
			}
			r, value := w.note(member, at, true), len(events)
			line := func(kind string, at time.Duration, more string) event {
				return event{at, fmt.Sprintf("{:type :%s, :f :write, :value %d, :process %d, :node \"n%d\", :time %d%s}\n", kind, value, process, member+1, at, more)}
			}
			events = append(events, line("invoke", r.from, ""))
			switch at = r.to; r.outcome {
			case history.OK:
				events = append(events, line("ok", r.to, ""))
			case history.Fail:
				events = append(events, line("fail", r.to, ", :error :no-leader"))
			default:
				events = append(events, line("info", r.to, ", :error :timeout"))
				process += w.clients
			}
		}
	}
	slices.SortStableFunc(events, func(a, b event) int { return int(a.at - b.at) })
	var text strings.Builder
	for _, e := range events {
		text.WriteString(e.line)
	}
	h, _, err := exchangetest.Load([]byte(text.String()), exchange.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return h
}
