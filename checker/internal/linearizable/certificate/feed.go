package certificate

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

// Feed gives the records of a journal to an Order. They may come from a run that goes on, or from its file. They may be out of
// order by up to a second. A journal may also consist of finished operations only, in the order of their calls.
//
// It gives each operation the number that it has in the whole history, by its place in the order of calls.
type Feed struct {
	order   *Order
	open    map[int]*entry // called and not returned, by the recorder's number
	calls   []*entry       // not numbered yet
	returns []*entry       // returned and not handed on
	queue   []*entry       // numbered, in the order of calls, from the first that was not handed on
	count   int            // of numbers given
	watches map[int]watched
	latest  time.Duration // the latest moment of which there is a record
	horizon time.Duration // everything that was called or returned before it has been handed on
	last    time.Duration
	each    func(*history.Op)
}

// slack is by how much records may be out of order: a Recorder is drained log by log, and a worker files a return after
// it stamped it. More is noticed, and leaves the history undecided.
const slack = time.Second

// entry is an operation on its way to the order.
type entry struct {
	id   int // the recorder's
	rank int
	op   *history.Op // without its result before it has returned
	call time.Duration
	ret  time.Duration
	done bool
}

// watched is what has to be known of a watch to believe its responses.
type watched struct{ all, open bool }

// NewFeed returns a feed that has seen nothing, for an order of its own. See NewStream for serializable.
func NewFeed(serializable bool) *Feed {
	return &Feed{order: NewStream(serializable), open: map[int]*entry{}, watches: map[int]watched{}}
}

// Each has a function called with every operation, under its number, in the order of returns.
func (f *Feed) Each(call func(*history.Op)) { f.each = call }

// Add takes the next record of the journal, and keeps the operations in it.
func (f *Feed) Add(r history.Record) {
	switch {
	case r.Call != nil:
		f.called(r.Call)
	case r.Return != nil:
		f.returned(r.Return)
	case r.Watch != nil:
		f.watch(r.Watch)
	case r.Response != nil:
		f.last = max(f.last, r.Response.At)
		f.order.watched(r.WatchID, r.Response, f.watches[r.WatchID].all)
	}
	if f.latest-f.horizon > slack+slack/16 { // now and then, and not for every record
		f.handOn(f.latest - slack)
	}
}

func (f *Feed) called(op *history.Op) *entry {
	f.late("call", op.Call)
	e := &entry{id: op.ID, call: op.Call, op: op}
	f.open[op.ID] = e
	f.calls = append(f.calls, e)
	f.order.Named(&op.Request)
	f.latest = max(f.latest, op.Call)
	return e
}

func (f *Feed) returned(op *history.Op) {
	e, ok := f.open[op.ID]
	if ok {
		f.latest = max(f.latest, op.Return)
	} else {
		e = f.called(op)
	}
	f.late("return", op.Return)
	delete(f.open, op.ID)
	e.op, e.ret, f.last = op, op.Return, max(f.last, op.Return)
	f.returns = append(f.returns, e)
}

// late ends the order if a record comes after it should have been handed on.
func (f *Feed) late(what string, at time.Duration) {
	if at < f.horizon {
		f.order.giveUp(fmt.Sprintf("records are out of order: a %s at %v came after what was recorded at %v", what, at, f.latest))
	}
}

func (f *Feed) watch(w *history.Watch) {
	old, now := f.watches[w.ID], watched{all: w.All(), open: w.Closed == 0}
	f.watches[w.ID] = now
	switch {
	case now.all && now.open && !old.open:
		f.order.watchers++
	case now.all && !now.open && old.open:
		f.order.watchers--
	}
}

// handOn gives the operations that returned before a moment to the order.
func (f *Feed) handOn(before time.Duration) {
	f.horizon = max(f.horizon, before)
	slices.SortFunc(f.calls, func(a, b *entry) int { return cmp.Or(cmp.Compare(a.call, b.call), cmp.Compare(a.id, b.id)) })
	slices.SortFunc(f.returns, func(a, b *entry) int { return cmp.Or(cmp.Compare(a.ret, b.ret), cmp.Compare(a.id, b.id)) })
	n := 0
	for ; n < len(f.calls) && f.calls[n].call < before; n++ {
		f.calls[n].rank = f.count
		f.count++
	}
	f.queue, f.calls = append(f.queue, f.calls[:n]...), slices.Delete(f.calls, 0, n)
	for n = 0; n < len(f.returns) && f.returns[n].ret < before; n++ {
		f.hand(f.returns[n], before)
	}
	f.returns = slices.Delete(f.returns, 0, n)
}

// hand gives an operation to the order, under its number.
func (f *Feed) hand(e *entry, before time.Duration) {
	e.done = true
	for len(f.queue) > 0 && f.queue[0].done {
		f.queue[0] = nil
		f.queue = f.queue[1:]
	}
	earliest := before
	if len(f.queue) > 0 {
		earliest = f.queue[0].call
	}
	op := e.op
	if op.ID != e.rank {
		own := *op
		own.ID = e.rank
		op = &own
	}
	e.op = nil
	if f.each != nil {
		f.each(op)
	}
	f.order.Add(op, earliest)
}

// Now says that everything which was recorded before a moment has been added, and returns the outcome so far.
func (f *Feed) Now(at time.Duration) Outcome {
	f.latest = max(f.latest, at)
	f.handOn(f.latest - slack)
	return f.order.Now()
}

// Finish hands on what is left, ends what has not returned, and returns the outcome.
func (f *Feed) Finish() Outcome {
	for _, e := range f.open {
		f.last = max(f.last, e.call)
	}
	for _, e := range f.open {
		op := *e.op
		op.Result, op.Return = history.Result{Error: history.StillOpen}, f.last
		e.op, e.ret = &op, math.MaxInt64-1 // behind all that have returned
		f.returns = append(f.returns, e)
	}
	clear(f.open)
	f.handOn(math.MaxInt64)
	f.horizon = f.last
	return f.order.Finish()
}

// Rules are what the order has learned about the history.
func (f *Feed) Rules() Rules { return f.order.rules }

// Through is the moment up to which everything that has returned is certified.
func (f *Feed) Through() time.Duration { return f.order.through(f.horizon) }
