package component

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/checker/internal/linearizable/certificate"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/model"
)

// lists is the state of the reference implementation: the elements of each key, each followed by a space.
type lists map[string]string

func (l lists) after(req *history.Request) lists {
	next := maps.Clone(l)
	for sub := range model.Requests(req) {
		switch sub.Kind {
		case history.Append:
			next[sub.Key] += sub.Value
		case history.Delete:
			delete(next, sub.Key)
		}
	}
	return next
}

// explains tries every order of every subset of the indeterminate operations.
func (l lists) explains(ops []history.Op) bool {
	if !slices.ContainsFunc(ops, func(op history.Op) bool { return op.Result.Outcome == history.OK }) {
		return true
	}
	for i, op := range ops {
		precedes := func(other history.Op) bool { return other.Result.Outcome == history.OK && other.Return < op.Call }
		read := ""
		for _, kv := range op.Result.KVs {
			read = kv.Value
		}
		if slices.ContainsFunc(ops, precedes) || op.Request.Kind == history.Get && read != l[op.Request.Key] {
			continue
		}
		if l.after(&op.Request).explains(slices.Concat(ops[:i], ops[i+1:])) {
			return true
		}
	}
	return false
}

// randomLists returns a small history in which most writes are indeterminate, and some reads are wrong.
func randomLists(rng *rand.Rand) *history.History {
	h, state, keys, elements := &history.History{}, lists{}, 1+rng.IntN(2), 0
	request := func(kind history.Kind) history.Request {
		req := history.Request{Kind: kind, Key: fmt.Sprint("k", rng.IntN(keys))}
		if kind == history.Append {
			elements++
			req.Value = fmt.Sprint(elements, " ")
		}
		return req
	}
	for i, n := 0, 4+rng.IntN(5); i < n; i++ {
		op := history.Op{ID: i, Process: history.Process(i), Call: time.Duration(10 + 2*i - rng.IntN(5)), Return: time.Duration(10 + 2*i + rng.IntN(3))}
		op.Result.Outcome = history.OK
		switch choice := rng.IntN(12); {
		case choice < 2 || i >= n-2:
			op.Request = request(history.Get)
			if text := distort(rng, state[op.Request.Key]); text != "" {
				op.Result.KVs = []history.KV{{Key: op.Request.Key, Value: text}}
			}
		case choice == 2:
			op.Request = request(history.Delete)
		case choice < 6:
			op.Request = history.Request{Kind: history.Txn, Then: []history.Request{request(history.Append), request(history.Append)}}
			op.Result.Succeeded, op.Result.Responses = true, make([]history.Result, 2)
		default:
			op.Request = request(history.Append)
		}
		if op.Request.Kind != history.Get && rng.IntN(3) > 0 {
			op.Result = history.Result{}
		}
		if op.Result.Outcome == history.OK || rng.IntN(3) > 0 {
			state = state.after(&op.Request)
		}
		h.Ops = append(h.Ops, op)
	}
	h.Sort()
	return h
}

// distort sometimes drops, swaps, or repeats elements of a list.
func distort(rng *rand.Rand, list string) string {
	elements := strings.SplitAfter(list, " ")
	i, j := rng.IntN(len(elements)), rng.IntN(len(elements))
	switch rng.IntN(8) {
	case 0:
		elements[i] = ""
	case 1:
		elements[i], elements[j] = elements[j], elements[i]
	case 2:
		elements[i] = elements[j]
	}
	return strings.Join(elements, "")
}

func TestIndeterminateAppendsAgainstBruteForce(t *testing.T) {
	rounds, counts := tier.Rounds(t, 5_000, 100_000), map[bool]int{}
	for seed := range uint64(rounds) {
		h := randomLists(rand.New(rand.NewPCG(seed, 11)))
		want, got := lists{}.explains(h.Ops), true
		for _, p := range Split(h, certificate.RulesOf(h)) {
			v, err := Search(t.Context(), p, Easy)
			if other := Porcupine(t.Context(), p); err != nil || v == Unknown || v != other {
				t.Fatalf("seed %d: verdict %v (%v), and Porcupine's is %v\n%s", seed, v, err, other, h)
			}
			for _, key := range p.Keys {
				if alone, _ := Search(t.Context(), p.Only(key), Easy); want && alone == Illegal {
					t.Fatalf("seed %d: %s alone has a violation\n%s", seed, key, h)
				}
			}
			got = got && v == Legal
		}
		if got != want {
			t.Fatalf("seed %d: linearizable = %v, want %v\n%s", seed, got, want, h)
		}
		counts[got]++
	}
	if min(counts[false], counts[true]) < rounds/10 {
		t.Errorf("one verdict is hardly tested: %v", counts)
	}
}
