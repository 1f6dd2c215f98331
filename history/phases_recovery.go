package history

import (
	"slices"
	"time"
)

// recoveryLimit bounds a recovery in which the store answers: what is slow for longer is not the fault's doing alone, and counts as quiet.
const recoveryLimit = 10 * time.Second

// second is the window in which a cluster shows that it has recovered, and step how finely its place is found.
const (
	second = time.Second
	step   = 100 * time.Millisecond
)

// timing is what a backlog needs of an operation.
type timing struct {
	due, call, ret time.Duration
	node           NodeID
	outcome        Outcome
}

// recovered returns from when the store serves as before, after the healing or the outage with which the known phases end. It isn't
// sure of that until enough operations have been added, which are those that were called before a moment. A result after the
// next fault only says that it hadn't recovered by then.
func (p *Phaser) recovered(until, nextFault time.Duration) (at time.Duration, sure bool) {
	start := p.at - (p.at-p.spans[p.next].To)%step
	if until != Forever && until-start < watched {
		return 0, false
	}
	b := &backlog{healed: start, calls: map[NodeID]*[steps]answers{}, served: map[NodeID]int{}}
	for _, node := range p.withheld[p.spans[p.next].To] {
		if p.asked[node] {
			b.awaited = append(b.awaited, node)
		}
	}
	horizon := min(start+recoveryLimit-step, nextFault) + step + second // the end of the last window that matters
	for _, op := range p.dueBefore(horizon) {
		if op.due < horizon && op.ret >= start {
			b.add(op)
		}
	}
	// An operation may be called long after it was due, but only by a client that was busy until then. It can't make a recovery shorter.
	at = b.recovered()
	return at, until == Forever || at >= start+recoveryLimit || min(until, p.due)-second > b.returned
}

// dueBefore returns the recent operations that were due before a moment, and a few more. It forgets those of them that are past, so that
// a history with many faults isn't read from its beginning for each.
func (p *Phaser) dueBefore(until time.Duration) []timing {
	end := slices.IndexFunc(p.recent, func(op timing) bool { return op.due-p.disorder >= until })
	if end < 0 {
		end = len(p.recent)
	}
	kept := p.withoutPast(p.recent[:end])
	p.recent = p.recent[end-len(kept):]
	copy(p.recent, kept)
	return p.recent[:len(kept)]
}

// backlog counts, for every step after a healing or an outage, the operations that were due, called or returned in it.
type backlog struct {
	healed  time.Duration
	due, ok [steps]int
	// Changes since the step before in the number of operations that were due before the step and not returned a second after its
	// start, and of those that were due more than a step before the step and not returned at its start.
	waiting, queued [steps + 1]int
	calls           map[NodeID]*[steps]answers
	served          map[NodeID]int // the step in which each member first returned a success
	awaited         []NodeID       // the members whose requests were withheld
	returned        time.Duration  // the last of the operations
}

// watched is for how long after a healing operations are counted.
const (
	watched = recoveryLimit + second
	steps   = int(watched / step)
)

type answers struct{ calls, ok, rejected int }

// place is the step in which the time falls: -1 for before the healing, steps for after the last.
func (b *backlog) place(at time.Duration) int {
	return int(min(max(at-b.healed+step, 0)/step-1, time.Duration(steps)))
}

func (b *backlog) add(op timing) {
	within := func(i int) bool { return i >= 0 && i < steps }
	b.returned = max(b.returned, op.ret)
	due, call, end := b.place(op.due), b.place(op.call), b.place(op.ret)
	if within(due) {
		b.due[due]++
	}
	if within(end) && op.outcome == OK {
		b.ok[end]++
	}
	if within(call) {
		calls := b.calls[op.node]
		if calls == nil {
			calls = &[steps]answers{}
			b.calls[op.node] = calls
		}
		count := &calls[call]
		count.calls++
		switch op.outcome {
		case OK:
			count.ok++
			if first, served := b.served[op.node]; !served || end < first {
				b.served[op.node] = end
			}
		case Fail:
			count.rejected++
		}
	}
	if last := b.place(op.ret - second); due < last {
		b.waiting[min(due+1, steps)]++
		b.waiting[min(last+1, steps)]--
	}
	if first, last := max(0, b.place(op.due+step)+1), b.place(op.ret-1); first <= last {
		b.queued[min(first, steps)]++
		b.queued[min(last+1, steps)]--
	}
}

// recovered is the time from which a healed cluster serves as before.
func (b *backlog) recovered() time.Duration {
	for i := range int(recoveryLimit / step) {
		if end := i + int(second/step); b.good(i, end) {
			for i < end && (total(b.queued[:i+1]) > 0 || b.starting(i, end)) {
				i++
			}
			return b.healed + time.Duration(i)*step
		}
	}
	return b.healed + recoveryLimit
}

// good reports whether the steps from first up to end show a cluster that serves.
func (b *backlog) good(first, end int) bool {
	due, ok := total(b.due[first:end]), total(b.ok[first:end])
	if total(b.waiting[:first+1]) > 0 || 10*ok < 9*due {
		return false
	}
	for _, node := range b.awaited {
		if calls := b.calls[node]; calls == nil || !slices.ContainsFunc(calls[:first], func(a answers) bool { return a.calls > 0 }) {
			return false
		}
	}
	for _, calls := range b.calls {
		var sum answers
		for i := first; i < end; i++ {
			sum.calls, sum.ok = sum.calls+calls[i].calls, sum.ok+calls[i].ok
		}
		if sum.calls > 0 && sum.ok == 0 {
			return false
		}
	}
	return true
}

// starting reports whether a member that has rejected requests since the healing hasn't served any before a step.
func (b *backlog) starting(from, end int) bool {
	for node, calls := range b.calls {
		for i, count := range calls[:end] {
			if count.rejected > 0 && (i >= from || b.served[node] > from) {
				return true
			}
			if count.ok > 0 {
				break
			}
		}
	}
	return false
}

func total(counts []int) (sum int) {
	for _, n := range counts {
		sum += n
	}
	return sum
}
