// Package moments answers questions about when things happened in a history, without a search through all of it.
package moments

import (
	"math"
	"slices"
	"sort"
	"time"
)

// Sorter puts moments in order that come somewhat out of order. The zero value is empty.
type Sorter struct {
	held  []time.Duration
	given int // how many of them Before has returned
}

// Add adds a moment.
func (s *Sorter) Add(at time.Duration) { s.held = append(s.held, at) }

// Before removes the moments before a time and returns them in order. The list is valid until the next call of Before.
func (s *Sorter) Before(until time.Duration) []time.Duration {
	s.held = slices.Delete(s.held, 0, s.given)
	sortNearly(s.held)
	s.given, _ = slices.BinarySearch(s.held, until)
	return s.held[:s.given:s.given]
}

// Bounds is Before for a caller that only looks for gaps of at least some length. If the moments are too close together for such a gap, it
// only returns the first and the last, which saves sorting them.
func (s *Sorter) Bounds(until, gap time.Duration) []time.Duration {
	s.held, s.given = slices.Delete(s.held, 0, s.given), 0
	first, last, n := never, -never, 0
	for _, at := range s.held {
		if at < until {
			first, last, n = min(first, at), max(last, at), n+1
		}
	}
	if n <= 2 || uint64(last-first) >= uint64(max(0, gap)) {
		return s.Before(until)
	}
	s.held = slices.DeleteFunc(s.held, func(at time.Duration) bool { return at < until })
	return []time.Duration{first, last}
}

// sortNearly is an insertion sort, which is the quickest if no moment is far from its place. It gives up if they are.
func sortNearly(all []time.Duration) {
	const movesPerMoment = 32
	moves := 0
	for i := 1; i < len(all); i++ {
		at, to := all[i], i
		for ; to > 0 && all[to-1] > at; to-- {
			all[to] = all[to-1]
		}
		all[to] = at
		moves += i - to
		if moves > movesPerMoment*len(all) {
			slices.Sort(all)
			return
		}
	}
}

// Firsts finds, for each of some moments, the first return of the operations that were called then or later.
type Firsts struct {
	moments []time.Duration
	returns []time.Duration // the first one of the calls from each moment on
}

const never = time.Duration(math.MaxInt64)

// NewFirsts returns a Firsts for these moments.
func NewFirsts(moments []time.Duration) *Firsts {
	return &Firsts{moments: slices.Sorted(slices.Values(moments)), returns: slices.Repeat([]time.Duration{never}, len(moments))}
}

// Add adds an operation.
func (f *Firsts) Add(call, ret time.Duration) {
	last := sort.Search(len(f.moments), func(i int) bool { return f.moments[i] > call }) - 1
	for i := last; i >= 0 && ret < f.returns[i]; i-- {
		f.returns[i] = ret
	}
}

// After returns the first return for one of the moments, and whether there was any.
func (f *Firsts) After(moment time.Duration) (ret time.Duration, ok bool) {
	i, _ := slices.BinarySearch(f.moments, moment)
	return f.returns[i], f.returns[i] != never
}
