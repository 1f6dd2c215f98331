package registers

import (
	"cmp"
	"iter"
	"math"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

// value is the hash of a value, or one of these constants.
type value uint64

const (
	none       value = iota // the step has no condition, or doesn't write
	absent                  // the key doesn't exist
	anonymous               // a value that is overwritten before any step asks for it
	impossible              // what a response that contradicts itself has seen; nothing writes it
)

// beginning is a time before all operations.
const beginning = time.Duration(math.MinInt64)

// step is an operation on a register: a condition on its value, a write, or both.
type step struct {
	id           int
	op           *history.Op   // nil if the step is optional
	call, end    time.Duration // an optional step never ends
	sees, writes value
	mark         int  // see register.mark
	negated      bool // the condition is that the value differs from sees
	retired      bool // it has taken effect in all states, or never will
}

// isOptional reports whether the outcome is unknown, so that the step may take effect at any time after its call, or never.
func (s *step) isOptional() bool { return s.end == history.Forever }

func (s *step) isRead() bool  { return s.writes == none }
func (s *step) isBlind() bool { return s.sees == none }

// accepts reports whether the step's condition holds for a value.
func (s *step) accepts(current value) bool { return s.isBlind() || (s.sees == current) != s.negated }

// byEnd orders steps by how soon they must take effect.
func byEnd(a, b *step) int {
	if a.end == b.end {
		return cmp.Compare(a.id, b.id)
	}
	return cmp.Compare(a.end, b.end)
}

// stepList has steps in the order of their calls. Retired ones are removed lazily, because a list can have thousands.
type stepList struct {
	steps []*step
	live  int
}

func (l *stepList) add(s *step) {
	l.steps = append(l.steps, s)
	l.live++
}

// noteRetired accounts for one of the steps having been retired.
func (l *stepList) noteRetired() {
	l.live--
	if len(l.steps) > 2*l.live {
		l.steps = slices.DeleteFunc(l.steps, func(s *step) bool { return s.retired })
	}
	for len(l.steps) > 0 && l.steps[0].retired {
		l.steps = l.steps[1:]
	}
}

// calledBy yields the steps that had been called by some time.
func (l *stepList) calledBy(at time.Duration) iter.Seq[*step] {
	return func(yield func(*step) bool) {
		for _, s := range l.steps {
			if s.call > at || !s.retired && !yield(s) {
				return
			}
		}
	}
}
