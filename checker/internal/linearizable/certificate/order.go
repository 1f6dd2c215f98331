package certificate

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"sort"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/model"
)

// Order brings operations into the order of the store's revisions, and replays them. All that etcd's revisions mean is decided here. It
// takes a history piece by piece (Take), or operations while they are recorded (Feed).
//
// An operation that is called later can't have a revision that had been answered before the earliest call in flight. So revisions up to
// there are complete: they can be replayed and forgotten. What is kept is what is in flight, the store's present content with the way
// back to its latest revisions, the keys that were named, and writes of unknown outcome that have not been seen.
type Order struct {
	rules  Rules
	store  *model.Store
	shows  model.ShowsPrev // by rules
	eval   model.Evaluator
	maker  *history.Op // the last write that was replayed
	maybes maybes
	past   past

	flying    []*history.Op // of pieces: not added yet, because operations of later pieces may have returned earlier
	waiting   []item
	batch     int // the number of waiting operations at which those of a Feed are replayed
	responses []response
	fragments map[int]bool    // watches whose last response there is a fragment
	watchers  int             // watches that may still show what is not known yet
	facts     map[int64]*fact // of revisions that no answer claims; nil = not gathered
	marks     []mark          // the highest revisions answered so far, each with the first answer that showed it
	open      time.Duration   // the earliest call in flight
	ending    bool            // nothing more will come
	stuck     bool            // the order ends here: later revisions aren't replayed
	void      bool            // there is no order at all

	steps  []Step           // that weren't handed on yet
	missed int64            // the oldest revision that was read and couldn't be compared, since it was last asked for; 0 = none
	others map[string]int64 // keys that no operation had named, with the revision that changed them
	out    Outcome
}

// item is an answered operation that waits for its revision, or a read of a past revision that waits for that.
type item struct {
	rev  int64
	op   *history.Op
	past *pastRead
	turn turn
}

// turn is the order within a revision.
type turn uint8

const (
	writes turn = iota // the write that makes it
	reads
	pastReads
)

// mark is an answer that showed a higher revision than all before it.
type mark struct {
	ret time.Duration
	rev int64
	op  *history.Op
}

// Limits of what is kept. Reaching one is reported.
const (
	waitingLimit   = 1 << 18 // operations that wait for a revision of which nothing is known
	patience       = 1 << 16 // operations that wait for a watch to show the rest of a revision
	responsesLimit = 1 << 20 // of watches, about revisions to come
	leastBatch     = 1 << 10
	findingsKept   = 200
)

// NewOrder returns an order that has seen nothing. watched says that the history has watches.
func NewOrder(rules Rules, watched bool) *Order {
	o := &Order{rules: rules, shows: rules.ShowsPrev, store: model.NewStore(), batch: leastBatch, others: map[string]int64{},
		fragments: map[int]bool{}}
	if o.maybes.bounded = true; watched {
		o.watchers = 1
	}
	return o
}

// NewStream returns an order of what is being recorded, which learns its rules by itself; serializable means that reads of a member's own
// state are judged like all others.
func NewStream(serializable bool) *Order { return NewOrder(NewRules(serializable), false) }

// Take orders the next piece of a history as far as that is certain, and returns the new steps, which are valid until the next call. The
// rules must have learned from the piece, and news is what they returned.
func (o *Order) Take(ctx context.Context, p *history.Piece, news []history.Request) []Step {
	if o.ending = p.Until == history.Forever; o.void {
		return nil
	}
	o.maybes.bounded, o.steps = !o.ending, slices.Delete(o.steps, 0, len(o.steps))
	for i := range news {
		o.firstNamed(&news[i])
	}
	for _, d := range p.Responses {
		o.watched(d.Watch.ID, d.WatchResponse, d.Watch.All())
	}
	o.flying = append(o.flying, p.Ops...)
	sortByReturn(o.flying)
	n := sort.Search(len(o.flying), func(i int) bool { return o.flying[i].Return >= p.Until && !o.ending })
	for _, op := range o.flying[:n] {
		if o.add(op); o.void {
			o.abandon(noRevision(op))
			return nil
		}
	}
	o.flying = slices.Delete(o.flying, 0, n)
	open := p.Until
	for _, op := range o.flying {
		open = min(open, op.Call)
	}
	o.opened(open)
	if o.advance(ctx); ctx.Err() != nil {
		o.abandon(context.Cause(ctx).Error())
	}
	return o.steps
}

