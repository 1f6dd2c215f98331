package check

import (
	"slices"

	"github.com/whitewater-kv/whitewater/checker/internal/linearizable/certificate"
	"github.com/whitewater-kv/whitewater/history"
)

// Denials follows requests that were refused because a key didn't exist. A refusal has no revision of its own, so the answers before and
// after it bound the revision, and the key's later changes show whether it was there. The zero value is ready to use.
type Denials struct {
	answers []*history.Op // with current revisions, that may not have returned yet
	seen    int64         // the highest revision of those that have
	waiting []denial
	bounded int // how many of the waiting ones have both bounds; they come first
}

// denial is a refusal that was decided at a revision between from and to.
type denial struct {
	op       *history.Op
	key      string
	from, to int64
}

// mostDenials is how many refusals wait for a later sight of their keys. The oldest make room for new ones.
const mostDenials = 1 << 10

// Step takes the operations that are due. denied returns the key that an operation was told doesn't exist, or "". wrong is called with a
// pair that existed from the call of such an operation to its return.
func (d *Denials) Step(w *Window, denied func(*history.Op) string, wrong func(*history.Op, *history.KV)) {
	for _, op := range w.Due {
		if op.Result.Outcome == history.Fail {
			d.refusal(op, denied(op))
		} else if hasCurrentRevision(op) {
			d.answer(op)
		}
	}
	open := slices.DeleteFunc(d.waiting[:d.bounded], func(x denial) bool {
		kv, decided := x.pair(w.Chronicle())
		if kv != nil {
			wrong(x.op, kv)
		}
		return decided
	})
	open = open[max(0, len(open)-mostDenials):]
	d.waiting, d.bounded = append(open, d.waiting[d.bounded:]...), len(open)
}

func hasCurrentRevision(op *history.Op) bool {
	current := certificate.OnKeys(op.Request.Kind) && !op.Request.Local() || op.Request.Kind == history.Proclaim
	return current && op.Result.Outcome == history.OK && op.Result.Header.Revision > 0
}

func (d *Denials) refusal(op *history.Op, key string) {
	if key != "" && len(d.waiting)-d.bounded < mostDenials {
		d.pass(op)
		d.waiting = append(d.waiting, denial{op: op, key: key, from: d.seen})
	}
}

func (d *Denials) answer(op *history.Op) {
	for i := d.bounded; i < len(d.waiting); i++ {
		if d.waiting[i].op.Return < op.Call {
			d.waiting[i].to = op.Result.Header.Revision
			d.waiting[i], d.waiting[d.bounded] = d.waiting[d.bounded], d.waiting[i]
			d.bounded++
		}
	}
	if len(d.answers) == cap(d.answers) {
		d.pass(op)
		d.answers = slices.Grow(d.answers, len(d.answers))
	}
	d.answers = append(d.answers, op)
}

// pass notes the revisions of the answers that returned before an operation was called.
func (d *Denials) pass(op *history.Op) {
	d.answers = slices.DeleteFunc(d.answers, func(answer *history.Op) bool {
		if answer.Return < op.Call {
			d.seen = max(d.seen, answer.Result.Header.Revision)
		}
		return answer.Return < op.Call
	})
}

// pair returns a pair that existed at all revisions between the bounds, or nil. It also says whether waiting could change that answer.
func (x denial) pair(c *Chronicle) (kv *history.KV, decided bool) {
	changes := c.Changes[x.key]
	n := CountUpTo(changes, x.to)
	older := func(of *Change) bool { return of.KV != nil && of.Full && of.KV.Create > 0 && of.KV.Create <= x.from }
	switch {
	case x.from > x.to || x.to <= c.Floor:
		return nil, true
	case n > 0 && older(changes[n-1]) && c.WatchedUntil(changes[n-1].Rev) >= x.to && !c.Twofold(x.key, changes[n-1].Rev):
		return changes[n-1].KV, true
	}
	if i := slices.IndexFunc(changes[n:], func(of *Change) bool { return of.KV == nil || of.Full }); i >= 0 && older(changes[n+i]) {
		return changes[n+i].KV, true
	}
	return nil, false
}
