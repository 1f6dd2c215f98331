package demand

import (
	"cmp"
	"slices"
	"sort"
	"time"
)

// Span is a stretch of the run.
type Span struct{ From, To time.Duration }

// Length is how long it lasts.
func (s Span) Length() time.Duration { return s.To - s.From }

// within returns the part that lies in another span, or the zero Span.
func (s Span) within(other Span) Span {
	if part := (Span{max(s.From, other.From), min(s.To, other.To)}); part.From <= part.To {
		return part
	}
	return Span{}
}

// union sorts some spans, and joins those that touch. It reuses their memory.
func union(spans []Span) []Span {
	slices.SortFunc(spans, func(a, b Span) int { return cmp.Compare(a.From, b.From) })
	joined := spans[:0]
	for _, s := range spans {
		if n := len(joined) - 1; n >= 0 && s.From <= joined[n].To {
			joined[n].To = max(joined[n].To, s.To)
		} else {
			joined = append(joined, s)
		}
	}
	return joined
}

// intersection returns the times that two lists have in common. Each must be in order, and without overlaps.
func intersection(a, b []Span) (common []Span) {
	for _, s := range b {
		first := sort.Search(len(a), func(i int) bool { return a[i].To > s.From })
		for _, other := range a[first:] {
			if other.From >= s.To {
				break
			}
			common = append(common, other.within(s))
		}
	}
	return common
}

func longest(spans []Span) (most Span) {
	for _, s := range spans {
		if s.Length() > most.Length() {
			most = s
		}
	}
	return most
}

func total(spans []Span) (sum time.Duration) {
	for _, s := range spans {
		sum += s.Length()
	}
	return sum
}
