package valuetrace

import "bytes"

// scanner has the end of a stream, because a value may begin in one chunk and end in the next.
type scanner struct{ tail []byte }

// splitChunk is the size from which a chunk has probably ended because a buffer was full, and not because a message was complete.
const splitChunk = 4096

// scan returns the names of the expected values in the next chunk of a stream.
func (t *Tracer) scan(s *scanner, medium *Medium, chunk []byte) (names []string) {
	medium.Observed = true
	if len(t.patterns) == 0 || t.stopped() {
		return nil
	}
	t.scanned += len(chunk)
	seam := append(s.tail, chunk[:min(len(chunk), maxEncodedName)]...)
	last := seam
	if len(chunk) <= maxEncodedName {
		names = t.find(seam, false)
	} else {
		names, last = append(t.find(seam, true), t.find(chunk, len(chunk) >= splitChunk)...), chunk
	}
	s.tail = append(s.tail[:0], last[max(0, len(last)-maxEncodedName):]...)
	medium.Readable = medium.Readable || len(names) > 0
	return names
}

// find returns the names of the expected values in a text. If the text goes on, a name that reaches its end is left for later.
func (t *Tracer) find(text []byte, goesOn bool) (names []string) {
	for _, p := range t.patterns {
		for rest := text; ; rest = rest[len(p.text):] {
			at := bytes.Index(rest, p.text)
			if at < 0 {
				break
			}
			rest = rest[at:]
			plain := p.decode(rest[:min(len(rest), maxEncodedName)])
			if !bytes.HasPrefix(plain, []byte(p.marker)) {
				continue
			}
			end := len(p.marker) + len(numbersAt(plain[len(p.marker):]))
			unfinished := goesOn && end == len(plain) && bytes.IndexFunc(rest, outsideNames) < 0
			if name := t.longestName(plain[:end]); name != "" && !unfinished {
				names = append(names, name)
			}
		}
	}
	return names
}

// outsideNames reports whether no encoding of a name has a character.
func outsideNames(r rune) bool { return outsideBase64(r) && r != '.' && r != '-' }

// longestName returns the longest expected name with which a candidate begins, or "". In a binary format, the bytes after a value may look
// like further digits.
func (t *Tracer) longestName(candidate []byte) string {
	for end := min(len(candidate), maxName); end > minMarker; end-- {
		if t.trace.Values[string(candidate[:end])] != nil {
			return string(candidate[:end])
		}
	}
	return ""
}
