package history

import (
	"bytes"
	"encoding/base64"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"hash/maphash"
	"math"
	"math/bits"
	"strconv"
	"unicode/utf8"
)

// jsonScanner pulls one line of JSON apart, without reflection: a history has millions. The first error sticks, and all
// values after it are zero.
type jsonScanner struct {
	b     []byte
	at    int
	depth int
	stop  bool // leave the list that is being read
	err   *parseError
	names *names
	arena *arena
	large *largeValues
}

func (s *jsonScanner) fail(format string, args ...any) {
	if s.err == nil {
		s.err = &parseError{Column: min(s.at, len(s.b)) + 1, Message: fmt.Sprintf(format, args...)}
	}
}

// failUnknown is fail for a word that this release doesn't know.
func (s *jsonScanner) failUnknown(format string, args ...any) {
	if s.err == nil {
		s.fail(format, args...)
		s.err.unknownWord = true
	}
}

// next skips spaces and is the byte that comes next; 0 at the end.
func (s *jsonScanner) next() byte {
	for ; s.at < len(s.b); s.at++ {
		if c := s.b[s.at]; c != ' ' && c != '\t' && c != '\n' && c != '\r' {
			return c
		}
	}
	return 0
}

func (s *jsonScanner) expect(c byte) bool {
	if s.err != nil {
		return false
	}
	if s.next() != c {
		s.fail("expected %q, found %s", c, s.found())
		return false
	}
	s.at++
	return true
}

func (s *jsonScanner) found() string {
	if s.next() == 0 {
		return "the end of the line"
	}
	rest := s.b[s.at:]
	return strconv.Quote(string(rest[:min(len(rest), 30)]))
}

// object calls each for every member, with its name; each must read the value.
func (s *jsonScanner) object(each func(name []byte)) {
	for more := s.open('{', '}'); more; more = s.more('}') {
		if name, ok := s.memberName(); ok {
			each(name)
		}
	}
}

// memberName reads a name with its colon.
func (s *jsonScanner) memberName() (name []byte, ok bool) {
	if rest := s.b[s.at:]; len(rest) > 0 && rest[0] == '"' { // as we write it
		if end := 1 + plainBytes(rest[1:]); end+1 < len(rest) && rest[end] == '"' && rest[end+1] == ':' {
			s.at += end + 2
			return rest[1:end], true
		}
	}
	name = s.bytes()
	return name, s.expect(':')
}

// array calls each for every element, which must read it.
func (s *jsonScanner) array(each func()) {
	for more := s.open('[', ']'); more; more = s.more(']') {
		each()
	}
}

// open reads the beginning of an object or array, and reports whether something is in it.
func (s *jsonScanner) open(begin, end byte) bool {
	if !s.expect(begin) {
		return false
	}
	// A request in a request is an object in a list.
	if s.depth >= 2*deepest+4 {
		s.fail("nested more than %d deep", s.depth)
		return false
	}
	if s.next() == end {
		s.at++
		return false
	}
	s.depth++
	return true
}

// more reads a comma, or the end of an object or array, and reports whether it was a comma.
func (s *jsonScanner) more(end byte) bool {
	if !s.stop && s.err == nil && s.next() == ',' {
		s.at++
		return true
	}
	if !s.stop {
		s.expect(end)
	}
	s.depth--
	return false
}

// bytes is a string's contents: part of the line where nothing was escaped.
func (s *jsonScanner) bytes() []byte {
	if !s.expect('"') {
		return nil
	}
	start := s.at
	s.at += plainBytes(s.b[s.at:])
	if s.at == len(s.b) {
		s.fail("unterminated string")
		return nil
	}
	switch s.b[s.at] {
	case '"':
		s.at++
		return s.b[start : s.at-1]
	case '\\':
		return s.escaped(start)
	}
	s.fail("a control character in a string")
	return nil
}

// plainBytes is how many bytes of a string come before a quote, a backslash, or a control character. It looks at eight at once: in each
// byte's highest bit, x-ones is set if x was zero, and x-spaces if it was below a space. Borrows only reach bytes after the first.
func plainBytes(b []byte) (n int) {
	const ones, high = 0x0101010101010101, 0x8080808080808080
	for ; n+8 <= len(b); n += 8 {
		x := binary.LittleEndian.Uint64(b[n:])
		quote, slash := x^'"'*ones, x^'\\'*ones
		if found := ((quote-ones)&^quote | (slash-ones)&^slash | (x-' '*ones)&^x) & high; found != 0 {
			return n + bits.TrailingZeros64(found)/8
		}
	}
	for n < len(b) && b[n] != '"' && b[n] != '\\' && b[n] >= ' ' {
		n++
	}
	return n
}

// escaped is the contents of a string with escapes, which begins at start.
func (s *jsonScanner) escaped(start int) []byte {
	for ; s.at < len(s.b) && s.b[s.at] != '"'; s.at++ {
		if s.b[s.at] == '\\' {
			s.at++
		}
	}
	if s.at >= len(s.b) {
		s.at = len(s.b)
		s.fail("unterminated string")
		return nil
	}
	s.at++
	if text, ok := unescapeQuotes(s.b[start : s.at-1]); ok {
		return text
	}
	var text string
	if err := json.Unmarshal(s.b[start-1:s.at], &text); err != nil {
		s.fail("bad string: %v", err)
	}
	return []byte(text)
}

