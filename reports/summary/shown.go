package summary

import (
	"slices"

	"github.com/whitewater-kv/whitewater/history"
)

// Shown are the operations to show if there is only room for some: those that the finding names, and the nearest to the accused one.
func (c Counterexample) Shown(most int) []history.Op {
	center := max(0, slices.IndexFunc(c.Ops, c.Accused))
	distance := func(i int) int {
		if slices.Contains(c.Finding.Ops, c.Ops[i].ID) {
			return 0
		}
		return 1 + max(i-center, center-i)
	}
	places := make([]int, len(c.Ops))
	for i := range places {
		places[i] = i
	}
	slices.SortStableFunc(places, func(i, j int) int { return distance(i) - distance(j) })
	places = places[:min(len(places), most)]
	slices.Sort(places)
	ops := make([]history.Op, len(places))
	for i, place := range places {
		ops[i] = c.Ops[place]
	}
	return ops
}
