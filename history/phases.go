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

// Phaser divides the load into consecutive spans while its operations pass. A fault's span lasts from its injection until its healing is
// done. The spans after a fault are known some seconds later.
//
// Recovery follows. It lasts until no outage has begun for ForGood, and from the end of the last one until the first second in which
// nothing is waiting from before, as many operations succeed as are due (within a tenth), and every member that is asked answers; and
// in that second until nothing has been waiting for longer than a tenth of it and every member has begun to answer, or its end.
// A member whose requests were withheld hasn't recovered before it is asked again.
// A later outage is a recovery of its own, which begins a second earlier because of the operations that were under way. PhaseOf says
// to which span an operation belongs.
type Phaser struct {
	from, to time.Duration
	spans    []Phase // of the faults
	next     int     // the first of them after which the phases aren't all known
	outages  outageFinder
	withheld map[time.Duration][]NodeID // the members that got no load, by the end of their fault
	asked    map[NodeID]bool            // the members that got some before the first fault
	recent   []timing                   // the operations that a recovery may still depend on
	due      time.Duration              // of the latest operation
	disorder time.Duration              // by how much, at most, an operation was due before one that was added earlier

	phases     []Phase
	settled    int           // how many of them come before that span's quiet phase
	at         time.Duration // where the settled ones end; after the healing, where all end
	healed     bool          // that span is over
	recovering bool          // the store hasn't shown yet that it serves as before
}

// NewPhaser returns a Phaser for a load between two times, with these faults.
func NewPhaser(faults []Fault, from, to time.Duration) *Phaser {
	p := &Phaser{from: from, to: to, at: from, asked: map[NodeID]bool{}}
	p.SetFaults(faults)
	return p
}

// SetFaults replaces the faults of a load that is still going on. What has changed must be later than the operations that were added.
func (p *Phaser) SetFaults(faults []Fault) {
	p.spans = slices.DeleteFunc(faultSpans(faults, p.to), func(span Phase) bool { return max(span.From, p.from) >= min(span.To, p.to) })
	p.withheld = map[time.Duration][]NodeID{}
	for _, f := range faults {
		if f.HeldBack {
			p.withheld[f.End] = append(p.withheld[f.End], f.Nodes...)
		}
	}
	p.next = min(p.next, len(p.spans))
	p.healed = p.healed && p.next < len(p.spans)
	if !p.healed {
		p.lay()
	}
}

// Add takes an operation.
func (p *Phaser) Add(op *Op) {
	if len(p.spans) == 0 || op.Stage != Load && op.Stage != Warmup {
		return
	}
	p.outages.add(op)
	if op.Call < p.spans[0].From && !p.asked[op.Node] {
		p.asked[op.Node] = true
	}
	if op.Stage != Load {
		return
	}
	p.due = max(p.due, op.Due)
	p.disorder = max(p.disorder, p.due-op.Due)
	if op.Return >= p.Known()-step {
		p.recent = append(p.recent, timing{op.Due, op.Call, op.Return, op.Node, op.Result.Outcome})
	}
}

// Reach says that all operations that were called before a moment have been added; Forever = all of them.
func (p *Phaser) Reach(until time.Duration) {
	if len(p.spans) == 0 {
		return
	}
	p.outages.reach(until, p.spans[0].From, p.to)
	for p.Known() != Forever && p.Known() <= until {
		if !p.healed {
			p.at, p.healed, p.recovering = p.spans[p.next].To, true, true
		}
		nextFault := p.to
		if p.next+1 < len(p.spans) {
			nextFault = p.spans[p.next+1].From
		}
		if p.at >= nextFault {
			p.next, p.healed, p.settled = p.next+1, false, len(p.phases)
			p.lay()
			continue
		}
		advanced := p.advance(until, nextFault)
		if !advanced {
			break
		}
	}
	p.recent = p.withoutPast(p.recent)
}

// withoutPast deletes the operations that have returned too early to matter for the phases that aren't known yet.
func (p *Phaser) withoutPast(ops []timing) []timing {
	needed := p.Known() - step
	return slices.DeleteFunc(ops, func(op timing) bool { return op.ret < needed })
}

// advance finds the next part of the time between a healing and the next fault, and reports whether enough was known for that.
func (p *Phaser) advance(until, nextFault time.Duration) bool {
	outage, found := p.outages.first(p.at, nextFault)
	known := p.outages.known()
	switch {
	case found && (!p.recovering || outage.From-p.at < ForGood):
		if !p.recovering {
			p.extend("quiet", outage.From-second)
		}
		p.extend("recovery", min(outage.To, nextFault))
		p.recovering = true
	case p.recovering:
		recovered, sure := p.recovered(until, nextFault)
		if !sure || known < min(p.at+ForGood, nextFault) {
			return false
		}
		p.extend("recovery", min(recovered, nextFault))
		p.recovering = false
	case known < nextFault:
		p.extend("quiet", known-second)
		return false
	default:
		p.extend("quiet", nextFault)
	}
	return true
}

// extend makes the time from the end of the known phases up to a moment a part of a phase.
func (p *Phaser) extend(name string, to time.Duration) {
	if to <= p.at {
		return
	}
	if last := &p.phases[len(p.phases)-1]; last.Name == name {
		last.To = to
	} else {
		p.phases = append(p.phases, Phase{name, p.at, to})
	}
	p.at = to
}

// Known is the moment before which the phases are known; Forever = all are.
func (p *Phaser) Known() time.Duration {
	switch {
	case p.healed:
		return p.at
	case p.next == len(p.spans) || p.spans[p.next].To >= p.to:
		return Forever
	}
	return p.spans[p.next].To
}

// Phases are those that are known. The list is valid until the next call of Reach or SetFaults.
func (p *Phaser) Phases() []Phase { return p.phases }

// lay adds the phases up to the next healing.
func (p *Phaser) lay() {
	p.phases = p.phases[:p.settled]
	if p.next == len(p.spans) {
		p.phases = appendPhase(p.phases, "quiet", p.at, p.to)
		return
	}
	start, end := max(p.spans[p.next].From, p.from), min(p.spans[p.next].To, p.to)
	p.phases = appendPhase(appendPhase(p.phases, "quiet", p.at, start), "faulty", start, end)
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
