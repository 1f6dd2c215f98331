package keys

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/internal/linearizable"
	"github.com/whitewater-kv/whitewater/checker/internal/linearizable/certificate"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/broken"
	"github.com/whitewater-kv/whitewater/internal/findings/excuse"
	"github.com/whitewater-kv/whitewater/internal/model"
)

// revisions judges the store's own numbering, whatever the values say: revisions are a total order of the writes
// that agrees with real time.
type revisions struct {
	*check.Findings
	w          *check.Window
	c          *check.Chronicle
	order      *linearizable.Follower
	milestones []milestone // from the last one on that was before the judged operation
	judged     int
	denials    check.Denials
	unasked    []*check.Change // by the order's findings: what was seen of a change that no operation can have made
}

// Revisions starts the check "revisions".
func Revisions(w *check.Window) check.Follower {
	f := &revisions{Findings: w.Findings("revisions"), w: w, c: w.Chronicle()}
	f.order = w.Ordering(f)
	return f
}

func (f *revisions) Step(ctx context.Context, w *check.Window) {
	f.milestones = milestones(f.milestones, w.Due, w.Heard)
	f.denials.Step(w, deniedKey, f.refusedAsMissing)
	for i, op := range w.Due {
		if op.Result.Outcome == history.OK && op.Result.Header.Revision != 0 {
			f.judged++
			f.operation(op)
		}
		if op.Result.Outcome == history.Fail && op.Result.Error == history.FutureRevision {
			f.refusedAsFuture(op)
		}
		if i%4096 == 0 && ctx.Err() != nil {
			return
		}
	}
	f.pass(w.Until)
	for _, x := range w.News.Changes {
		f.change(x)
	}
	for _, x := range w.News.Clashes {
		found := verdict.OfOps(broken.TwoValues, check.SeenBy(x.A, x.B)...).About(x.A.Key).Unless(x.Twofold, excuse.PutAndDeleted)
		found = found.ContradictedAt(max(x.A.FirstSeen, x.B.FirstSeen))
		f.Fail(found, fmt.Sprintf("key %s: %s, but %s", x.A.Key, f.c.Saw(x.A), f.c.Saw(x.B)), slices.Concat(f.c.Op(x.A), f.c.Op(x.B)))
	}
	w.Beside.Wait()
	found := f.order.Outcome().Findings
	for _, x := range found[min(len(f.unasked), len(found)):] {
		var seen *check.Change
		if x.Op == nil {
			seen, _ = f.c.Find(x.Changes[0].KV.Key, x.Rev)
		}
		f.unasked = append(f.unasked, seen)
	}
}

func (f *revisions) Result(ctx context.Context, w *check.Window) verdict.Result {
	if f.Failures == 0 {
		f.replay(ctx)
	}
	return f.Done(f.judged, fmt.Sprintf("the revisions of %s agree with each other and with real time", verdict.Count(f.judged, "response")),
		"no response includes a revision")
}

// operation judges an answer that has a revision.
func (f *revisions) operation(op *history.Op) {
	rev := op.Result.Header.Revision
	// Other answers carry whatever revision the member had reached when it wrote them.
	exact := certificate.OnKeys(op.Request.Kind)
	verdict.EachRead(&op.Result, func(kv *history.KV) {
		switch {
		case kv.Mod > rev && exact:
			f.Fail(verdict.OfOps(broken.RevisionFromTheFuture, op.ID).About(kv.Key), fmt.Sprintf("op %d was served at revision %d and saw %s changed at revision %d",
				op.ID, rev, kv.Key, kv.Mod), []history.Op{*op})
		case kv.Create > kv.Mod && kv.Mod > 0:
			f.Fail(verdict.OfOps(broken.CreatedLate, op.ID).About(kv.Key), fmt.Sprintf("op %d saw %s created at revision %d and last changed at revision %d", op.ID, kv.Key, kv.Create, kv.Mod), []history.Op{*op})
		}
	})
	if i := slices.IndexFunc(op.Result.Responses, func(r history.Result) bool { return r.Header.Revision > rev }); i >= 0 {
		why := fmt.Sprintf("op %d was served at revision %d, but one of its reads names revision %d", op.ID, rev, op.Result.Responses[i].Header.Revision)
		f.Fail(verdict.OfOps(broken.RevisionFromTheFuture, op.ID), why, []history.Op{*op})
	}
	wrote := op.Request.Kind != history.Get && rev > 0 && certificate.Wrote(&op.Request, &op.Result)
	current := exact && (!op.Request.Local() || f.History.Meta.Judge == "linearizable")
	known := !wrote && !current || f.w.Past.Has(f, rev)
	if wrote && known && f.c.Writers[rev] != op {
		first := f.c.Writers[rev]
		found := verdict.OfOps(broken.UsedTwice, op.ID, first.ID) // nothing was wrong until the second response
		if first.Return > op.Return {
			slices.Reverse(found.Ops)
		}
		f.Fail(found, fmt.Sprintf("op %d and op %d were both acknowledged as revision %d", first.ID, op.ID, rev), []history.Op{*first, *op})
	}
	if current {
		f.realTime(op, wrote)
	}
	if current && known {
		f.lastChange(op)
	}
}

