package moments

import (
	"iter"
	"time"
)

// Index finds the items whose time spans overlap a given one. If the items are in the order of their beginnings, a search takes logarithmic
// time for each item that it finds, however long some spans are.
type Index[T any] struct {
	items []T
	spans []span
	// The items form a binary tree, in which the middle one of a range is the root of that range. hulls has the span of each subtree.
	hulls []span
}

type span struct{ from, to time.Duration }

func (s span) overlaps(other span) bool { return s.from <= other.to && other.from <= s.to }

// NewIndex indexes items by their spans, which include both ends.
func NewIndex[T any](items []T, spanOf func(*T) (from, to time.Duration)) *Index[T] {
	x := &Index[T]{items: items, spans: make([]span, len(items)), hulls: make([]span, len(items))}
	for i := range items {
		x.spans[i].from, x.spans[i].to = spanOf(&items[i])
	}
	x.build(0, len(items))
	return x
}

func (x *Index[T]) build(first, end int) span {
	if first == end {
		return span{never, -never}
	}
	root := (first + end) / 2
	left, own, right := x.build(first, root), x.spans[root], x.build(root+1, end)
	x.hulls[root] = span{min(left.from, own.from, right.from), max(left.to, own.to, right.to)}
	return x.hulls[root]
}

// Between returns, in their order, the items that neither end before one moment nor begin after another. A nil index has none.
func (x *Index[T]) Between(from, to time.Duration) iter.Seq[*T] {
	return func(yield func(*T) bool) {
		if x != nil {
			x.search(0, len(x.items), span{from, to}, yield)
		}
	}
}

// search reports whether yield wants more items.
func (x *Index[T]) search(first, end int, wanted span, yield func(*T) bool) bool {
	root := (first + end) / 2
	if first == end || !x.hulls[root].overlaps(wanted) {
		return true
	}
	if !x.search(first, root, wanted, yield) {
		return false
	}
	if x.spans[root].overlaps(wanted) && !yield(&x.items[root]) {
		return false
	}
	return x.search(root+1, end, wanted, yield)
}
