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

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// Judge runs the named checkers over h, as many at once as there are processors, each within limits of its own. No names
// means all. A checker that panics is a bug of Whitewater: its verdict is Unknown, and Result.Bug says so. A name that no checker
// has is answered by an Unknown result, so that a misspelt check is never a passed one.
func Judge(ctx context.Context, h *history.History, names []string, lim Limits) []Result {
	if lim.Timeout <= 0 {
		lim.Timeout = DefaultTimeout
	}
	if lim.MemoryBytes == 0 {
		lim.MemoryBytes = DefaultMemoryBytes
	}
	lim = lim.Sharing()
	checkers := All
	if len(names) > 0 {
		checkers = nil
		for _, name := range names {
			checkers = append(checkers, named(name))
		}
	}
	defer pace(verdict.HeapBytes())()
	if wrong := history.Wellformed(h); len(wrong) > 0 {
		results := make([]Result, len(checkers))
		for i, c := range checkers {
			results[i] = Result{Checker: c.Name, Why: "this is not a valid history: " + wrong[0], Details: verdict.Clip(wrong[1:])}
		}
		return results
	}
	bound := bind(checkers, h)
	results := judgeAll(ctx, bound, asked(h, lim), lim)
	byClocks(ctx, h, bound, results, lim)
	answered := len(h.Ops) == 0 || slices.ContainsFunc(h.Ops, func(op history.Op) bool { return op.Result.Outcome == history.OK })
	for i := range results {
		if results[i].Verdict == Pass && !answered {
			results[i].Verdict, results[i].Why = Unknown, verdict.Unanswered(len(h.Ops), "operation")
		}
	}
	excuseLost(h, results)
	if !lim.NoEvidence && verdict.Failed(results) {
		verdict.FindOtherClients(h).Excuse(results)
	}
	blameClient(results)
	for i := range results {
		stricter(h, &results[i])
		untimed(h, &results[i])
	}
	return results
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

// Find returns the checker of that name.
func Find(name string) (Checker, bool) {
	for _, c := range All {
		if c.Name == name {
			return c, true
		}
	}
	return Checker{}, false
}

// named is Find for Judge: an unknown name becomes a checker that concludes nothing.
func named(name string) Checker {
	if c, ok := Find(name); ok {
		return c
	}
	return Checker{Name: name, Check: func(context.Context, *history.History, Limits) Result {
		var have []string
		for _, c := range All {
			have = append(have, c.Name)
		}
		return Result{Why: fmt.Sprintf("unknown check %q; allowed: %s", name, strings.Join(have, ", "))}
	}}
}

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
		res.Details = verdict.Clip(res.Details)
		full = res.Verdict != Fail && errors.Is(context.Cause(ctx), verdict.ErrMemory)
	}()
	return c.Check(ctx, h, lim), false
}
