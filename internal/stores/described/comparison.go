package described

import (
	"slices"
	"strconv"
	"strings"
)

// resemblance says how closely a response matches those that the trial has confirmed.
type resemblance uint8

const (
	confirmed    resemblance = iota // it only differs in when or where the request was served
	likelyServed                    // it is ambiguous, and counts as served in the run's figures
	unclear                         // it is ambiguous, and counts as indeterminate in the run's figures
	plainError                      // it doesn't acknowledge the request, even at face value
)

// comparison holds the differences between a response and a shape, and the signs of success that the response has kept.
type comparison struct {
	x       *exchange
	shape   *shape
	changes []leaf // a leaf without text has become zero or is missing

	affirmed bool // it still says "ok", or whatever the target file asks for
	counted  bool // it still has a counter
}

func (s *shape) compare(x *exchange) *comparison {
	c := &comparison{x: x, shape: s, affirmed: x.reading.by != nil}
	leaves := x.leaves()
	for _, l := range leaves {
		p := s.parts[l.path]
		if !p.allows(l) {
			c.changes = append(c.changes, l)
			continue
		}
		c.affirmed = c.affirmed || l.affirms()
		c.counted = c.counted || p.isCounter()
	}
	for _, path := range s.required {
		if !slices.ContainsFunc(leaves, func(l leaf) bool { return l.path == path }) {
			c.changes = append(c.changes, leaf{path: path, field: path})
		}
	}
	if len(leaves) == maxLeaves { // anything may follow
		c.changes = append(c.changes, leaf{})
	}
	return c
}

// worst returns the resemblance of the most suspicious change, with its field.
func (c *comparison) worst() (worst resemblance, field string) {
	for _, l := range c.changes {
		if r := c.weigh(l); r > worst {
			worst, field = r, l.field
		}
	}
	return worst, field
}

func (c *comparison) weigh(l leaf) resemblance {
	p := c.shape.parts[l.path]
	suspicious := c.shape.isNewError(l)
	numeric := isNumber(l.text) || l.text == "" && p != nil && isNumber(p.patterns[0])
	switch {
	case suspicious && !c.affirmed && c.lostAcknowledgment():
		return plainError
	case suspicious, isNegative(l.text), p.isCounter():
		return unclear
	case c.isMemberPort(l.text) && p != nil && c.isMemberPort(p.patterns[0]):
		return confirmed
	case l.affirms():
		return likelyServed
	case l.mayBeOutcome():
		return unclear
	case c.affirmed && l.text == string(c.x.client.node): // another member's name may be a redirect
		return confirmed
	case numeric && c.isIncidentalNumber(l, p):
		return confirmed
	case numeric, c.affirmed, c.counted:
		return likelyServed
	}
	return unclear
}

// lostAcknowledgment reports whether the response is more than the usual one with a remark added.
func (c *comparison) lostAcknowledgment() bool {
	replaces := func(l leaf) bool { return l.mayBeOutcome() || slices.Contains(c.shape.required, l.path) }
	return !slices.ContainsFunc(c.changes, leaf.affirms) && (len(c.shape.required) == 0 || slices.ContainsFunc(c.changes, replaces))
}

// isIncidentalNumber reports whether a changed number can be told from an error code. Terms, member IDs, and durations often stay the
// same throughout a trial.
func (c *comparison) isIncidentalNumber(l leaf, p *part) bool {
	const maxTerm = 100 // codes in the style of HTTP begin here
	if p == nil {
		return c.affirmed
	}
	if l.text == "" { // a constant 1 may have been a flag, or a count of changed rows
		return c.affirmed && !slices.Equal(p.patterns, []string{"1"})
	}
	if c.affirmed || c.x.reading.value != "" {
		return true
	}
	if !fitsCode(l.text) && !fitsCode(p.patterns[0]) {
		return true
	}
	n, err := strconv.ParseUint(l.text, 10, 64)
	growsLikeTerm := err == nil && p.last < n && n < maxTerm
	return growsLikeTerm && c.hasOtherContent()
}

// fitsCode reports whether a number could be an error code, unlike a fraction, a timestamp, or a random ID.
func fitsCode(number string) bool {
	_, err := strconv.ParseInt(number, 10, 24)
	return err == nil
}

// hasOtherContent reports whether anything besides a single number could carry the outcome.
func (c *comparison) hasOtherContent() bool {
	object, _ := c.x.answer.document().(map[string]any)
	return len(object) > 1 || len(c.shape.parts) > 1 || c.x.answer.Meaning != Success
}

func (c *comparison) isMemberPort(text string) bool {
	if !isNumber(text) {
		return false
	}
	for address := range c.x.client.way.Addresses {
		if strings.HasSuffix(address, ":"+text) {
			return true
		}
	}
	return false
}
