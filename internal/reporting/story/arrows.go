package story

import (
	"fmt"
	"slices"

	"github.com/whitewater-kv/whitewater/internal/records/traffic"
)

// Arrow is a message from one lane to another. It begins when the message reaches its link, and ends when the link passes it on or loses it.
type Arrow struct {
	Span
	Source, Target int    // among the lanes
	Kind           string // "vote", "snapshot", "held", "lost", "stale", or "routine"; for clients, "request" or "accused"
	Label          string // "Vote"; "" = the protocol isn't known
	Quote          string // the message's fields
}

// mostArrows has the limit for each kind of message.
var mostArrows = []struct {
	kind string
	most int
}{{"routine", 1200}, {"held", 250}, {"lost", 250}, {"stale", 100}, {"vote", 300}, {"snapshot", 50}}

// arrows returns the messages that matter. Routine ones only do close to the decisive moment and to the steps.
func (r *Run) arrows(f *focus) (all []Arrow) {
	byKind := map[string][]*traffic.Message{}
	var term uint64 // of the last leader that was elected
	later := r.elections
	for i := range r.messages {
		m := &r.messages[i]
		for ; len(later) > 0 && later[0].at <= m.Sent; later = later[1:] {
			term = later[0].term
		}
		kind := kindOf(m, term)
		byKind[kind] = append(byKind[kind], m)
	}
	for _, limit := range mostArrows {
		kept := nearest(f, "messages", byKind[limit.kind], limit.most, func(m **traffic.Message) Span { return Span{(*m).Sent, (*m).Sent} })
		for _, m := range kept {
			all = append(all, Arrow{
				Span: r.span(m.Sent, min(m.Left, r.end)), Source: slices.Index(r.h.Meta.Nodes, m.From), Target: slices.Index(r.h.Meta.Nodes, m.To),
				Kind: limit.kind, Label: m.Type, Quote: fields(m),
			})
		}
	}
	return all
}

func kindOf(m *traffic.Message, term uint64) string {
	switch {
	case m.Fate == traffic.Lost:
		return "lost"
	case m.Snapshot():
		return "snapshot"
	case m.Fate == traffic.Held:
		return "held"
	case m.Elects():
		return "vote"
	case m.Term > 0 && m.Term < term:
		return "stale"
	}
	return "routine"
}

func fields(m *traffic.Message) string {
	if m.Type == "" {
		return fmt.Sprint("bytes=", m.Bytes)
	}
	text := m.Type
	for _, field := range []struct {
		name  string
		value uint64
	}{{"term", m.Term}, {"index", m.Index}, {"entries", uint64(m.Entries)}, {"commit", m.Commit}} {
		if field.value > 0 {
			text += fmt.Sprintf(" %s=%d", field.name, field.value)
		}
	}
	if m.Reject {
		text += " reject"
	}
	return text
}
