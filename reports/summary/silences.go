package summary

import (
	"cmp"
	"slices"
	"sort"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/history/moments"
	"github.com/whitewater-kv/whitewater/reports/latency"
)

// silences follows the spans between one answer and the next, from the load's start to its end. A pause of the load isn't part of any.
type silences struct {
	answers     moments.Sorter
	sent        int
	at          time.Duration // of the last answer
	missedUntil time.Duration // when the last operation ended that didn't succeed during the load
	pauses      []history.Phase
	waiting     []time.Duration // answers whose phases aren't known yet
	longest     Span
	notable     []Span          // the longest few, in descending order
	inPhase     map[string]Span // the longest part of one
	least       time.Duration   // no span up to this length is the longest of anything before the next phase begins
	until       time.Duration   // when that is
}

// notableGaps is how many spans are kept, in case the machine has caused the longest ones.
const notableGaps = 32

// pausesOf returns the times in which the load was meant to send nothing, in order.
func pausesOf(m *history.Meta, checkpoints []history.Phase) []history.Phase {
	pauses := slices.Clone(checkpoints)
	if m.RestEnd > m.RestStart {
		pauses = append(pauses, history.Phase{From: m.RestStart, To: m.RestEnd})
	}
	slices.SortFunc(pauses, func(a, b history.Phase) int { return cmp.Compare(a.From, b.From) })
	return pauses
}

func (s *silences) addOp(op *history.Op, answered bool) {
	s.sent++
	if answered {
		s.answers.Add(op.Return)
	} else {
		s.missedUntil = max(s.missedUntil, op.Return)
	}
}

// add takes the next answers, in order, and the phases before a moment.
func (s *silences) add(answers []time.Duration, phases []history.Phase, known time.Duration) {
	s.waiting = append(s.waiting, answers...)
	n, _ := slices.BinarySearch(s.waiting, known)
	for _, answer := range s.waiting[:n] {
		for ; len(s.pauses) > 0 && s.pauses[0].From < answer; s.pauses = s.pauses[1:] {
			s.endAt(s.pauses[0].From, phases)
			s.at = max(s.at, s.pauses[0].To)
		}
		s.endAt(answer, phases)
	}
	s.waiting = slices.Delete(s.waiting, 0, n)
}

// endAt ends the current span, unless the next one begins later.
func (s *silences) endAt(end time.Duration, phases []history.Phase) {
	gap := Span{s.at, max(s.at, end)}
	if gap.Length() > s.least || gap.To > s.until {
		s.measure(gap, phases)
	}
	if len(s.notable) < notableGaps || gap.Length() > s.notable[notableGaps-1].Length() {
		at := sort.Search(len(s.notable), func(i int) bool { return s.notable[i].Length() < gap.Length() })
		s.notable = slices.Insert(s.notable, at, gap)[:min(len(s.notable)+1, notableGaps)]
	}
	s.at = gap.To
}

func (s *silences) measure(gap Span, phases []history.Phase) {
	if s.inPhase == nil {
		s.inPhase = map[string]Span{}
	}
	s.longest = longer(s.longest, gap)
	for _, p := range history.PhasesFrom(phases, gap.From) {
		if p.From > gap.To {
			break
		}
		s.inPhase[p.Name] = longer(s.inPhase[p.Name], Span{max(gap.From, p.From), min(gap.To, p.To)})
		s.least, s.until = s.inPhase[p.Name].Length(), p.To
	}
}

// in is the longest span without an answer within a phase.
func (s *silences) in(phase string) Span {
	if phase == latency.All || phase == "" {
		return s.longest
	}
	return s.inPhase[phase]
}

// outlasts reports whether a gap was still open when the load ended, and isn't just the usual time between two answers.
func (s *silences) outlasts(gap, load Span) bool {
	const hiccup = 100 * time.Millisecond
	missed := min(load.To, s.missedUntil) - gap.From
	return gap.To == load.To && missed >= hiccup && float64(s.sent)*missed.Seconds() >= leastMissed*load.Length().Seconds()
}