// unescapeQuotes is the fast path for a string in which only quotes and backslashes are escaped, such as a store's JSON response.
func unescapeQuotes(escaped []byte) (text []byte, ok bool) {
	text = make([]byte, 0, len(escaped))
	for {
		n := plainBytes(escaped)
		text, escaped = append(text, escaped[:n]...), escaped[n:]
		if len(escaped) == 0 {
			return text, utf8.Valid(text)
		}
		if !bytes.HasPrefix(escaped, []byte(`\"`)) && !bytes.HasPrefix(escaped, []byte(`\\`)) {
			return nil, false
		}
		text, escaped = append(text, escaped[1]), escaped[2:]
	}
}

// text is a string, {"base64":"…"}, or a number or a word as it is written: other tools write values as numbers.
func (s *jsonScanner) text() string {
	switch s.next() {
	case '"':
		b := s.bytes()
		if known := s.large.find(b); known != "" {
			return known
		}
		if !utf8.Valid(b) {
			s.fail("a string that is not UTF-8")
			return ""
		}
		return s.large.add(s.arena.string(b))
	case '{':
		return string(s.binary())
	}
	word := s.literal()
	if string(word) == "null" {
		return ""
	}
	return string(word)
}

func (s *jsonScanner) binary() []byte {
	var data []byte
	s.object(func(name []byte) {
		if string(name) != "base64" {
			s.failUnknown("unknown field %q in a string; allowed: base64", name)
			return
		}
		var err error
		if data, err = base64.StdEncoding.AppendDecode(nil, s.bytes()); err != nil {
			s.fail("bad base64: %v", err)
		}
	})
	return data
}

// name is a string that is likely to come again.
func (s *jsonScanner) name() string {
	if s.next() != '"' {
		return s.text()
	}
	b := s.bytes()
	known := s.names.place(b)
	if *known == string(b) {
		return *known
	}
	if !utf8.Valid(b) {
		s.fail("a string that is not UTF-8")
		return ""
	}
	*known = string(b)
	return *known
}

// names has short strings that come again and again. One replaces another with the same hash: a map of all keys would be too large for the
// processor's cache, and slower than making the string anew.
type names [2048]string

var nameSeed = maphash.MakeSeed()

// place is where a name is, or should be kept. Nil keeps none.
func (n *names) place(name []byte) *string {
	if n == nil || len(name) > 256 {
		return new(string)
	}
	return &n[maphash.Bytes(nameSeed, name)%uint64(len(n))]
}

// literal is a number, true, false or null.
func (s *jsonScanner) literal() []byte {
	if s.next(); s.err != nil {
		return nil
	}
	start := s.at
	for s.at < len(s.b) && !ends(s.b[s.at]) {
		s.at++
	}
	if s.at == start {
		s.fail("expected a value, found %s", s.found())
	}
	return s.b[start:s.at]
}

// ends reports whether the byte ends a literal.
func ends(c byte) bool {
	switch c {
	case ',', ']', '}', ' ', '\t', '\r', '\n', ':', '"', '{', '[':
		return true
	}
	return false
}

func (s *jsonScanner) number() int64 {
	if n, ok := s.digits(); ok && n <= math.MaxInt64 {
		return int64(n)
	}
	word := s.literal()
	n, err := strconv.ParseInt(string(word), 10, 64)
	if err != nil && s.err == nil {
		s.fail("expected a whole number, found %q", word)
	}
	return n
}

// digits reads a number without a sign, as nearly all are; anything else is left to strconv.
func (s *jsonScanner) digits() (n uint64, ok bool) {
	s.next()
	at := s.at
	for ; at < len(s.b) && s.b[at]-'0' <= 9; at++ {
		n = 10*n + uint64(s.b[at]-'0')
	}
	length := at - s.at
	fits := length < 20 || length == 20 && s.b[s.at] == '1' && n >= 1e19 // otherwise it has wrapped around
	if length == 0 || !fits || at < len(s.b) && !ends(s.b[at]) || s.err != nil {
		return 0, false
	}
	s.at = at
	return n, true
}

func (s *jsonScanner) unsigned() uint64 {
	if n, ok := s.digits(); ok {
		return n
	}
	word := s.literal()
	n, err := strconv.ParseUint(string(word), 10, 64)
	if err != nil && s.err == nil {
		s.fail("expected a non-negative integer, found %q", word)
	}
	return n
}

func (s *jsonScanner) flag() bool {
	switch word := s.literal(); string(word) {
	case "true":
		return true
	case "false":
	default:
		s.fail("expected true or false, found %q", word)
	}
	return false
}

// null consumes a null if it comes next.
func (s *jsonScanner) null() bool {
	if s.next() != 'n' || !bytes.HasPrefix(s.b[s.at:], []byte("null")) {
		return false
	}
	s.at += len("null")
	return true
}

// skip reads any value; what it spans is left to encoding/json.
func (s *jsonScanner) skip() []byte {
	s.next()
	start := s.at
	switch s.next() {
	case '{':
		s.object(func([]byte) { s.skip() })
	case '[':
		s.array(func() { s.skip() })
	case '"':
		s.bytes()
	default:
		s.literal()
	}
	return s.b[start:s.at]
}

// unmarshal reads a value of a record that is rare.
func unmarshal[T any](s *jsonScanner) *T {
	value := new(T)
	raw := s.skip()
	if s.err == nil {
		if err := json.Unmarshal(raw, value); err != nil {
			s.fail("%v", err)
		}
	}
	return value
}
