package checker

import (
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/model/generate"
)

// numberings are ways in which a caller may have set the IDs of shuffled operations.
var numberings = map[string]func(position int, op *history.Op){
	"original":  func(int, *history.Op) {},
	"unset":     func(_ int, op *history.Op) { op.ID = 0 },
	"positions": func(position int, op *history.Op) { op.ID = position },
	"negative":  func(position int, op *history.Op) { op.ID = -1 - 1000*position },
}

func TestShufflingChangesNoVerdict(t *testing.T) {
	for seed := range uint64(tier.Rounds(t, 20, 200)) {
		rng := rand.New(rand.NewPCG(seed, 7))
		compareWithShuffled(t, rng, "a valid history", generate.History(rng, anyOptions(rng)))
	}
	mutations := generate.Mutations()
	rng := rand.New(rand.NewPCG(1, 7))
	rng.Shuffle(len(mutations), reflect.Swapper(mutations))
	for round := range tier.Rounds(t, len(mutations), 10*len(mutations)) {
		m := mutations[round%len(mutations)]
		h := generate.History(rng, m.Base)
		for !m.Apply(h, rng) {
			h = generate.History(rng, m.Base)
		}
		compareWithShuffled(t, rng, m.Name, h)
	}
}

// compareWithShuffled checks that each numbering of the shuffled operations gets the verdicts of h, with proofs in the caller's terms.
func compareWithShuffled(t *testing.T, rng *rand.Rand, name string, h *history.History) {
	t.Helper()
	want := Judge(t.Context(), h, nil, Limits{})
	namesOps := slices.ContainsFunc(h.Evidence, func(e history.Evidence) bool { return e.Disk != nil && len(e.Disk.Starts) > 0 })
	for numbering, number := range numberings {
		if namesOps && numbering != "original" { // its evidence refers to an operation by its ID
			continue
		}
		shuffled := *h
		shuffled.Ops = slices.Clone(h.Ops)
		rng.Shuffle(len(h.Ops), reflect.Swapper(shuffled.Ops))
		byID := map[int]history.Op{}
		for i := range shuffled.Ops {
			op := &shuffled.Ops[i]
			number(i, op)
			if numbering == "unset" {
				byID[i] = *op
			} else {
				byID[op.ID] = *op
			}
		}
		before := slices.Clone(shuffled.Ops)
		for i, got := range Judge(t.Context(), &shuffled, nil, Limits{}) {
			if got.Verdict != want[i].Verdict || got.Bug != "" {
				t.Errorf("%s, %s IDs: %s is %v (%s%s), want %v (%s)", name, numbering, got.Checker, got.Verdict, got.Why, got.Bug, want[i].Verdict, want[i].Why)
			}
			for _, c := range got.Counterexample {
				for _, op := range c.Ops {
					if own, ok := byID[op.ID]; !ok || own.Process != op.Process || own.Call != op.Call {
						t.Errorf("%s, %s IDs: the proof of %s has %v as op %d, which is %v", name, numbering, got.Checker, op, op.ID, own)
					}
				}
			}
		}
		if !reflect.DeepEqual(shuffled.Ops, before) {
			t.Errorf("%s, %s IDs: the caller's operations were changed", name, numbering)
		}
	}
}

func TestAHistoryInOrderIsNotCopied(t *testing.T) {
	if h := generate.History(rand.New(rand.NewPCG(1, 7)), generate.Options{Ops: 20, Clients: 2, Keys: 1, Nodes: 1}); arranged(h) != h {
		t.Error("it was copied")
	}
}

// loggedPut is an operation as a user's program might make it from a line of its client's log.
func loggedPut(process history.Process, call, returned time.Duration, value string, outcome history.Outcome) history.Op {
	return history.Op{
		Process: process, Call: call, Return: returned,
		Request: history.Request{Kind: history.Put, Key: "x", Value: value}, Result: history.Result{Outcome: outcome},
	}
}

func TestSentencesNameTheCallersOperations(t *testing.T) {
	staleRead := history.Op{
		Process: 2, Call: 5, Return: 6, Request: history.Request{Kind: history.Get, Key: "x"},
		Result: history.Result{Outcome: history.OK, KVs: []history.KV{{Key: "x", Value: "1"}}},
	}
	h := &history.History{Ops: []history.Op{staleRead, loggedPut(1, 3, 4, "2", history.OK), loggedPut(1, 1, 2, "1", history.OK)}}
	expect := func(name string) {
		t.Helper()
		res := Judge(t.Context(), h, []string{"linearizable"}, Limits{})[0]
		if res.Verdict != Fail || !strings.Contains(res.Counterexample[0].Why, name+" (get by client 2") {
			t.Errorf("the read isn't called %s: %+v", name, res)
		}
	}
	expect("op 0")
	h.Ops[0].ID, h.Ops[1].ID, h.Ops[2].ID = 70, 90, 80
	expect("op 70")
}

func TestOperationsOfOneProcessWithTheSameCallTime(t *testing.T) {
	for name, ops := range map[string][]history.Op{
		"the longer one is last":  {loggedPut(1, 5, 6, "2", history.OK), loggedPut(1, 5, 5, "1", history.OK)},
		"the unknown one is last": {loggedPut(1, 5, 5, "2", history.Unknown), loggedPut(1, 5, 5, "1", history.OK)},
	} {
		if wrong := history.Wellformed(arranged(&history.History{Ops: ops})); len(wrong) > 0 {
			t.Errorf("%s: %s", name, wrong)
		}
	}
}

func TestAnUnusableHistoryGetsTheRemedy(t *testing.T) {
	for remedy, ops := range map[string][]history.Op{
		"give each concurrent client its own process number": {loggedPut(0, 2, 4, "2", history.OK), loggedPut(0, 1, 3, "1", history.OK)},
		"continue with a new process number":                 {loggedPut(0, 3, 4, "2", history.OK), loggedPut(0, 1, 2, "1", history.Unknown)},
		"set its return to when the client stopped waiting":  {loggedPut(0, 3, 0, "1", history.Unknown)},
		"measure all times from before the first call":       {loggedPut(0, -3, 1, "1", history.OK)},
	} {
		res := Judge(t.Context(), &history.History{Ops: ops}, []string{"linearizable"}, Limits{})[0]
		if res.Verdict != Unknown || !strings.Contains(res.Why, remedy) {
			t.Errorf("%v, %q; want unknown, and %q", res.Verdict, res.Why, remedy)
		}
	}
}
