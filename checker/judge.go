package checker

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/internal/client"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// Judge runs the named checkers over h, as many at once as there are processors, each within limits of its own. No names
// means all. A checker that panics is a bug of Whitewater: its verdict is Unknown, and Result.Bug says so. A name that no checker
// has is answered by an Unknown result, so that a misspelt check is never a passed one.
//
// The operations may be in any order, and h isn't changed. Results name an operation by its ID, or by its index in h.Ops if the IDs are
// unset or not unique. If h can't be a history, as when one process has two operations in flight, every result is Unknown, and says what
// to change. "linearizable" is also Unknown if it would only pass because the clock is too coarse to order the operations of one process.
func Judge(ctx context.Context, h *history.History, names []string, lim Limits) []Result {
	h = arranged(h)
	results, _ := JudgeFrom(ctx, h.Stream(), names, lim, nil) // nothing can go wrong in reading memory
	doubtTies(ctx, h, results, lim)
	return results
}

// JudgeFrom is Judge for an ordered history that needn't fit in memory. Unless also is nil, it is called with every piece, once, which
// saves the caller a pass of its own. An error is one of reading the stream, or the cause of ctx if that ended before the stream did.
func JudgeFrom(ctx context.Context, s *history.Stream, names []string, lim Limits, also func(*history.Piece)) ([]Result, error) {
	lim = lim.OrDefaults().Sharing()
	checkers := All
	if len(names) > 0 {
		checkers = nil
		for _, name := range names {
			checkers = append(checkers, named(name))
		}
	}
	defer pace(verdict.HeapBytes())()
	var ambiguous ambiguities
	j := &judging{stream: s, lim: lim, checkers: bind(checkers, s.Outline)}
	results, err := j.conclude(ctx, func(p *history.Piece) {
		ambiguous.add(p)
		if also != nil {
			also(p)
		}
	})
	if err != nil || len(j.seen.Malformed) > 0 {
		return results, err
	}
	if ambiguous.first != nil {
		results, err = j.judgeBothWays(ctx, results, &ambiguous)
	}
	for i := range results {
		account(s.Outline, &results[i])
	}
	return results, err
}

// conclude runs the checks on one reading of the history, and applies the excuses.
func (j *judging) conclude(ctx context.Context, also func(*history.Piece)) ([]Result, error) {
	results, err := j.run(ctx, also)
	if err != nil || len(j.seen.Malformed) > 0 {
		return results, err
	}
	if err := j.excuse(ctx, results); err != nil {
		return nil, err
	}
	if err := j.qualify(ctx, results); err != nil {
		return nil, err
	}
	for i := range results {
		stricter(j.stream.Outline, &results[i])
		untimed(j.stream.Outline, &results[i])
	}
	return results, nil
}

// judging is the work of all checks on one history.
type judging struct {
	stream   *history.Stream
	lim      Limits
	checkers []Checker
	seen     check.Seen
	all      *history.History // the whole history, once it has been read
	tooLarge string           // or why it can't be
}

// run returns what each check concludes. If a client program sent the load, the store is judged by what it was really asked.
func (j *judging) run(ctx context.Context, also func(*history.Piece)) ([]Result, error) {
	results := make([]Result, len(j.checkers))
	if j.mayTakeClientAtItsWord() {
		done, err := j.runAsRecorded(ctx, results, also)
		if done || err != nil {
			return results, err
		}
		also = nil
	}
	var ofStore, recorded []int
	for i, c := range j.checkers {
		if !j.stream.Outline.Meta.HasClientProgram() || slices.Contains(ofClients, c.Name) {
			recorded = append(recorded, i)
		} else {
			ofStore = append(ofStore, i)
		}
	}
	seen, err := j.judge(ctx, j.stream, recorded, results, also)
	if j.seen = seen; err != nil {
		return nil, err
	}
	if j.rejectMalformed(results) || len(ofStore) == 0 {
		return results, nil
	}
	h, err := j.whole(ctx)
	switch {
	case err != nil:
		return nil, err
	case h != nil:
		_, err = j.judge(ctx, client.Asked(h, j.lim).Stream(), ofStore, results, nil)
	default:
		_, err = j.judge(ctx, j.stream, ofStore, results, nil)
		j.doubt(results)
	}
	return results, err
}

// rejectMalformed fills in all results if the history isn't a valid one, and reports whether it did.
func (j *judging) rejectMalformed(results []Result) bool {
	wrong := j.seen.Malformed
	if len(wrong) == 0 {
		return false
	}
	for i, c := range j.checkers {
		results[i] = Result{Checker: c.Name, Why: "this is not a valid history: " + wrong[0], Details: verdict.Clip(wrong[1:])}
	}
	return true
}

