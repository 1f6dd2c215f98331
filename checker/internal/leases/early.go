package leases

import (
	"context"
	"fmt"
	"time"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/excuse"
)

// early is a sign that a lease has ended, or will end, before it was promised to: a key that is gone, a refusal, or a short remaining time.
type early struct {
	found verdict.Finding
	lease int64
	sign  string // half a sentence: "lease/1 had disappeared by 2.100 s (op 4)"
	ops   []history.Op
	table func() verdict.Table // nil = none

	seen absence       // who saw it, and when
	ends time.Duration // by when the lease has ended, if the sign is right
	// unordered says that the sign is a leader's own answer, which didn't go through Raft.
	unordered bool

	promise promise // that it breaks
	deposed support // for the promise or the sign having come from a member that no longer led
}

// judgeEarly reports a sign that breaks a promise, and returns whether it does. Of several promises, it takes the one with the fewest excuses.
func (t *tenancy) judgeEarly(ctx context.Context, l *lease, e early) (broken bool) {
	var clock *history.Fault
	var hurried support
	for _, p := range l.promises {
		if p.op.Return > e.seen.since() || e.ends >= p.until-margin(p.until-p.op.Call) {
			continue
		}
		var deposed support
		if p.op.Request.Kind != history.Grant { // a grant goes through Raft, so it holds whoever leads
			deposed = t.deposed(p.op, e.seen)
		}
		if e.unordered {
			deposed = max(deposed, t.deposed(e.seen.op, e.seen))
		}
		fault, changed := t.changedClock(p.op, e.seen.at)
		weaker, asWeak := max(deposed, changed) < max(e.deposed, hurried), max(deposed, changed) == max(e.deposed, hurried)
		if !broken || weaker || asWeak && e.deposed != unsupported {
			broken, e.promise, e.deposed, clock, hurried = true, p, deposed, fault, changed
		}
	}
	if !broken {
		return false
	}
	e.found = hurried.plead(e.found, excuse.LeaderClock)
	if hurried == proven && t.Excused(e.found, "") {
		t.hurried.add(l, e, clock)
		return true
	}
	e.ops = append(e.ops, *e.promise.op)
	if len(e.found.Ops) > 0 {
		e.found.Ops = append(e.found.Ops, e.promise.op.ID)
	}
	t.others.judge(ctx, t, e)
	return true
}

// why is the sentence about a sign and the promise that it breaks.
func (e *early) why(h *history.History) string {
	return fmt.Sprintf("%s, but op %d was promised at %s that lease %x lasts at least until %s",
		e.sign, e.promise.op.ID, h.When(e.promise.op.Return), uint64(e.lease), h.When(e.promise.until))
}

// margin is what two clocks of one machine may differ by over a time.
func margin(d time.Duration) time.Duration { return d/100 + 10*time.Millisecond }