// abandon ends the order without any finding.
func (o *Order) abandon(why string) {
	o.giveUp(why)
	o.void, o.flying, o.steps, o.store = true, nil, nil, model.NewStore()
	o.out = Outcome{Undecided: why}
}

// Forget says that no later piece will read a revision before this one.
func (o *Order) Forget(before int64) { o.past.forget(before) }

// Missed returns the oldest revision that was read after it had been forgotten, since the last call; 0 if there is none.
func (o *Order) Missed() (oldest int64) {
	oldest, o.missed = o.missed, 0
	return oldest
}

// Outcome is what the order has come to so far.
func (o *Order) Outcome() Outcome {
	out := o.out
	out.Revision, out.Findings = o.store.Revision, slices.Clone(out.Findings)
	return out
}

// Named takes a request of a Feed when it is called: keys that no request names are another client's.
func (o *Order) Named(req *history.Request) {
	o.rules.asked(req, o.firstNamed)
	o.rules.bound()
}

// firstNamed takes a request that names keys for the first time.
func (o *Order) firstNamed(req *history.Request) {
	for key, rev := range o.others {
		if req.Covers(key) && !o.rules.Exempt(key) {
			delete(o.others, key)
			o.giveUp(fmt.Sprintf("revision %d changed %s, a key that operations only used later", rev, key))
		}
	}
}

// Add takes the next operation of a Feed, in order of returns, and keeps it: it must not change any more. open is the earliest call of
// what has not returned yet: every operation called before it has been added, and named before.
func (o *Order) Add(op *history.Op, open time.Duration) {
	if op.Result.Outcome == history.OK {
		o.rules.answered(&op.Request, &op.Result)
	}
	o.add(op)
	if o.opened(open); len(o.waiting) >= o.batch {
		o.Now()
		o.batch = 2*len(o.waiting) + leastBatch
	}
}

// opened takes the earliest call of what hasn't been added.
func (o *Order) opened(open time.Duration) {
	o.open = open
	if at := sort.Search(len(o.marks), func(i int) bool { return o.marks[i].ret >= open }); at > 1 {
		clear(o.marks[:at-1])
		o.marks = o.marks[at-1:] // the last one before open is still asked for
	}
}

// Finish orders what is left of a Feed, and returns the outcome.
func (o *Order) Finish() Outcome {
	o.ending = true
	return o.Now()
}

// Now orders what is certain of a Feed by now, and returns the outcome so far.
func (o *Order) Now() Outcome {
	o.advance(context.Background())
	o.past.bound()
	o.steps = slices.Delete(o.steps, 0, len(o.steps))
	return o.Outcome()
}

// through is the moment up to which everything that has returned is in order, if everything that had returned before horizon was added.
func (o *Order) through(horizon time.Duration) time.Duration {
	for i := range o.waiting {
		horizon = min(horizon, o.waiting[i].op.Return)
	}
	return horizon
}

// giveUpAtGap ends the order because nothing has shown its next revision. more continues the sentence.
func (o *Order) giveUpAtGap(more string) {
	o.out.Gap = o.out.Gap || o.out.Undecided == ""
	o.giveUp(fmt.Sprintf("nothing is known of revision %d%s", o.store.Revision+1, more))
}

