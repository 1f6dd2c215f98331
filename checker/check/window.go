package check

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/whitewater-kv/whitewater/checker/internal/linearizable"
	"github.com/whitewater-kv/whitewater/checker/internal/linearizable/certificate"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// Window is the part of a history that the checks are looking at, with what they share.
//
// A piece enters the window when it is read. It is due at least one piece later, when everything that was called before its last
// operation returned has entered, too. So whatever can have affected a record is known when it is judged.
type Window struct {
	History *history.History // the outline
	Stream  *history.Stream
	Limits  verdict.Limits
	Rules   certificate.Rules // as far as the pieces that have entered show them
	Seen    Seen

	Due     []*history.Op      // to be judged in this step, in the order of their calls
	Heard   []history.Delivery // the same for responses, with those of replays if a check uses revisions
	News    discoveries        // what these have added to the chronicle
	Arrived []*history.Op      // that have entered since the last step
	Until   time.Duration      // what was called or delivered before this moment is due now, or was earlier
	Last    bool               // this is the last step
	left    bool               // a step has ended; the chronicle leaves it while the order takes the next piece

	before []*history.Op // that were due in the last step
	ahead  []entered
	named  []history.Request // that the last piece had for the first time

	// These are nil unless a check has asked for them.
	c       *Chronicle
	order   *linearizable.Follower
	replays *replays

	orderUsers []Follower // they miss the revisions that the order misses

	Past      lookback
	Beside    sync.WaitGroup // the order's work on the last piece; a step must wait for it before it uses the order
	OrderTook time.Duration

	mu     sync.Mutex
	failed error // of reading the stream again
}

// Seen is what the operations have shown of the kind of history.
type Seen struct {
	Answered, Users, Objects bool
	Malformed                []string
}

// entered is a piece that isn't due yet.
type entered struct {
	history.Piece
	over    time.Duration // when its last operation returned
	reached int64         // the highest revision that was shown before it ends
	news    discoveries
}

func newWindow(s *history.Stream, lim verdict.Limits, wanted []int64) *Window {
	rules := certificate.NewRules(s.Outline.Meta.Judge == "linearizable")
	return &Window{History: s.Outline, Stream: s, Limits: lim, Rules: rules, Past: newLookback(s.PieceSize(), wanted)}
}

// Chronicle returns the store's history by key and revision. A check asks for it before its first step.
func (w *Window) Chronicle() *Chronicle {
	if w.c == nil {
		w.c = newChronicle(w.Stream)
	}
	return w.c
}

// Ordering returns the order of the operations by their revisions. A check asks for it before its first step.
func (w *Window) Ordering(user Follower) *linearizable.Follower {
	w.orderUsers = append(w.orderUsers, user)
	if w.order == nil {
		w.order = linearizable.Follow(w.Stream, w.Rules)
	}
	return w.order
}

// notice learns what kind of history it is, whether or not the checks go on.
func (w *Window) notice(p *history.Piece) {
	for _, op := range p.Ops {
		w.Seen.Answered = w.Seen.Answered || op.Result.Outcome == history.OK
		w.Seen.Users = w.Seen.Users || op.Request.User != ""
		w.Seen.Objects = w.Seen.Objects || op.Request.Kind == history.Apply
	}
	w.named = w.Rules.Learn(p.Ops)
}

// enter takes the next piece, and makes those due that can be. The order takes the piece beside the step, through guard.
func (w *Window) enter(ctx context.Context, p *history.Piece, guard func(func(context.Context))) {
	w.Last, w.Arrived = p.Until == history.Forever, append(w.Arrived, p.Ops...)
	e := measured(p)
	if w.c != nil || w.order != nil {
		e.Responses = w.withReplays(ctx, &e)
	}
	w.Beside.Go(func() { guard(func(ctx context.Context) { w.enterOrder(ctx, &e.Piece) }) })
	if w.c != nil {
		if w.left {
			w.c.leave(w.Past.floor, w.Until)
		}
		e.news = w.c.enter(&e.Piece)
	}
	w.left = false
	w.ahead = append(w.ahead, e)
	for len(w.ahead) > 0 && (w.Last || w.ahead[0].over < p.Until) {
		next := w.ahead[0]
		w.Due, w.Heard, w.Until = append(w.Due, next.Ops...), append(w.Heard, next.Responses...), next.Until
		w.News.Changes = append(w.News.Changes, next.news.Changes...)
		w.News.Clashes = append(w.News.Clashes, next.news.Clashes...)
		w.Past.passed(&next)
		w.ahead = slices.Delete(w.ahead, 0, 1)
	}
	if w.c != nil {
		w.c.makeDue(w.Heard, &w.News)
	}
	w.Past.plan(w.stepping() && !w.Last)
}

// stepping reports whether the checks have anything to do.
func (w *Window) stepping() bool { return w.Last || len(w.Due)+len(w.Heard) > 0 }

func measured(p *history.Piece) entered {
	e := entered{Piece: *p, over: p.Until}
	for _, op := range p.Ops {
		if e.over = max(e.over, op.Return); op.Return < p.Until {
			e.reached = max(e.reached, op.Result.Header.Revision)
		}
	}
	for _, d := range p.Responses {
		e.reached = max(e.reached, Through(d.WatchResponse))
	}
	return e
}

// withReplays returns a piece's responses, and those of the replays that are about the same revisions, by watch.
func (w *Window) withReplays(ctx context.Context, e *entered) []history.Delivery {
	if w.replays == nil {
		w.replays = openReplays(ctx, w.Stream)
	}
	more, err := w.replays.upTo(e.reached, w.Last)
	w.Fail(ctx, err)
	all := slices.Concat(e.Responses, more)
	slices.SortStableFunc(all, func(a, b history.Delivery) int { return cmp.Compare(a.Watch.ID, b.Watch.ID) })
	return all
}

func (w *Window) enterOrder(ctx context.Context, p *history.Piece) {
	if w.order == nil {
		return
	}
	began := time.Now()
	if missed := w.order.Take(ctx, p, w.named); missed > 0 {
		w.Past.miss(w.order, missed)
	}
	w.OrderTook += time.Since(began)
}

// Recent returns the operations around those that are due, in the order of their calls.
func (w *Window) Recent() []*history.Op {
	ops := slices.Concat(w.before, w.Due)
	for _, e := range w.ahead {
		ops = append(ops, e.Ops...)
	}
	return ops
}

// leave forgets what was due, and the revisions that are far enough behind.
func (w *Window) leave() {
	defer w.Past.next()
	if w.Last || !w.stepping() {
		return
	}
	if len(w.Due) > 0 {
		w.before = w.Due
	}
	w.Due, w.Heard, w.Arrived, w.News = nil, nil, nil, discoveries{}
	if w.order != nil {
		w.order.Forget(w.Past.Forgets)
	}
	w.left = true
}

// close ends the reading of replays, and frees the window's memory.
func (w *Window) close() {
	w.replays.close()
	w.Due, w.Heard, w.Arrived, w.before, w.ahead = nil, nil, nil, nil, nil
	w.c, w.order, w.replays, w.News = nil, nil, nil, discoveries{}
}

// Fail records an error of reading the stream again, which ends all checks. That a limit ended the reading is only the check's own matter.
func (w *Window) Fail(ctx context.Context, err error) {
	if err == nil || ctx.Err() != nil && errors.Is(err, context.Cause(ctx)) {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.failed = cmp.Or(w.failed, err)
}

func (w *Window) err() error {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.failed
}
