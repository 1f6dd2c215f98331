package checker

import (
	"regexp"

	"github.com/whitewater-kv/whitewater/history"
)

// spans are how sentences say that one thing came some time before another.
var spans = regexp.MustCompile(`,? [\d.e+]+ (?:s|ms|µs) before `)

// untimed takes the spans of time out of what was found in a history that has none: what its sentences say of the order
// stays true.
func untimed(h *history.History, r *Result) {
	if !h.Meta.Untimed {
		return
	}
	strip := func(text *string) { *text = spans.ReplaceAllString(*text, " before ") }
	strip(&r.Why)
	for i := range r.Details {
		strip(&r.Details[i])
	}
	for i := range r.Counterexample {
		c := &r.Counterexample[i]
		strip(&c.Why)
		for j := range c.Notes {
			strip(&c.Notes[j])
		}
	}
}
