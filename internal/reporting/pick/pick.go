// Package pick chooses what a report shows if it has no room for everything.
package pick

import (
	"cmp"
	"slices"
)

// Lowest returns at most some of the items, in their order: those with the lowest ranks, and among equals the first ones.
func Lowest[T any, R cmp.Ordered](items []T, most int, rank func(i int) R) []T {
	ranks, order := make([]R, len(items)), make([]int, len(items))
	for i := range items {
		ranks[i], order[i] = rank(i), i
	}
	slices.SortFunc(order, func(a, b int) int { return cmp.Or(cmp.Compare(ranks[a], ranks[b]), a-b) })
	kept := []T{}
	for _, i := range slices.Sorted(slices.Values(order[:min(len(order), most)])) {
		kept = append(kept, items[i])
	}
	return kept
}
