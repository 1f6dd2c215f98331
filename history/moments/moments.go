// Package moments answers questions about when operations returned, while they pass in the order of their calls.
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
	slices.Sort(s.held)
	s.given, _ = slices.BinarySearch(s.held, until)
	return s.held[:s.given:s.given]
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
