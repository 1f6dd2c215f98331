package check

import (
	"context"
	"errors"
	"slices"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// Forgotten stands in a counterexample for an operation of which only the number is left. It is read again after the checks.
func Forgotten(id int) history.Op { return history.Op{ID: id, Call: -1} }

func isForgotten(op history.Op) bool { return op.Call < 0 }

// recall puts the real operations into counterexamples.
func recall(ctx context.Context, s *history.Stream, results []verdict.Result) error {
	var lacking []*verdict.Counterexample
	var ids []int
	for _, r := range results {
		for i := range r.Counterexample {
			c := &r.Counterexample[i]
			if !slices.ContainsFunc(c.Ops, isForgotten) {
				continue
			}
			lacking = append(lacking, c)
			for _, op := range c.Ops {
				ids = append(ids, op.ID)
			}
		}
	}
	ops, err := fetch(ctx, s, ids...)
	if err != nil {
		return err
	}
	for _, c := range lacking {
		for i := range c.Ops {
			if op := ops[c.Ops[i].ID]; op != nil {
				c.Ops[i] = *op
			}
		}
		c.Finding.Complete(c.Ops)
		if verdict.InOrder(c.Ops); c.Context == nil {
			c.Context = verdict.Around(s.Outline, c.Ops)
		}
	}
	return nil
}

// fetch reads some operations again, by their numbers.
func fetch(ctx context.Context, s *history.Stream, ids ...int) (map[int]*history.Op, error) {
	ops := map[int]*history.Op{}
	for _, id := range ids {
		ops[id] = nil
	}
	missing, errAll := len(ops), errors.New("done")
	if missing == 0 {
		return nil, nil
	}
	err := s.Read(ctx, func(p *history.Piece) error {
		for _, op := range p.Ops {
			if had, wanted := ops[op.ID]; wanted && had == nil {
				ops[op.ID] = op
				missing--
			}
		}
		if missing == 0 {
			return errAll
		}
		return nil
	})
	if errors.Is(err, errAll) {
		err = nil
	}
	return ops, err
}

// OpAt returns an operation for a counterexample, by its place in the history.
func (w *Window) OpAt(place int) history.Op {
	if w.Stream.InMemory() {
		return w.History.Ops[place]
	}
	return Forgotten(place)
}

// Unread is the result of a check that couldn't read the stream again.
func Unread(ctx context.Context, w *Window, err error) verdict.Result {
	w.Fail(ctx, err)
	return verdict.Result{Why: err.Error()}
}
