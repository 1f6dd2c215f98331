package ddmin

import "slices"

// Sweep returns the fewest items with which try still fails. It leaves out each half in turn, then each quarter, and in the end each item,
// until none can go. Unlike a Search, it doesn't start over after a success, so k items among n take about 2k·log(n/k) attempts. It ends early
// when try says that it can't go on.
func Sweep[T any](items []T, try func([]T) (fails, more bool)) []T {
	for size := (len(items) + 1) / 2; size > 0; {
		before := len(items)
		for at := 0; at < len(items); {
			rest := slices.Concat(items[:at], items[min(at+size, len(items)):])
			fails, more := try(rest)
			if fails {
				items = rest
			} else {
				at += size
			}
			if !more {
				return items
			}
		}
		if size == 1 && len(items) == before {
			break
		}
		size = (min(size, len(items)) + 1) / 2
	}
	return items
}
