package keys

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/internal/linearizable/certificate"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/broken"
	"github.com/whitewater-kv/whitewater/internal/findings/excuse"
	"github.com/whitewater-kv/whitewater/internal/model"
)

// pastReads judges reads of a past state: serializable reads, which a member answers from what it has, and reads
// at a given revision. Each shows the store as it was at one revision, the answer's own or the one asked for; and for
// one client on one member that revision never goes back.
//
// If serializable reads are judged as linearizable, which shows that the checks find stale reads, they are left to that check. A missing
// key is a violation only if it can't have been deleted without being noticed.
//
// The rules that need no revisions are those of provenance and guarantees. Only provenance applies to a store that may lose writes.
type pastReads struct {
	*check.Findings
	c     *check.Chronicle
	last  map[history.Process]map[history.NodeID]*history.Op // by the member that answered
	count int

	values   *provenance
	sessions *guarantees // nil = the level doesn't promise them
}

// Serializable starts the check "serializable".
func Serializable(w *check.Window) check.Follower {
	p := &pastReads{Findings: w.Findings("serializable"), last: map[history.Process]map[history.NodeID]*history.Op{}}
	p.values = newProvenance(w, p.Findings)
	m := &w.History.Meta
	strict := m.Judge == "linearizable"
	if strict || !m.Lossy {
		p.c = w.Chronicle()
	}
	if !strict && slices.Contains(m.Promised, history.SessionGuarantees) {
		p.sessions = &guarantees{findings: p.Findings, shards: uint64(1 + w.Stream.Ops/shardOps)}
	}
	return p
}

func (p *pastReads) Step(ctx context.Context, w *check.Window) {
	p.values.step(ctx, w)
	if p.c == nil {
		return // a store that loses writes may use a revision twice
	}
	for i, op := range w.Due {
		if op.Result.Outcome == history.Unknown {
			delete(p.last, op.Process) // it has ended
		}
		if op.Result.Outcome == history.OK && p.past(&op.Request) && (op.Result.Header.Revision > 0 || op.Request.Revision > 0) {
			p.count++
			for req, res := range model.Answers(&op.Request, &op.Result) {
				rev := cmp.Or(req.Revision, op.Result.Header.Revision)
				if rev > 0 && (req.Kind == history.Get || req.Kind == history.Range) && w.Past.Has(p, rev) {
					p.read(op, req, res, rev)
				}
			}
			p.neverBack(op)
		}
		if i%4096 == 0 && ctx.Err() != nil {
			return
		}
	}
}

func (p *pastReads) Result(ctx context.Context, w *check.Window) verdict.Result {
	err := p.values.resolve(ctx, w)
	if err == nil && p.sessions != nil {
		err = p.sessions.check(ctx, w.Stream)
	}
	if err != nil && p.Failures == 0 {
		return check.Unread(ctx, w, err)
	}
	w.Fail(ctx, err)
	judged := max(p.count, p.values.reads)
	if p.values.untraced > 0 {
		check.Untested(&p.Filed, "traced-values", "some values weren't traced to their writes, because they were appended to, and aren't plain lists")
	}
	switch {
	case p.sessions != nil:
		return p.concludeSessions(judged)
	case p.count > 0:
		return p.Done(judged, fmt.Sprintf("%s of a past state: each shows the store at one revision, and no client saw the revision go back", verdict.Count(p.count, "read")), "")
	case p.values.untraced > 0:
		return p.Done(0, "", p.Filed.Extent)
	}
	return p.Done(judged, fmt.Sprintf("%s that may be stale: each value had been written to its key", verdict.Count(judged, "read")),
		"no serializable reads, and no reads of past revisions")
}

// concludeSessions only passes if sessions have exercised both guarantees. A load that only reads or only writes isn't meant to.
func (p *pastReads) concludeSessions(judged int) verdict.Result {
	g := p.sessions
	untested := g.untested()
	switch {
	case untested == "":
		return p.Done(max(judged, 1), fmt.Sprintf("no session saw a key go back, in %s after its own reads and %s after its own writes",
			verdict.Count(g.afterRead, "read"), verdict.Count(g.afterWrite, "read")), "")
	case g.loadReads && g.loadWrites:
		p.Doubt("sessions-untested", "%s", untested)
		return p.Done(judged, "", "")
	}
	check.Untested(&p.Filed, "sessions", untested)
	return p.Done(0, "", untested)
}

