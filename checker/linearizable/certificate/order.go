package certificate

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"sort"
	"time"

	"github.com/whitewater-kv/whitewater/checker/model"
	"github.com/whitewater-kv/whitewater/history"
)

// Order brings operations into the order of the store's revisions, and replays them. All that etcd's revisions mean is decided here. It
// takes operations in the order of their returns, of a whole history (Certify) or while they are recorded (Feed).
//
// An operation that is called later can't have a revision that had been answered before the earliest call in flight. So revisions up to
// there are complete: they can be replayed and forgotten. What is kept is what is in flight, the store's present content with the way
// back to its latest revisions, the keys that were named, and writes of unknown outcome that have not been seen.
type Order struct {
	rules  Rules
	whole  *history.History // nil for a stream
	store  *model.Store
	shows  model.ShowsPrev // by rules
	eval   model.Evaluator
	maker  *history.Op // the last write that was replayed
	maybes maybes
	past   past

	waiting   []item
	batch     int // the number of waiting operations at which a stream is replayed
	responses []response
	watchers  int             // watches of all keys that are open: they may show what is not known yet
	facts     map[int64]*fact // of revisions that no answer claims; nil = not gathered
	marks     []mark          // the highest revisions answered so far, each with the first answer that showed it
	open      time.Duration   // the earliest call in flight
	ending    bool            // nothing more will come
	stuck     bool            // the order ends here: later revisions aren't replayed

	claims []claim
	others map[string]int64 // by a stream: keys that no operation had named, with the revision that changed them
	out    Outcome
}

// item is an answered operation that waits for its revision, or a read of a past revision that waits for that.
type item struct {
	rev   int64
	op    *history.Op
	past  *pastRead
	place int32 // of the operation in a whole history
	turn  turn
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

// claim is the step of a revision that an operation of unknown outcome made.
type claim struct {
	step int
	by   *taken
}

// Limits of what is kept. Reaching one is reported.
const (
	waitingLimit   = 1 << 20 // operations of a stream that wait for a revision of which nothing is known
	responsesLimit = 1 << 20 // of watches, about revisions to come
	leastBatch     = 1 << 10
	findingsKept   = 200
)

func newOrder(rules Rules) *Order {
	return &Order{rules: rules, shows: rules.ShowsPrev, store: model.NewStore(), batch: leastBatch, out: Outcome{order: &Certificate{}}}
}

// NewStream returns an order of what is being recorded. It learns by itself what RulesOf finds in a whole history; serializable
// means that reads of a member's own state are judged like all others.
func NewStream(serializable bool) *Order {
	o := newOrder(NewRules(serializable))
	o.others, o.maybes.bounded = map[string]int64{}, true
	return o
}

// Certify orders a whole history.
func Certify(ctx context.Context, h *history.History, rules Rules) Outcome {
	o := newOrder(rules)
	o.whole, o.waiting, o.out.order.Steps = h, make([]item, 0, len(h.Ops)), make([]Step, 0, len(h.Ops))
	order := make([]int32, len(h.Ops))
	for i := range order {
		order[i] = int32(i)
	}
	slices.SortStableFunc(order, func(a, b int32) int { return cmp.Compare(h.Ops[a].Return, h.Ops[b].Return) })
	for _, i := range order {
		if o.add(&h.Ops[i], i); o.stuck { // a store without revisions
			return Outcome{Undecided: o.out.Undecided}
		}
	}
	out := o.finish(ctx)
	if ctx.Err() != nil {
		return Outcome{Undecided: context.Cause(ctx).Error()}
	}
	for _, c := range o.claims {
		out.order.Steps[c.step].Op = c.by.maker().place
	}
	if out.Total == 0 && out.Undecided == "" {
		out.Certificate = out.order
	}
	return out
}

// Named takes a request of a stream when it is called: keys that no request names are another client's.
func (o *Order) Named(req *history.Request) {
	o.rules.asked(req, func(req *history.Request) {
		for key, rev := range o.others {
			if req.Covers(key) && !o.rules.Exempt(key) {
				delete(o.others, key)
				o.giveUp(fmt.Sprintf("revision %d changed %s, which no operation had named, and which was named later", rev, key))
			}
		}
	})
	o.rules.bound()
}

// Add takes the next operation, in order of returns, and keeps it: it must not change any more. open is the earliest call of
// what has not returned yet: every operation called before it has been added, and named before.
func (o *Order) Add(op *history.Op, open time.Duration) {
	o.add(op, 0)
	o.open = open
	if at := sort.Search(len(o.marks), func(i int) bool { return o.marks[i].ret >= open }); at > 1 {
		o.marks = o.marks[at-1:] // the last one before open is still asked for
	}
	if len(o.waiting) >= o.batch {
		o.advance(context.Background())
		o.batch = 2*len(o.waiting) + leastBatch
	}
	if len(o.waiting) > waitingLimit {
		o.giveUp(fmt.Sprintf("%s, and %d operations wait for it", o.nothingKnown(), len(o.waiting)))
	}
}

// Finish orders what is left, and returns the outcome.
func (o *Order) Finish() Outcome { return o.finish(context.Background()) }

func (o *Order) finish(ctx context.Context) Outcome {
	o.ending = true
	o.advance(ctx)
	o.out.Revision = o.store.Revision
	return o.out
}

// Now orders what is certain by now, and returns the outcome so far.
func (o *Order) Now() Outcome {
	o.advance(context.Background())
	out := o.out
	out.Revision, out.Findings = o.store.Revision, slices.Clone(out.Findings)
	return out
}

// Through is the moment up to which everything that has returned is in order, if everything that had returned before horizon was added.
func (o *Order) Through(horizon time.Duration) time.Duration {
	for i := range o.waiting {
		horizon = min(horizon, o.waiting[i].op.Return)
	}
	return horizon
}

func (o *Order) nothingKnown() string {
	return fmt.Sprintf("nothing is known of revision %d", o.store.Revision+1)
}

func (o *Order) add(op *history.Op, place int32) {
	if !o.rules.Judged(op) {
		return
	}
	o.out.Ops++
	floor := o.floor(op.Call)
	if op.Result.Outcome == history.Unknown {
		if o.out.Unknown++; o.stuck {
			return
		}
		o.maybes.add(&candidate{op: op, place: place, floor: floor})
		return
	}
	x := item{rev: op.Result.Header.Revision, op: op, place: place, turn: reads}
	if Wrote(&op.Request, &op.Result) {
		x.turn = writes
	}
	if x.rev == 0 {
		o.giveUp(fmt.Sprintf("the answer to operation %d carries no revision", op.ID))
		return
	}
	if x.rev < floor.rev || x.turn == writes && x.rev == floor.rev {
		o.find(tooEarly("was answered at", op, x.rev, floor))
	}
	if n := len(o.marks); n == 0 || o.marks[n-1].rev < x.rev {
		o.marks = append(o.marks, mark{op.Return, x.rev, op})
	}
	if o.whole == nil {
		o.rules.answered(&op.Request, &op.Result)
	}
	eachPast(op, o.pastRead)
	if x.rev >= o.store.Revision && !o.stuck { // otherwise it is too early, which was found
		o.waiting = append(o.waiting, x)
	}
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
	if o.out.Undecided == "" {
		o.out.Undecided = why
	}
	o.stuck, o.waiting, o.responses, o.facts, o.maybes, o.past = true, nil, nil, nil, maybes{}, past{}
}
