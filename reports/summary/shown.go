package summary

import (
	"slices"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/reporting/pick"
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
	return pick.Lowest(c.Ops, most, distance)
}
