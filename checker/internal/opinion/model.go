package opinion

import (
	"context"

	"github.com/anishathalye/porcupine"

	"github.com/whitewater-kv/whitewater/checker/internal/linearizable/component"
)

// state is the value of a register. The zero value stands for the initial one of a part.
type state struct {
	value value
	reads int // of that value so far, if it is written only once
}

// input is a step as Porcupine gets it.
type input struct {
	step
	of   *census
	rank int // among the reads of the same value, by their calls
}

// census counts what the steps of a part do with each value.
type census struct {
	*part
	uses map[value]use
}

type use struct {
	writers, reads int
	replaced       bool // by a write that has seen it
}

// operations returns the part in Porcupine's form.
func (p *part) operations() []porcupine.Operation {
	c := &census{p, map[value]use{p.initial: {writers: 1}}}
	inputs, operations := make([]input, len(p.steps)), make([]porcupine.Operation, len(p.steps))
	for i, s := range p.steps {
		seen := c.uses[s.sees]
		inputs[i] = input{s, c, seen.reads}
		operations[i] = porcupine.Operation{Input: &inputs[i], Call: int64(s.call), Return: int64(s.back)}
		switch {
		case s.differs || s.maybe:
		case s.writes == none:
			seen.reads++
		default:
			seen.replaced = true
		}
		c.uses[s.sees] = seen
		written := c.uses[s.writes]
		written.writers++
		c.uses[s.writes] = written
	}
	return operations
}

// apply is the model of a register. During a fault, a hundred operations on a key may overlap, and Porcupine would try all their
// orders. So the model also refuses some that are needless. A value that is written only once never comes back, so it isn't replaced
// before all steps that see it have had their turn. Its reads don't affect each other, so they come in the order of their calls.
func (in *input) apply(at state) (next state, ok bool) {
	if at.value == none {
		at.value = in.of.initial
	}
	if in.differs {
		return at, at.value != in.sees
	}
	if in.sees != none && in.sees != at.value {
		return at, in.maybe
	}
	current := in.of.uses[at.value]
	once := current.writers == 1
	switch {
	case in.writes == none && once:
		return state{at.value, at.reads + 1}, in.rank == at.reads
	case in.writes == none:
		return at, true
	case once && at.reads < current.reads:
		return at, false
	case once && current.replaced && (in.sees == none || in.maybe):
		return at, false
	}
	return state{value: in.writes}, true
}

// search is the work of Porcupine on a part, which remembers one bit for each operation with every step that it takes.
type search struct {
	ctx       context.Context
	stepsLeft int
	stopped   bool // at a limit: what Porcupine concludes means nothing
}

func (s *search) model() porcupine.Model {
	return porcupine.Model{
		Init: func() any { return state{} },
		Step: func(at, in, _ any) (bool, any) {
			next, ok := in.(*input).apply(at.(state))
			if !ok || s.stopped {
				return false, at
			}
			s.stepsLeft--
			s.stopped = s.stepsLeft < 0 || s.ctx.Err() != nil
			return true, next
		},
	}
}

// check has Porcupine search for an order of the part.
func (p *part) check(ctx context.Context, limitBytes int) component.Verdict {
	const entryBytes = 128
	s := &search{ctx: ctx, stepsLeft: limitBytes / (entryBytes + len(p.steps)/8)}
	switch {
	case len(p.steps) == 0:
		return component.Legal
	case s.stepsLeft < len(p.steps) || ctx.Err() != nil:
		return component.Unknown
	case porcupine.CheckOperations(s.model(), p.operations()):
		return component.Legal
	case s.stopped:
		return component.Unknown
	}
	return component.Illegal
}
