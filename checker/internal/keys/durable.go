package keys

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/internal/linearizable/certificate"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/broken"
	"github.com/whitewater-kv/whitewater/internal/findings/doubt"
	"github.com/whitewater-kv/whitewater/internal/model"
)

// durable judges that what was acknowledged is still there at the end: every final read of a key, through every member, shows the last
// acknowledged write or a later one. The check "watch" covers writes that were overwritten since: it compares each member's replay of all
// changes with them.
//
// It looks at the final reads first. Then each write only has to be compared with what they showed of its key.
type durable struct {
	*check.Findings
	finalReads
	rules certificate.Rules
	wiped model.Keys // ranges that were deleted without a list of the keys in them
	acked int

	mayHideLosses bool // the final reads of some key don't account for all of its acknowledged writes

	crowded      int // the number of keys at which those that are gone are judged and forgotten
	named, reads int // keys that were judged, and their final reads
	unread       map[history.NodeID]int
}

// Durable starts the check "durable".
func Durable(w *check.Window) check.Follower {
	return &durable{Findings: w.Findings("durable"), rules: w.Rules, wiped: model.NewKeys(), unread: map[history.NodeID]int{}}
}

func (d *durable) Step(ctx context.Context, w *check.Window) {
	if d.keys == nil {
		w.Fail(ctx, d.collect(ctx, w.Stream))
	}
	if d.abridged && slices.ContainsFunc(w.Due, appends) {
		w.Fail(ctx, d.restoreValues(ctx, w.Stream))
	}
	for _, op := range w.Due {
		if op.Request.Kind != history.Get {
			d.write(op)
		}
		if d.isCurrentRead(op) {
			d.Filed.CurrentReads = true
		}
	}
	if len(d.keys) > d.crowded+w.Stream.PieceSize() && !w.Last {
		d.judgeKeys(func(name string, k *finalKey) bool { return k.over < w.Until && d.gone(name, k) })
		d.crowded = 2 * len(d.keys)
	}
}

// appends reports whether an operation asks to append to a key.
func appends(op *history.Op) bool {
	if op.Request.Kind != history.Txn {
		return op.Request.Kind == history.Append
	}
	for req := range model.Requests(&op.Request) {
		if req.Kind == history.Append {
			return true
		}
	}
	return false
}

// isCurrentRead reports whether an operation is a successful read of the load that must return the latest write.
func (d *durable) isCurrentRead(op *history.Op) bool {
	req := &op.Request
	if op.Stage != history.Load || op.Result.Outcome != history.OK {
		return false
	}
	mayBeStale := req.Revision != 0 || req.Local() && d.History.Meta.Judge != "linearizable"
	return certificate.OnKeys(req.Kind) && req.ReadOnly() && !mayBeStale
}

// gone reports whether no final read shows a key, and none has to.
func (d *durable) gone(name string, k *finalKey) bool {
	return len(k.answers) == 1 && k.acked && (k.leased || k.last.kind == history.Delete || d.wiped.Has(name))
}

func (d *durable) Result(context.Context, *check.Window) verdict.Result {
	d.judgeKeys(func(string, *finalKey) bool { return true })
	for _, node := range slices.Sorted(maps.Keys(d.unread)) { // it may have lost anything
		d.Need(doubt.MissingFinalReads, history.Coverage{Name: "final-reads", Node: node, Needed: d.named, Got: d.named - d.unread[node],
			Gap: fmt.Sprintf("%d of %d keys were not read at the end through %s", d.unread[node], d.named, node)})
	}
	if len(d.unread) == 0 && d.acked > 0 {
		d.Need(doubt.MissingFinalReads, history.Coverage{Name: "final-reads", Needed: d.named, Got: d.named})
	}
	res := d.Done(d.acked, fmt.Sprintf("%s accounted for: %s", verdict.Count(d.acked, "acknowledged write"), verdict.Count(d.reads, "final read")), "no write was acknowledged")
	res.Keys = d.named
	res.LostWritesExact = d.acked > 0 && !d.mayHideLosses
	return res
}

