package history

import (
	"fmt"
	"strings"
	"time"
)

// farAway is how far from zero a clock without marks has to stand for its readers to count from the first operation.
const farAway = time.Hour

// Start is the moment from which readers count time: the start of the load; where that was not marked, the start of the
// run. Histories from elsewhere may be timed by a clock that was already running; then it is their first operation.
func (h *History) Start() time.Duration {
	first := h.extent.firstCall
	if len(h.Ops) > 0 {
		first = h.Ops[0].Call
	}
	if h.Meta.LoadStart == 0 && first > farAway {
		return first
	}
	return h.Meta.LoadStart
}

// End is the moment at which the load ended. Where that was not marked, as in a run that was killed or a history from
// elsewhere, it is just after the last operation was due or answered.
func (h *History) End() time.Duration {
	if h.Meta.LoadEnd > h.Meta.LoadStart {
		return h.Meta.LoadEnd
	}
	end := h.extent.loadEnd
	for i := range h.Ops {
		end = max(end, loadUntil(&h.Ops[i]))
	}
	return end
}

// extent is what Start and End need to know of a history's operations.
type extent struct{ firstCall, loadEnd time.Duration }

// loadUntil is how long the load lasted at least, by one operation.
func loadUntil(op *Op) time.Duration {
	switch {
	case op.Stage != Load:
		return 0
	case op.Result.Outcome == OK:
		return max(op.Due, op.Return) + 1
	}
	return op.Due + 1
}

// When is a moment as readers see it: "12.345 s", from Start on. What came before, in the warm-up, is negative. In a
// history without times it is the place in the order of events, which stand a millisecond apart.
func (h *History) When(at time.Duration) string {
	if h.Meta.Untimed {
		return fmt.Sprintf("event %d", at/time.Millisecond)
	}
	return Seconds(at-h.Start()) + " s"
}

// Seconds writes a time in seconds, to the millisecond.
func Seconds(d time.Duration) string {
	text := fmt.Sprintf("%.3f", d.Seconds())
	if text == "-0.000" {
		return "0.000"
	}
	return strings.Replace(text, "-", "−", 1) // a minus, because a dash stands between the ends of a span
}
