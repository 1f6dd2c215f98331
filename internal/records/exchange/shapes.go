package exchange

import (
	"fmt"
	"hash/maphash"
	"slices"

	"github.com/whitewater-kv/whitewater/history"
)

// shapes are the forms of the values that were given to a key. An answer of another form, such as a value with its version, isn't
// taken apart: its parts would look like values that were never written.
type shapes struct {
	scalars, lists, maps bool
	values               map[uint64]bool // the hashes of all scalars, of which there may be millions
	fields               map[string]bool // of all maps
	words                bool            // some scalar is a keyword or a boolean
	repeated             bool            // some scalar was given twice
}

func (s *shapes) add(value node) {
	if s.values == nil {
		s.values, s.fields = map[uint64]bool{}, map[string]bool{}
	}
	switch {
	case value.isScalar():
		s.repeated = s.repeated || s.has(value.text)
		s.words = s.words || value.kind == 'k' || value.kind == 'b'
		s.scalars, s.values[maphash.String(seed, value.text)] = true, true
	case value.isList():
		s.lists = true
	case value.kind == 'm':
		s.maps = true
		for i := 0; i < len(value.items); i += 2 {
			s.fields[value.items[i].String()] = true
		}
	}
}

var seed = maphash.MakeSeed()

// has reports whether a scalar with this text was given.
func (s *shapes) has(text string) bool { return s.values[maphash.String(seed, text)] }

// fits reports whether an answer has the form of a value that was given.
func (s *shapes) fits(value node) bool {
	switch {
	case value.isNil():
		return true
	case value.isList():
		return s.lists
	case value.kind == 'm':
		for i := 0; i < len(value.items); i += 2 {
			if !s.fields[value.items[i].String()] {
				return false
			}
		}
		return s.maps
	case value.kind == 'k' || value.kind == 'b': // such as :not-found
		return s.words || s.has(value.text)
	}
	return s.scalars || !s.lists && !s.maps
}

// holds reports whether an answer is nil, or a list of values that fit.
func (s *shapes) holds(answer node) bool {
	return answer.isNil() || answer.isList() && !slices.ContainsFunc(answer.items, func(item node) bool { return !s.fits(item) })
}

// readable reports whether a register can hold what a read answered.
func (t *translator) readable(key string, answer node) bool {
	if wrote := &t.of(key).wrote; wrote.fits(answer) || wrote.values == nil && !answer.isScalar() { // without writes, any form is as good
		return true
	}
	initial := t.in.initialForm()
	if t.byKey(initial) {
		return slices.ContainsFunc(initial.items, func(value node) bool { return value.String() == answer.String() })
	}
	return !initial.isNil() && answer.String() == initial.String()
}

// listable reports whether a read answered a list that appends can make, or its text.
func (t *translator) listable(key string, answer node) bool {
	wrote := &t.of(key).wrote
	return wrote.holds(answer) || answer.kind == 's' || answer.isScalar() && wrote.fits(answer)
}

// What answers were expected to be.
const (
	likeWrites   = "a value of the same type as the written values"
	likeElements = "a list of elements of the same type as the added elements"
)

// unread notes that an answer has a form that isn't understood. It isn't judged, so the history can't pass.
func (t *translator) unread(op *operation, answer node, expected string) (history.Request, history.Result, bool) {
	if t.unreadable++; t.unreadable == 1 {
		t.firstUnread = fmt.Sprintf("line %d: :%s returned %s; expected %s", op.answerLine, op.f, excerpt(answer), expected)
	}
	return leftOut()
}

// excerpt is the beginning of a value, for a message.
func excerpt(value node) string {
	const most = 40
	text := []rune(vector(value).words()[0])
	if len(text) > most {
		return string(text[:most]) + "…"
	}
	return string(text)
}

// entries are the keys and values of a map, or of a list of pairs with different keys, in turns.
func entries(answer node) (items []node, ok bool) {
	if answer.kind == 'm' {
		return answer.items, true
	}
	seen := map[string]bool{}
	for _, pair := range answer.items {
		if pair.kind != 'l' || len(pair.items) != 2 || seen[pair.items[0].String()] {
			return nil, false
		}
		seen[pair.items[0].String()] = true
		items = append(items, pair.items...)
	}
	return items, answer.isList()
}
