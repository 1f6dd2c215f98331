package checker

import (
	"context"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/internal/keys"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/model/generate"
)

func TestDurable(t *testing.T) { runCases(t, "durable", check.Alone(keys.Durable)) }

// Final reads that come while others still write raise no alarm.
func TestDurableAtAnyTime(t *testing.T) {
	verdicts := map[Verdict]int{}
	for seed := range uint64(tier.Rounds(t, 500, 50_000)) {
		rng := rand.New(rand.NewPCG(seed, 51))
		h := generate.History(rng, anyOptions(rng))
		for i := range h.Ops {
			if op := &h.Ops[i]; !op.Request.Serializable && rng.IntN(3) == 0 {
				op.Stage = history.Final
			}
		}
		res := check.Alone(keys.Durable)(context.Background(), h, Limits{})
		if verdicts[res.Verdict]++; res.Verdict == Fail {
			t.Fatalf("seed %d: %s\n%s", seed, res.Why, h)
		}
	}
	t.Log(verdicts)
}

// An overwrite can hide a loss, so the count of lost writes is only exact if each key was written once.
func TestLostWritesAreExactWithoutOverwrites(t *testing.T) {
	for secondKey, wantExact := range map[string]bool{"a": false, "b": true} {
		h := &history.History{}
		add := func(stage history.Stage, req history.Request, kvs ...history.KV) {
			at := time.Duration(len(h.Ops)+1) * time.Second
			h.Ops = append(h.Ops, history.Op{ID: len(h.Ops), Stage: stage, Call: at, Return: at + time.Millisecond, Request: req,
				Result: history.Result{Outcome: history.OK, KVs: kvs}})
		}
		add(history.Load, history.Request{Kind: history.Put, Key: "a", Value: "1"})
		add(history.Load, history.Request{Kind: history.Put, Key: secondKey, Value: "2"})
		add(history.Final, history.Request{Kind: history.Get, Key: secondKey}, history.KV{Key: secondKey, Value: "2"})
		if secondKey != "a" {
			add(history.Final, history.Request{Kind: history.Get, Key: "a"}, history.KV{Key: "a", Value: "1"})
		}
		res := check.Alone(keys.Durable)(t.Context(), h, Limits{})
		if res.Verdict != Pass || res.LostWritesExact != wantExact || res.CurrentReads {
			t.Errorf("with a second write to %s: %+v", secondKey, res)
		}
		add(history.Load, history.Request{Kind: history.Get, Key: secondKey}, history.KV{Key: secondKey, Value: "2"})
		for _, stale := range []bool{false, true} {
			h.Ops[len(h.Ops)-1].Request.Serializable = stale
			if res := check.Alone(keys.Durable)(t.Context(), h, Limits{}); res.CurrentReads == stale {
				t.Errorf("with a read that may be stale (%t): %+v", stale, res)
			}
		}
	}
}
