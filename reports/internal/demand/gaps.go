package demand

import (
	"slices"
	"sort"
	"time"
)

// Gap is a time between two successes. The start and the end of the load count as such.
type Gap struct {
	Span
	// Proven is its longest part in which the store surely served nothing: every member's clients were waiting or being refused.
	Proven Span
	// Troubled says that a request failed or had to wait in it. Trouble reaches from the first such request to the end of the last one.
	Troubled bool
	Trouble  Span
	Failed   bool // a request failed in it
	OneKind  bool // only reads or only writes were open in it, although the load has both
	// Unfinished says that the store still wasn't serving when the load ended, so the gap's real length is unknown.
	Unfinished bool

	shorter time.Duration // the longest of the gaps that ended in the same second, and weren't kept
}

// Longest returns the longest of some gaps, and the longest proven part of any.
func Longest(gaps []Gap) (proven Span, longest Gap) {
	for _, g := range gaps {
		if g.Proven.Length() > proven.Length() {
			proven = g.Proven
		}
		if g.Length() > longest.Length() {
			longest = g
		}
	}
	return proven, longest
}

// stalls reports whether a gap is long enough to matter, and may be the store's doing.
func (g *Gap) stalls() bool { return g.Troubled && g.Length() >= leastWait }

// series has the gaps between the successes of some requests. It keeps those that stall, and the longest of each second.
type series struct {
	gaps    []Gap
	brief   []briefStalls // in order
	clients []*clients

	last        time.Duration // the latest success
	troubled    Span          // see Gap.Trouble; it ends before last if the current gap has none
	failedUntil time.Duration
	slowUntil   time.Duration
	// When the last of the reads and of the writes returned; 0 = there were none.
	readUntil, writeUntil time.Duration
}

// briefStalls sums up the gaps of one second that had a slow request, but were too short to be kept.
type briefStalls struct {
	Span           // from the first to the last
	total, longest time.Duration
}

// clientsOf returns the series' clients in a lane. With nil, the series doesn't tell lanes apart.
func (s *series) clientsOf(l *lane) *clients {
	if i := slices.IndexFunc(s.clients, func(c *clients) bool { return c.lane == l }); i >= 0 {
		return s.clients[i]
	}
	s.clients = append(s.clients, &clients{lane: l})
	return s.clients[len(s.clients)-1]
}

func (s *series) call(of *clients, req request) {
	of.call(req)
	if req.readOnly {
		s.readUntil = max(s.readUntil, req.To)
	} else {
		s.writeUntil = max(s.writeUntil, req.To)
	}
	if req.slow {
		s.slowUntil = max(s.slowUntil, req.To)
	}
	if !req.failed && !req.waited {
		return
	}
	if s.troubled.To <= s.last {
		s.troubled.From = req.From
	}
	s.troubled.To = max(s.troubled.To, req.To)
	if req.failed {
		s.failedUntil = max(s.failedUntil, req.To)
	}
}

func (s *series) succeed(of *clients, at time.Duration) {
	s.endGap(max(at, s.last), false)
	of.servedAt(at)
}

func (s *series) finish(end time.Duration) {
	s.endGap(end, s.troubled.To > s.last && end-max(s.troubled.From, s.last) >= leastWait)
}

// endGap keeps the current gap if it is needed, and begins the next one.
func (s *series) endGap(at time.Duration, unfinished bool) {
	gap := Gap{Span: Span{s.last, at}, Troubled: s.troubled.To > s.last, Failed: s.failedUntil > s.last, Unfinished: unfinished}
	s.last = at
	if s.slowUntil > gap.From && gap.Length() >= leastSlow && !gap.stalls() {
		s.addBrief(gap.Span)
	}
	if n := len(s.gaps) - 1; n >= 0 && s.gaps[n].To/time.Second == at/time.Second && !gap.stalls() {
		switch rival := &s.gaps[n]; {
		case gap.Length() <= rival.Length():
			rival.shorter = max(rival.shorter, gap.Length())
			return
		case !rival.stalls():
			gap.shorter, s.gaps = rival.Length(), s.gaps[:n]
		}
	}
	idle := min(s.readUntil, s.writeUntil)
	gap.OneKind = idle > 0 && idle <= gap.From
	gap.Proven = provenIn(gap.Span, s.clients)
	if gap.Troubled {
		gap.Trouble = s.troubled.within(gap.Span)
	}
	s.gaps = append(s.gaps, gap)
}

func (s *series) addBrief(gap Span) {
	if n := len(s.brief); n == 0 || s.brief[n-1].To/time.Second != gap.To/time.Second {
		s.brief = append(s.brief, briefStalls{Span: gap})
	}
	b := &s.brief[len(s.brief)-1]
	b.To, b.total, b.longest = gap.To, b.total+gap.Length(), max(b.longest, gap.Length())
}

// within returns the parts of the gaps that lie in some spans. A gap that wasn't kept may lie in them if its second does, so such a second
// adds a gap of that length, without any proof.
func (s *series) within(spans []Span) (parts []Gap) {
	if s == nil {
		return nil
	}
	for _, span := range spans {
		first := sort.Search(len(s.gaps), func(i int) bool { return s.gaps[i].To > span.From-time.Second })
		for _, gap := range s.gaps[first:] {
			second := Span{gap.To.Truncate(time.Second) - gap.shorter, gap.To.Truncate(time.Second) + time.Second}
			if gap.From >= span.To && second.From >= span.To+time.Second {
				break
			}
			if part := gap.Span.within(span); part.Length() > 0 {
				parts = append(parts, gap.cutTo(part))
			}
			if room := second.within(span); room.Length() > 0 && gap.shorter > gap.Span.within(span).Length() {
				parts = append(parts, Gap{Span: Span{room.From, min(room.To, room.From+gap.shorter)}})
			}
		}
	}
	return parts
}

func (g Gap) cutTo(part Span) Gap {
	g.Unfinished = g.Unfinished && part.To == g.To
	g.Span, g.Proven, g.Trouble = part, g.Proven.within(part), g.Trouble.within(part)
	return g
}
