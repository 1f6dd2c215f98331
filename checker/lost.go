package checker

import (
	"context"
	"fmt"
	"slices"

	"github.com/whitewater-kv/whitewater/checker/internal/linearizable/certificate"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/excuse"
)

// excuseLost takes back violations that may be due to what a lost load generator sent last, which isn't in the history. Each generator has
// keys of its own, so a violation stands if it is proven by operations on those of others.
func excuseLost(ctx context.Context, s *history.Stream, results []Result, lim Limits) error {
	h := s.Outline
	if len(h.Meta.LostGenerators) == 0 || !verdict.Failed(results) {
		return nil
	}
	safe := map[string]bool{} // keys of generators that weren't lost
	err := s.EachOp(ctx, func(op *history.Op) {
		if stayed(h, op) {
			certificate.Named(&op.Request, func(key string) { safe[key] = true })
		}
	})
	for i := range results {
		r := &results[i]
		if r.Verdict != Fail || verdict.OfMembers(r.Checker) || slices.ContainsFunc(r.Counterexample, func(c Counterexample) bool { return proven(h, c, safe) }) {
			continue
		}
		why := fmt.Sprintf("load generator %d was lost, and its last requests are missing, which may explain the anomaly", h.Meta.LostGenerators[0])
		excuse.TakeBack(r, excuse.LostGenerator, why, &h.Meta, lim)
	}
	return err
}

// stayed reports whether the operation is one of a generator that wasn't lost.
func stayed(h *history.History, op *history.Op) bool {
	generator := int64(op.Process) % int64(h.Meta.Generators+1)
	return generator > 0 && !slices.Contains(h.Meta.LostGenerators, generator)
}

// proven reports whether a counterexample only has operations of generators that weren't lost, and Whitewater's own on single keys of theirs.
func proven(h *history.History, c Counterexample, safe map[string]bool) bool {
	return len(c.Ops) > 0 && !slices.ContainsFunc(c.Ops, func(op history.Op) bool {
		if stayed(h, &op) {
			return false
		}
		single := op.Request.Kind != history.Range && op.Request.End == ""
		certificate.Named(&op.Request, func(key string) { single = single && safe[key] })
		return !single
	})
}
