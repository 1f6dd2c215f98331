package component

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/checker/verdict"
)

// search is the algorithm of Wing and Gong ("Testing and Verifying Concurrent Objects", 1993) with Lowe's cache ("Testing for
// Linearizability", 2017). An operation is minimal if no remaining operation returned before it was called. The search linearizes a
// minimal operation whose answer agrees with the model, goes on with the rest, and backtracks if there is none. As in Porcupine, taking
// an operation out of the remaining ones is called lifting it.
//
// Four rules go beyond the papers. None of them loses an order:
//
//   - A read is linearized as soon as its answer fits.
//   - The operation that returned first is tried first.
//   - An operation of unknown outcome is tried only while another one still needs what it may have done.
//   - A value isn't overwritten while a remaining answer shows it and nothing can bring it back.
type search struct {
	*problem
	entries
	configuration
	cache   cache
	demand  *demand
	budget  budget
	mode    mode
	deepest impasse
}

// mode is a variant of the search.
type mode int

const (
	deciding mode = iota
	// explaining leaves out the last rule. The search then gets as far as the wrong answer.
	explaining
	// refuting lets optional operations take effect any number of times, so it needn't tell apart which of them are spent. That allows
	// more orders than there are: Illegal is certain, and Legal means nothing.
	refuting
)

// configuration is where a search stands.
type configuration struct {
	linearized []bool
	order      []int // the linearization so far
	state      *content
	set        hash // of the required operations in order
	remaining  int  // required operations that aren't in order
	cursor     cursor
}

// cursor has the first entries of byCall and byReturn that may not be linearized yet.
type cursor struct{ call, ret int }

// budget says when a search gives up.
type budget struct {
	deadEnds  int // that are left
	steps     int
	exhausted bool
}

// impasse is a dead end: after depth operations, op had to come next and couldn't.
type impasse struct {
	depth   int
	op      int    // its ID
	differs string // how its answer differs from the model's there
}

func newSearch(p *problem, deadEnds int, mode mode) *search {
	s := &search{problem: p, cache: newCache(), demand: newDemand(p), budget: budget{deadEnds: deadEnds}, mode: mode}
	s.linearized = s.demand.dropUseless()
	s.entries = p.entries(s.linearized)
	s.state = newContent(p.names)
	s.remaining = len(s.byCall)
	s.deepest.op = None
	return s
}

// run searches. After Legal, s.order is a linearization.
func (s *search) run(ctx context.Context) Verdict {
	switch {
	case s.linearizeRest(ctx):
		return Legal
	case s.budget.exhausted:
		return Unknown
	}
	return Illegal
}

// linearizeRest extends the order by all remaining required operations. If it can't, it leaves the configuration as it was.
func (s *search) linearizeRest(ctx context.Context) bool {
	cursor, depth, changes := s.cursor, len(s.order), len(s.state.changes)
	s.linearizeReads()
	if s.remaining == 0 {
		return true
	}
	key := hash{s.set[0] ^ s.state.hash[0], s.set[1] ^ s.state.hash[1]}
	if !s.cache.rulesOut(key, s.linearized) && !s.givesUp(ctx) {
		s.cache.add(key) // the search comes back here only if this leads nowhere, or in a circle
		for _, i := range s.candidates() {
			if s.step(i) {
				s.lift(i)
				if !s.losesValue(changes) && s.linearizeRest(ctx) {
					return true
				}
				s.unlift()
			}
			s.state.back(changes)
			if s.budget.exhausted {
				break
			}
		}
		s.budget.deadEnds--
		s.noteImpasse()
	}
	for len(s.order) > depth {
		s.unlift()
	}
	s.cursor = cursor
	return false
}

// linearizeReads lifts all minimal operations that change nothing and whose answers fit. Doing so now never forbids anything later.
func (s *search) linearizeReads() {
	for again := true; again; {
		again = false
		s.eachMinimal(func(i int) {
			if s.facts[i].quiet && s.step(i) {
				s.lift(i)
				again = true
			}
		})
	}
}

