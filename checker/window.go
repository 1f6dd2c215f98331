package checker

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/whitewater-kv/whitewater/checker/linearizable"
	"github.com/whitewater-kv/whitewater/checker/linearizable/certificate"
	"github.com/whitewater-kv/whitewater/history"
)

// window is the part of a history that the checks are looking at, with what they share.
//
// A piece enters the window when it is read. It is due at least one piece later, when everything that was called before its last
// operation returned has entered, too. So whatever can have affected a record is known when it is judged.
type window struct {
	h      *history.History // the outline
	stream *history.Stream
	lim    Limits
	rules  certificate.Rules // as far as the pieces that have entered show them
	seen   seen

	due     []*history.Op      // to be judged in this step, in the order of their calls
	heard   []history.Delivery // the same for responses, with those of replays if a check uses revisions
	news    discoveries        // what these have added to the chronicle
	arrived []*history.Op      // that have entered since the last step
	until   time.Duration      // what was called or delivered before this moment is due now, or was earlier
	last    bool               // this is the last step
	left    bool               // a step has ended; the chronicle leaves it while the order takes the next piece

	before []*history.Op // that were due in the last step
	ahead  []entered
	named  []history.Request // that the last piece had for the first time

	// These are nil unless a check has asked for them.
	c       *chronicle
	order   *linearizable.Follower
	replays *replays

	past      lookback
	beside    sync.WaitGroup // the order's work on the last piece; a step must wait for it before it uses the order
	orderTook time.Duration

	mu     sync.Mutex
	failed error // of reading the stream again
}

// seen is what the operations have shown of the kind of history.
type seen struct {
	answered, users, objects bool
	malformed                []string
}

// entered is a piece that isn't due yet.
type entered struct {
	history.Piece
	over    time.Duration // when its last operation returned
	reached int64         // the highest revision that was shown before it ends
	news    discoveries
}

func newWindow(s *history.Stream, lim Limits, wanted []int64) *window {
	rules := certificate.NewRules(s.Outline.Meta.Judge == "linearizable")
	return &window{h: s.Outline, stream: s, lim: lim, rules: rules, past: newLookback(s.PieceSize(), wanted)}
}

// chronicle returns the store's history by key and revision. A check asks for it before its first step.
func (w *window) chronicle() *chronicle {
	if w.c == nil {
		w.c = newChronicle(w.stream)
	}
	return w.c
}

// ordering returns the order of the operations by their revisions. A check asks for it before its first step.
func (w *window) ordering() *linearizable.Follower {
	if w.order == nil {
		w.order = linearizable.Follow(w.stream, w.rules)
	}
	return w.order
}

// notice learns what kind of history it is, whether or not the checks go on.
func (w *window) notice(p *history.Piece) {
	for _, op := range p.Ops {
		w.seen.answered = w.seen.answered || op.Result.Outcome == history.OK
		w.seen.users = w.seen.users || op.Request.User != ""
		w.seen.objects = w.seen.objects || op.Request.Kind == history.Apply
	}
	w.named = w.rules.Learn(p.Ops)
}

// enter takes the next piece, and makes those due that can be. The order takes the piece beside the step, through guard.
func (w *window) enter(ctx context.Context, p *history.Piece, guard func(func(context.Context))) {
	w.last, w.arrived = p.Until == history.Forever, append(w.arrived, p.Ops...)
	e := measured(p)
	if w.c != nil || w.order != nil {
		e.Responses = w.withReplays(ctx, &e)
	}
	w.beside.Go(func() { guard(func(ctx context.Context) { w.enterOrder(ctx, &e.Piece) }) })
	if w.c != nil {
		if w.left {
			w.c.leave(w.past.floor, w.until)
		}
		e.news = w.c.enter(&e.Piece)
	}
	w.left = false
	w.ahead = append(w.ahead, e)
	for len(w.ahead) > 0 && (w.last || w.ahead[0].over < p.Until) {
		next := w.ahead[0]
		w.due, w.heard, w.until = append(w.due, next.Ops...), append(w.heard, next.Responses...), next.Until
		w.news.add(next.news)
		w.past.passed(&next)
		w.ahead = slices.Delete(w.ahead, 0, 1)
	}
	if w.c != nil {
		w.c.makeDue(w.heard, &w.news)
	}
	w.past.plan(w.stepping() && !w.last)
}

// stepping reports whether the checks have anything to do.
func (w *window) stepping() bool { return w.last || len(w.due)+len(w.heard) > 0 }

func measured(p *history.Piece) entered {
	e := entered{Piece: *p, over: p.Until}
	for _, op := range p.Ops {
		if e.over = max(e.over, op.Return); op.Return < p.Until {
			e.reached = max(e.reached, op.Result.Header.Revision)
		}
	}
	for _, d := range p.Responses {
		e.reached = max(e.reached, through(d.WatchResponse))
	}
	return e
}

// withReplays returns a piece's responses, and those of the replays that are about the same revisions, by watch.
func (w *window) withReplays(ctx context.Context, e *entered) []history.Delivery {
	if w.replays == nil {
		w.replays = openReplays(ctx, w.stream)
	}
	more, err := w.replays.upTo(e.reached, w.last)
	w.fail(ctx, err)
	all := slices.Concat(e.Responses, more)
	slices.SortStableFunc(all, func(a, b history.Delivery) int { return cmp.Compare(a.Watch.ID, b.Watch.ID) })
	return all
}

func (w *window) enterOrder(ctx context.Context, p *history.Piece) {
	if w.order == nil {
		return
	}
	began := time.Now()
	if missed := w.order.Take(ctx, p, w.named); missed > 0 {
		w.past.miss(w.order, missed)
	}
	w.orderTook += time.Since(began)
}

// recent returns the operations around those that are due, in the order of their calls.
func (w *window) recent() []*history.Op {
	ops := slices.Concat(w.before, w.due)
	for _, e := range w.ahead {
		ops = append(ops, e.Ops...)
	}
	return ops
}

// leave forgets what was due, and the revisions that are far enough behind.
func (w *window) leave() {
	defer w.past.next()
	if w.last || !w.stepping() {
		return
	}
	if len(w.due) > 0 {
		w.before = w.due
	}
	w.due, w.heard, w.arrived, w.news = nil, nil, nil, discoveries{}
	if w.order != nil {
		w.order.Forget(w.past.forgets)
	}
	w.left = true
}

// close ends the reading of replays, and frees the window's memory.
func (w *window) close() {
	w.replays.close()
	w.due, w.heard, w.arrived, w.before, w.ahead = nil, nil, nil, nil, nil
	w.c, w.order, w.replays, w.news = nil, nil, nil, discoveries{}
}

// fail records an error of reading the stream again, which ends all checks. That a limit ended the reading is only the check's own matter.
func (w *window) fail(ctx context.Context, err error) {
	if err == nil || ctx.Err() != nil && errors.Is(err, context.Cause(ctx)) {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.failed = cmp.Or(w.failed, err)
}

func (w *window) err() error {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.failed
}
