package component

import (
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/checker/internal/linearizable/certificate"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/model"
)

// opsLimit is the most operations of one component that are searched, because the search recurses once for each.
const opsLimit = 2 << 20

// Op is one step of a component: a request with its answer, as far as they are about its keys.
type Op struct {
	ID           int           // its place in the history's operations; None for a lease that runs out
	Call, Return time.Duration // verdict.Forever: it may take effect at any time after its call
	Request      *history.Request
	Result       *history.Result // the answer, without the revisions; nil: nothing is known of it, or it is not looked at
	Maybe        bool            // the outcome is unknown: it may never have happened
	Lease        int64           // the lease that ends here, which deletes its keys; 0: no lease ends
	Once         bool            // the lease was granted once, so that nothing can be put under it after its end
	// Revision is the answer's. The search tries low ones first, and concludes nothing from them.
	Revision int64
}

// None is the ID of an Op that no client sent: a lease that runs out.
const None = -1

// Part is a component, or some of its keys, and the operations on them.
type Part struct {
	Keys []string // sorted
	Ops  []Op     // in order of Call
	// Vague is how many observations can't be judged without revisions: reads of past revisions, compares with revisions, and counts of
	// ranges in which other clients write.
	Vague int
	// Lost says why the part cannot be searched at all.
	Lost string
	// spoiled are the keys that a transaction may have written in a way that Ops can't express. The other keys can still be searched by themselves.
	spoiled []string

	// Due is the ID of the operation at which the last search got stuck.
	Due int
	// deadEnds is how many the search met before it knew that there is no order.
	deadEnds int

	*store
}

// store is what the parts of one history have in common.
type store struct {
	all       []string // keys that requests name or answers show, sorted
	own       []string // names of locks and elections: the store itself writes below them
	showsPrev model.ShowsPrev
}

// Verdict is what a search concluded.
type Verdict uint8

// Unknown is the zero value: a search that was cut short proves nothing.
const (
	Unknown Verdict = iota
	Legal
	Illegal
)

// judged reports whether components have a place for the operation.
func judged(rules *certificate.Rules, op *history.Op) bool {
	return rules.Judged(op) && !(op.Request.Revision != 0 && op.Request.Kind != history.Txn)
}

// with returns a copy of the part with other operations.
func (p *Part) with(ops []Op) *Part {
	q := *p
	q.Ops = ops
	return &q
}

// Answered returns the IDs of the operations whose responses the part has. After Reduce, those are the ones that contradict each other.
func (p *Part) Answered() (ids []int) {
	for i := range p.Ops {
		if p.Ops[i].Result != nil {
			ids = append(ids, p.Ops[i].ID)
		}
	}
	return ids
}

// Backdated returns a copy of the part in which an operation is called first, so that its response may show any earlier state.
func (p *Part) Backdated(id int) *Part {
	at := slices.IndexFunc(p.Ops, func(o Op) bool { return o.ID == id })
	early := p.Ops[at]
	early.Call = p.Ops[0].Call
	return p.with(slices.Concat([]Op{early}, p.Ops[:at], p.Ops[at+1:]))
}
