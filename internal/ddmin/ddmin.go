// Package ddmin looks for the fewest faults with which a run still fails (Zeller and Hildebrandt, "Simplifying and Isolating
// Failure-Inducing Input").
package ddmin

import (
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/nemesis"
)

// Search leaves out items as long as attempts still fail: first half of them, then a quarter, and in the end each one.
type Search[T any] struct {
	Left []T // the fewest items that are known to fail
	Runs int // attempts made

	tries     int            // of each candidate: an attempt that doesn't fail may have been lucky
	valid     func([]T) bool // other candidates are not tried
	parts     int            // into which Left is divided
	part      int            // that the candidate lacks
	tried     int            // attempts with the candidate
	candidate []T
}

// Schedule returns a search among the steps of a schedule.
func Schedule(steps nemesis.Schedule, tries int) *Search[nemesis.Step] {
	return &Search[nemesis.Step]{Left: steps, tries: tries, parts: 2, valid: func([]nemesis.Step) bool { return true }}
}

// Script returns a search among the lines of a script.
func Script(lines []string, tries int) *Search[string] {
	return &Search[string]{Left: lines, tries: tries, parts: 2, valid: func(lines []string) bool {
		_, err := nemesis.ParseScript(lines)
		return err == nil && len(lines) > 0
	}}
}

// Next returns the items for the next attempt, which are never nil, or false if every item that is left is needed. The answer is the
// same until Record is called.
func (s *Search[T]) Next() ([]T, bool) {
	for n := len(s.Left); n > 0; {
		s.parts = min(s.parts, n)
		switch {
		case s.part < s.parts:
			s.candidate = slices.Delete(slices.Clone(s.Left), s.part*n/s.parts, (s.part+1)*n/s.parts)
			if s.tried < s.tries && s.valid(s.candidate) {
				return s.candidate, true
			}
			s.part, s.tried = s.part+1, 0
		case s.parts < n:
			s.parts, s.part = 2*s.parts, 0
		default:
			return nil, false
		}
	}
	return nil, false
}

// Record takes the result of an attempt with what Next returned.
func (s *Search[T]) Record(fails bool) {
	s.Runs++
	s.tried++
	if fails {
		s.Left, s.parts = s.candidate, max(s.parts-1, 2)
		s.part, s.tried = 0, 0
	}
}

// Done reports whether every item that is left is needed.
func (s *Search[T]) Done() bool {
	_, more := s.Next()
	return !more
}

// tail is how long the load goes on after the last step.
const tail = 3 * time.Second

// Length is how long a load must be for some of the steps of a schedule, all of which had a load of the given length.
func Length(some, all nemesis.Schedule, length time.Duration) time.Duration {
	if len(some) == len(all) {
		return length
	}
	end := tail
	for _, step := range some {
		end = max(end, step.At+step.For+tail)
	}
	return min(end, length)
}
