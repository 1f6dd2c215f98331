package leases

import (
	"context"
	"fmt"
	"time"

	"github.com/whitewater-kv/whitewater/checker/excuse"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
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

	promise  promise // that it breaks
	doubtful bool    // the promise or the sign may have come from a member that no longer led
}

// judgeEarly reports a sign that breaks a promise, and returns whether it does. Of several promises, it takes the one with the fewest excuses.
func (t *tenancy) judgeEarly(ctx context.Context, l *lease, e early) (broken bool) {
	var clock *history.Fault
	for _, p := range l.promises {
		if p.op.Return > e.seen.since() || e.ends >= p.until-margin(p.until-p.op.Call) {
			continue
		}
		// A grant goes through Raft, so it holds whoever leads.
		doubtful := p.op.Request.Kind != history.Grant && t.inDoubt(p.op, e.seen) || e.unordered && t.inDoubt(e.seen.op, e.seen)
		changed := t.changedClock(p.op, e.seen.at)
		if !broken || e.doubtful || clock != nil && changed == nil && !doubtful {
			broken, e.promise, e.doubtful, clock = true, p, doubtful, changed
		}
	}
	if !broken {
		return false
	}
	if clock != nil && t.Excused(e.found.Pleading(excuse.LeaderClock, ""), "") {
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
