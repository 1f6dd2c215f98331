// Package bounds decides claims. It is the only place that does, for single runs and for comparisons.
//
// The store's true figure lies in a range. That begins as what was measured, every source of doubt widens it, and what the store provably did
// or refused bounds it. A claim is met if the whole range holds, missed if none of it does, and otherwise inconclusive.
package bounds

import (
	"math"
	"slices"
)

// Verdict has the values of claims.Verdict.
type Verdict uint8

// The verdicts.
const (
	Inconclusive Verdict = iota
	Met
	Missed
)

// Range includes both of its ends.
type Range struct{ Lo, Hi float64 }

// Unlimited is the range of a figure about which nothing is known.
var Unlimited = Range{math.Inf(-1), math.Inf(1)}

// Between returns the range between two values, in either order. It is Unlimited if one of them is NaN.
func Between(a, b float64) Range {
	if math.IsNaN(a) || math.IsNaN(b) {
		return Unlimited
	}
	return Range{min(a, b), max(a, b)}
}

// Exactly returns the range that has only one value.
func Exactly(value float64) Range { return Between(value, value) }

// AtLeast returns the range that has no upper end.
func AtLeast(value float64) Range { return Between(value, math.Inf(1)) }

// AtMost returns the range that has no lower end.
func AtMost(value float64) Range { return Between(math.Inf(-1), value) }

// Cause says where a source comes from, and so what would help.
type Cause uint8

// The causes.
const (
	Measurement Cause = iota // chance, or too little data
	Scope                    // a part of what the claim is about wasn't observed
	Omission                 // a closed loop sent few requests while the store stalled
	Lateness                 // the load generator may have added to the figure
	Machine                  // it kept the run waiting
	Whitewater               // it was the limit
)

// Source is a range with its reason.
type Source struct {
	Range
	Why   string
	Cause Cause
}

// Evidence is all that is known about a figure.
type Evidence struct {
	Value    float64 // as observed; NaN = there is none
	Measured Source
	// Doubts are where else the figure may lie. Of equally wide ones, the first is named.
	Doubts []Source
	// Proofs are where it must lie, whatever the doubts are.
	Proofs []Source
}

// Decide returns the verdict of a claim that compares the figure with a limit, and what decided it: the widest source if it is inconclusive,
// a proof if it would be inconclusive without that, and otherwise nil.
func (e Evidence) Decide(holds func(float64) bool, limit float64) (Verdict, *Source) {
	verdictOf := func(r Range) Verdict {
		switch {
		case holds(r.Lo) && holds(r.Hi):
			return Met
		case holds(r.Lo) || holds(r.Hi) || r.Lo < limit && limit < r.Hi: // the last is for "=="
			return Inconclusive
		}
		return Missed
	}
	sources := append(slices.Clone(e.Doubts), e.Measured)
	lowest, highest := &sources[0], &sources[0]
	for i := range sources {
		if sources[i].Lo < lowest.Lo {
			lowest = &sources[i]
		}
		if sources[i].Hi > highest.Hi {
			highest = &sources[i]
		}
	}
	whole := Range{lowest.Lo, highest.Hi}
	if verdict := verdictOf(whole); verdict != Inconclusive {
		return verdict, nil
	}
	for i, proof := range e.Proofs {
		whole = Range{min(max(whole.Lo, proof.Lo), proof.Hi), max(min(whole.Hi, proof.Hi), proof.Lo)}
		if verdict := verdictOf(whole); verdict != Inconclusive {
			return verdict, &e.Proofs[i]
		}
	}
	// Only the width towards the limit matters.
	if holds(whole.Lo) != holds(min(max(e.Value, e.Measured.Lo), e.Measured.Hi)) {
		return Inconclusive, lowest
	}
	return Inconclusive, highest
}
