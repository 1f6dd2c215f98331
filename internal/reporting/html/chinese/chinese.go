// Package chinese translates the sentences of reports into Simplified Chinese.
//
// The text files next to this one have an English sentence in a line, and its translation, indented, in the next. Sentences contain
// values:
//
//	%d %x %q %s   a number, a hexadecimal number, a quoted text, any text: they stay as they are
//	%t            text that is translated, too, except for a single word, which may be a key or a value
//	%w            the same, and a single word is translated, too
//	…             at the beginning or end of a sentence: the rest, which is translated by itself
//	(s)           the sentence is translated with and without the s
//
// In a translation, $1 is the first value, and … the rest. The order of sentences doesn't matter: if several fit a text, the one is used
// that leaves the least of it in English.
//
// Titles and labels need an entry. A sentence without one stays in English. Delete an entry together with its text.
package chinese

import (
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Bounds for a text that is translated: its length in bytes, how many sentences may contain each other, and how many are tried.
const (
	longest = 8 << 10
	deepest = 20
	most    = 2000
)

// Translate returns a text in Chinese. It returns false if there is no translation.
func Translate(text string) (string, bool) {
	if len(text) > longest {
		return "", false
	}
	t := translator{dictionary: load(), done: map[string]translation{}}
	found := t.value("%w", text, deepest)
	return found.text, found.known > 0
}

// translator translates one text. Its parts are translated once.
type translator struct {
	*dictionary
	done  map[string]translation
	tried int
}

// translation is a text in Chinese. known is how much of the original was translated, in bytes.
type translation struct {
	text  string
	known int
}

// value translates a value of a sentence, according to its kind.
func (t *translator) value(kind, text string, depth int) translation {
	switch kind {
	case "%w":
		if word, ok := t.words[text]; ok {
			return translation{word, len(text)}
		}
		fallthrough
	case "%t", rest:
		return t.translate(text, depth)
	}
	return translation{}
}

func (t *translator) translate(text string, depth int) translation {
	if chinese, ok := t.fixed[text]; ok {
		return translation{chinese, len(text)}
	}
	best, ok := t.done[text]
	if ok || depth == 0 {
		return best
	}
	for _, s := range t.fitting(text) {
		if t.tried++; t.tried > most {
			break
		}
		found := s.form().FindStringSubmatch(text)
		if found == nil {
			continue
		}
		values, known := found[1:], 0
		for i, kind := range s.kinds {
			if value := t.value(kind, values[i], depth-1); value.known > 0 {
				values[i], known = value.text, known+value.known
			}
		}
		if known += s.size; known > best.known && (s.word != "" || known > s.size) { // without a word, it is only punctuation
			best = translation{s.fill(values), known}
		}
	}
	t.done[text] = best
	return best
}

// fitting returns the sentences that may fit a text. If several translate equally much, the first of them is used.
func (d *dictionary) fitting(text string) (found []*sentence) {
	all := append(words(text), "")
	slices.Sort(all)
	for _, word := range slices.Compact(all) {
		for _, s := range d.byWord[word] {
			if s.within(text) {
				found = append(found, s)
			}
		}
	}
	slices.SortFunc(found, func(a, b *sentence) int { return a.rank - b.rank })
	return found
}

// within reports whether the texts between the sentence's values stand in a text, in their order.
func (s *sentence) within(text string) bool {
	if !strings.HasPrefix(text, s.texts[0]) || !strings.HasSuffix(text, s.texts[len(s.texts)-1]) {
		return false
	}
	for _, own := range s.texts {
		_, after, ok := strings.Cut(text, own)
		if !ok {
			return false
		}
		text = after
	}
	return true
}

func words(text string) []string {
	return strings.FieldsFunc(text, func(r rune) bool { return !unicode.IsLetter(r) })
}

// fill puts values into the translation.
func (s *sentence) fill(values []string) (text string) {
	for _, part := range s.chinese {
		if i := slices.Index(s.names, part); i >= 0 {
			part = values[i]
		}
		text = join(text, part)
	}
	return text
}

// join puts two parts of a sentence together. Between Chinese and Latin letters or digits stands a space, but none next to Chinese
// punctuation or between two Chinese characters.
func join(a, b string) string {
	left, right := strings.TrimRight(a, " "), strings.TrimLeft(b, " ")
	last, _ := utf8.DecodeLastRuneInString(left)
	first, _ := utf8.DecodeRuneInString(right)
	switch {
	case left == "" || right == "" || !wide(last) && !wide(first):
		return a + b
	case wide(last) && wide(first), wide(last) && !letter(last), wide(first) && !letter(first):
		return left + right
	case letter(last) && letter(first):
		return left + " " + right
	}
	return a + b
}

// wide reports whether a character is a Chinese one, or Chinese punctuation.
func wide(r rune) bool {
	return unicode.Is(unicode.Han, r) || r >= 0x3000 && r <= 0x303f || r >= 0xff00 && r <= 0xffef || r == '“' || r == '”'
}

func letter(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) }
