package demand

import (
	"slices"
	"time"
)

// longestHole is the longest time without a request between two failures that still count as one outage.
const longestHole = time.Second

// clients follows the times in which some clients are known not to have been served.
//
// A request that succeeds in the end shows that for as long as it waits. One that fails only shows it for the moment of its call: the store
// may have lost it, and have been back long before the client gave up. But if the next request goes unserved, too, so did the time between.
type clients struct {
	lane     *lane
	unserved []Span        // in order
	open     bool          // the last of them may still grow, because no success has followed it
	joinedTo time.Duration // until when a request that goes unserved continues the last span
}

func (c *clients) call(req request) {
	proven := req.Span
	if req.failed {
		proven.To = req.From
	}
	n := len(c.unserved) - 1
	if c.open && (req.From <= c.unserved[n].To || (req.failed || req.waited) && req.From <= c.joinedTo) {
		c.unserved[n].To = max(c.unserved[n].To, proven.To)
	} else {
		c.unserved, c.open = append(c.unserved, proven), true
	}
	if req.failed {
		c.joinedTo = max(c.joinedTo, req.To+longestHole)
	}
}

// servedAt notes a success. The requests that it has overtaken are slow for reasons of their own. Short waits are forgotten.
func (c *clients) servedAt(at time.Duration) {
	if n := len(c.unserved) - 1; c.open {
		c.unserved[n].To = min(c.unserved[n].To, at)
		if c.unserved[n].Length() < leastWait {
			c.unserved = c.unserved[:n]
		}
	}
	c.open, c.joinedTo = false, 0
}

// provenIn returns the longest part of a gap in which no member served. One that wasn't asked may have, unless a fault had taken it down,
// or it left reads unserved.
func provenIn(gap Span, all []*clients) Span {
	var asked []Span
	nowhere := []Span{gap}
	for _, c := range all {
		own := intersection(c.unserved, []Span{gap})
		asked = append(asked, own...)
		if c.lane != nil {
			own = union(slices.Concat(own, intersection(c.lane.down, []Span{gap}), intersection(c.lane.reads.unserved, []Span{gap})))
		}
		if nowhere = intersection(nowhere, own); len(nowhere) == 0 {
			return Span{}
		}
	}
	return longest(intersection(nowhere, union(asked)))
}
