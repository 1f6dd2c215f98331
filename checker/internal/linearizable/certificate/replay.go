package certificate

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/model"
)

// replay carries out an acknowledged operation at its revision, and compares its answer with what the store then held.
func (o *Order) replay(x *item) {
	if x.turn == pastReads {
		o.comparePast(*x.past, o.store)
		return
	}
	op, write := x.op, x.turn == writes
	o.out.Replayed++
	if write && o.store.Revision >= x.rev {
		o.find(Finding{Kind: Reused, Op: op, With: o.maker, Rev: x.rev, Why: fmt.Sprintf("has revision %d, which another write has", x.rev)})
		return
	}
	want, changes := o.eval.Eval(o.store, o.store.Revision, &op.Request)
	why := model.Differs(&op.Request, &op.Result, &want, o.shows)
	if why == "" && (len(changes) > 0) != write {
		why = fmt.Sprintf("it should have made %d changes", len(changes))
	}
	if why != "" {
		want := want // only this one is allocated
		o.find(Finding{Kind: Answer, Op: op, Rev: x.rev, Keys: differing(&op.Request, &op.Result, &want), Why: fmt.Sprintf("was served at revision %d, but %s",
			x.rev, why)})
	}
	o.steps = append(o.steps, Step{Op: op, Revision: x.rev})
	if write {
		o.apply(x.rev, changes)
		o.maker = op
	}
}

func (o *Order) apply(rev int64, changes []model.Change) {
	if !o.ending {
		o.past.remember(o.store, rev, changes)
	}
	o.store.Apply(rev, changes)
}

// foreign takes a revision that the store itself or another client made.
func (o *Order) foreign(rev int64, changes []model.Change) {
	o.out.Foreign++
	o.steps = append(o.steps, Step{Revision: rev, Changes: changes})
	for i := range changes {
		if key := changes[i].KV.Key; !o.ending && o.rules.Outside(key) && !o.rules.Exempt(key) {
			o.others[key] = rev
		}
	}
	o.apply(rev, changes)
}

// attributed takes a revision that one of several operations of unknown outcome made.
func (o *Order) attributed(rev int64, by *taken, changes []model.Change) {
	o.out.Attributed++
	if c := by.maker(); c.floor.rev >= rev {
		o.find(tooEarly("made", c.op, rev, c.floor))
	}
	o.steps = append(o.steps, Step{Revision: rev, by: by})
	o.apply(rev, changes)
}

// pastRead is a read of a past revision, within a request or alone.
type pastRead struct {
	op  *history.Op
	req *history.Request
	res *history.Result
}

// eachPast calls do for every read of a past revision that an answer has.
func eachPast(op *history.Op, do func(pastRead)) {
	for sub, answer := range model.Answers(&op.Request, &op.Result) {
		if sub.Revision != 0 && (sub.Kind == history.Get || sub.Kind == history.Range) {
			do(pastRead{op, sub, answer})
		}
	}
}

// pastRead compares a read of a past revision, now, or later if the replay hasn't reached that revision.
func (o *Order) pastRead(p pastRead) {
	rev, now := p.req.Revision, p.op.Result.Header.Revision
	switch {
	case rev > now:
		o.find(Finding{Kind: Foretold, Op: p.op, Rev: rev, Keys: []string{p.req.Key},
			Why: fmt.Sprintf("was served from revision %d when the store was at revision %d", rev, now)})
	case o.stuck:
		o.out.NotPast++
	case rev > o.store.Revision:
		o.waiting = append(o.waiting, item{rev: rev, turn: pastReads, op: p.op, past: &p})
	default:
		if then, ok := o.past.at(o.store, p.req); ok {
			o.comparePast(p, then)
		} else {
			o.out.NotPast++
			o.missed = min(cmp.Or(o.missed, rev), rev)
		}
	}
}

// comparePast compares a read of a past revision with what the store held at it.
func (o *Order) comparePast(p pastRead, then model.View) {
	var want history.Result
	model.Read(then, p.req, &want)
	if why := model.ReadDiffers(p.req, p.res, &want); why != "" {
		o.find(Finding{Kind: Answer, Op: p.op, Rev: p.req.Revision, Keys: differing(p.req, p.res, &want),
			Why: fmt.Sprintf("read revision %d, but %s", p.req.Revision, why)})
	}
}

// differing lists the keys at which two answers to a request differ.
func differing(req *history.Request, got, want *history.Result) (keys []string) {
	type pair struct {
		key, value string
		rev        int64
	}
	shown := map[pair]int{}
	var count func(res *history.Result, n int)
	count = func(res *history.Result, n int) {
		for _, kv := range slices.Concat(res.KVs, res.Prev) {
			shown[pair{kv.Key, kv.Value, kv.Mod}] += n
		}
		for i := range res.Responses {
			count(&res.Responses[i], n)
		}
	}
	count(got, 1)
	count(want, -1)
	for p, n := range shown {
		if n != 0 {
			keys = append(keys, p.key)
		}
	}
	for i := range req.If {
		if got.Succeeded != want.Succeeded {
			keys = append(keys, req.If[i].Key)
		}
	}
	if len(keys) == 0 && req.Kind != history.Txn && req.End == "" {
		keys = append(keys, req.Key)
	}
	slices.Sort(keys)
	return slices.Compact(keys)
}
