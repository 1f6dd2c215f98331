package linearizable

import (
	"context"
	"fmt"
	"slices"
	"sort"
	"time"

	"github.com/whitewater-kv/whitewater/checker/internal/linearizable/certificate"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/broken"
	"github.com/whitewater-kv/whitewater/internal/findings/excuse"
	"github.com/whitewater-kv/whitewater/internal/model"
)

// compacting judges what compaction refuses. A revision is refused as compacted only if a compaction beyond it had been
// requested, by an operation or from outside; and once a compaction was answered, or something was refused because of it, a
// read of a revision below it is refused by every member: etcd brings a member up to the commit index before it answers a
// read that is not serializable, whatever revision it asks for, and the compaction is before that index. A serializable read
// may be answered by a member that has not come so far.
//
// It sees the operations in the order of their calls.
type compacting struct {
	asked             []*history.Op // compactions
	highest           []int64       // the furthest of those up to each that may have happened
	ended             []ended       // that were answered, or seen by a refusal, by return
	suspect           []*history.Op // refused, and by none of those seen so far
	left              int           // suspects that were not kept
	refused, answered int
	excused           verdict.Result // counts the refusals that compactions from outside explain
	found             []verdict.Counterexample
}

// ended is a moment by which the store was known to be compacted up to a revision, further than before.
type ended struct {
	at  time.Duration
	rev int64
	by  *history.Op // the compaction, or what was refused because of one
}

// suspectLimit is the most refusals that are kept for being explained later, and the most findings.
const suspectLimit = 1 << 15

// see takes the next operation, and keeps those that matter.
func (c *compacting) see(op *history.Op) {
	if op.Request.Kind == history.Inspect {
		return // a hash is the member's own, and is refused at the compacted revision, too
	}
	if op.Request.Kind == history.Compact {
		highest := c.furthest(history.Forever)
		if op.Result.Outcome != history.Fail {
			highest = max(highest, op.Request.Revision)
		}
		c.asked, c.highest = append(c.asked, op), append(c.highest, highest)
	}
	switch {
	case op.Result.Outcome == history.Fail && op.Result.Error == history.RevisionCompacted:
		c.refused++
		switch {
		case c.early(op) == "":
		case len(c.suspect) < suspectLimit:
			c.suspect = append(c.suspect, op)
		default:
			c.left++
		}
		if op.Request.Kind != history.Txn { // of whose reads only one may have been refused
			c.reached(op, refusedBelow(&op.Request))
		}
	case op.Result.Outcome == history.OK && op.Request.Kind == history.Compact:
		c.reached(op, op.Request.Revision)
	case op.Result.Outcome == history.OK:
		if oldest := oldestRead(&op.Request, &op.Result); oldest > 0 {
			c.answered++
			c.late(op, oldest)
		}
	}
}

// refusedBelow returns up to which revision a store must have been compacted at least, if it refuses the request as compacted.
func refusedBelow(req *history.Request) int64 {
	if req.Kind == history.Compact {
		return req.Revision
	}
	return oldestAsked(req) + 1
}

// reached records that the store was compacted up to the revision when an operation returned, if that is further than was known before.
func (c *compacting) reached(op *history.Op, rev int64) {
	at := sort.Search(len(c.ended), func(i int) bool { return c.ended[i].at > op.Return })
	if at > 0 && c.ended[at-1].rev >= rev {
		return
	}
	c.ended = slices.Insert(c.ended, at, ended{op.Return, rev, op})
	c.ended = slices.DeleteFunc(c.ended, func(e ended) bool { return e.at > op.Return && e.rev <= rev })
}

// furthest is the highest revision of the compactions that were called by some moment.
func (c *compacting) furthest(by time.Duration) (rev int64) {
	if n := sort.Search(len(c.asked), func(i int) bool { return c.asked[i].Call > by }); n > 0 {
		return c.highest[n-1]
	}
	return 0
}

// early says what is wrong with a refusal if no operation had asked for a compaction that far; "" = one had.
func (c *compacting) early(op *history.Op) string {
	need, what := refusedBelow(&op.Request), ""
	switch {
	case op.Request.Kind == history.Compact:
		what = fmt.Sprintf("compacts up to revision %d, was rejected as already compacted", need)
	case need == 1:
		return "" // it asked for no past revision
	default:
		what = fmt.Sprintf("reads revision %d, was rejected as compacted", need-1)
	}
	reached := c.furthest(op.Return)
	why := "but no compaction had been requested"
	switch {
	case reached >= need:
		return ""
	case reached > 0:
		why = fmt.Sprintf("but no compaction beyond revision %d had been requested", reached)
	}
	return fmt.Sprintf("%s, which %s, %s", op.Name(), what, why)
}