// pass drops the milestones that no longer matter to what is called from a moment on.
func (f *revisions) pass(at time.Duration) {
	for len(f.milestones) > 1 && f.milestones[1].at < at {
		f.milestones = f.milestones[1:]
	}
}

// realTime: whatever is asked after a revision was shown is answered at that revision or later; a write, later.
func (f *revisions) realTime(op *history.Op, wrote bool) {
	f.pass(op.Call) // operations come in the order of their calls
	rev := op.Result.Header.Revision
	if len(f.milestones) == 0 || f.milestones[0].at >= op.Call || f.milestones[0].rev < rev || f.milestones[0].rev == rev && !wrote {
		return
	}
	before := f.milestones[0]
	found, ops, by := verdict.OfOps(broken.RevisionWentBack, op.ID), []history.Op{*op}, ""
	if first := before.by.Op; first == nil {
		by = fmt.Sprintf("%s had delivered revision %d", verdict.WatchName(before.by.Watch), before.rev)
	} else {
		found.Ops = append(found.Ops, first.ID)
		ops, by = append(ops, *first), fmt.Sprintf("%s had returned at revision %d", first.Name(), before.rev)
	}
	why := fmt.Sprintf("%s was served at revision %d, but %s %s before it was called", op.Name(), rev, by, certificate.Ago(op.Call-before.at))
	if c := f.Fail(found, why, ops); c != nil && op.Request.ReadOnly() {
		c.Kind, c.Finding.Kind = broken.ReadWentBack, broken.ReadWentBack
	}
}

// deniedKey returns the key of a put that was to keep the value or the lease, and was refused because the key doesn't exist.
func deniedKey(op *history.Op) string {
	if op.Result.Error == history.KeyNotFound && op.Request.KeepsPart() {
		return op.Request.Key
	}
	return ""
}

func (f *revisions) refusedAsMissing(op *history.Op, kv *history.KV) {
	why := fmt.Sprintf("%s was told that %s doesn't exist, but the key that was created at revision %d existed the whole time", op.Name(), kv.Key, kv.Create)
	f.Fail(verdict.OfOps(broken.RefusedAsMissing, op.ID).About(kv.Key), why, []history.Op{*op})
}

// refusedAsFuture checks that a revision isn't refused as a future one after a client has seen it.
func (f *revisions) refusedAsFuture(op *history.Op) {
	if op.Request.Local() || op.Request.Kind == history.Inspect {
		return // a member answers these from its own state, which may be behind
	}
	asked := int64(0)
	for sub := range model.Requests(&op.Request) {
		asked = max(asked, sub.Revision)
	}
	f.pass(op.Call)
	if len(f.milestones) == 0 || f.milestones[0].at >= op.Call || f.milestones[0].rev < asked {
		return
	}
	before := f.milestones[0]
	found, ops := verdict.OfOps(broken.RefusedAsFuture, op.ID), []history.Op{*op}
	if first := before.by.Op; first != nil {
		found.Ops, ops = append(found.Ops, first.ID), append(ops, *first)
	}
	f.Fail(found, fmt.Sprintf("%s was told that revision %d is in the future, but a client had seen revision %d at %s", op.Name(), asked, before.rev, f.History.When(before.at)), ops)
}

