package history

import (
	"cmp"
	"slices"
	"sort"
	"time"
)

// Phase is a span of the load in which the cluster was treated in one way.
type Phase struct {
	Name     string // "quiet", "faulty", "recovery"
	From, To time.Duration
}

// Phases divides the load into consecutive spans. A fault's span lasts from its injection until its healing is done.
// Recovery follows, until the first second in which nothing is waiting from before, as many operations succeed as are
// due (within a tenth), and every member that is asked answers; and in that second until nothing has been waiting for
// longer than a tenth of it, or its end. PhaseOf says to which of them an operation belongs.
func Phases(h *History) []Phase {
	p := NewPhaser(h.Faults, h.Meta.LoadStart, h.End())
	for i := range h.Ops {
		p.Add(&h.Ops[i])
	}
	p.Reach(Forever)
	return p.Phases()
}

// Phaser finds the phases of a load while its operations pass. A recovery is known some seconds after it has ended. See Phases.
type Phaser struct {
	from, to time.Duration
	spans    []Phase                    // of the faults
	after    map[time.Duration]*backlog // of the spans whose recovery isn't known yet, by their ends
	next     int                        // the first of these spans
	due      time.Duration              // of the latest operation

	phases  []Phase
	settled int           // how many of them come before that span's quiet phase
	at      time.Duration // where they end
}

// NewPhaser returns a Phaser for a load between two times, with these faults.
func NewPhaser(faults []Fault, from, to time.Duration) *Phaser {
	p := &Phaser{from: from, to: to, at: from, after: map[time.Duration]*backlog{}}
	p.SetFaults(faults)
	return p
}

// SetFaults replaces the faults of a load that is still going on. What has changed must be later than the operations that were added.
func (p *Phaser) SetFaults(faults []Fault) {
	p.spans = faultSpans(faults, p.to)
	p.next = min(p.next, len(p.spans))
	p.lay()
}

// Add counts an operation after each healing at which it was due or waiting.
func (p *Phaser) Add(op *Op) {
	if op.Stage != Load {
		return
	}
	p.due = max(p.due, op.Due)
	open := p.spans[p.next:]
	first := sort.Search(len(open), func(i int) bool { return op.Due-open[i].To < watched })
	for _, span := range open[first:] {
		if span.To > op.Return || span.To >= p.to {
			return
		}
		b := p.after[span.To]
		if b == nil {
			b = &backlog{healed: span.To, calls: map[NodeID]*[steps]answers{}}
			p.after[span.To] = b
		}
		b.add(op)
	}
}

// Reach says that all operations that were called before a moment have been added; Forever = all of them.
func (p *Phaser) Reach(until time.Duration) {
	for healed := p.Known(); healed != Forever; healed = p.Known() {
		b := cmp.Or(p.after[healed], &backlog{healed: healed})
		if until != Forever && until-healed < watched {
			return
		}
		// An operation may be called long after it was due, but only by a client that was busy until then. It can't make a recovery
		// shorter.
		recovered := b.recovered()
		if until != Forever && recovered < healed+recoveryLimit && min(until, p.due)-second <= b.returned {
			return
		}
		delete(p.after, healed)
		next := p.to
		if p.next++; p.next < len(p.spans) {
			next = min(next, p.spans[p.next].From)
		}
		p.at = min(recovered, max(next, healed))
		p.phases = appendPhase(p.phases, "recovery", healed, p.at)
		p.settled = len(p.phases)
		p.lay()
	}
}

// Known is the moment before which the phases are known; Forever = all are.
func (p *Phaser) Known() time.Duration {
	if p.next == len(p.spans) || p.spans[p.next].To >= p.to {
		return Forever
	}
	return p.spans[p.next].To
}

// Phases are those that are known. The list is valid until the next call of Reach or SetFaults.
func (p *Phaser) Phases() []Phase { return p.phases }

// lay adds the phases up to the next healing.
func (p *Phaser) lay() {
	p.phases = p.phases[:p.settled]
	for ; p.next < len(p.spans); p.next++ {
		span := p.spans[p.next]
		if start, end := max(span.From, p.from), min(span.To, p.to); start < end {
			p.phases = appendPhase(appendPhase(p.phases, "quiet", p.at, start), "faulty", start, end)
			return
		}
		delete(p.after, span.To)
	}
	p.phases = appendPhase(p.phases, "quiet", p.at, p.to)
}

func appendPhase(phases []Phase, name string, from, to time.Duration) []Phase {
	if from >= to {
		return phases
	}
	return append(phases, Phase{name, from, to})
}

// PhaseAt is the name of the phase at that time; "" outside the load.
func PhaseAt(phases []Phase, at time.Duration) string {
	if later := PhasesFrom(phases, at); len(later) > 0 && later[0].From <= at {
		return later[0].Name
	}
	return ""
}

// PhasesFrom returns the phases that aren't over at that time.
func PhasesFrom(phases []Phase, at time.Duration) []Phase {
	return phases[sort.Search(len(phases), func(i int) bool { return phases[i].To > at }):]
}

// PhaseOf is the name of the operation's phase: "faulty" if a fault was active at any time from when it was due until it
// returned, otherwise the phase in which it was due. An operation that waited while a fault began is of the fault's
// doing, however quiet the moment in which it fell due.
func PhaseOf(phases []Phase, op *Op) string {
	if Disturbed(phases, op.Due, op.Return) {
		return "faulty"
	}
	return PhaseAt(phases, op.Due)
}

// Disturbed reports whether a fault was active at any time between two moments.
func Disturbed(phases []Phase, from, to time.Duration) bool {
	for _, p := range PhasesFrom(phases, from) {
		if p.From > to {
			break
		}
		if p.Name == "faulty" {
			return true
		}
	}
	return false
}

// faultSpans are the times of faults, in order, with those that overlap or touch made one. One that was never healed
// lasts until the end.
func faultSpans(faults []Fault, end time.Duration) []Phase {
	var spans []Phase
	for _, f := range faults {
		span := Phase{"faulty", f.Start, f.End}
		if f.Active == 0 && !f.TookEffect && f.Error != "" && f.End <= f.Start {
			continue // it could not be injected
		}
		if span.To < span.From || f.End == 0 {
			span.To = max(end, span.From)
		}
		spans = append(spans, span)
	}
	slices.SortStableFunc(spans, func(a, b Phase) int { return cmp.Compare(a.From, b.From) })
	merged := spans[:0]
	for _, span := range spans {
		if n := len(merged); n > 0 && span.From <= merged[n-1].To {
			merged[n-1].To = max(merged[n-1].To, span.To)
			continue
		}
		merged = append(merged, span)
	}
	return merged
}
