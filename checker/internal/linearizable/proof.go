package linearizable

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/checker/internal/linearizable/certificate"
	"github.com/whitewater-kv/whitewater/checker/internal/linearizable/component"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/broken"
)

// prove makes a counterexample of a group of keys without an order: of an answer that is certainly wrong, or else of few operations that
// have no order. The answer at which the search got stuck is the first to suspect. The violation stands even if ctx ends: the
// counterexample is longer then.
func (l *linear) prove(ctx context.Context, p *component.Part) (*verdict.Counterexample, error) {
	if component.Explain(ctx, p); p.Due >= 0 {
		due := &l.h.Ops[p.Due]
		if c := l.stale(ctx, shownKeys(due), due); c != nil {
			return c, nil
		}
	}
	reducing, cancel := ShareOfTime(ctx, 2) // and confirming
	defer cancel()
	few := component.Reduce(reducing, p)
	cutShort := reducing.Err() != nil
	var ops []*history.Op
	for i := range few.Ops {
		if id := few.Ops[i].ID; id != component.None && len(few.Ops) <= fewOps {
			ops = append(ops, &l.h.Ops[id])
		}
	}
	if c := l.stale(ctx, few.Keys, ops...); c != nil {
		return c, nil
	}
	why, accused := l.accuse(ctx, few)
	c, err := proven(ctx, l.h, few, why)
	if l.bug(p.Keys, err); c != nil {
		c.Of, c.Finding.Ops = len(p.Ops), accused
		if cutShort {
			c.Notes = append(c.Notes, "there was no time or memory left to reduce it further; raise --checker-timeout or --checker-memory")
		}
	}
	return c, err
}

// fewOps are looked at one by one.
const fewOps = 16

// suspicions are answers that may be wrong, by the key that they are about. One pass through a history decides all of them.
type suspicions map[string][]*component.Suspicion

func (all suspicions) add(op *history.Op, key string, rules certificate.Rules) *component.Suspicion {
	s := component.Suspect(op, key, rules)
	all[key] = append(all[key], s)
	return s
}

// see takes the next operation of the history.
func (all suspicions) see(op *history.Op) {
	if op.Request.Kind == history.Get {
		return
	}
	show := func(key string) {
		for _, s := range all[key] {
			s.See(op)
		}
	}
	verdict.EachPut(&op.Request, func(p verdict.Pair) { show(p.Key) })
	verdict.EachDelete(&op.Request, func(key, end string) {
		if end == "" {
			show(key)
			return
		}
		for k := range all {
			if history.InRange(k, key, end) {
				show(k)
			}
		}
	})
}

// stale makes a counterexample of the first of some answers that is certainly wrong about one of the keys.
func (l *linear) stale(ctx context.Context, keys []string, ops ...*history.Op) *verdict.Counterexample {
	all, list := suspicions{}, []*component.Suspicion{}
	for _, op := range ops {
		for _, key := range keys[:min(len(keys), triedKeys)] {
			list = append(list, all.add(op, key, l.rules))
		}
	}
	if len(list) == 0 {
		return nil
	}
	for i := range l.h.Ops {
		all.see(&l.h.Ops[i])
	}
	return l.firstProven(ctx, list)
}

// firstProven makes a counterexample of the first suspicion that is right, once they have seen the whole history.
func (l *linear) firstProven(ctx context.Context, list []*component.Suspicion) *verdict.Counterexample {
	for _, s := range list {
		c, err := stale(ctx, l.h, s)
		if l.bug([]string{s.Key}, err); c != nil {
			c.Of = l.ops
			return c
		}
	}
	return nil
}

// stale makes a counterexample of an answer if it is certainly wrong; nil if it may be right.
func stale(ctx context.Context, h *history.History, s *component.Suspicion) (*verdict.Counterexample, error) {
	ops, p, why := s.Proof()
	if p == nil {
		return nil, nil
	}
	// Three operations are confirmed in no time, even after a limit was reached.
	few := *h
	few.Ops = ops
	c, err := proven(context.WithoutCancel(ctx), &few, p, why)
	if c != nil {
		c.Kind, c.Finding = s.Kind(), s.Finding()
	}
	return c, err
}

// proven makes a counterexample of a few operations without an order, and asks Porcupine for a second opinion. It fails only if that
// contradicts the first.
func proven(ctx context.Context, h *history.History, few *component.Part, why string) (*verdict.Counterexample, error) {
	found := verdict.Of(broken.NoOrder).About(few.Keys...)
	c := &verdict.Counterexample{Name: few.Keys[0], Kind: found.Kind, Finding: found, Why: keysWord(few.Keys) + ": " + why}
	switch err := component.Confirm(ctx, few); {
	case errors.Is(err, component.ErrUnconfirmed):
		c.Notes = []string{"found by one search; Porcupine reached its limit before it could confirm it"}
	case err != nil:
		return nil, err
	default:
		c.Notes = []string{"confirmed by Porcupine"}
		c.Files = picture(ctx, h, few)
	}
	c.Notes = append(c.Notes, few.Assumed()...)
	shown := few.Ops
	if len(shown) > shownOps {
		at := slices.IndexFunc(shown, func(o component.Op) bool { return o.ID == few.Due })
		at = min(max(at-shownOps/2, 0), len(shown)-shownOps)
		shown = shown[at : at+shownOps]
		c.Notes = append(c.Notes, fmt.Sprintf("only %d of %d operations are shown, around the place where the search got stuck", shownOps, len(few.Ops)))
	}
	for i := range shown {
		if id := shown[i].ID; id != component.None {
			c.Ops = append(c.Ops, h.Ops[id])
		}
	}
	c.Ops = verdict.InOrder(c.Ops)
	c.Context = verdict.Around(h, c.Ops)
	return c, nil
}

// shownOps is the most operations in a counterexample that couldn't be reduced.
const shownOps = 2000

// pictureTime bounds the drawing of one counterexample.
const pictureTime = 2 * time.Second

// picture draws Porcupine's page of a few operations.
func picture(ctx context.Context, h *history.History, p *component.Part) map[string][]byte {
	ctx, cancel := context.WithTimeout(ctx, pictureTime)
	defer cancel()
	page := component.Picture(ctx, h, p)
	if page == nil {
		return nil
	}
	return map[string][]byte{verdict.PorcupinePage: page}
}
