package exchange

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"unicode"
)

// String is the form as a value of the vocabulary, so that equal values have one spelling: numbers by what they amount
// to, maps and sets in one order. Nil is "" alone and "nil" in a collection; see isNil.
func (n node) String() string {
	switch n.kind {
	case 0, 'n':
		return ""
	case 'l':
		return "[" + strings.Join(n.words(), " ") + "]"
	case 't':
		words := n.words()
		slices.Sort(words)
		return "#{" + strings.Join(slices.Compact(words), " ") + "}"
	case 'm':
		words := n.words()
		pairs := make([]string, 0, len(words)/2)
		for i := 0; i+1 < len(words); i += 2 {
			pairs = append(pairs, words[i]+" "+words[i+1])
		}
		slices.Sort(pairs)
		return "{" + strings.Join(pairs, ", ") + "}"
	}
	return n.text
}

// words are a collection's items. One whose text could be taken for several, or for nil, is quoted.
func (n node) words() []string {
	words := make([]string, len(n.items))
	for i, item := range n.items {
		words[i] = item.String()
		switch {
		case item.isNil():
			words[i] = "nil"
		case item.kind == 's' && (words[i] == "" || words[i] == "nil" || strings.ContainsAny(words[i], "[]{}\", \t\r\n")):
			words[i] = strconv.Quote(words[i])
		}
	}
	return words
}

func (n node) isNil() bool { return n.kind == 0 || n.kind == 'n' }

func (n node) isFalse() bool { return n.kind == 'b' && n.text == "false" }

// isList reports whether the form is a list or a set.
func (n node) isList() bool { return n.kind == 'l' || n.kind == 't' }

// isScalar reports whether the form is a value without parts.
func (n node) isScalar() bool { return !n.isNil() && !n.isList() && n.kind != 'm' }

// number is the form as a whole number.
func (n node) number() (int64, bool) {
	if n.kind != 'i' {
		return 0, false
	}
	i, err := strconv.ParseInt(n.text, 10, 64)
	return i, err == nil
}

// numeral is a word as a number, in the one spelling that equal numbers share, or else as a symbol.
func numeral(word string) node {
	digits := strings.TrimPrefix(strings.TrimPrefix(strings.TrimSuffix(word, "N"), "-"), "+")
	if digits != "" && !strings.ContainsFunc(digits, func(c rune) bool { return c < '0' || c > '9' }) {
		digits = strings.TrimLeft(digits, "0")
		switch {
		case digits == "":
			digits = "0"
		case word[0] == '-':
			digits = "-" + digits
		}
		return node{kind: 'i', text: digits}
	}
	f, err := strconv.ParseFloat(strings.TrimSuffix(word, "M"), 64)
	switch {
	case err != nil || strings.Trim(word, "+-.0123456789eEM") != "":
		return node{kind: 'y', text: word}
	case f == math.Trunc(f) && math.Abs(f) < 1<<53:
		return node{kind: 'i', text: strconv.FormatInt(int64(f), 10)}
	}
	return node{kind: 'f', text: strconv.FormatFloat(f, 'g', -1, 64)}
}

// element is a value as an element of a list that is kept as text: it has no white space, and ends with one.
func element(value node) string {
	text := value.String()
	if value.isNil() {
		return "nil "
	}
	if text == "" {
		return `"" `
	}
	if !strings.ContainsFunc(text, spaced) {
		return text + " "
	}
	var b strings.Builder
	for _, c := range text {
		if spaced(c) {
			fmt.Fprintf(&b, `\u%04x`, c)
		} else {
			b.WriteRune(c)
		}
	}
	return b.String() + " "
}

func spaced(c rune) bool { return unicode.IsSpace(c) || c == '\\' }
