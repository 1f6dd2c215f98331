package watches

import (
	"context"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/excuse"
)

// compactions is what the check of watches knows about how far the store was compacted.
type compactions struct {
	asked      []*history.Op      // operations that asked for one
	unrecorded verdict.Unrecorded // what else may have compacted; known in the last step
	postponed  []func()           // what only the whole history can decide
}

// postponedLimit is the most questions about compactions that wait for the last step.
const postponedLimit = 1 << 16

// takeCompactions learns from the next step.
func (w *watchCheck) takeCompactions(ctx context.Context, win *check.Window) {
	for _, op := range win.Arrived {
		if op.Request.Kind == history.Compact {
			w.asked = append(w.asked, op)
		}
	}
	if !win.Last {
		return
	}
	var err error
	w.unrecorded, err = verdict.UnrecordedCompactions(ctx, win.Stream, w.asked)
	win.Fail(ctx, err)
	for _, judge := range w.postponed {
		judge()
	}
}

// unlessCompacted reports a broken rule, unless an operation may have compacted the store up to a revision by some moment.
func (s *stream) unlessCompacted(rev int64, by time.Duration, kind, what string) {
	for _, op := range slices.Backward(s.asked) {
		if op.Request.Revision >= rev && op.Call <= by && op.Result.Outcome != history.Fail {
			return
		}
	}
	if !s.window.Last {
		s.postpone(rev, func(later *stream) { later.unlessCompacted(rev, by, kind, what) })
		return
	}
	s.report(excuse.Compacted(s.finding(kind), s.unrecorded, rev), nil, "%s", what)
}

// postpone leaves something to be judged in the last step, with a stream that is at the same event.
func (s *stream) postpone(rev int64, judge func(*stream)) {
	switch len(s.postponed) {
	case postponedLimit + 1:
		return
	case postponedLimit:
		s.Doubt("limit", "more than %d responses depend on compactions that no operation had asked for, and the rest were not checked", postponedLimit)
	}
	later := &stream{watchCheck: s.watchCheck, w: s.w, hadPrevious: s.hadPrevious}
	if s.ev != nil {
		later.ev = &history.Event{KV: history.KV{Key: s.ev.KV.Key, Mod: rev}}
	}
	s.postponed = append(s.postponed, func() {
		later.at = later.response(rev)
		judge(later)
	})
}
