package checker

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"runtime"
	"runtime/debug"
	"sync"
	"sync/atomic"
	"time"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// follower is a check that takes a history step by step, and forgets what can no longer matter. A short history is a single step.
// Followers run side by side, so none may change the window.
type follower interface {
	// step judges the records that are due. ctx ends at the time limit.
	step(ctx context.Context, w *window)
	// result concludes after the last step. It may read the stream again, which takes as long as it takes: so ctx has no time limit, and
	// a check sets one for work that can take longer than reading.
	result(ctx context.Context, w *window) Result
}

// alone makes a function of a whole history from a follower.
func alone(start func(*window) follower) checkFunc {
	return func(ctx context.Context, h *history.History, lim Limits) Result {
		results, _, _ := follow(ctx, h.Stream(), []func(*window) follower{start}, lim.OrDefaults(), reading{}) // memory can always be read
		return results[0]
	}
}

// reading is what a pass does beside checking.
type reading struct {
	also func(*history.Piece) // nil = nothing
	form bool                 // look whether the history is a valid one
}

// follow takes checks through a history, and returns their results with the window at its end. Some records may turn out to be about
// revisions that were forgotten. Then the checks that missed them go through it again, and this time the window keeps what they need.
func follow(ctx context.Context, s *history.Stream, starts []func(*window) follower, lim Limits, r reading) ([]Result, *window, error) {
	first := newPass(s, starts, lim, nil)
	results, err := first.run(ctx, r)
	if err != nil || len(first.w.seen.malformed) > 0 {
		return nil, first.w, err
	}
	var again []func(*window) follower
	var places []int
	for i, c := range first.checks {
		if c.missed && results[i].Verdict != Fail && results[i].Bug == "" {
			again, places = append(again, starts[i]), append(places, i)
		}
	}
	if len(again) > 0 {
		second := newPass(s, again, lim, first.w.past.wanted)
		better, err := second.run(ctx, reading{})
		if err != nil {
			return nil, first.w, err
		}
		for n, i := range places {
			if second.checks[n].missed && better[n].Verdict == Pass {
				better[n] = Result{Why: "the checker itself failed", Bug: "the second pass missed a revision, too"}
			}
			better[n].Took += results[i].Took
			results[i] = better[n]
		}
	}
	return results, first.w, recall(ctx, s, results)
}

// pass is one reading of a history.
type pass struct {
	w      *window
	checks []*following
	over   bool // the checks can't go on
}

// following is a follower with what became of it.
type following struct {
	follower
	took    time.Duration
	stopped string // why it took no more steps
	bug     string
	missed  bool // it needed a revision that was forgotten
}

func newPass(s *history.Stream, starts []func(*window) follower, lim Limits, wanted []int64) *pass {
	p := &pass{w: newWindow(s, lim, wanted)}
	for _, start := range starts {
		p.checks = append(p.checks, &following{follower: start(p.w)})
	}
	return p
}

func (p *pass) run(ctx context.Context, r reading) ([]Result, error) {
	w, form := p.w, history.NewForm()
	defer w.close()
	if r.form && w.stream.InMemory() {
		w.seen.malformed, r.form = history.Wellformed(w.h), false
		p.over = len(w.seen.malformed) > 0
	}
	limited, stop := verdict.WatchMemory(ctx, w.lim.MemoryBytes)
	err := w.stream.Read(ctx, func(piece *history.Piece) error {
		var beside sync.WaitGroup
		defer beside.Wait()
		if r.also != nil {
			beside.Go(func() { r.also(piece) })
		}
		if r.form && !form.Add(piece) {
			p.over = true
		}
		p.take(limited, piece)
		return w.err()
	})
	w.replays.close()
	stop()
	if r.form {
		w.seen.malformed = form.Complaints(w.h)
	}
	if err != nil || len(w.seen.malformed) > 0 {
		return nil, err
	}
	return p.results(ctx), w.err()
}

// take moves the window on by a piece.
func (p *pass) take(ctx context.Context, piece *history.Piece) {
	p.w.notice(piece)
	if p.over {
		return
	}
	var entering, ordering following
	entering.guard(func() {
		p.w.enter(ctx, piece, func(order func(context.Context)) { ordering.try(ctx, p.w.lim, order) })
	})
	entered := entering.bug == "" && ctx.Err() == nil
	if entered && p.w.stepping() {
		sideBySide(len(p.checks), func(i int) {
			if c := p.checks[i]; c.stopped == "" && c.bug == "" {
				c.try(ctx, p.w.lim, func(ctx context.Context) { c.step(ctx, p.w) })
			}
		})
	}
	p.w.beside.Wait()
	if !entered || ordering.bug != "" {
		for _, c := range p.checks {
			c.follower, c.stopped, c.bug = nil, verdict.Stopped(ctx), cmp.Or(entering.bug, ordering.bug)
		}
		p.over = true
		p.w.close()
		return
	}
	p.w.leave()
}

// sideBySide calls do for the numbers below n, on all processors.
func sideBySide(n int, do func(int)) {
	var next atomic.Int64
	var running sync.WaitGroup
	for range min(n, runtime.GOMAXPROCS(0)) {
		running.Go(func() {
			for i := int(next.Add(1)) - 1; i < n; i = int(next.Add(1)) - 1 {
				do(i)
			}
		})
	}
	running.Wait()
}

// try does a step within the time limit.
func (c *following) try(ctx context.Context, lim Limits, step func(context.Context)) {
	ctx, cancel := verdict.WatchTime(ctx, lim.Timeout)
	defer cancel()
	c.guard(func() { step(ctx) })
	c.stopped = verdict.Stopped(ctx)
}

// guard takes the time of some work, and records a panic as a bug.
func (c *following) guard(work func()) {
	began := time.Now()
	defer func() {
		if p := recover(); p != nil {
			c.bug = fmt.Sprintf("panic: %v\n%s", p, debug.Stack())
		}
		c.took += time.Since(began)
	}()
	work()
}

// results concludes the checks one after another, because the memory limit is that of the process.
func (p *pass) results(ctx context.Context) []Result {
	results := make([]Result, len(p.checks))
	for i, c := range p.checks {
		results[i] = c.conclude(ctx, p.w)
		c.missed = p.w.past.missed[c.follower] || p.w.order != nil && p.w.past.missed[p.w.order] && usesOrder(c.follower)
		c.follower = nil
	}
	return results
}

// conclude returns the check's result. One that didn't take all its steps can still have found a violation.
func (c *following) conclude(ctx context.Context, w *window) (res Result) {
	if c.bug == "" && c.follower != nil {
		ctx, stop := verdict.WatchMemory(ctx, w.lim.MemoryBytes)
		c.guard(func() { res = c.result(ctx, w) })
		if c.stopped == "" && res.Verdict == Unknown && errors.Is(context.Cause(ctx), verdict.ErrMemory) {
			c.stopped = verdict.Stopped(ctx)
		}
		stop()
	}
	switch {
	case c.bug != "":
		res = Result{Why: "the checker itself failed", Bug: c.bug}
	case res.Bug != "":
		res.Verdict = Unknown
	case c.stopped != "" && res.Verdict != Fail:
		res = Result{Why: c.stopped}
	}
	res.Took, res.Details = res.Took+c.took, verdict.Clip(res.Details)
	return res
}
