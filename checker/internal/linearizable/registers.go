package linearizable

import (
	"cmp"
	"context"
	"slices"

	"github.com/whitewater-kv/whitewater/checker/internal/linearizable/certificate"
	"github.com/whitewater-kv/whitewater/checker/internal/linearizable/component"
	"github.com/whitewater-kv/whitewater/checker/internal/registers"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/broken"
)

// byValues judges a history that the revisions don't decide. In a long one, the keys that are registers are checked as a stream, and only
// the others are searched. followed may have seen the whole history already.
func (l *linear) byValues(ctx context.Context, followed *registers.Checker) {
	if l.stream.InMemory() {
		l.searchIn(ctx, l.h)
		return
	}
	if followed == nil || followed.Outdated() {
		followed = l.followRegisters(ctx, registers.New(l.rules))
	}
	if followed = l.retryHardKeys(ctx, followed); followed == nil {
		return
	}
	passed, all := followed.PassedKeys()
	l.streamed = passed
	if all {
		return
	}
	failures, failed := followed.Failures()
	if !l.proveFailures(ctx, failures) {
		return
	}
	if len(l.refuted) > 0 {
		l.skipped += failed - len(l.refuted)
		return
	}
	l.searchRetired(ctx, func(key string) bool { return !followed.Passed(key) })
}

// retryHardKeys follows the registers again if a key was too hard, unless another one has failed: the retry's own failures are uncertain,
// and would compete with that one for a proof. followed may be nil.
func (l *linear) retryHardKeys(ctx context.Context, followed *registers.Checker) *registers.Checker {
	if followed == nil || !followed.TooHard() {
		return followed
	}
	if _, failed := followed.Failures(); failed > 0 {
		return followed
	}
	return l.followRegisters(ctx, followed.Retry())
}

// followRegisters checks the registers in a pass of its own. It returns nil if the stream can't be read.
func (l *linear) followRegisters(ctx context.Context, c *registers.Checker) *registers.Checker {
	err := l.stream.Read(ctx, func(p *history.Piece) error {
		feed(c, p)
		return nil
	})
	if !l.read(ctx, err) {
		return nil
	}
	return c
}

func feed(c *registers.Checker, p *history.Piece) {
	for _, op := range p.Ops {
		c.Add(op)
	}
	c.Advance(p.Until)
}

// inquiry collects the evidence about a key that has failed.
type inquiry struct {
	suspicions []*component.Suspicion
	excerpt    *excerpt
}

// proveFailures makes counterexamples of the first failures, from one more pass. It returns false if the stream can't be read.
func (l *linear) proveFailures(ctx context.Context, failures []registers.Failure) bool {
	if len(failures) == 0 {
		return true
	}
	failures = slices.SortedFunc(slices.Values(failures), func(a, b registers.Failure) int {
		return cmp.Or(cmp.Compare(a.Suspects[0].ID, b.Suspects[0].ID), cmp.Compare(a.Key, b.Key))
	})
	failures = failures[:min(len(failures), verdict.Examples)]
	all, inquiries := suspicions{}, map[string]*inquiry{}
	for _, f := range failures {
		q := &inquiry{excerpt: newExcerpt(f)}
		for _, op := range f.Suspects {
			q.suspicions = append(q.suspicions, all.add(op, f.Key, l.rules))
		}
		inquiries[f.Key] = q
	}
	err := l.stream.EachOp(ctx, func(op *history.Op) {
		all.see(op)
		if !l.rules.Judged(op) {
			return
		}
		certificate.Named(&op.Request, func(key string) {
			if q := inquiries[key]; q != nil {
				q.excerpt.add(op)
			}
		})
	})
	if !l.read(ctx, err) {
		return false
	}
	for _, f := range failures {
		if q := inquiries[f.Key]; !l.refute(l.firstProven(ctx, q.suspicions)) {
			l.refute(l.proveExcerpt(ctx, q.excerpt))
		}
	}
	return true
}

// proveExcerpt searches the operations before a failure. It returns nil if they don't show a violation.
func (l *linear) proveExcerpt(ctx context.Context, e *excerpt) *verdict.Counterexample {
	limited, cancel := verdict.WatchTime(ctx, l.lim.Timeout)
	defer cancel()
	h := *l.h
	h.Ops = e.weakened()
	within := &linear{h: &h, rules: l.rules, ops: l.ops}
	var c *verdict.Counterexample
	for _, p := range component.Split(&h, l.rules) {
		if !slices.Contains(p.Keys, e.key) {
			continue
		}
		alone := p.Only(e.key)
		got, err := component.Search(limited, alone, component.Hard)
		within.bug(alone.Keys, err)
		if got == component.Illegal {
			c, _ = within.prove(limited, alone) // it records its error as a bug
		}
	}
	l.bugs = append(l.bugs, within.bugs...)
	if c == nil {
		return nil
	}
	e.restore(c.Ops)
	if c.Kind != broken.NoOrder { // the other kinds say where a value came from, which may be before the excerpt
		return l.reexamine(ctx, c, e.key)
	}
	return c
}

// reexamine judges the accused operation of a counterexample by the whole history.
func (l *linear) reexamine(ctx context.Context, c *verdict.Counterexample, key string) *verdict.Counterexample {
	all := suspicions{}
	for i := range c.Ops {
		if op := &c.Ops[i]; c.Finding.Accuses(op) {
			all.add(op, key, l.rules)
		}
	}
	if !l.read(ctx, l.stream.EachOp(ctx, all.see)) {
		return nil
	}
	return l.firstProven(ctx, all[key])
}

// withoutRegisters returns those of a short history's parts that the check of registers can't show to be linearizable.
func (l *linear) withoutRegisters(ctx context.Context, parts []*component.Part) []*component.Part {
	if len(parts) == 0 || !l.stream.InMemory() {
		return parts
	}
	followed := l.retryHardKeys(ctx, l.followRegisters(ctx, registers.New(l.rules)))
	return slices.DeleteFunc(parts, func(p *component.Part) bool {
		passed := followed != nil && len(p.Keys) == 1 && p.Vague == 0 && followed.Passed(p.Keys[0])
		if passed {
			l.streamed++
		}
		return passed
	})
}