// milestone is the first moment at which a revision, or a later one, was shown to a client.
type milestone struct {
	at  time.Duration
	rev int64
	by  check.Source
}

// milestones adds those in answers and in events of watches to earlier ones. They are in the order of time, which is that of their revisions.
func milestones(earlier []milestone, ops []*history.Op, heard []history.Delivery) []milestone {
	first := model.ByRevision{}
	seen := make([]milestone, 0, len(earlier))
	show := func(x milestone) {
		if i, known := first.At(x.rev); !known {
			first.Set(x.rev, len(seen))
			seen = append(seen, x)
		} else if x.at < seen[i].at {
			seen[i] = x
		}
	}
	for _, x := range earlier {
		show(x)
	}
	for _, op := range ops {
		if op.Result.Outcome == history.OK && op.Result.Header.Revision > 0 {
			show(milestone{op.Return, op.Result.Header.Revision, check.Source{Op: op}})
		}
	}
	for _, d := range heard {
		if n := len(d.Events); n > 0 && d.Events[n-1].KV.Mod > 0 {
			show(milestone{d.At, d.Events[n-1].KV.Mod, check.Source{Watch: d.Watch}})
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
func (f *revisions) change(x *check.Change) {
	op := f.c.Writers[x.Rev]
	if op == nil {
		return
	}
	switch op.Request.Kind {
	case history.Put, history.Append, history.CAS:
		if x.Key != op.Request.Key {
			why := fmt.Sprintf("%s at key %s, but revision %d belongs to op %d, which wrote key %s", f.c.Saw(x), x.Key, x.Rev, op.ID, op.Request.Key)
			f.Fail(x.Contradicts(broken.TwoKeys, op), why, append([]history.Op{*op}, f.c.Op(x)...))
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
		if was := f.c.Last(kv.Key, op.Result.Header.Revision); was != nil && kv.Mod != 0 && was.Rev > kv.Mod {
			f.Fail(was.Contradicts(broken.KeyWentBack, op), fmt.Sprintf("%s was served at revision %d and found %s as of revision %d, yet %s",
				op.Name(), op.Result.Header.Revision, kv.Key, kv.Mod, f.c.Saw(was)),
				append(f.c.Op(was), *op))
		}
	}
}

// replay carries the writes out in the order of their revisions: what was answered at a revision is what the store held
// then. It says what none of the simpler rules does.
func (f *revisions) replay(ctx context.Context) {
	out := f.order.Outcome()
	askers, err := firstAskers(ctx, f.w.Stream, out.Findings)
	f.w.Fail(ctx, err)
	for i, x := range out.Findings {
		why, ops := x.String(), x.Ops()
		if x.Op == nil { // no operation can have made this change: show one that saw it, and one that asked for it
			if i < len(f.unasked) && f.unasked[i] != nil {
				why, ops = why+"; "+f.c.Saw(f.unasked[i]), f.c.Op(f.unasked[i])
			}
			if by := askers[pairOf(x)]; by != nil {
				ops = append(ops, *by)
			}
		}
		f.Fail(linearizable.FindingOf(broken.NotAsNumbered, x), why, ops)
	}
	switch {
	case out.Certified():
		f.Note("every response matches the store's contents at its revision, from 1 to %d", out.Revision)
	case out.Undecided != "" && f.judged > 0:
		f.Note("responses were not compared with a replay: %s", out.Undecided)
	}
}

func pairOf(unasked certificate.Finding) verdict.Pair {
	return verdict.Pair{Key: unasked.Changes[0].KV.Key, Value: unasked.Changes[0].KV.Value}
}

// firstAskers finds the first operation that asked for each change that no operation can have made.
func firstAskers(ctx context.Context, s *history.Stream, found []certificate.Finding) (map[verdict.Pair]*history.Op, error) {
	askers := map[verdict.Pair]*history.Op{}
	for _, x := range found {
		if x.Op == nil {
			askers[pairOf(x)] = nil
		}
	}
	if len(askers) == 0 {
		return nil, nil
	}
	return askers, s.EachOp(ctx, func(op *history.Op) {
		verdict.EachPut(&op.Request, func(p verdict.Pair) {
			if first, wanted := askers[p]; wanted && first == nil {
				askers[p] = op
			}
		})
	})
}