// past reports whether the request reads a past state that this check judges.
func (p *pastReads) past(r *history.Request) bool {
	return certificate.OnKeys(r.Kind) && (r.Revision > 0 || r.Local() && p.History.Meta.Judge != "linearizable")
}

// read judges one answer against what is known of the store at a revision.
func (p *pastReads) read(op *history.Op, req *history.Request, res *history.Result, rev int64) {
	shown := make(map[string]bool, len(res.KVs))
	for j := range res.KVs {
		kv := &res.KVs[j]
		shown[kv.Key] = true
		p.shown(op, kv, req.KeysOnly, rev)
	}
	if req.CountOnly || req.Options != nil {
		return
	}
	// Pairs come in the order of their keys: an answer that was cut off is complete up to its last one.
	last, cut := "", res.More || req.Limit > 0 && int64(len(res.KVs)) >= req.Limit
	if len(res.KVs) > 0 {
		last = res.KVs[len(res.KVs)-1].Key
	}
	for _, key := range model.Within(p.c.Keys, req.Key, req.End) {
		if cut && key > last {
			break
		}
		if shown[key] {
			continue
		}
		if was := p.c.Last(key, rev); was != nil && was.KV != nil && p.c.CertainUntil(key, was.Rev) >= rev {
			found := was.Contradicts(broken.MissingKey, op).Unless(p.c.Twofold(key, was.Rev), excuse.PutAndDeleted)
			p.Fail(found, fmt.Sprintf("op %d read revision %d and did not see %q, yet %s", op.ID, rev, key, p.c.Saw(was)), append(p.c.Op(was), *op))
		}
	}
}

// shown judges a pair that a read of a revision was shown.
func (p *pastReads) shown(op *history.Op, kv *history.KV, keysOnly bool, rev int64) {
	if kv.Mod == 0 {
		return
	}
	if kv.Mod > rev {
		p.Fail(verdict.OfOps(broken.FromTheFuture, op.ID).About(kv.Key), fmt.Sprintf("op %d read revision %d and saw %q as changed at revision %d",
			op.ID, rev, kv.Key, kv.Mod), []history.Op{*op})
		return
	}
	was := p.c.Last(kv.Key, rev)
	if was == nil {
		return // the read itself saw a change, so this is a pair without a valid revision
	}
	saw := &check.Change{Key: kv.Key, Rev: kv.Mod, Sighting: check.Sighting{KV: kv, Full: kv.Version > 0, Hidden: keysOnly}}
	switch {
	case was.Rev > kv.Mod:
		p.Fail(was.Contradicts(broken.StaleForItsRevision, op), fmt.Sprintf("op %d read revision %d and saw %q as of revision %d, yet %s",
			op.ID, rev, kv.Key, kv.Mod, p.c.Saw(was)), append(p.c.Op(was), *op))
	case !was.Agrees(saw.Sighting):
		found := was.Contradicts(broken.WrongValue, op).Unless(p.c.Twofold(kv.Key, kv.Mod), excuse.PutAndDeleted)
		p.Fail(found, fmt.Sprintf("op %d saw %q as %s, yet %s", op.ID, kv.Key, saw, p.c.Saw(was)), append(p.c.Op(was), *op))
	}
}

// neverBack compares the revision with that of the client's last such read on the member.
func (p *pastReads) neverBack(op *history.Op) {
	member := op.Answerer()
	if member != op.Node && !slices.Contains(p.History.Meta.Nodes, member) {
		return // it may have been one of several
	}
	if p.last[op.Process] == nil {
		p.last[op.Process] = map[history.NodeID]*history.Op{}
	}
	last, rev := p.last[op.Process][member], op.Result.Header.Revision
	p.last[op.Process][member] = op
	if last == nil || rev == 0 || rev >= last.Result.Header.Revision {
		return
	}
	if was, is := last.Result.Header.Member, op.Result.Header.Member; was != is && was != 0 && is != 0 && p.History.Meta.Detour != "" {
		return // a load balancer has chosen another member
	}
	why := fmt.Sprintf("op %d (client %d at %s) read revision %d, and op %d, that client's previous read on that member, had read revision %d",
		op.ID, op.Process, member,
		rev, last.ID, last.Result.Header.Revision)
	p.Fail(verdict.OfOps(broken.WentBack, op.ID, last.ID), why, []history.Op{*last, *op})
}
