package latency

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

// recording returns what the part has measured, as a load with this end.
func (p *part) recording(end time.Duration, phases, checkpoints []history.Phase) *Recording {
	r := &Recording{Checkpoints: checkpoints, Untimed: p.meta.Untimed, Step: p.step, Slips: p.slips, Queued: p.queued}
	if !r.Untimed {
		r.Open, r.Sparse, r.Phases, r.crossed = p.meta.Open, p.sparse, slices.Clone(phases), p.crossed
		r.Start, r.Length, r.Epoch = p.start, end-p.start, p.meta.Epoch.Add(p.start)
	}
	r.Slices = p.slices(r, end < p.end)
	r.totals = totals(r.Slices, p.packer)
	sent := map[string]int64{}
	for _, s := range r.totals {
		sent[s.Op] += s.Count
	}
	r.Ops = byFrequency(sent)
	if r.Untimed {
		return r
	}
	r.Ended, r.inTime = atLeast(p.ended, r.seconds())[:r.seconds()], p.inTime
	r.answers = maps.Clone(p.answers)
	mix := map[string]int64{}
	for kind := range history.Kinds {
		if p.mix[kind] > 0 {
			mix[kind.Label()] += p.mix[kind]
		}
	}
	r.Unsent = append(r.Unsent, p.unsent[:min(r.seconds(), len(p.unsent))]...)
	r.divideUnsent(mix)
	if loaded := p.planned(r) - r.Stopped(All); loaded > 0 {
		r.Offered = float64(r.Count(Filter{Outcomes: Every})+r.LeftCount()) / loaded.Seconds()
	}
	return r
}

// slices returns the part's slices in order; with cut, only those of the recording's seconds.
func (p *part) slices(r *Recording, cut bool) []Slice {
	p.pack()
	cells := slices.SortedFunc(maps.Keys(p.counts), func(a, b cell) int { return cmp.Compare(a.second, b.second) })
	out := make([]Slice, 0, len(cells))
	given := map[cell]bool{} // latencies of the current step
	for i, at := range cells {
		second, phase := int(at.second), phaseNames[at.phase]
		if cut && second >= r.seconds() {
			break
		}
		s := Slice{
			Second: second, Phase: phase, Op: at.class.kind.Label(), Outcome: at.outcome, Count: p.counts[at],
			Full: r.full(phase, second), Whole: r.full(All, second), conflicted: at.class.conflicted,
		}
		step := p.stepOf(at)
		if i > 0 && step.second > cells[i-1].second {
			clear(given)
		}
		if l := p.latencies[step]; l != nil && !given[step] {
			s.faces, s.Clipped, given[step] = l.faces, l.clipped, true
		}
		out = append(out, s)
	}
	slices.SortFunc(out, compareSlices)
	return out
}

// totals adds up the slices of all seconds.
func totals(all []Slice, pack *packer) (sums []Slice) {
	alike := map[Slice][]*Slice{}
	for i := range all {
		kind := Slice{Phase: all[i].Phase, Op: all[i].Op, Outcome: all[i].Outcome, conflicted: all[i].conflicted}
		alike[kind] = append(alike[kind], &all[i])
	}
	for sum, list := range alike {
		for _, s := range list {
			sum.Count += s.Count
			sum.Clipped += s.Clipped
		}
		for _, face := range Faces {
			for _, s := range list {
				pack.merge(s.faces[face])
			}
			sum.faces[face] = pack.take()
		}
		sums = append(sums, sum)
	}
	slices.SortFunc(sums, compareSlices)
	return sums
}

// planned is the part of the load in which operations fell due. That is all of it, unless an open loop with a fixed number of operations
// lasted longer because it waited for the last answers.
func (p *part) planned(r *Recording) time.Duration {
	if !r.Open || p.meta.Rate <= 0 || r.LeftCount() > 0 {
		return r.Length
	}
	due := p.lastDue + time.Duration(float64(time.Second)/p.meta.Rate)
	const slack = 100 * time.Millisecond
	if due > 0 && due < r.Length-slack && p.lastReturn <= r.Length && p.lastReturn > r.Length-slack {
		return due
	}
	return r.Length
}

// divideUnsent says which operations those that were never sent would have been: they are divided by the mix of those
// that were. What does not divide goes to the most frequent.
func (r *Recording) divideUnsent(mix map[string]int64) {
	if r.LeftShare() == 0 || len(mix) == 0 {
		return
	}
	var all int64
	for _, n := range mix {
		all += n
	}
	ops, end := byFrequency(mix), r.Start+r.Length
	for second, n := range r.Unsent {
		from, to := r.span(second)
		phase := history.PhaseOf(r.Phases, &history.Op{Due: from, Return: end})
		rest := n
		for i := len(ops) - 1; i >= 0; i-- {
			part := n * mix[ops[i]] / all
			if i == 0 {
				part = rest
			}
			if rest -= part; part > 0 {
				r.unsent = append(r.unsent, unsent{second: second, phase: phase, op: ops[i], count: part, waited: end - to})
			}
		}
	}
	for _, op := range ops {
		if !slices.Contains(r.Ops, op) {
			r.Ops = append(r.Ops, op)
		}
	}
}

func byFrequency(count map[string]int64) []string {
	return slices.SortedFunc(maps.Keys(count), func(a, b string) int { return cmp.Or(cmp.Compare(count[b], count[a]), cmp.Compare(a, b)) })
}