// judge fills in the results of some checks: first of those that follow the stream, then of those that need all of it.
func (j *judging) judge(ctx context.Context, s *history.Stream, which []int, results []Result, also func(*history.Piece)) (check.Seen, error) {
	var starts []func(*check.Window) check.Follower
	var following, rest []int
	for _, i := range which {
		if c := j.checkers[i]; c.follow != nil {
			starts, following = append(starts, c.follow), append(following, i)
		} else {
			rest = append(rest, i)
		}
	}
	lim := j.lim.Sharing()
	followed, w, err := check.Follow(ctx, s, starts, lim, check.Reading{Also: also, Form: s == j.stream})
	if err != nil || len(w.Seen.Malformed) > 0 {
		return w.Seen, err
	}
	for n, i := range following {
		results[i] = followed[n]
		results[i].Checker = j.checkers[i].Name
	}
	var concerned []Checker
	var places []int
	for _, i := range rest {
		if c := j.checkers[i]; s.InMemory() || c.concerns == nil || c.concerns(w) {
			concerned, places = append(concerned, c), append(places, i)
		} else {
			results[i] = judge(ctx, c, s.Outline, j.lim.Sharing())
		}
	}
	saw, h := w.Seen, s.Outline // the window's memory is free from here on
	if len(concerned) > 0 && !s.InMemory() {
		if h, err = j.whole(ctx); err != nil {
			return saw, err
		}
	}
	if h == nil {
		for _, i := range places {
			results[i] = Result{Checker: j.checkers[i].Name, Why: j.tooLarge}
		}
		return saw, nil
	}
	for n, r := range judgeAll(ctx, concerned, h, lim) {
		results[places[n]] = r
	}
	return saw, nil
}

// whole reads all of the history into memory. It returns nil if there isn't enough.
func (j *judging) whole(ctx context.Context) (*history.History, error) {
	if j.all != nil || j.tooLarge != "" {
		return j.all, nil
	}
	h, err := verdict.Whole(ctx, j.stream, j.lim)
	if errors.Is(err, verdict.ErrMemory) {
		j.tooLarge, err = fmt.Sprintf("the whole history must fit in memory, and %v", err), nil
	}
	j.all = h
	return h, err
}

// judgeAll runs the checkers on all processors. The memory limit is the whole process's, so a check that reaches it beside
// others runs again alone, and while half of it is in use only one runs at a time.
func judgeAll(ctx context.Context, checkers []Checker, h *history.History, lim Limits) []Result {
	results := make([]Result, len(checkers))
	full := make([]bool, len(checkers)) // the check ended because of the memory limit
	free := make(chan struct{}, runtime.GOMAXPROCS(0))
	var running sync.WaitGroup
	for i, c := range checkers {
		free <- struct{}{}
		alone := verdict.HeapBytes() > lim.MemoryBytes/2
		if alone {
			running.Wait()
			lim.Forget()
		}
		running.Go(func() {
			results[i], full[i] = judgeOnce(ctx, c, h, lim)
			<-free
		})
		if alone {
			running.Wait()
			full[i] = false
		}
	}
	running.Wait()
	for i, c := range checkers {
		if full[i] {
			lim.Forget()
			results[i] = judge(ctx, c, h, lim)
		}
	}
	return results
}

// garbageBytes is how much garbage may lie about while a large history is judged, or a third of what is in use.
const garbageBytes = 1 << 30

// pace makes Go collect garbage earlier than it would by itself, which is when there is as much garbage as history. So a memory limit
// bounds what checks need, and not their garbage. Call end to restore the old setting.
func pace(used uint64) (end func()) {
	if used <= garbageBytes {
		return func() {}
	}
	return verdict.Collect(int(max(33, 100*garbageBytes/used)))
}

// find returns the checker of that name.
func find(name string) (Checker, bool) {
	for _, c := range All {
		if c.Name == name {
			return c, true
		}
	}
	return Checker{}, false
}

// named is find for Judge: an unknown name becomes a checker that concludes nothing.
func named(name string) Checker {
	if c, ok := find(name); ok {
		return c
	}
	return Checker{Name: name, concerns: never, Check: func(context.Context, *history.History, Limits) Result {
		var have []string
		for _, c := range All {
			have = append(have, c.Name)
		}
		return Result{Why: fmt.Sprintf("unknown check %q; allowed: %s", name, strings.Join(have, ", "))}
	}}
}

func never(*check.Window) bool { return false }

func judge(ctx context.Context, c Checker, h *history.History, lim Limits) Result {
	res, _ := judgeOnce(ctx, c, h, lim)
	return res
}

// judgeOnce runs a checker and reports whether the memory limit ended it before it had found a violation.
func judgeOnce(ctx context.Context, c Checker, h *history.History, lim Limits) (res Result, full bool) {
	began := time.Now()
	ctx, cancel := verdict.WatchTime(ctx, lim.Timeout)
	defer cancel()
	ctx, stop := verdict.WatchMemory(ctx, lim.MemoryBytes)
	defer stop()
	defer func() {
		if p := recover(); p != nil {
			res = Result{Why: "the checker itself failed", Bug: fmt.Sprintf("panic: %v\n%s", p, debug.Stack())}
		}
		res.Checker, res.Took = c.Name, time.Since(began)
		if res.Bug != "" {
			res.Verdict = Unknown
		}
		if res.Verdict == Fail && ctx.Err() != nil {
			res.Undecided = verdict.Stopped(ctx)
		}
		res.Details = verdict.Clip(res.Details)
		full = res.Verdict != Fail && errors.Is(context.Cause(ctx), verdict.ErrMemory)
	}()
	return c.Check(ctx, h, lim), false
}
