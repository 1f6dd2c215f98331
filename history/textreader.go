package history

import "strings"

// ParseHistory reads a history in the text form, one record a line. Empty lines and lines that begin with "#" are
// comments. The operations are numbered from 0 in the order of their calls.
func ParseHistory(text string) (*History, error) {
	var r TextReader
	for line := range strings.Lines(text) {
		r.Line(line)
	}
	return r.End()
}

// TextReader is ParseHistory for a text that comes line by line. The zero value keeps the whole history in memory.
type TextReader struct {
	Sink Sink // takes the bulk of the history instead; End then returns the rest

	h          History
	watches    map[int]int // a watch's ID to its place in h.Watches
	lines, ops int
	unfinished bool  // the text is an export whose last line hasn't come
	err        error // the first one
}

// Sink takes the records of which a history may have millions.
type Sink interface {
	Op(*Op)
	Response(watch int, r *WatchResponse)
	// Entries takes the next entries of a log, which keeps only its last few. The list is only valid during the call.
	Entries(log *WAL, entries []Entry)
}

// entriesAtOnce is how many entries of a log a Sink gets in one call.
const entriesAtOnce = 256

// Line takes the next line, with or without its end.
func (r *TextReader) Line(line string) {
	r.lines++
	if r.lines == 1 && strings.HasPrefix(line, ExportStart) {
		r.unfinished = true
	} else if strings.HasPrefix(line, ExportEnd) {
		r.unfinished = false
	}
	if trimmed := strings.TrimSpace(line); r.err != nil || trimmed == "" || trimmed[0] == '#' {
		return
	}
	s := &scanner{line: strings.TrimRight(line, "\r\n")}
	r.record(s)
	if s.finish() != nil {
		s.err.Line = r.lines
		r.err = s.err
	}
}

// End returns the history, or the first error. If an export is cut off, that explains any other error.
func (r *TextReader) End() (*History, error) {
	switch {
	case r.unfinished:
		return nil, errCutExport
	case r.err != nil:
		return nil, r.err
	}
	r.h.Sort()
	return &r.h, nil
}

func (r *TextReader) record(s *scanner) {
	word := s.peek()
	switch read := lineForms[word]; {
	case word == "response" && s.keyword(word):
		r.response(s)
	case word == "watch" && s.keyword(word):
		r.watch(s)
	case word == "entry" && s.keyword(word):
		r.entry(s)
	case read != nil && s.keyword(word):
		read(s, &r.h)
	default:
		r.op(s)
	}
}

func (r *TextReader) op(s *scanner) {
	op := Op{ID: r.ops}
	r.ops++
	s.op(&op)
	if r.Sink == nil {
		r.h.Ops = append(r.h.Ops, op)
	} else if s.err == nil {
		r.Sink.Op(&op)
	}
}

func (r *TextReader) watch(s *scanner) {
	w := s.watch()
	if r.watches == nil {
		r.watches = map[int]int{}
	}
	if _, known := r.watches[w.ID]; !known {
		r.watches[w.ID] = len(r.h.Watches)
	}
	r.h.Watches = append(r.h.Watches, w)
}

func (r *TextReader) response(s *scanner) {
	id, response := s.response()
	switch place, known := r.watches[id]; {
	case !known:
		s.fail("a response to watch %d, which no line above opens", id)
	case r.Sink == nil:
		r.h.Watches[place].Responses = append(r.h.Watches[place].Responses, response)
	case s.err == nil:
		r.Sink.Response(id, &response)
	}
}

func (r *TextReader) entry(s *scanner) {
	log := s.log(&r.h)
	log.Entries = append(log.Entries, s.entry())
	if r.Sink != nil && s.err == nil && len(log.Entries) == entriesAtOnce {
		r.Sink.Entries(log, log.Entries)
		log.Entries = log.Entries[:0]
	}
}
