// Package distinct builds lists that name nothing twice, such as the notes of a result.
package distinct

import "slices"

// Append appends those of the items that the list doesn't have yet.
func Append[T comparable](list []T, items ...T) []T {
	for _, item := range items {
		if !slices.Contains(list, item) {
			list = append(list, item)
		}
	}
	return list
}

// Sorted returns the names that some items have, in ascending order.
func Sorted[T any](items []T, nameOf func(T) string) (names []string) {
	for _, item := range items {
		names = append(names, nameOf(item))
	}
	slices.Sort(names)
	return slices.Compact(names)
}
