package explain

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/internal/reporting/cause"
	"github.com/whitewater-kv/whitewater/internal/search/internal/experiment"
	"github.com/whitewater-kv/whitewater/internal/search/probe"
)

// curve is the search for the point of no return. Its runs repeat a violation up to a moment, and go on without any disturbance. Those that
// branch off after the last disturbance that matters have the violation, and those before it mostly don't.
//
// A single run can be wrong either way, so this is no plain bisection. It keeps a probability for each moment, always tries the median, and
// weighs the moments by how well they explain the result.
type curve struct {
	first   time.Duration // the first moment
	weights []float64     // that the point of no return is in the turn that ends at each moment
	arms    map[time.Duration]*arm
	decided *cause.Span // nil = the curve has no convincing jump
	before  probe.Rate  // of the runs up to that jump
	after   probe.Rate
}

const (
	step = time.Millisecond // a simulation's turn
	// The search ends after mostProbes runs, or when it is sure of a span of narrow.
	mostProbes = 28
	narrow     = 3 * step
	sure       = .8
	// likelyAfter is the share of runs after the point of no return that are expected to have the violation, and unlikelyBefore is the
	// smallest share before it.
	likelyAfter, unlikelyBefore = .88, .04
	// confirmations is how many runs each side of the jump gets.
	confirmations = 4
)

// when searches for the point of no return. base is how often the violation shows without any disturbance.
func (l *inquiry) when(origin *run, base probe.Rate) *curve {
	c := newCurve(origin)
	for probes := 0; probes < mostProbes && l.more(); probes++ {
		if from, to := c.span(); to-from <= narrow {
			break
		}
		c.probe(l, origin, c.quantile(.5), base)
	}
	from, to := c.span()
	// The runs that have led here were chosen for their results, so only new ones can confirm it.
	c.before, c.after = c.confirmWith(l, origin, from, confirmations), c.confirmWith(l, origin, to, confirmations)
	if experiment.Likelier(c.after, c.before) {
		c.decided = &cause.Span{From: from, To: to}
	}
	for _, at := range []time.Duration{c.first, c.moment(len(c.weights) - 1)} { // the ends of the plot
		c.confirmWith(l, origin, at, 1)
	}
	return c
}

// newCurve guesses where the point of no return is: probably at a pause, and shortly before the symptom or near a crash.
func newCurve(origin *run) *curve {
	meta := &origin.meta
	symptomAt := min(origin.symptom.Lead.At, max(meta.FinalEnd, meta.LoadEnd)) - meta.LoadStart
	c := &curve{first: step - origin.loadStart(), arms: map[time.Duration]*arm{}}
	const afterSymptom = 200 * time.Millisecond // a symptom's time may be that of a request, which comes before what goes wrong with it
	last := max(symptomAt, c.first) + afterSymptom
	deaths := suspectDeaths(origin)
	for _, d := range deaths { // an answer may only become wrong through a later crash
		last = max(last, d.At+afterSymptom)
	}
	c.weights = make([]float64, (last-c.first)/step+1)
	near := func(at time.Duration, weight float64) {
		c.add(weight, func(i int) float64 { return 1 / float64((c.moment(i)-at).Abs()+10*step) })
	}
	c.add(.3, func(int) float64 { return 1 })
	near(symptomAt, .5)
	for _, d := range deaths {
		near(d.At, .4/float64(len(deaths)))
	}
	begins := map[int]bool{}
	for _, p := range origin.trace.Pauses {
		begins[c.index(p.At)] = true
	}
	guess := slices.Clone(c.weights)
	c.add(1, func(i int) float64 {
		if begins[i] {
			return guess[i]
		}
		return 0
	})
	return c
}

// add spreads a weight over the moments.
func (c *curve) add(weight float64, shape func(i int) float64) {
	sum := 0.0
	for i := range c.weights {
		sum += shape(i)
	}
	for i := 0; i < len(c.weights) && sum > 0; i++ {
		c.weights[i] += weight * shape(i) / sum
	}
}