// late: a compaction beyond the revision had been answered before the read was called.
func (c *compacting) late(op *history.Op, oldest int64) {
	at := sort.Search(len(c.ended), func(i int) bool { return c.ended[i].at >= op.Call })
	if at == 0 || c.ended[at-1].rev <= oldest {
		return
	}
	rev, by := c.ended[at-1].rev, c.ended[at-1].by
	what := fmt.Sprintf("had compacted up to revision %d", rev)
	if by.Result.Outcome != history.OK {
		what = fmt.Sprintf("had been rejected, which implies a compaction up to revision %d at least", rev)
	}
	c.find(fmt.Sprintf("%s was served from revision %d, but %s %s, %s before it was called",
		op.Name(), oldest, by.Name(), what, certificate.Ago(op.Call-by.Return)), op, by)
}

// find files a violation. The first operation has the wrong answer.
func (c *compacting) find(why string, ops ...*history.Op) {
	if len(c.found) == suspectLimit {
		return
	}
	found := verdict.Counterexample{Name: compactionName, Kind: broken.Compaction, Finding: verdict.Of(broken.Compaction), Why: why}
	for _, op := range ops {
		found.Ops, found.Finding.Ops = append(found.Ops, *op), append(found.Finding.Ops, op.ID)
	}
	verdict.InOrder(found.Ops)
	c.found = append(c.found, found)
}

// compactionName names the folder of such a counterexample.
const compactionName = "compaction"

// end concludes, when all operations have been seen: the stream shows what else may have compacted, and how it is judged.
func (c *compacting) end(ctx context.Context, s *history.Stream, lim verdict.Limits) (found []verdict.Counterexample, err error) {
	h := s.Outline
	if h.Meta.Judge == "serializable" {
		c.found = nil
	}
	var others verdict.Unrecorded
	if len(c.suspect) > 0 {
		if others, err = verdict.UnrecordedCompactions(ctx, s, c.asked); err != nil {
			return nil, err
		}
	}
	for _, op := range c.suspect {
		why := c.early(op)
		if why == "" {
			continue
		}
		refused := excuse.Compacted(verdict.Finding{Check: "linearizable", Kind: broken.Compaction}, others, refusedBelow(&op.Request))
		if e, _ := excuse.For(h, &refused, lim); e != nil {
			c.excuse(e, why)
		} else {
			c.find(why, op)
		}
	}
	for i := range c.found {
		c.found[i].Of, c.found[i].Context = s.Ops, verdict.Around(h, c.found[i].Ops)
	}
	return c.found, nil
}

// excuse counts an excused refusal, and keeps the first reason for which the check can't pass.
func (c *compacting) excuse(e *excuse.Excuse, why string) {
	e.Count(&c.excused, 1)
	if !e.Passes() && c.excused.Doubt == "" {
		c.excused.Doubt, c.excused.Why = e.Name, e.Explain(why)
	}
}

// note says how much was judged; "" if nothing was refused.
func (c *compacting) note() string {
	switch {
	case c.left > 0:
		return fmt.Sprintf("%s rejected as compacted were not checked", verdict.Count(c.left, "request"))
	case c.refused == 0 || len(c.found) > 0 || len(c.excused.Excused) > 0:
		return ""
	}
	return fmt.Sprintf("%s rejected as compacted, and %s of past revisions served, all consistent with the compactions",
		verdict.Count(c.refused, "request"), verdict.Count(c.answered, "read"))
}

// compactions adds what is wrong with the refusals because of compaction.
func (l *linear) compactions(ctx context.Context, c *compacting) {
	found, err := c.end(ctx, l.stream, l.lim)
	l.excused = c.excused
	if !l.read(ctx, err) {
		l.certified = false
	}
	l.refuted = append(l.refuted, found...)
	if note := c.note(); note != "" {
		l.notes = append(l.notes, note)
	}
}

// oldestAsked is the lowest past revision that a request may read; 0 if none.
func oldestAsked(req *history.Request) (rev int64) {
	for sub := range model.Requests(req) {
		if r := sub.Revision; r > 0 && sub.ReadOnly() && (rev == 0 || r < rev) {
			rev = r
		}
	}
	return rev
}

// oldestRead is the lowest past revision that an answered request has read, and not serializably; 0 if none.
func oldestRead(req *history.Request, res *history.Result) (rev int64) {
	for sub := range model.Answers(req, res) {
		if sub.Serializable {
			return 0
		}
		if r := sub.Revision; r > 0 && sub.ReadOnly() && (rev == 0 || r < rev) {
			rev = r
		}
	}
	return rev
}
