package generate

import (
	"math/rand/v2"
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

// openEndedBase has no final reads and no watches, so that its load can be made longer.
var openEndedBase = Options{Ops: 100, Clients: 5, Keys: 3, Nodes: 3, Evidence: true}

// healthMutations are members that stop working.
var healthMutations = []Mutation{
	{"panics-while-joining", "a new member panics while it replaces an old one", registerBase, crashes, panicWhileJoining},
	{"majority-stalls", "two members serve nothing while the third one is down", openEndedBase, []string{"availability"}, stallMajority},
	{"member-stalls", "one member rejects all requests for a minute, without any fault", openEndedBase, []string{"availability"}, stallMember},
	{"nobody-serves", "all members catch up after healing, but reject every read", openEndedBase, []string{"recovery"}, refuseAfterHealing},
	{"shutdown-hangs", "a member still runs a minute after it was asked to shut down", openEndedBase, []string{"recovery"}, hangInShutdown},
}

func panicWhileJoining(h *history.History, rng *rand.Rand) bool {
	return member(func(e *history.Evidence) {
		h.Faults = append(h.Faults, history.Fault{Name: "replace", Nodes: []history.NodeID{e.Node}, End: h.Meta.LoadEnd, TookEffect: true,
			Effects: []history.Effect{history.Kills, history.Removes, history.Replaces}})
		e.Exits = append(e.Exits, history.Exit{At: h.Meta.LoadEnd / 2, Status: "exit status 2", Tail: []string{"panic: tocommit(90) is out of range"}})
	})(h, rng)
}

func stallMajority(h *history.History, _ *rand.Rand) bool {
	return extend(h, func(at time.Duration, first bool) {
		if first {
			h.Faults = append(h.Faults, history.Fault{Name: "kill", Nodes: h.Meta.Nodes[2:], Start: at, Active: at, TookEffect: true})
		}
		addRead(h, h.Meta.Nodes[0], at, history.Result{Error: "no leader"})
	})
}

func stallMember(h *history.History, _ *rand.Rand) bool {
	served := history.Result{Outcome: history.OK}
	return extend(h, func(at time.Duration, first bool) {
		if addRead(h, h.Meta.Nodes[0], at, served); first {
			addRead(h, h.Meta.Nodes[1], at, served)
		} else {
			addRead(h, h.Meta.Nodes[1], at, history.Result{Error: "no leader"})
		}
	})
}

func refuseAfterHealing(h *history.History, _ *rand.Rand) bool {
	end, watched := h.Meta.LoadEnd, len(h.Statuses)
	if !extend(h, func(time.Duration, bool) {}) {
		return false
	}
	h.Meta.LoadEnd, h.Meta.Healed, h.Meta.Converged, h.Meta.FinalStart = end, end, end, end
	for i := watched; i < len(h.Statuses); i++ {
		h.Statuses[i].Unserved = "read: timed out at server"
	}
	return true
}

func hangInShutdown(h *history.History, _ *rand.Rand) bool {
	asked := h.Meta.LoadEnd
	return extend(h, func(time.Duration, bool) {}) && set(&h.Evidence[1].Hung, &history.Shutdown{From: asked, To: h.Meta.LoadEnd})
}

// extend makes the load a minute longer. In each second, all members report their status, and then it calls a function.
func extend(h *history.History, each func(at time.Duration, first bool)) bool {
	if !logged(h) {
		return false
	}
	last, begin := h.Statuses, h.Meta.LoadEnd+time.Second
	h.Meta.LoadEnd, h.Meta.ElectionTimeout = begin+time.Minute, time.Second
	for at := begin; at < h.Meta.LoadEnd; at += time.Second {
		for _, s := range last {
			s.At = at
			h.Statuses = append(h.Statuses, s)
		}
		each(at, at == begin)
	}
	return true
}

// addRead adds a read of a key that nothing writes, by a new client.
func addRead(h *history.History, node history.NodeID, at time.Duration, result history.Result) {
	id := len(h.Ops)
	h.Ops = append(h.Ops, history.Op{ID: id, Process: history.Process(1000 + id), Node: node, Due: at, Call: at, Return: at + latency,
		Request: history.Request{Kind: history.Get, Key: "unused"}, Result: result})
}
