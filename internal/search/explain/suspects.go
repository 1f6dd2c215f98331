package explain

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/internal/reporting/cause"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// calm is the timing without any disturbance.
var calm = scenarios.Disturbances{Calm: true}

// suspect is a disturbance that the violation may need: pauses at one place, late messages, or slow syncs.
type suspect struct {
	kind   cause.Kind
	length time.Duration
	stack  cause.Stack   // of the likeliest pause at its place
	from   time.Duration // a moment before that pause, and before the point of no return
	score  float64       // how well the time of that pause fits
	hits   int           // runs in which it alone has brought the violation back
}

const (
	mostPlaces = 7
	// usualLength is that of a disturbance that lets a request of another client overtake.
	usualLength = 3 * time.Millisecond
	// longer is the factor for the second length that a suspect is tried with. It leaves time for a timer or a fault to strike.
	longer = 12
)

// suspectsOf returns the disturbances of a run that are closest to its point of no return, and then those that any run has.
func suspectsOf(origin *run, c *curve) (all []suspect) {
	lead := origin.symptom.Lead
	symptomAt := lead.At - origin.meta.LoadStart
	var weights []float64
	from, _ := c.span()
	for _, p := range origin.trace.Pauses {
		stack := origin.stackOf(p)
		if len(stack.Frames) == 0 || p.Member == "." { // that is a program which was only asked for its version
			continue
		}
		// The last pause that matters begins at the point of no return. If the violation needs another one, that is often still going on.
		score := c.weight(p.At, p.At) + c.weight(p.At, p.At+p.For)/4 + c.weight(p.At, p.At+p.For+10*usualLength)/100
		if before := symptomAt - p.At; p.Member == string(lead.Node) && before >= 0 && before < 10*usualLength {
			score += .01
		}
		s := suspect{kind: cause.Pause, length: max(p.For.Round(time.Millisecond), usualLength), stack: stack, score: score}
		s.from = min(from, p.At) - step
		switch i := slices.IndexFunc(all, s.samePlace); {
		case i < 0:
			all, weights = append(all, s), append(weights, score)
		case score > all[i].score:
			all[i] = s
			fallthrough
		default:
			weights[i] += score
		}
	}
	for i := range all {
		all[i].score = (all[i].score + weights[i]) / 2 // a place that pauses all the time is close to any moment
	}
	slices.SortStableFunc(all, func(a, b suspect) int { return cmp.Compare(b.score, a.score) })
	all = slices.DeleteFunc(all[:min(len(all), mostPlaces)], func(s suspect) bool { return s.score < 1e-4 })
	from -= 10 * usualLength
	return append(all, suspect{kind: cause.Late, length: usualLength, from: from}, suspect{kind: cause.SlowSync, length: usualLength, from: from})
}

// place returns the suspect's place in the terms of a scenario.
func (s suspect) place() scenarios.SlowPlace {
	at := s.stack.Frames[0]
	place := scenarios.SlowPlace{Function: at.Function, File: at.Base(), Line: at.Line, Pause: s.length}
	if s.stack.Direct {
		place.Caller = s.stack.Frames[1].Function
	}
	return place
}

func (s suspect) samePlace(other suspect) bool {
	if s.kind != cause.Pause || other.kind != cause.Pause {
		return s.kind == other.kind
	}
	s.length = other.length
	return s.place() == other.place()
}

func (s suspect) lengthened() suspect {
	s.length *= longer
	return s
}

// only returns a timing with some suspects, and nothing else.
func only(suspects ...suspect) scenarios.Disturbances { return adding(calm, suspects...) }

// adding returns a timing with some suspects in addition.
func adding(d scenarios.Disturbances, suspects ...suspect) scenarios.Disturbances {
	for _, s := range suspects {
		switch s.kind {
		case cause.Late:
			d.Late = s.length
		case cause.SlowSync:
			d.Sync = s.length
		default:
			d.Slow = append(slices.Clip(d.Slow), s.place())
		}
	}
	return d
}

// String names the disturbance for a sentence.
func (s suspect) String() string {
	switch s.kind {
	case cause.Late:
		return fmt.Sprintf("messages are delayed by about %s", cause.Length(s.length))
	case cause.SlowSync:
		return fmt.Sprintf("fsyncs take about %s", cause.Length(s.length))
	}
	text := fmt.Sprintf("a goroutine pauses for about %s in %s", cause.Length(s.length), s.stack.Frames[0])
	if s.stack.Direct {
		text += ", called from " + s.stack.Frames[1].String()
	}
	return text
}

// noun follows "with" and "without".
func (s suspect) noun() string {
	return map[cause.Kind]string{cause.Late: "late messages", cause.SlowSync: "slow syncs", cause.Pause: "this pause"}[s.kind]
}

// inRun returns the suspect's pause in a run that is closest to its point of no return, or nothing if it has none.
func (s suspect) inRun(r *run, c *curve) []cause.Stack {
	for _, other := range suspectsOf(r, c) {
		if s.kind == cause.Pause && s.samePlace(other) {
			return []cause.Stack{other.stack}
		}
	}
	return nil
}
