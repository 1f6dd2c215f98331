package keys

import (
	"context"

	"github.com/whitewater-kv/whitewater/checker/internal/opinion"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/internal/linearizable"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// ordered is the check "linearizable". The window does its steps, because "revisions" needs the order, too.
type ordered struct {
	order     *linearizable.Follower
	registers *opinion.Registers // for Porcupine; nil = it isn't asked

	reads, stale int  // of the load; those that may be stale aren't judged
	blind        bool // a write was acknowledged, without a revision or a previous value
	others       bool // another answer says something about the order
}

// Linearizable starts the check "linearizable".
func Linearizable(w *check.Window) check.Follower {
	o := &ordered{}
	o.order = w.Ordering(o)
	switch w.Limits.Porcupine {
	case verdict.PorcupineAlso:
		o.registers = opinion.Gather(w.Rules, w.Stream.Ops, opinion.Modest(w.History, w.Limits))
	case verdict.PorcupineOnly:
		o.registers = opinion.Gather(w.Rules, w.Stream.Ops, opinion.Whole(w.Limits))
	}
	return o
}

func (o *ordered) Step(_ context.Context, w *check.Window) {
	for _, op := range w.Due {
		if o.registers != nil {
			o.registers.Add(op)
		}
		if op.Result.Outcome != history.OK || !op.Request.Kind.OnKeys() {
			continue
		}
		stale := op.Request.Local() && w.History.Meta.Judge != "linearizable"
		blind := op.Request.Kind == history.Put && op.Result.Header.Revision == 0 && len(op.Result.Prev) == 0
		o.others, o.blind = o.others || !stale && !blind, o.blind || blind
		if op.Stage == history.Load && op.Request.ReadOnly() {
			if o.reads++; stale {
				o.stale++
			}
		}
	}
}

func (o *ordered) Result(ctx context.Context, w *check.Window) verdict.Result {
	res, err := o.conclude(ctx, w)
	w.Fail(ctx, err)
	w.Fail(ctx, nameOtherKeys(ctx, w.Stream, &res))
	if res.Verdict == verdict.Pass && o.stale > 0 && o.stale == o.reads {
		check.Untested(&res, "strict-reads", "the load's reads weren't checked, because they may be stale")
		if !o.others { // writes alone fit into any order
			res.Verdict, res.Why, res.Porcupine = verdict.Skipped, res.Extent, nil
		}
	}
	if res.Verdict == verdict.Pass && !o.others && o.blind {
		check.Untested(&res, "records", "the order of the writes wasn't checked, because no response shows it")
		res.Verdict, res.Why, res.Porcupine = verdict.Skipped, res.Extent, nil
	}
	res.Took = w.OrderTook
	return res
}

// conclude asks our own checker, Porcupine, or both. Porcupine isn't asked about a violation, because it has seen the counterexample.
func (o *ordered) conclude(ctx context.Context, w *check.Window) (verdict.Result, error) {
	if w.Limits.Porcupine == verdict.PorcupineOnly && o.order.Ops() > 0 {
		return o.byPorcupine(ctx, w)
	}
	ours, err := o.order.Result(ctx, w.Limits)
	if err != nil || o.registers == nil || ours.Verdict == verdict.Skipped || ours.Verdict == verdict.Fail {
		return ours, err
	}
	second, err := o.registers.Decide(ctx, w.Stream)
	return opinion.Second(ours, second), err
}

func (o *ordered) byPorcupine(ctx context.Context, w *check.Window) (verdict.Result, error) {
	ours := verdict.Result{Ops: o.order.Ops()}
	only, err := o.registers.Decide(ctx, w.Stream)
	if err == nil && (only.Wrong != "" || only.Decided < only.Keys) {
		ours, err = o.order.Result(ctx, w.Limits)
	}
	return opinion.Alone(ours, only), err
}