func (c *curve) moment(i int) time.Duration { return c.first + time.Duration(i)*step }

// index returns the first moment after a time. A run that branches off there still has what happened at that time.
func (c *curve) index(at time.Duration) int {
	return min(max(0, int((at-c.first)/step)+1), len(c.weights)-1)
}

// weight returns the probability that the point of no return is between two times.
func (c *curve) weight(from, to time.Duration) float64 {
	return total(c.weights[c.index(from):c.index(to)+1]) / total(c.weights)
}

func total(weights []float64) (sum float64) {
	for _, w := range weights {
		sum += w
	}
	return sum
}

func (c *curve) quantile(q float64) time.Duration {
	left := q * total(c.weights)
	for i, w := range c.weights {
		if left -= w; left <= 0 {
			if q == .5 && i > 0 && -left > w/2 { // the moment before divides the weights more evenly
				i--
			}
			return c.moment(i)
		}
	}
	return c.moment(len(c.weights) - 1)
}

// span returns two moments between which the point of no return probably is.
func (c *curve) span() (from, to time.Duration) {
	return max(c.first, c.quantile((1-sure)/2)-step), c.quantile((1 + sure) / 2)
}

// probe carries out one run from a moment, and weighs the moments by its result.
func (c *curve) probe(l *inquiry, origin *run, at time.Duration, base probe.Rate) {
	r := c.confirmWith(l, origin, at, 1)
	if r.Runs == 0 {
		return
	}
	for i := range c.weights {
		likely := max(unlikelyBefore, experiment.Share(base))
		if c.moment(i) <= at {
			likely = likelyAfter
		}
		if r.Shown == 0 {
			likely = 1 - likely
		}
		c.weights[i] *= likely
	}
}

// confirmWith carries out some more runs from a moment, and returns the rate of these alone.
func (c *curve) confirmWith(l *inquiry, origin *run, at time.Duration, runs int) probe.Rate {
	a := cmp.Or(c.arms[at], l.branchesOf(origin, at, calm))
	had := a.Rate
	c.arms[at] = l.fill(a, had.Runs+runs)
	return probe.Rate{Shown: a.Shown - had.Shown, Runs: a.Runs - had.Runs}
}

func (c *curve) points() (points []cause.Point) {
	for _, at := range slices.Sorted(maps.Keys(c.arms)) {
		if a := c.arms[at]; a.Runs > 0 {
			points = append(points, cause.Point{At: at, Shown: a.Shown, Runs: a.Runs})
		}
	}
	return points
}

// claims says where the point of no return is, if there is one. If one or two pauses of the run begin just then, they are what separates the
// runs with the violation from the others. Those that earlier claims have named aren't repeated.
func (c *curve) claims(origin *run, earlier []cause.Claim) []cause.Claim {
	if c.decided == nil {
		return earlier
	}
	from, to := cause.Moment(c.decided.From), cause.Moment(c.decided.To)
	claim := cause.Claim{
		Kind: cause.NoReturn, Says: fmt.Sprintf("The point of no return lies between %s and %s.", from, to),
		Trials: []cause.Trial{trial(c.after, "runs that continue undisturbed from "+to), trial(c.before, "from "+from)},
	}
	var pauses []cause.Stack
	for _, p := range origin.trace.Pauses {
		if s := origin.stackOf(p); len(s.Frames) > 0 && c.decided.From <= p.At && p.At < c.decided.To {
			pauses = append(pauses, s)
		}
	}
	named := slices.ContainsFunc(earlier, func(c cause.Claim) bool { return c.Kind == cause.Pause })
	if len(pauses) > 0 && len(pauses) <= 2 && !named {
		claim.Says, claim.Stacks = claim.Says+" Only the following pauses start in that interval.", pauses
	}
	return append(earlier, claim)
}
