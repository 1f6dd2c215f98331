package txn

import (
	"context"
	"maps"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/checker/internal/linearizable/certificate"
	"github.com/whitewater-kv/whitewater/checker/internal/linearizable/component"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
)

// serializable tries every order that real time allows: the definition of strict serializability, for small histories.
func serializable(h *history.History) bool {
	return place(h, 0, map[string]string{})
}

func place(h *history.History, done uint, state map[string]string) bool {
	left := false
	for i := range h.Ops {
		op := &h.Ops[i]
		left = left || done&(1<<i) == 0 && op.Result.Outcome == history.OK
	}
	if !left {
		return true
	}
	for i := range h.Ops {
		if done&(1<<i) != 0 || h.Ops[i].Result.Outcome == history.Fail || !first(h, done, i) {
			continue
		}
		if next, ok := carryOut(&h.Ops[i], state); ok && place(h, done|1<<i, next) {
			return true
		}
	}
	return false
}

// first reports whether nothing that is left had returned before the operation was called.
func first(h *history.History, done uint, i int) bool {
	for j := range h.Ops {
		if op := &h.Ops[j]; done&(1<<j) == 0 && op.Result.Outcome == history.OK && op.Return < h.Ops[i].Call {
			return false
		}
	}
	return true
}

// carryOut is the state after an operation, if it can have answered as it did in this one. An append needs the list that
// it continues: its guard says so.
func carryOut(op *history.Op, state map[string]string) (map[string]string, bool) {
	next := maps.Clone(state)
	known := op.Result.Outcome == history.OK
	side := op.Request.Then
	if known && !op.Result.Succeeded {
		side = op.Request.Else
	}
	for i := range side {
		r := &side[i]
		if r.Kind == history.Append {
			next[r.Key] += r.Value
			continue
		}
		if r.Kind == history.Put {
			if strings.HasPrefix(r.Key, Lists) && next[r.Key] != r.Value[:max(strings.LastIndexByte(r.Value, ' '), 0)] {
				return nil, false
			}
			next[r.Key] = r.Value
			continue
		}
		value := ""
		if known && len(op.Result.Responses[i].KVs) > 0 {
			value = op.Result.Responses[i].KVs[0].Value
		}
		if known && value != next[r.Key] {
			return nil, false
		}
	}
	return next, true
}

// distort changes one read of a small history to another value of its key, or one interval, or one outcome.
func distort(h *history.History, rng *rand.Rand) {
	op := &h.Ops[rng.IntN(len(h.Ops))]
	switch rng.IntN(4) {
	case 0:
		at := h.Ops[rng.IntN(len(h.Ops))].Return
		if at > op.Call {
			op.Return = at
		}
	case 1:
		op.Return = op.Call + (op.Return-op.Call)/time.Duration(1+rng.IntN(8))
	case 2:
		if rng.IntN(3) == 0 {
			op.Result = history.Result{}
			return
		}
		fallthrough
	default:
		for i := range op.Result.Responses {
			if res := &op.Result.Responses[i]; len(res.KVs) > 0 {
				other := h.Ops[rng.IntN(len(h.Ops))]
				for _, r := range other.Result.Responses {
					if len(r.KVs) > 0 && r.KVs[0].Key == res.KVs[0].Key {
						res.KVs[0].Value = r.KVs[0].Value
					}
				}
			}
		}
	}
}

// withoutOrder reports whether the check "linearizable" finds that no order exists.
func withoutOrder(h *history.History) bool {
	for _, p := range component.Split(h, certificate.RulesOf(h)) {
		if v, _ := component.Search(context.Background(), p, component.Easy); v == component.Illegal {
			return true
		}
	}
	return false
}

// On small histories, there is an anomaly exactly if no order exists. The graph doesn't show all that three versions of a register say
// together, but a search does.
func TestTwin(t *testing.T) {
	rounds := uint64(tier.Rounds(t, 1500, 150_000))
	for _, lists := range []bool{true, false} {
		invalid, left, missed := 0, 0, 0
		for seed := range rounds {
			rng := rand.New(rand.NewPCG(seed, 9))
			s := &simulation{rng: rng, lists: lists, clients: 3, txns: 7, unknown: 0.1, keys: 2, perKey: 99}
			h := s.run()
			for range rng.IntN(3) {
				distort(h, rng)
			}
			r := reportOn(h)
			found := len(r.Counts) > 0
			switch right := serializable(h); {
			case right && found:
				t.Fatalf("seed %d, lists %v: an order exists, yet %v %+v\n%s", seed, lists, r.Counts, r.Anomalies, h)
			case !right:
				invalid++
				if !found {
					left++
				}
				if !found && (lists || !withoutOrder(h)) {
					missed++
				}
			}
		}
		t.Logf("lists %v: %d of %d histories were wrong, %d of them have no cycle", lists, invalid, rounds, left)
		if invalid < int(rounds)/20 || missed > 0 || left*20 > invalid {
			t.Errorf("lists %v: %d wrong histories, %d without a cycle, %d missed", lists, invalid, left, missed)
		}
	}
}
