package component

import "slices"

// demand counts, for each value of each key, the remaining operations that need it and those that can make it. It lets a search look
// ahead.
type demand struct {
	problem *problem
	cells   map[cell]*tally
	byKey   []int // how many needs there are of any value of the key
}

// tally counts the remaining operations that concern one cell.
type tally struct {
	wanted   int32 // they need it if they take effect
	insisted int32 // their answers show it
	makers   int32 // they may leave it
}

func newDemand(p *problem) *demand {
	d := &demand{problem: p, cells: map[cell]*tally{}, byKey: make([]int, len(p.Keys))}
	for i := range p.Ops {
		d.count(i, 1)
	}
	return d
}

// count adds an operation to the remaining ones (n = 1), or removes it (n = -1).
func (d *demand) count(i int, n int32) {
	f := &d.problem.facts[i]
	for _, c := range f.needs {
		t := d.tally(c)
		t.wanted += n
		if d.problem.insists(i) {
			t.insisted += n
		}
		d.byKey[c.key] += int(n)
	}
	if !f.quiet {
		for _, c := range f.makes {
			d.tally(c).makers += n
		}
	}
}

func (d *demand) tally(c cell) *tally {
	t := d.cells[c]
	if t == nil {
		t = &tally{}
		d.cells[c] = t
	}
	return t
}

// useful reports whether a remaining operation needs what this one may do.
func (d *demand) useful(i int) bool {
	return slices.ContainsFunc(d.problem.facts[i].makes, func(c cell) bool {
		return d.problem.opaque[c.key] && d.byKey[c.key] > 0 || d.tally(c).wanted > 0 || d.tally(cell{c.key, anything}).wanted > 0
	})
}

// irreplaceable reports whether a remaining answer shows a value that no remaining operation can make.
func (d *demand) irreplaceable(c cell) bool {
	t := d.cells[c]
	return t != nil && t.insisted > 0 && t.makers == 0 && !d.problem.opaque[c.key]
}

// dropUseless removes the operations of unknown outcome whose effect no other operation needs, and returns which they are.
func (d *demand) dropUseless() []bool {
	dropped := make([]bool, len(d.problem.Ops))
	makers := map[cell][]int{}
	for i := range dropped {
		if !d.problem.required(i) {
			for _, c := range d.problem.facts[i].makes {
				makers[c] = append(makers[c], i)
			}
		}
	}
	again := true
	var drop func(i int)
	drop = func(i int) {
		if dropped[i] || d.problem.required(i) || d.useful(i) {
			return
		}
		dropped[i], again = true, true
		d.count(i, -1)
		for _, c := range d.problem.facts[i].needs { // a chain of appends would otherwise take one pass for each
			if d.tally(c).wanted == 0 {
				for _, maker := range makers[c] {
					drop(maker)
				}
			}
		}
	}
	for again {
		again = false
		for i := range dropped {
			drop(i)
		}
	}
	return dropped
}
