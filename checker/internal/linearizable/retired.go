package linearizable

import (
	"cmp"
	"context"
	"slices"

	"github.com/whitewater-kv/whitewater/checker/internal/linearizable/certificate"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/model"
)

// searchRetired searches the wanted keys of a long history, and those that requests join with them. It takes a few keys at a time, as the
// load retires them: one pass finds the last operation on each key, and a second collects a key's operations up to there.
func (l *linear) searchRetired(ctx context.Context, wanted func(key string) bool) {
	r := &retiring{groups: map[string]*keyGroup{}, quiet: certificate.NewRanges()}
	if !l.read(ctx, l.stream.EachOp(ctx, r.learn)) {
		return
	}
	if r.tangled || len(r.ranges) > 0 && r.quiet.AnyRetracted() {
		l.streamed = 0
		if h, err := verdict.Whole(ctx, l.stream, l.lim); l.read(ctx, err) {
			l.searchIn(ctx, h)
		}
		return
	}
	r.choose(wanted)
	if !l.read(ctx, l.stream.EachFinal(ctx, func(op *history.Op) { r.addFinal(op, wanted) })) {
		return
	}
	l.read(ctx, l.stream.Read(ctx, func(p *history.Piece) error {
		for _, op := range p.Ops {
			r.collect(op)
		}
		if len(r.retired) >= l.stream.PieceSize() || p.Until == history.Forever {
			part := *l.h
			part.Ops = r.take(p.Until == history.Forever)
			l.searchIn(ctx, &part)
		}
		return nil
	}))
}

// searchIn searches a history in memory, within the time limit.
func (l *linear) searchIn(ctx context.Context, h *history.History) {
	ctx, cancel := verdict.WatchTime(ctx, l.lim.Timeout)
	defer cancel()
	outline := l.h
	l.h = h
	l.search(ctx)
	l.h = outline
}

// retiring sorts the operations of a history by the keys that they join.
type retiring struct {
	groups  map[string]*keyGroup // by key
	tangled bool                 // ranges or leases join keys that their requests don't name
	retired []*history.Op        // on keys that the load is done with, and not searched yet
	ranges  []*history.Op        // final or separable ones, which are about any key
	quiet   *certificate.Ranges
	rest    []*history.Op // final reads of keys that the load didn't use
}

// keyGroup is keys that requests name together.
type keyGroup struct {
	joined *keyGroup // that it has become a part of
	last   int       // the number of the load's last operation on it
	wanted bool
	ops    []*history.Op
}

// root returns the group that a group has become a part of.
func (g *keyGroup) root() *keyGroup {
	for g.joined != nil {
		g = g.joined
	}
	return g
}

// groupOf returns the group of the keys that an operation names, and makes one of them if they are in several; nil if it names none.
func (r *retiring) groupOf(op *history.Op) (group *keyGroup) {
	certificate.Named(&op.Request, func(key string) {
		g := r.groups[key]
		if g == nil {
			g = &keyGroup{}
		}
		g = g.root()
		if group == nil {
			group = g
		} else if g != group {
			g.joined = group
		}
		r.groups[key] = group
	})
	return group
}

func (r *retiring) learn(op *history.Op) {
	separable := r.quiet.Add(op)
	if isFinalRead(op) {
		return
	}
	if separable && len(r.ranges) < certificate.MostSeparable {
		r.ranges = append(r.ranges, op)
		return
	}
	for sub := range model.Requests(&op.Request) {
		ranges := sub.End != "" || slices.ContainsFunc(sub.If, func(c history.Compare) bool { return c.End != "" })
		r.tangled = r.tangled || certificate.OnKeys(sub.Kind) && (ranges || sub.Lease != 0)
	}
	if g := r.groupOf(op); g != nil {
		g.last = op.ID
	}
}

func isFinalRead(op *history.Op) bool {
	return op.Stage == history.Final && (op.Request.Kind == history.Get || op.Request.Kind == history.Range)
}

// choose marks the groups that have a wanted key.
func (r *retiring) choose(wanted func(key string) bool) {
	for key, g := range r.groups {
		if wanted(key) {
			g.root().wanted = true
		}
	}
}

// addFinal gives a final read to its group in advance.
func (r *retiring) addFinal(op *history.Op, wanted func(key string) bool) {
	switch g := r.groups[op.Request.Key]; {
	case !isFinalRead(op):
	case op.Request.End != "":
		r.ranges = append(r.ranges, op)
	case g == nil && wanted(op.Request.Key):
		r.rest = append(r.rest, op)
	case g != nil && g.root().wanted:
		g.root().ops = append(g.root().ops, op)
	}
}

func (r *retiring) collect(op *history.Op) {
	if isFinalRead(op) {
		return
	}
	g := r.groupOf(op)
	if g == nil || !g.wanted {
		return
	}
	if g.ops = append(g.ops, op); op.ID == g.last {
		r.retired, g.ops = append(r.retired, g.ops...), nil
	}
}

// take returns the operations on the keys that have retired, in the order of their calls.
func (r *retiring) take(last bool) []history.Op {
	all := append(r.retired, r.ranges...)
	if r.retired = nil; last {
		all = append(all, r.rest...)
	}
	slices.SortFunc(all, func(a, b *history.Op) int { return cmp.Compare(a.ID, b.ID) })
	ops := make([]history.Op, len(all))
	for i, op := range all {
		ops[i] = *op
	}
	return ops
}
