package checker

import (
	"context"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/checker/internal/linearizable/certificate"
	"github.com/whitewater-kv/whitewater/checker/internal/linearizable/component"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/model/generate"
)

// distort makes one answer, one value or one moment of a history another one.
func distort(rng *rand.Rand, h *history.History) {
	op, other := &h.Ops[rng.IntN(len(h.Ops))], &h.Ops[rng.IntN(len(h.Ops))]
	var shown []*history.KV
	var collect func(res *history.Result)
	collect = func(res *history.Result) {
		for _, list := range []*[]history.KV{&res.KVs, &res.Prev} {
			*list = slices.Clone(*list)
			for i := range *list {
				shown = append(shown, &(*list)[i])
			}
		}
		res.Responses = slices.Clone(res.Responses)
		for i := range res.Responses {
			collect(&res.Responses[i])
		}
	}
	collect(&op.Result)
	switch n := rng.IntN(6); {
	case n == 0 && op.Result.Header.Revision > 1:
		op.Result.Header.Revision += int64(1 - 2*rng.IntN(2))
	case n == 1 && len(shown) > 0:
		shown[rng.IntN(len(shown))].Mod++
	case n == 2 && len(shown) > 0:
		shown[rng.IntN(len(shown))].Value = other.Request.Value
	case n == 3 && other.Request.Kind == op.Request.Kind && other.Request.Key == op.Request.Key && other.Result.Outcome == op.Result.Outcome:
		op.Result = other.Result
	case n == 4:
		d := time.Duration(rng.Int64N(int64(3 * time.Millisecond)))
		op.Due, op.Call, op.Return = op.Due+d, op.Call+d, op.Return+d
	default:
		op.Return = op.Call + (op.Return-op.Call)/8
	}
}

// What is called a violation is one: no order explains the values. Only an answer about several keys may be wrong by its revisions
// alone, and one about a compacted revision.
func TestViolationsAreReal(t *testing.T) {
	verdicts := map[string]int{}
	for seed := range uint64(tier.Rounds(t, 3_000, 150_000)) {
		rng := rand.New(rand.NewPCG(seed, 41))
		o := generate.Options{Ops: 2 + rng.IntN(8), Clients: 1 + rng.IntN(5), Keys: 1 + rng.IntN(3), Nodes: 1 + rng.IntN(3), Plain: rng.IntN(4) == 0,
			Unknown: []float64{0, 0.1, 0.3}[rng.IntN(3)], Fail: []float64{0, 0.1}[rng.IntN(2)], Values: rng.IntN(4), Leases: rng.IntN(2), Past: 0.2,
			Watches: rng.IntN(2) == 0, Final: rng.IntN(4) == 0, Mix: generate.Everything()}
		o.Mix[history.Compact] = rng.IntN(2)
		h := generate.History(rng, o)
		for range 1 + rng.IntN(3) {
			distort(rng, h)
		}
		h.Sort()
		if len(history.Wellformed(h)) > 0 {
			continue
		}
		rules, legal := certificate.RulesOf(h), true
		for _, p := range component.Split(h, rules) {
			legal = legal && p.Lost == "" && component.Porcupine(context.Background(), p) == component.Legal
		}
		for kind, res := range map[string]Result{"whole": Judge(context.Background(), h, []string{"linearizable"}, Limits{})[0], "stream": judgeJournal(t, h)[0]} {
			verdicts[kind+" "+res.Verdict.String()]++
			if res.Bug != "" {
				t.Fatalf("seed %d, %s: %s\n%s", seed, kind, res.Bug, h)
			}
			if !legal || res.Verdict != Fail {
				continue
			}
			for _, c := range res.Counterexample {
				if c.Name != "compaction" && !strings.Contains(strings.Join(c.Notes, ""), "replaying the operations in order") {
					t.Fatalf("seed %d, %s: there is an order, but: %s\n%s", seed, kind, c.Why, h)
				}
			}
		}
	}
	t.Log(verdicts)
}
