package demand

import (
	"container/heap"
	"time"
)

type success struct {
	at    time.Duration
	route *route
}

// successes is a heap with the earliest one first. Its methods use heap.Fix in place of heap.Push and heap.Pop, which would allocate for each request.
type successes []success

func (s successes) Len() int           { return len(s) }
func (s successes) Less(i, j int) bool { return s[i].at < s[j].at }
func (s successes) Swap(i, j int)      { s[i], s[j] = s[j], s[i] }
func (s *successes) Push(x any)        { *s = append(*s, x.(success)) }
func (s *successes) Pop() any          { return s.takeLast() }

func (s *successes) add(next success) {
	*s = append(*s, next)
	heap.Fix(s, len(*s)-1)
}

func (s *successes) takeLast() success {
	last := (*s)[len(*s)-1]
	*s = (*s)[:len(*s)-1]
	return last
}

func (s *successes) takeFirst() success {
	s.Swap(0, len(*s)-1)
	first := s.takeLast()
	if len(*s) > 0 {
		heap.Fix(s, 0)
	}
	return first
}
