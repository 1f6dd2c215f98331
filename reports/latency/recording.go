package latency

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/text/distinct"
)

// recording returns what the part has measured, as a load with this end.
func (p *part) recording(end time.Duration, phases []history.Phase) *Recording {
	r := &Recording{Untimed: p.meta.Untimed, Step: p.step, Slips: p.slips, Queued: p.queued}
	if !r.Untimed {
		r.Open, r.Sparse, r.Phases, r.crossed = p.open, p.sparse, slices.Clone(phases), p.crossed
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
	unsent := p.unsent(p.meta.Unsent)
	if !p.totalsOnly {
		unsent = unsent[:min(r.seconds(), len(unsent))]
	}
	r.Unsent = append(r.Unsent, unsent...)
	for _, share := range p.unsentShares() {
		known := map[string][]int64{Reads: p.unsent(share.meta.UnsentReads), Writes: p.unsent(share.meta.UnsentWrites)}
		r.divideUnsent(p.unsent(share.meta.Unsent), share.mix, known)
	}
	slices.SortStableFunc(r.unsent, compareUnsent)
	if loaded := p.planned(r); loaded > 0 {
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

// divideUnsent says which operations those that were never sent would have been. Some of them are known to belong to a group.
func (r *Recording) divideUnsent(bySecond []int64, mix map[string]int64, known map[string][]int64) {
	if !slices.ContainsFunc(bySecond, func(n int64) bool { return n > 0 }) || len(mix) == 0 {
		return
	}
	ops := byFrequency(mix)
	for second, n := range bySecond[:min(len(bySecond), len(r.Unsent))] {
		for _, group := range Groups {
			if second < len(known[group]) {
				n -= r.divideByMix(second, min(n, known[group][second]), Included(group, ops), mix)
			}
		}
		r.divideByMix(second, n, ops, mix)
	}
	r.Ops = distinct.Append(r.Ops, ops...)
}

func compareUnsent(a, b unsent) int { return cmp.Compare(a.second, b.second) }

// divideByMix divides a second's unsent operations among some kinds, and returns how many found one. The remainder goes to the first kind.
func (r *Recording) divideByMix(second int, n int64, ops []string, mix map[string]int64) (divided int64) {
	var all int64
	for _, op := range ops {
		all += mix[op]
	}
	from, to := r.span(second)
	end := r.Start + r.Length
	phase := history.PhaseOf(r.Phases, &history.Op{Due: from, Return: end})
	for i, op := range slices.Backward(ops) {
		part := n * mix[op] / all
		if i == 0 {
			part = n - divided
		}
		if part > 0 {
			divided += part
			r.unsent = append(r.unsent, unsent{second: second, phase: phase, op: op, count: part, waited: end - to})
		}
	}
	return divided
}

func byFrequency(count map[string]int64) []string {
	return slices.SortedFunc(maps.Keys(count), func(a, b string) int { return cmp.Or(cmp.Compare(count[b], count[a]), cmp.Compare(a, b)) })
}
