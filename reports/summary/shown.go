package summary

import (
	"slices"
	"strconv"

	"github.com/whitewater-kv/whitewater/history"
)

// Shown are the operations to show if there is only room for some: those that the sentence names, and the nearest to the accused one.
func (c Counterexample) Shown(most int) []history.Op {
	named := map[string]bool{}
	for _, m := range accused.FindAllStringSubmatch(c.Why, most) {
		named[m[0]] = true
	}
	center := max(0, slices.IndexFunc(c.Ops, c.Accused))
	distance := func(i int) int {
		if named["op "+strconv.Itoa(c.Ops[i].ID)] {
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
