package checker

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/whitewater-kv/whitewater/checker/linearizable/certificate"
	"github.com/whitewater-kv/whitewater/checker/verdict"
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

	due   []*history.Op      // to be judged in this step, in the order of their calls
	heard []history.Delivery // the same for responses
	until time.Duration      // what was called or delivered before this moment is due now, or was earlier
	last  bool               // this is the last step

	before []*history.Op // that were due in the last step
	ahead  []entered
	past   lookback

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
	over time.Duration // when its last operation returned
}

func newWindow(s *history.Stream, lim Limits, wanted []int64) *window {
	rules := certificate.NewRules(s.Outline.Meta.Judge == "linearizable")
	return &window{h: s.Outline, stream: s, lim: lim, rules: rules, past: newLookback(s.PieceSize(), wanted)}
}

// notice learns what kind of history it is, whether or not the checks go on.
func (w *window) notice(p *history.Piece) {
	for _, op := range p.Ops {
		w.seen.answered = w.seen.answered || op.Result.Outcome == history.OK
		w.seen.users = w.seen.users || op.Request.User != ""
		w.seen.objects = w.seen.objects || op.Request.Kind == history.Apply
	}
	w.rules.Learn(p.Ops)
}

// enter takes the next piece, and makes those due that can be.
func (w *window) enter(_ context.Context, p *history.Piece) {
	w.last = p.Until == history.Forever
	e := entered{Piece: *p, over: p.Until}
	for _, op := range p.Ops {
		e.over = max(e.over, op.Return)
	}
	w.ahead = append(w.ahead, e)
	for len(w.ahead) > 0 && (w.last || w.ahead[0].over < p.Until) {
		next := w.ahead[0]
		w.due, w.heard, w.until = append(w.due, next.Ops...), append(w.heard, next.Responses...), next.Until
		w.ahead = slices.Delete(w.ahead, 0, 1)
	}
}

// leave forgets what was due.
func (w *window) leave() {
	if w.last {
		return
	}
	if len(w.due) > 0 {
		w.before = w.due
	}
	w.due, w.heard = nil, nil
}

// release frees the window's memory when the checks can't go on.
func (w *window) release() { w.due, w.heard, w.before, w.ahead = nil, nil, nil, nil }

func (w *window) close() {}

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

var _ = verdict.Forever

type lookback struct {
	missed map[follower]bool
	wanted []int64
}

func newLookback(int, []int64) lookback { return lookback{} }
