package checker

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/checker/linearizable/certificate"
	"github.com/whitewater-kv/whitewater/checker/model"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// checkRevisions judges the store's own numbering, whatever the values say: revisions are a total order of the writes
// that agrees with real time.
func checkRevisions(ctx context.Context, h *history.History, lim Limits) Result {
	f := &revisions{findings: newFindings(h), c: chronicleOf(lim, h), milestones: milestones(h)}
	judged := 0
	for i := range h.Ops {
		if op := &h.Ops[i]; op.Result.Outcome == history.OK && op.Result.Header.Revision != 0 {
			judged++
			f.operation(i, op)
		}
		if i%4096 == 0 && ctx.Err() != nil {
			return Result{Why: verdict.Stopped(ctx)}
		}
	}
	for i := range f.c.all {
		f.change(&f.c.all[i])
	}
	for _, x := range f.c.clashes {
		f.fail("two values", fmt.Sprintf("key %s: %s, but %s", x.a.key, f.c.saw(x.a), f.c.saw(x.b)), slices.Concat(f.c.op(x.a), f.c.op(x.b)))
	}
	if f.failures == 0 {
		f.replay(ctx, lim, judged)
	}
	return f.done(judged, fmt.Sprintf("the revisions of %s agree with each other and with real time", verdict.Count(judged, "answer")),
		"no answer carries a revision")
}

type revisions struct {
	*findings
	c          *chronicle
	milestones []milestone // from the last one on that was before the judged operation
}

// writersOf returns the acknowledged writes by their revisions; if several have the same, the one that was called first.
func writersOf(lim Limits, h *history.History) model.ByRevision {
	return verdict.Share(lim, "writers", func() (model.ByRevision, bool) {
		writers := model.ByRevision{}
		for i := range h.Ops {
			op := &h.Ops[i]
			rev := op.Result.Header.Revision
			if op.Result.Outcome != history.OK || rev <= 0 || !certificate.Wrote(&op.Request, &op.Result) {
				continue
			}
			if _, taken := writers.At(rev); !taken {
				writers.Set(rev, i)
			}
		}
		return writers, true
	})
}

// writerAt returns the acknowledged write that made a revision, for a counterexample.
func writerAt(lim Limits, h *history.History, rev int64) []history.Op {
	if i, ok := writersOf(lim, h).At(rev); ok {
		return h.Ops[i : i+1 : i+1]
	}
	return nil
}

// operation judges an answer that has a revision.
func (f *revisions) operation(i int, op *history.Op) {
	rev := op.Result.Header.Revision
	// Other answers carry whatever revision the member had reached when it wrote them.
	exact := certificate.OnKeys(op.Request.Kind)
	verdict.EachRead(&op.Result, func(kv *history.KV) {
		switch {
		case kv.Mod > rev && exact:
			f.fail("from the future", fmt.Sprintf("op %d was answered at revision %d and saw %s changed at revision %d", op.ID, rev, kv.Key, kv.Mod), []history.Op{*op})
		case kv.Create > kv.Mod && kv.Mod > 0:
			f.fail("created late", fmt.Sprintf("op %d saw %s created at revision %d and last changed at revision %d", op.ID, kv.Key, kv.Create, kv.Mod), []history.Op{*op})
		}
	})
	writer, taken := f.c.writers.At(rev)
	wrote := taken && (writer == i || certificate.Wrote(&op.Request, &op.Result))
	if wrote && writer != i {
		f.fail("used twice", fmt.Sprintf("op %d and op %d were both acknowledged as revision %d", f.h.Ops[writer].ID, op.ID, rev), []history.Op{f.h.Ops[writer], *op})
	}
	if exact && (!op.Request.Local() || f.h.Meta.Judge == "linearizable") {
		f.realTime(op, wrote)
		f.lastChange(op)
	}
}

// realTime: whatever is asked after a revision was shown is answered at that revision or later; a write, later.
func (f *revisions) realTime(op *history.Op, wrote bool) {
	for len(f.milestones) > 1 && f.milestones[1].at < op.Call { // operations come in the order of their calls
		f.milestones = f.milestones[1:]
	}
	rev := op.Result.Header.Revision
	if len(f.milestones) == 0 || f.milestones[0].at >= op.Call || f.milestones[0].rev < rev || f.milestones[0].rev == rev && !wrote {
		return
	}
	before := f.milestones[0]
	ops, by := []history.Op{*op}, ""
	if w, watched := before.by.watch(); watched {
		by = fmt.Sprintf("%s had delivered revision %d", verdict.WatchName(&f.h.Watches[w]), before.rev)
	} else {
		first := f.h.Ops[before.by]
		ops, by = append(ops, first), fmt.Sprintf("%s had returned at revision %d", first.Name(), before.rev)
	}
	why := fmt.Sprintf("%s was answered at revision %d, but %s %s before it was called", op.Name(), rev, by, certificate.Ago(op.Call-before.at))
	if c := f.fail("went back", why, ops); c != nil && op.Request.ReadOnly() {
		c.Kind = "read went back"
	}
}

