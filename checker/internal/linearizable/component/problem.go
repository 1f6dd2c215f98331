package component

import (
	"cmp"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/checker/verdict"
)

// problem is what is computed once about a part, before any order is tried. Operations are numbered by their place in the part.
type problem struct {
	*Part
	names *names
	facts []facts
	// call and ret are the times between which an operation can take effect. They may be narrower than the recorded ones.
	call, ret []time.Duration
	// opaque marks the keys at which some write leaves a value that isn't known.
	opaque []bool
}

func newProblem(part *Part) *problem {
	n := len(part.Ops)
	p := &problem{
		Part:   part,
		names:  number(part),
		facts:  make([]facts, n),
		call:   make([]time.Duration, n),
		ret:    make([]time.Duration, n),
		opaque: make([]bool, len(part.Keys)),
	}
	r := &reader{names: p.names, showsPrev: part.showsPrev}
	for i := range part.Ops {
		op := &part.Ops[i]
		p.facts[i] = r.of(op)
		p.call[i], p.ret[i] = op.Call, op.Return
		for _, c := range p.facts[i].makes {
			p.opaque[c.key] = p.opaque[c.key] || c.value == anything
		}
	}
	p.narrow()
	return p
}

// narrow shortens the time in which operations can take effect, without losing an order. If only one operation can have made a value,
// it took effect before any operation that saw the value returned. And such a reader took effect after that operation was called.
func (p *problem) narrow() {
	const several = -1
	makers := map[cell]int{}
	for i := range p.facts {
		for _, c := range p.facts[i].makes {
			if at, ok := makers[c]; ok && at != i {
				makers[c] = several
			} else {
				makers[c] = i
			}
		}
	}
	var readers []int
	for i := range slices.Backward(p.facts) {
		if p.insists(i) {
			readers = append(readers, i)
		}
	}
	for len(readers) > 0 {
		i := readers[len(readers)-1]
		readers = readers[:len(readers)-1]
		for _, c := range p.facts[i].needs {
			w, ok := makers[c]
			if !ok || w == several || w == i || c.value <= absent || p.opaque[c.key] {
				continue
			}
			known := p.insists(w)
			p.ret[w] = min(p.ret[w], max(p.ret[i], p.call[w]))
			p.call[i] = max(p.call[i], min(p.call[w], p.ret[i]))
			if !known && p.insists(w) { // so one read of a list proves all of its appends
				readers = append(readers, w)
			}
		}
	}
}

// insists reports whether every order must give the operation what it needs: it has an answer, or it is guarded and its effect was seen.
func (p *problem) insists(i int) bool {
	if p.facts[i].guarded {
		return p.required(i)
	}
	return !p.Ops[i].Maybe && p.Ops[i].Result != nil
}

// required reports whether every order has the operation: it completed, or its effect was seen.
func (p *problem) required(i int) bool { return !p.Ops[i].Maybe || p.ret[i] != verdict.Forever }

// finite reports whether the part is one key that can be in only a few states, even if operations were repeated at will.
func (p *problem) finite() bool {
	return len(p.Keys) == 1 && !p.opaque[0] && len(p.names.versions) == 0
}

// entries are the operations that a search considers, in the orders in which it looks for them.
type entries struct {
	byCall, byReturn []int // the required operations
	optional         []int // the others, by call
}

// entries lists the operations, except those that are left out.
func (p *problem) entries(leftOut []bool) entries {
	var e entries
	for i := range p.Ops {
		switch {
		case leftOut[i]:
		case p.required(i):
			e.byCall = append(e.byCall, i)
		default:
			e.optional = append(e.optional, i)
		}
	}
	e.byReturn = slices.Clone(e.byCall)
	slices.SortStableFunc(e.byCall, func(a, b int) int { return cmp.Compare(p.call[a], p.call[b]) })
	slices.SortStableFunc(e.byReturn, func(a, b int) int { return cmp.Compare(p.ret[a], p.ret[b]) })
	return e
}
