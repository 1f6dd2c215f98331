package latency

import (
	"math"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

// Flow is how many operations fell due in each full second of a phase, and how many were answered in it. The difference piles up as a
// backlog. A store that is slow but keeps up has a backlog too, of what is in flight, so only its growth says anything about throughput.
type Flow struct {
	Seconds       []int
	Due, Answered []float64
	Errors        []float64 // of Due: refused, or given up
	// Noise is by how much the number of operations in flight may differ between two moments by chance.
	Noise float64

	filling int // seconds at the start of the load, in which the first answers may still be on their way
}

// Flow returns the flow of an operation in a phase, either of which may be All.
func (r *Recording) Flow(op, phase string) Flow {
	f := Flow{Seconds: r.Seconds(phase, true)}
	sent, errors := map[int]float64{}, map[int]float64{}
	every := Filter{Op: op, Phase: phase, Outcomes: Every, FullOnly: true}
	var early []*Slice // in the first quarter, before queues have had much time to grow
	for s := range r.chosen(every) {
		if len(f.Seconds) > 0 && s.Second <= f.Seconds[len(f.Seconds)/4] && s.Outcome != history.Fail {
			early = append(early, s)
		}
		sent[s.Second] += float64(s.Count)
		if s.Outcome != history.OK {
			errors[s.Second] += float64(s.Count)
		}
	}
	for _, second := range f.Seconds {
		f.Due = append(f.Due, sent[second]+r.Left(op, second))
		f.Answered = append(f.Answered, float64(r.Answered(op, second)))
		f.Errors = append(f.Errors, errors[second])
	}
	took := histogramOf(early, Send)
	// The number in flight follows Little's law, and is Poisson-distributed at worst. This is three standard deviations of a difference.
	f.Noise = 1 + 3*math.Sqrt(2*r.Rate(op, phase)*took.Mean().Seconds())
	// In an overloaded store, only the fastest answer shows how long the first ones took.
	f.filling = min(int(2*took.Quantile(.5)/time.Second), int(took.Quantile(0)/time.Second)+2, len(f.Seconds)/4)
	return f
}

// Stretch is a part of a flow.
type Stretch struct {
	From, To      int // seconds of the load; To isn't part of it
	Seconds       int // fewer than that if the phase has gaps
	Due, Answered float64
	Errors        float64
}

// Rate is the number of answers per second.
func (s Stretch) Rate() float64 { return s.Answered / float64(s.Seconds) }

// Growth is by how many operations the backlog has grown.
func (s Stretch) Growth() float64 { return s.Due - s.Answered - s.Errors }

// Whole returns all of the flow.
func (f Flow) Whole() Stretch { return f.stretch(0, len(f.Seconds)) }

func (f Flow) stretch(from, to int) (s Stretch) {
	for i := from; i < to; i++ {
		s.From, s.To, s.Seconds = f.Seconds[from], f.Seconds[i]+1, to-from
		s.Due += f.Due[i]
		s.Answered += f.Answered[i]
		s.Errors += f.Errors[i]
	}
	return s
}

// Trend returns the stretch from the smallest backlog of the flow's second quarter to the smallest one of its last. Neither the start
// of the load nor a hiccup that was worked off adds to its growth. It is empty if the flow has no quarters.
func (f Flow) Trend() Stretch {
	n := len(f.Seconds)
	if n < 4 {
		return Stretch{}
	}
	backlog := make([]float64, n+1) // before each second
	for i := range n {
		backlog[i+1] = backlog[i] + f.Due[i] - f.Answered[i] - f.Errors[i]
	}
	smallest := func(from, to int) int {
		return from + slices.Index(backlog[from:to+1], slices.Min(backlog[from:to+1]))
	}
	return f.stretch(smallest(n/4, n/2), smallest(n-n/4, n))
}

// Growing reports whether the backlog has kept growing, by more than 1 % of the load and by more than chance explains.
func (f Flow) Growing() bool {
	trend := f.Trend()
	return trend.Growth() > max(.01*trend.Due, f.Noise)
}

// Outage returns the stretch in which the answers fell furthest behind a rate, or behind what was due if that was less, and by how many
// operations they did.
func (f Flow) Outage(rate float64) (worst Stretch, behind float64) {
	var begin, worstBegin, worstEnd int
	var deficit float64
	filling := true
	for i, second := range f.Seconds {
		deficit += min(f.Due[i], rate) - f.Answered[i]
		if deficit <= 0 || filling && second < f.filling {
			deficit, begin = 0, i+1
		}
		filling = filling && f.Answered[i] < min(f.Due[i], rate)/2
		if deficit > behind {
			behind, worstBegin, worstEnd = deficit, begin, i+1
		}
	}
	return f.stretch(worstBegin, worstEnd), behind
}

// Delayed reports whether operations were sent so late, or not at all, that it shows in their figures.
func (r *Recording) Delayed(op, phase string) bool {
	const shows = 1.02
	due, sent := r.Latency(op, phase, Due), r.Latency(op, phase, Send)
	if float64(due.Count()) > shows*float64(sent.Count()) {
		return true
	}
	return slices.ContainsFunc([]float64{.5, .9, .99, .999, 1}, func(q float64) bool {
		return float64(due.Quantile(q)-r.Slips.Quantile(q)) > shows*float64(sent.Quantile(q))
	})
}
