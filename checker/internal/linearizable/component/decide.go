package component

import (
	"context"
	"errors"
	"fmt"

	"github.com/whitewater-kv/whitewater/checker/verdict"
)

// Limits on the dead ends that one search remembers, some 60 bytes each.
const (
	Easy = 1 << 14 // what takes more counts as hard
	Hard = 4 << 20
)

// Search looks for an order of the part's operations, and gives up after a number of dead ends. An order that it finds is carried out
// again by other code. An error says that it did not hold. If there is no order, p.Due is an operation near the cause.
func Search(ctx context.Context, p *Part, deadEnds int) (Verdict, error) {
	if p.Lost != "" || len(p.Ops) > opsLimit || ctx.Err() != nil {
		return Unknown, nil
	}
	problem := newProblem(p)
	switch got, order, misfit := byZones(problem); {
	case got == Illegal:
		p.Due = p.Ops[misfit].ID
		return Illegal, nil
	case got == Legal && p.verify(order) == nil: // zones look only at values, and an answer may say more
		return Legal, nil
	}
	s := newSearch(problem, min(deadEnds, Easy), deciding)
	got := s.run(ctx)
	if got == Unknown && len(s.optional) > 0 && problem.finite() {
		s = newSearch(problem, deadEnds, refuting)
		if s.run(ctx) == Illegal {
			got = Illegal
		}
	}
	if got == Unknown && deadEnds > Easy {
		s = newSearch(problem, deadEnds, deciding)
		got = s.run(ctx)
	}
	switch got {
	case Illegal:
		p.Due, p.deadEnds = s.deepest.op, s.cache.size()
	case Legal:
		if err := p.verify(s.order); err != nil {
			return Unknown, fmt.Errorf("a linearization of %d operations failed verification: %w", len(p.Ops), err)
		}
	}
	return got, nil
}

// Undecided is why a search came to no verdict.
func (p *Part) Undecided() string {
	switch {
	case p.Lost != "":
		return p.Lost
	case len(p.Ops) > opsLimit:
		return fmt.Sprintf("%d operations exceed the search limit of %d", len(p.Ops), opsLimit)
	}
	return "there are too many possible orders to search within the time and memory limits"
}

// Explain is for a part without an order. It sets p.Due to the operation at which the longest partial order ends, and returns how that
// operation's answer differs from the one it should have got. It returns "" and leaves p.Due alone if that is hard to find out.
func Explain(ctx context.Context, p *Part) (differs string) {
	if ctx.Err() != nil {
		return ""
	}
	s := newSearch(newProblem(p), Easy, explaining)
	if s.run(ctx) != Illegal {
		return ""
	}
	p.Due = s.deepest.op
	return s.deepest.differs
}

// Reduce leaves few operations of a part without an order, which have none either. When ctx ends, it returns what it has by then.
func Reduce(ctx context.Context, p *Part) *Part {
	deadEnds := max(Easy, 2*p.deadEnds) // a smaller part may be as hard as the whole
	return shrink(ctx, p, func(p *Part) bool {
		got, _ := Search(ctx, p, deadEnds)
		return got == Illegal
	})
}

// ErrUnconfirmed means that Porcupine reached a limit before it had an opinion.
var ErrUnconfirmed = errors.New("not confirmed in time")

// Confirm checks that neither Search nor Porcupine finds an order of a few operations. Any other error than ErrUnconfirmed is a bug of
// Whitewater.
func Confirm(ctx context.Context, few *Part) error {
	own, _ := Search(ctx, few.with(few.Ops), Easy)
	switch other := Porcupine(ctx, few); {
	case own == Legal || other == Legal:
		return fmt.Errorf("%d suspect operations are linearizable", len(few.Ops))
	case other == Unknown:
		return ErrUnconfirmed
	}
	return nil
}

// Assumed are notes on what is taken to be possible of a part's operations.
func (p *Part) Assumed() (notes []string) {
	unknown, leases := 0, 0
	for i := range p.Ops {
		switch o := &p.Ops[i]; {
		case o.ID == None:
			leases++
		case o.Maybe:
			unknown++
		}
	}
	if unknown > 0 {
		notes = append(notes, fmt.Sprintf("%d treated as having an unknown outcome: they may have taken effect at any time after their call, or never", unknown))
	}
	if leases > 0 {
		notes = append(notes, fmt.Sprintf("%s may have expired at any time after the grant was called", verdict.Count(leases, "lease")))
	}
	return notes
}