// candidates are the operations that can be next. Required ones come first: by their revisions, if they have any, and otherwise by
// their returns.
func (s *search) candidates() []int {
	var list []int
	s.eachMinimal(func(i int) {
		if !s.facts[i].quiet && s.fits(i) {
			list = append(list, i)
		}
	})
	slices.SortStableFunc(list, func(a, b int) int {
		if x, y := s.Ops[a].Revision, s.Ops[b].Revision; x != 0 && y != 0 && x != y {
			return cmp.Compare(x, y)
		}
		return cmp.Compare(s.ret[a], s.ret[b])
	})
	deadline := s.deadline()
	for _, i := range s.optional {
		if s.call[i] > deadline {
			break
		}
		if !s.linearized[i] && s.fits(i) && s.demand.useful(i) {
			list = append(list, i)
		}
	}
	return list
}

// eachMinimal visits the required operations that are minimal.
func (s *search) eachMinimal(visit func(int)) {
	deadline := s.deadline()
	for s.cursor.call < len(s.byCall) && s.linearized[s.byCall[s.cursor.call]] {
		s.cursor.call++
	}
	for _, i := range s.byCall[s.cursor.call:] {
		if s.call[i] > deadline {
			return
		}
		if !s.linearized[i] {
			visit(i)
		}
	}
}

// deadline is the earliest return of the remaining required operations. Nothing that was called later is minimal.
func (s *search) deadline() time.Duration {
	for s.cursor.ret < len(s.byReturn) && s.linearized[s.byReturn[s.cursor.ret]] {
		s.cursor.ret++
	}
	if s.cursor.ret == len(s.byReturn) {
		return verdict.Forever
	}
	return s.ret[s.byReturn[s.cursor.ret]]
}

// step applies an operation to the state, and reports whether its answer is right. An optional operation that changes nothing is
// refused, because leaving it out does the same.
func (s *search) step(i int) bool {
	op := &s.Ops[i]
	if !s.fits(i) { // most are refused by this alone, without the model
		return false
	}
	before := len(s.state.changes)
	return s.state.do(op, s.showsPrev) && (s.required(i) || len(s.state.changes) > before)
}

// fits reports whether the keys hold what an operation's answer or guard requires.
func (s *search) fits(i int) bool {
	f := &s.facts[i]
	return !f.guarded && s.Ops[i].Result == nil || s.state.holds(f.needs)
}

// losesValue reports whether the changes after the first ones overwrote a value for good that a remaining answer shows.
func (s *search) losesValue(first int) bool {
	return s.mode != explaining && slices.ContainsFunc(s.state.changes[first:], func(c change) bool {
		isKey := int(c.key) < len(s.Keys) // and not a lease
		return isKey && s.state.cells[c.key].value != c.held.value && s.demand.irreplaceable(cell{c.key, c.held.value})
	})
}

// lift moves an operation from the remaining ones to the end of the order.
func (s *search) lift(i int) {
	s.order = append(s.order, i)
	if s.reusable(i) {
		return
	}
	s.linearized[i] = true
	s.demand.count(i, -1)
	if s.required(i) {
		s.set.flipOp(i)
		s.remaining--
	} else {
		s.cache.spend(i)
	}
}

// unlift takes back the last lift.
func (s *search) unlift() {
	i := s.order[len(s.order)-1]
	s.order = s.order[:len(s.order)-1]
	if s.reusable(i) {
		return
	}
	s.linearized[i] = false
	s.demand.count(i, 1)
	if s.required(i) {
		s.set.flipOp(i)
		s.remaining++
	} else {
		s.cache.unspend()
	}
}

func (s *search) reusable(i int) bool { return s.mode == refuting && !s.required(i) }

// givesUp counts a step, and reports whether the search has reached a limit.
func (s *search) givesUp(ctx context.Context) bool {
	b := &s.budget
	if b.steps++; b.steps%64 == 0 && ctx.Err() != nil || b.deadEnds <= 0 {
		b.exhausted = true
	}
	return b.exhausted
}

// noteImpasse remembers the current dead end if none was deeper.
func (s *search) noteImpasse() {
	if len(s.order) < s.deepest.depth {
		return
	}
	s.deadline() // moves the cursor
	op := &s.Ops[s.byReturn[s.cursor.ret]]
	_, differs := s.state.evaluate(op, s.showsPrev)
	s.deepest = impasse{depth: len(s.order), op: op.ID, differs: differs}
}
