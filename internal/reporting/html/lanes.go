package html

import (
	"fmt"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// lane is a member's course as bars, in seconds since the load's start; the page's script moves them when it zooms.
type lane struct {
	Node  string
	Spans []laneSpan
	Cut   []laneSpan
	Aria  string
}

type laneSpan struct {
	From, To     float64
	Left, Width  string // per cent
	State, Label string
	Short        bool // a small screen has no room for the label
	Title        string
}

func lanes(s *summary.Summary) (out []lane) {
	for _, l := range s.Lanes {
		row := lane{Node: string(l.Node)}
		var words []string
		mostly := crowded(l)
		if mostly {
			l = merged(l, s.Latency.Start, s.Latency.Length/laneParts+1)
		}
		for _, span := range l.Spans {
			bar, ok := place(s, span.Span)
			if !ok {
				continue
			}
			bar.State = strings.ReplaceAll(span.State, " ", "-")
			bar.Title = fmt.Sprintf("%s: %s, term %d, %.1f – %.1f s", l.Node, span.State, span.Term, bar.From, bar.To)
			if span.Term == 0 {
				bar.Title = fmt.Sprintf("%s: %s, %.1f – %.1f s", l.Node, span.State, bar.From, bar.To)
			}
			if mostly {
				bar.Title = fmt.Sprintf("%s: mostly %s, %.1f – %.1f s", l.Node, span.State, bar.From, bar.To)
			} else if share := (bar.To - bar.From) / s.Latency.Length.Seconds(); share > .06 {
				bar.Label, bar.Short = laneLabel(span), share < .2
			}
			words = append(words, fmt.Sprintf("%s since %.1f s", span.State, bar.From))
			row.Spans = append(row.Spans, bar)
		}
		for _, span := range l.Cut {
			if bar, ok := place(s, span); ok {
				bar.State, bar.Title = "cut", fmt.Sprintf("%s: cut off, %.1f – %.1f s", l.Node, bar.From, bar.To)
				words = append(words, fmt.Sprintf("cut off since %.1f s", bar.From))
				row.Cut = append(row.Cut, bar)
			}
		}
		row.Aria = string(l.Node) + ": " + verdict.ClipLine(strings.Join(words, ", "), 400)
		out = append(out, row)
	}
	return out
}

// laneParts is the most bars that a lane has.
const laneParts = 300

func crowded(l summary.Lane) bool { return len(l.Spans)+len(l.Cut) > laneParts }

// merged divides a lane into parts of one length, each with the state that lasted longest in it. It counts as cut off if it mostly was.
func merged(l summary.Lane, start, length time.Duration) summary.Lane {
	out := summary.Lane{Node: l.Node}
	for i := range time.Duration(laneParts) {
		part := summary.Span{From: start + i*length, To: start + (i+1)*length}
		within := func(s summary.Span) time.Duration { return max(0, min(s.To, part.To)-max(s.From, part.From)) }
		lasted, state := map[string]time.Duration{}, ""
		for _, s := range l.Spans {
			if d := within(s.Span); d > 0 {
				if lasted[s.State] += d; lasted[s.State] > lasted[state] {
					state = s.State
				}
			}
		}
		if last := len(out.Spans) - 1; last >= 0 && out.Spans[last].State == state {
			out.Spans[last].To = part.To
		} else if state != "" {
			out.Spans = append(out.Spans, summary.Stretch{Span: part, State: state})
		}
		var cut time.Duration
		for _, s := range l.Cut {
			cut += within(s)
		}
		if cut > length/2 {
			out.Cut = append(out.Cut, part)
		}
	}
	return out
}

func laneLabel(s summary.Stretch) string {
	switch s.State {
	case "leader":
		if s.Term == 0 {
			return "leader"
		}
		return fmt.Sprintf("leader · %d", s.Term)
	case "follower":
		return ""
	}
	return s.State
}

func place(s *summary.Summary, span summary.Span) (laneSpan, bool) {
	length := s.Latency.Length.Seconds()
	from, to := max(0, s.Since(span.From).Seconds()), min(length, s.Since(span.To).Seconds())
	if from >= to || length <= 0 {
		return laneSpan{}, false
	}
	return laneSpan{From: round(from), To: round(to), Left: percent(from / length), Width: percent((to - from) / length)}, true
}

func percent(share float64) string { return fmt.Sprintf("%.2f%%", 100*share) }

func timeAxis(s *summary.Summary) (ticks []tick) {
	length := s.Latency.Length.Seconds()
	for i, anchor := range []string{"start", "middle", "middle", "middle", "end"} {
		at, format := length*float64(i)/4, "%.3g s"
		if at >= 100 {
			format = "%.0f s"
		}
		ticks = append(ticks, tick{fmt.Sprintf("%d%%", 25*i), fmt.Sprintf(format, at), anchor})
	}
	return ticks
}