// milestone is the first moment at which a revision, or a later one, was shown to a client.
type milestone struct {
	at  time.Duration
	rev int64
	by  source
}

// milestones are those in answers and in events of watches, in the order of time, which is that of their revisions.
func milestones(h *history.History) []milestone {
	first, seen := model.ByRevision{}, make([]milestone, 0, len(h.Ops)/2)
	show := func(x milestone) {
		if i, known := first.At(x.rev); !known {
			first.Set(x.rev, len(seen))
			seen = append(seen, x)
		} else if x.at < seen[i].at {
			seen[i] = x
		}
	}
	for i := range h.Ops {
		if op := &h.Ops[i]; op.Result.Outcome == history.OK && op.Result.Header.Revision > 0 {
			show(milestone{op.Return, op.Result.Header.Revision, source(i)})
		}
	}
	for i := range h.Watches {
		for j := range h.Watches[i].Responses {
			r := &h.Watches[i].Responses[j]
			if n := len(r.Events); n > 0 && r.Events[n-1].KV.Mod > 0 {
				show(milestone{r.At, r.Events[n-1].KV.Mod, watchSource(i)})
			}
		}
	}
	slices.SortFunc(seen, func(a, b milestone) int { return cmp.Compare(a.rev, b.rev) })
	all := seen[:0]
	for _, x := range seen {
		for len(all) > 0 && all[len(all)-1].at >= x.at {
			all = all[:len(all)-1] // this revision, which is later, was shown before
		}
		all = append(all, x)
	}
	return all
}

// change checks that the revision of an acknowledged write of one key changes no other key.
func (f *revisions) change(x *change) {
	i, known := f.c.writers.At(x.rev)
	if !known {
		return
	}
	switch op := &f.h.Ops[i]; op.Request.Kind {
	case history.Put, history.Append, history.CAS:
		if x.key != op.Request.Key {
			f.fail("two keys", fmt.Sprintf("%s at key %s, but revision %d was op %d's, which wrote %s", f.c.saw(x), x.key, x.rev, op.ID, op.Request.Key),
				append([]history.Op{*op}, f.c.op(x)...))
		}
	}
}

// lastChange checks that an answer shows each key as of its last change up to the answer's revision. The check "serializable" judges reads
// of the past.
func (f *revisions) lastChange(op *history.Op) {
	if op.Request.Kind == history.Txn || op.Request.Revision != 0 {
		return
	}
	for i := range op.Result.KVs {
		kv := &op.Result.KVs[i]
		if was := f.c.last(kv.Key, op.Result.Header.Revision); was != nil && kv.Mod != 0 && was.rev > kv.Mod {
			f.fail("key went back", fmt.Sprintf("%s was answered at revision %d and found %s as of revision %d, yet %s", op.Name(), op.Result.Header.Revision, kv.Key, kv.Mod, f.c.saw(was)),
				append(f.c.op(was), *op))
		}
	}
}

// replay carries the writes out in the order of their revisions: what was answered at a revision is what the store held
// then. It says what none of the simpler rules does.
func (f *revisions) replay(ctx context.Context, lim Limits, judged int) {
	out := lim.Order(ctx, f.h)
	for i := range out.Findings {
		x := &out.Findings[i]
		why, ops := x.String(), x.Ops()
		if x.Op == nil { // no operation can have made this change: show one that saw it, and one that asked for it
			kv := &x.Changes[0].KV
			if seen := f.c.find(kv.Key, x.Rev); seen != nil {
				why, ops = why+"; "+f.c.saw(seen), f.c.op(seen)
			}
			if by, asked := puttersOf(lim, f.h).of(verdict.Pair{Key: kv.Key, Value: kv.Value}); asked {
				ops = append(ops, f.h.Ops[by.first])
			}
		}
		f.fail("not as numbered", why, ops)
	}
	switch {
	case out.Certificate != nil:
		f.note("every answer is what the store held at its revision, from 1 to %d", out.Revision)
	case out.Undecided != "" && judged > 0:
		f.note("answers were not compared with a replay: %s", out.Undecided)
	}
}
