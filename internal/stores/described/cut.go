package described

import (
	"context"
	"slices"
	"strings"
)

// mostRepeats is how often a read is sent again to confirm an answer that may be incomplete.
const mostRepeats = 3

// confirm makes sure that an answer wasn't cut off, or else leaves its outcome unknown. If only the end of the connection marks the end of an
// answer, a crash looks the same (RFC 9112, 6.3). A read is believed if the next one gives the same answer. A write can't be repeated.
func (x *exchange) confirm(ctx context.Context, known *familiar) {
	for repeats := 0; x.mayBeCut(known); repeats++ {
		if !x.form.reads() || repeats == mostRepeats {
			x.reading = reading{meaning: Doubtful, cut: true}
			return
		}
		before := x.answer
		if err := x.send(ctx, known); err != nil {
			x.answer, x.reading = before, reading{meaning: Doubtful, cut: true}
			return
		}
		if x.answer.Status == before.Status && x.answer.Body == before.Body {
			return
		}
	}
}

// mayBeCut reports whether the answer could be the beginning of one with another meaning.
func (x *exchange) mayBeCut(known *familiar) bool {
	r, a := &x.reading, &x.answer
	switch {
	case !a.openEnded || a.document() != nil:
		return false
	case r.meaning == Refusal:
		return a.Body == "" && len(x.client.API.Doubtful) > 0
	case !r.definite():
		return false
	case x.form.reads() && r.meaning == Success && r.resemblance == confirmed:
		return !x.client.sent.hasWhole(x.key, r.value)
	case x.form.reads():
		return a.Meaning == Success || r.resemblance != confirmed
	case strings.HasPrefix(a.Body, "{") || strings.HasPrefix(a.Body, "["):
		return true
	}
	continues := func(body string) bool { return len(body) > len(a.Body) && strings.HasPrefix(body, a.Body) }
	for _, meaning := range []Meaning{Success, Absent, Conflict} {
		other := meaning != r.meaning || r.resemblance != confirmed
		if s := known.shapes[outcome{x.form.name, meaning, a.Status}]; s != nil && other && slices.ContainsFunc(s.bodies, continues) {
			return true
		}
	}
	return false
}