// judgeKeys judges some of the keys, and forgets them.
func (d *durable) judgeKeys(which func(string, *finalKey) bool) {
	var names []string
	for name, k := range d.keys {
		if which(name, k) {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	d.addAbsences(names)
	for _, name := range names {
		if k := d.keys[name]; k.acked {
			d.reads += d.judge(name, k)
		}
		delete(d.keys, name)
	}
	d.named += len(names)
}

// write records what an operation wrote, or may have written. Without its answer, nothing is known of what a nested transaction did.
func (d *durable) write(op *history.Op) {
	known := op.Result.Outcome == history.OK
	for i, sub := range model.Side(&op.Request, op.Result.Succeeded) {
		known = known && (sub.Kind != history.Txn || i < len(op.Result.Responses))
	}
	if known {
		for req, res := range model.Done(&op.Request, &op.Result) {
			d.wrote(op, req, res)
		}
	} else if op.Result.Outcome != history.Fail {
		for req := range model.Requests(&op.Request) {
			d.wrote(op, req, nil)
		}
	}
}

// wrote records a request that was carried out, or may have been if there is no answer.
func (d *durable) wrote(op *history.Op, req *history.Request, res *history.Result) {
	switch {
	case req.Kind == history.Txn || !certificate.OnKeys(req.Kind) || req.ReadOnly() || d.rules.Exempt(req.Key):
		return
	case req.Kind == history.CAS && res != nil && !res.Succeeded:
		return
	case req.End != "":
		answered := res != nil && !model.Unanswered(res)
		counted := answered && (res.Deleted > 0 || op.Result.Header.Revision > 0) // without a revision, 0 may mean that it wasn't reported
		if !counted || int(res.Deleted) != len(res.Prev) {
			d.wiped.Ranges[[2]string{req.Key, req.End}] = true
			return
		}
		for _, kv := range res.Prev {
			d.wrote(op, &history.Request{Kind: history.Delete, Key: kv.Key}, res)
		}
		return
	}
	k, over := d.at(req.Key), verdict.Over(op)
	hash := hashOf(req.Value)
	if res == nil {
		over = verdict.Forever
	} else {
		d.acked++
		k.acknowledge(op, req, hash)
	}
	k.writes++
	k.over, k.leased = max(k.over, over), k.leased || req.MayLease()
	for i := range k.answers {
		a := &k.answers[i]
		if !a.leftBy(req, hash) {
			if res != nil && op.Call > a.over {
				a.newer++
			}
			continue
		}
		a.newer = 0
		if a.over = max(a.over, over); a.absent {
			a.rev = max(a.rev, op.Result.Header.Revision)
		}
	}
}

// judge judges the final reads of one key, and returns how many there were.
func (d *durable) judge(name string, k *finalKey) (reads int) {
	shown, finals := k.shown()
	readEverywhere := true
	for _, node := range d.History.Meta.Nodes {
		if !slices.ContainsFunc(finals, func(read finalRead) bool { return d.nodes[read.node] == node }) {
			d.unread[node]++
			readEverywhere = false
		}
	}
	if len(d.History.Meta.Nodes) == 0 && len(finals) == 0 {
		d.unread["any member"]++
	}
	removed := k.leased || d.wiped.Has(name) // perhaps, without a trace
	if readEverywhere {
		d.Filed.LostWrites += k.lostWrites(shown, removed)
	}
	if !readEverywhere || removed || !k.showsOnlyWrite(shown) {
		d.mayHideLosses = true
	}
	for _, a := range shown {
		i := slices.IndexFunc(a.reads, k.followsLastWrite)
		switch {
		case a.absent && (removed || a.over == verdict.Forever):
		case a.hiddenBehind(shown, finals) != nil && (!a.absent && a.over < 0 || i >= 0 && k.last.later(a.rev, a.over)):
			d.differ(name, a.hiddenBehind(shown, finals), a, finals)
			return len(finals)
		case !a.absent && a.over < 0:
			read := a.reads[0]
			why := fmt.Sprintf("key %s: at the end op %d found %s at %s, which was never written", name, read.id, a, d.answerer(read))
			d.fail(verdict.OfOps(broken.FinalNeverWritten, read.id).About(name), why, finals)
			return len(finals)
		case i >= 0 && k.last.later(a.rev, a.over):
			read := a.reads[i]
			why := fmt.Sprintf("key %s: at the end op %d found %s at %s, but op %d had been acknowledged (%s)",
				name, read.id, a, d.answerer(read), k.last.id, &k.last)
			d.Fail(verdict.OfOps(broken.Lost, read.id, k.last.id).About(name), why, append(forgotten(finals), check.Forgotten(k.last.id)))
			return len(finals)
		}
	}
	written := slices.ContainsFunc(finals, func(read finalRead) bool { return read.call <= k.over })
	if len(shown) > 1 && !removed && !written {
		d.differ(name, shown[0], shown[1], finals)
	}
	return len(finals)
}

// lostWrites returns how many acknowledged writes are newer than everything that any member showed after them.
func (k *finalKey) lostWrites(shown []*shownAnswer, removed bool) int {
	var counts []int
	for _, a := range shown {
		neverWritten := !a.absent && a.over < 0
		readAfterwards := slices.ContainsFunc(a.reads, k.followsLastWrite)
		if neverWritten || a.absent && removed || !readAfterwards {
			return 0
		}
		counts = append(counts, int(a.newer))
	}
	if len(counts) == 0 {
		return 0
	}
	return slices.Min(counts)
}

// showsOnlyWrite reports whether the key was written once, and its final reads agree on whether that write survived.
func (k *finalKey) showsOnlyWrite(shown []*shownAnswer) bool {
	if k.writes != 1 || k.last.kind == history.Delete || len(shown) != 1 {
		return false
	}
	a := shown[0]
	neverWritten := !a.absent && a.over < 0
	return !neverWritten && slices.ContainsFunc(a.reads, k.followsLastWrite)
}

func (d *durable) differ(name string, a, b *shownAnswer, finals []finalRead) {
	first, second := a.reads[0], b.reads[0]
	why := fmt.Sprintf("key %s: at the end %s returned %s to op %d and %s returned %s to op %d",
		name, d.answerer(first), a, first.id, d.answerer(second), b, second.id)
	d.fail(verdict.OfOps(broken.FinalMembersDiffer, first.id, second.id).About(name), why, finals)
}

// hiddenBehind returns the answer of the usual reads, if only reads of a member's own state gave this one. The store hasn't lost anything
// then, but that member has other data.
func (a *shownAnswer) hiddenBehind(shown []*shownAnswer, finals []finalRead) *shownAnswer {
	usual := func(a *shownAnswer) bool {
		return slices.ContainsFunc(a.reads, func(read finalRead) bool { return !read.isOfOwnState(finals) })
	}
	if i := slices.IndexFunc(shown, usual); i >= 0 && !usual(a) {
		return shown[i]
	}
	return nil
}

// fail files a finding about final reads alone. Its operations are read again later, so their times are filled in here.
func (d *durable) fail(found verdict.Finding, why string, finals []finalRead) {
	var ops []history.Op
	for _, read := range finals {
		ops = append(ops, history.Op{ID: read.id, Node: d.answerer(read), Call: read.call, Return: read.returned, Result: history.Result{Outcome: history.OK}})
	}
	found.Complete(ops)
	d.Fail(found, why, forgotten(finals))
}

func forgotten(reads []finalRead) (ops []history.Op) {
	for _, read := range reads {
		ops = append(ops, check.Forgotten(read.id))
	}
	return ops
}
