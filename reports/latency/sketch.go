package latency

import (
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

// Sketch is a histogram that is exact to 2 %, and small enough for each of a run's faults to have one. The zero value is empty.
type Sketch struct {
	counts     []uint32 // by coarse bucket
	count      int64
	longest    time.Duration
	unanswered bool
	gaveUp     time.Duration // the shortest wait of an operation without a response
}

// coarseBits is how many bits of a bucket's number a Sketch drops.
const coarseBits = 5

// Record adds an operation that ended so after that time. One that was refused has no latency.
func (s *Sketch) Record(took time.Duration, outcome history.Outcome) {
	if outcome == history.Fail {
		return
	}
	b, _ := bucketOf(took)
	at := int(b >> coarseBits)
	s.counts = atLeast(s.counts, at+1)
	s.counts[at]++
	s.count++
	s.longest = max(s.longest, took)
	if outcome == history.Unknown {
		s.giveUp(took)
	}
}

func (s *Sketch) giveUp(after time.Duration) {
	if !s.unanswered || after < s.gaveUp {
		s.unanswered, s.gaveUp = true, after
	}
}

// Merge adds another sketch's operations.
func (s *Sketch) Merge(from *Sketch) {
	s.counts = atLeast(s.counts, len(from.counts))
	for at, n := range from.counts {
		s.counts[at] += n
	}
	s.count += from.count
	s.longest = max(s.longest, from.longest)
	if from.unanswered {
		s.giveUp(from.gaveUp)
	}
}

// Count is the number of latencies.
func (s *Sketch) Count() int64 { return s.count }

// Supports is like Histogram.Supports.
func (s *Sketch) Supports(q float64) bool { return supports(s.count, q) }

// Quantile returns the latency at a quantile from 0 to 1. It is only a lower bound if operations without a response reach it.
func (s *Sketch) Quantile(q float64) (latency time.Duration, atLeast bool) {
	latency = s.longest
	left := nearestRank(q, float64(s.count))
	for at := 0; q < 1 && at < len(s.counts); at++ {
		if left -= float64(s.counts[at]); left <= 0 {
			middle := bucket(at<<coarseBits + 1<<(coarseBits-1))
			latency = min(time.Duration(middle.value()), s.longest)
			break
		}
	}
	return latency, s.unanswered && float64(s.gaveUp) <= exactTo*float64(latency)
}
