package objects

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"time"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/broken"
)

// judgeCounter judges a counter as one that is linearizable: every read shows the sum of the additions that came before it
// in some order that fits real time.
//
// It follows the events in time and keeps every state that the counter can be in: the sum, and which of the open operations
// have taken place. An operation takes place at the latest moment at which it has to. Additions of the same amount are
// interchangeable, so the one that has to take place first does; a read takes place as soon as the sum is right. What is
// left of the states is mostly one or two, however many additions were never answered.
func judgeCounter(ctx context.Context, f *check.Findings, name string, ops []*history.Op) {
	events, ok := counterEvents(f, name, ops)
	if !ok {
		return
	}
	c := &counter{states: map[counted]bool{{}: true}}
	for i, e := range events {
		if i%256 == 0 && ctx.Err() != nil {
			f.Doubt("limit", "%s: %s", name, verdict.Stopped(ctx))
			return
		}
		if !e.returns {
			c.call(e.op)
			continue
		}
		next, all := c.settled(e.op)
		switch {
		case !all:
			f.Doubt("limit", "%s: more than %d possible states", name, counterStates)
			return
		case len(next) == 0:
			f.Fail(verdict.OfOps(broken.ImpossibleSum, e.op.id), fmt.Sprintf("op %d read %d from %s, which must have been %s at that time", e.op.id, e.op.amount, name, c.sums()), counterOps(ops, e.op.id))
			return
		}
		at := slices.Index(c.open, e.op)
		c.open, c.states = slices.Delete(c.open, at, at+1), next
	}
}

// counterStates bounds the states that are looked at for one event.
const counterStates = 100_000

// counterOp is an addition of an amount, or a read that showed it.
type counterOp struct {
	id     int
	read   bool
	amount int64
	until  time.Duration // when it has to have taken place
}

type counterEvent struct {
	at      time.Duration
	returns bool
	op      *counterOp
}

// counterEvents are the calls and returns, in order; calls first, because what happens in one moment is concurrent.
func counterEvents(f *check.Findings, name string, ops []*history.Op) (events []counterEvent, ok bool) {
	var calls, returns []counterEvent
	for _, op := range ops {
		what, amount := applied(op)
		c := &counterOp{id: op.ID, read: what == "read", until: verdict.Over(op)}
		if c.read {
			if op.Result.Outcome != history.OK || len(op.Result.KVs) == 0 {
				continue
			}
			amount = op.Result.KVs[0].Value
		}
		var err error
		if c.amount, err = strconv.ParseInt(amount, 10, 64); err != nil {
			f.Doubt("unreadable-value", "%s: op %d has the value %q, which is not an integer", name, op.ID, amount)
			return nil, false
		}
		calls = append(calls, counterEvent{op.Call, false, c})
		if c.until != verdict.Forever {
			returns = append(returns, counterEvent{op.Return, true, c})
		}
	}
	events = append(calls, returns...)
	slices.SortStableFunc(events, func(a, b counterEvent) int { return cmp.Compare(a.at, b.at) })
	return events, true
}

type counter struct {
	open   []*counterOp
	states map[counted]bool
}

// counted is a state that the counter can be in: its sum, and for each open operation "+" if it has taken place, or else "-".
type counted struct {
	sum  int64
	done string
}

// call opens an operation. A read may take place at once.
func (c *counter) call(op *counterOp) {
	c.open = append(c.open, op)
	next := make(map[counted]bool, len(c.states))
	for s := range c.states {
		next[c.read(s.sum, s.done+"-")] = true
	}
	c.states = next
}

// read has every open read of the present sum take place.
func (c *counter) read(sum int64, done string) counted {
	for i, op := range c.open {
		if op.read && op.amount == sum && done[i] == '-' {
			done = done[:i] + "+" + done[i+1:]
		}
	}
	return counted{sum, done}
}

// settled returns the states in which an operation has taken place, without it. To get there, any open additions may take place before. all
// says whether there weren't too many states to look at.
func (c *counter) settled(op *counterOp) (next map[counted]bool, all bool) {
	at := slices.Index(c.open, op)
	next, seen, waiting := map[counted]bool{}, map[counted]bool{}, slices.Collect(maps.Keys(c.states))
	for len(waiting) > 0 {
		s := waiting[len(waiting)-1]
		waiting = waiting[:len(waiting)-1]
		switch {
		case seen[s]:
			continue
		case len(seen) == counterStates:
			return nil, false
		case s.done[at] == '+':
			next[counted{s.sum, s.done[:at] + s.done[at+1:]}] = true
		default:
			for _, i := range c.choices(s) {
				waiting = append(waiting, c.read(s.sum+c.open[i].amount, s.done[:i]+"+"+s.done[i+1:]))
			}
		}
		seen[s] = true
	}
	return next, true
}

// choices are the open additions that may take place next: of each amount the one that has to first.
func (c *counter) choices(s counted) (places []int) {
	first := map[int64]int{}
	for i, op := range c.open {
		if op.read || s.done[i] == '+' {
			continue
		}
		if j, ok := first[op.amount]; !ok || op.until < c.open[j].until {
			first[op.amount] = i
		}
	}
	return slices.Collect(maps.Values(first))
}

// sums says what the counter can have been, for a sentence.
func (c *counter) sums() string {
	low, high := int64(math.MaxInt64), int64(math.MinInt64)
	for s := range c.states {
		least, most := s.sum, s.sum
		for i, op := range c.open {
			if !op.read && s.done[i] == '-' {
				least, most = least+min(op.amount, 0), most+max(op.amount, 0)
			}
		}
		low, high = min(low, least), max(high, most)
	}
	if low == high {
		return strconv.FormatInt(low, 10)
	}
	return fmt.Sprintf("%d to %d", low, high)
}

// counterOps are an operation and the two that were answered before it.
func counterOps(ops []*history.Op, id int) (few []history.Op) {
	for _, op := range ops {
		if op.Result.Outcome == history.OK {
			few = append(few, *op)
		}
		if op.ID == id {
			break
		}
	}
	return few[max(0, len(few)-3):]
}
