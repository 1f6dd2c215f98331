package check

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"runtime"
	"runtime/debug"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// Follower is a check that takes a history step by step, and forgets what can no longer matter. A short history is a single step.
// Followers run side by side, so none may change the window.
type Follower interface {
	// Step judges the records that are due. ctx ends at the time limit.
	Step(ctx context.Context, w *Window)
	// Result concludes after the last step. It may read the stream again, which takes as long as it takes: so ctx has no time limit, and
	// a check sets one for work that can take longer than reading.
	Result(ctx context.Context, w *Window) verdict.Result
}

// Func is a check that needs the whole history at once.
type Func = func(context.Context, *history.History, verdict.Limits) verdict.Result

// Alone makes a function of a whole history from a follower.
func Alone(start func(*Window) Follower) Func {
	return func(ctx context.Context, h *history.History, lim verdict.Limits) verdict.Result {
		results, _, _ := Follow(ctx, h.Stream(), []func(*Window) Follower{start}, lim.OrDefaults(), Reading{}) // memory can always be read
		return results[0]
	}
}

// Reading is what a pass does beside checking.
type Reading struct {
	Also func(*history.Piece) // nil = nothing
	Form bool                 // look whether the history is a valid one
}

// Follow takes checks through a history, and returns their results with the window at its end. Some records may turn out to be about
// revisions that were forgotten. Then the checks that missed them go through it again, and this time the window keeps what they need.
// That includes checks with a violation, which may only seem to be one, or may hide another. It stands if the second pass can't decide.
func Follow(ctx context.Context, s *history.Stream, starts []func(*Window) Follower, lim verdict.Limits, r Reading) ([]verdict.Result, *Window, error) {
	first := newPass(s, starts, lim, nil)
	results, err := first.run(ctx, r)
	if err != nil || len(first.w.Seen.Malformed) > 0 {
		return nil, first.w, err
	}
	var again []func(*Window) Follower
	var places []int
	for i, c := range first.checks {
		if c.missed && results[i].Bug == "" {
			again, places = append(again, starts[i]), append(places, i)
		}
	}
	if len(again) > 0 {
		second := newPass(s, again, lim, first.w.Past.wanted)
		better, err := second.run(ctx, Reading{})
		if err != nil {
			return nil, first.w, err
		}
		for n, i := range places {
			if second.checks[n].missed && better[n].Verdict == verdict.Pass {
				better[n] = verdict.Result{Why: "the checker itself failed", Bug: "the second pass missed a revision, too"}
			}
			took := results[i].Took + better[n].Took
			if results[i].Verdict != verdict.Fail || better[n].Verdict != verdict.Unknown {
				results[i] = better[n]
			} else {
				results[i].Undecided = better[n].Why
			}
			results[i].Took = took
		}
	}
	return results, first.w, recall(ctx, s, results)
}

// pass is one reading of a history.
type pass struct {
	w      *Window
	checks []*following
	over   bool // the checks can't go on
}

// following is a follower with what became of it.
type following struct {
	Follower
	took    time.Duration
	stopped string // why it took no more steps
	bug     string
	missed  bool // it needed a revision that was forgotten
}

func newPass(s *history.Stream, starts []func(*Window) Follower, lim verdict.Limits, wanted []int64) *pass {
	p := &pass{w: newWindow(s, lim, wanted)}
	for _, start := range starts {
		p.checks = append(p.checks, &following{Follower: start(p.w)})
	}
	return p
}

func (p *pass) run(ctx context.Context, r Reading) ([]verdict.Result, error) {
	w, form := p.w, history.NewForm()
	defer w.close()
	if r.Form && w.Stream.InMemory() {
		w.Seen.Malformed, r.Form = history.Wellformed(w.History), false
		p.over = len(w.Seen.Malformed) > 0
	}
	limited, stop := verdict.WatchMemory(ctx, w.Limits.MemoryBytes)
	err := w.Stream.Read(ctx, func(piece *history.Piece) error {
		var beside sync.WaitGroup
		defer beside.Wait()
		if r.Also != nil {
			beside.Go(func() { r.Also(piece) })
		}
		if r.Form && !form.Add(piece) {
			p.over = true
		}
		p.take(limited, piece)
		return w.err()
	})
	w.replays.close()
	stop()
	if r.Form {
		w.Seen.Malformed = form.Complaints(w.History)
	}
	if err != nil || len(w.Seen.Malformed) > 0 {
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
		p.w.enter(ctx, piece, func(order func(context.Context)) { ordering.try(ctx, p.w.Limits, order) })
	})
	entered := entering.bug == "" && ctx.Err() == nil
	if entered && p.w.stepping() {
		sideBySide(len(p.checks), func(i int) {
			if c := p.checks[i]; c.stopped == "" && c.bug == "" {
				c.try(ctx, p.w.Limits, func(ctx context.Context) { c.Step(ctx, p.w) })
			}
		})
	}
	p.w.Beside.Wait()
	if !entered || ordering.bug != "" {
		for _, c := range p.checks {
			c.Follower, c.stopped, c.bug = nil, verdict.Stopped(ctx), cmp.Or(entering.bug, ordering.bug)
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
func (c *following) try(ctx context.Context, lim verdict.Limits, step func(context.Context)) {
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
func (p *pass) results(ctx context.Context) []verdict.Result {
	results := make([]verdict.Result, len(p.checks))
	for i, c := range p.checks {
		results[i] = c.conclude(ctx, p.w)
		c.missed = p.w.Past.missed[c.Follower] || p.w.order != nil && p.w.Past.missed[p.w.order] && slices.Contains(p.w.orderUsers, c.Follower)
		c.Follower = nil
	}
	return results
}

// conclude returns the check's result. One that didn't take all its steps can still have found a violation.
func (c *following) conclude(ctx context.Context, w *Window) (res verdict.Result) {
	if c.bug == "" && c.Follower != nil {
		ctx, stop := verdict.WatchMemory(ctx, w.Limits.MemoryBytes)
		c.guard(func() { res = c.Result(ctx, w) })
		if c.stopped == "" && res.Verdict == verdict.Unknown && errors.Is(context.Cause(ctx), verdict.ErrMemory) {
			c.stopped = verdict.Stopped(ctx)
		}
		stop()
	}
	switch {
	case c.bug != "":
		res = verdict.Result{Why: "the checker itself failed", Bug: c.bug}
	case res.Bug != "":
		res.Verdict = verdict.Unknown
	case c.stopped != "" && res.Verdict != verdict.Fail:
		res = verdict.Result{Why: c.stopped}
	case c.stopped != "":
		res.Undecided = c.stopped
	}
	res.Took, res.Details = res.Took+c.took, verdict.Clip(res.Details)
	return res
}