func (o *Order) add(op *history.Op) {
	if !o.rules.Judged(op) {
		return
	}
	o.out.Ops++
	floor := o.floor(op.Call)
	if op.Result.Outcome == history.Unknown {
		if o.out.Unknown++; o.stuck {
			return
		}
		o.maybes.add(&candidate{op: op, floor: floor})
		return
	}
	x := item{rev: op.Result.Header.Revision, op: op, turn: reads}
	if Wrote(&op.Request, &op.Result) {
		x.turn = writes
	}
	if x.rev == 0 {
		o.giveUp(noRevision(op))
		o.void = true
		return
	}
	if x.rev < floor.rev || x.turn == writes && x.rev == floor.rev {
		o.find(tooEarly("was served at", op, x.rev, floor))
	}
	if n := len(o.marks); n == 0 || o.marks[n-1].rev < x.rev {
		o.marks = append(o.marks, mark{op.Return, x.rev, op})
	}
	eachPast(op, o.pastRead)
	if x.rev >= o.store.Revision && !o.stuck { // otherwise it is too early, which was found
		o.waiting = append(o.waiting, x)
	}
}

func noRevision(op *history.Op) string {
	return fmt.Sprintf("the response to operation %d has no revision", op.ID)
}

// floor returns the answer with the highest revision that had returned before a moment.
func (o *Order) floor(at time.Duration) mark {
	if n := sort.Search(len(o.marks), func(i int) bool { return o.marks[i].ret >= at }); n > 0 {
		return o.marks[n-1]
	}
	return mark{}
}

func tooEarly(stands string, op *history.Op, rev int64, floor mark) Finding {
	return Finding{Kind: Early, Op: op, With: floor.op, Rev: rev, Why: fmt.Sprintf("%s revision %d, but %s had returned at revision %d, %s before it was called",
		stands, rev, floor.op.Name(), floor.rev, Ago(op.Call-floor.ret))}
}

// advance replays all that is certain.
func (o *Order) advance(ctx context.Context) {
	upTo := int64(math.MaxInt64)
	if !o.ending {
		upTo = o.floor(o.open).rev
	}
	// Operations were added in the order of their returns, and stay in it within a turn.
	slices.SortStableFunc(o.waiting, func(a, b item) int { return cmp.Or(cmp.Compare(a.rev, b.rev), cmp.Compare(a.turn, b.turn)) })
	o.facts = nil
	n := 0
	for n < len(o.waiting) && o.waiting[n].rev <= upTo && !o.stuck {
		x := &o.waiting[n]
		before := x.rev
		if x.turn == writes {
			before--
		}
		if o.store.Revision < before {
			if !o.unclaimed(o.store.Revision + 1) {
				break
			}
			continue
		}
		if n++; n&4095 == 0 && ctx.Err() != nil {
			return
		}
		o.replay(x)
	}
	for o.ending && !o.stuck && (o.fact(o.store.Revision+1) != nil || len(o.facts) > 0) { // seen, and never answered
		o.unclaimed(o.store.Revision + 1)
	}
	if o.stuck {
		return
	}
	o.waiting = slices.Delete(o.waiting, 0, n)
	o.responses = slices.DeleteFunc(o.responses, func(r response) bool { return r.last <= o.store.Revision })
}

func (o *Order) find(f Finding) {
	if o.out.Total++; len(o.out.Findings) < findingsKept {
		o.out.Findings = append(o.out.Findings, f)
	}
}

// giveUp ends the order: what comes after a revision that can't be explained is not certain. Answers are still compared with real time.
func (o *Order) giveUp(why string) {
	o.out.Undecided = cmp.Or(o.out.Undecided, why)
	o.stuck, o.waiting, o.responses, o.facts, o.maybes, o.past = true, nil, nil, nil, maybes{}, past{}
}

// sortByReturn is a stable sort. It copies the times first, because following two pointers for each comparison misses the cache.
func sortByReturn(ops []*history.Op) {
	type timed struct {
		at    time.Duration
		place int
	}
	times, unsorted := make([]timed, len(ops)), slices.Clone(ops)
	for i, op := range ops {
		times[i] = timed{op.Return, i}
	}
	slices.SortFunc(times, func(a, b timed) int { return cmp.Or(cmp.Compare(a.at, b.at), a.place-b.place) })
	for i, t := range times {
		ops[i] = unsorted[t.place]
	}
}
