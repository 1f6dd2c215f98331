package described

import (
	"strconv"
	"strings"
)

// searchedBytes is how much of a response is searched for secrets. It is far more than is ever quoted.
const searchedBytes = 16 << 10

// excerpt returns the beginning of a text for a message. Secrets are removed first, because clipping could make them unrecognizable.
func (all *Clients) excerpt(text string, maxBytes int) string {
	return clip(all.redact(head(text, searchedBytes)), maxBytes)
}

func (all *Clients) redact(text string) string {
	if all.redactor.Load() == nil {
		all.redactor.CompareAndSwap(nil, new(all.API.Secrets.Redactor()))
	}
	return all.redactor.Load().Redact(text)
}

func head(text string, maxBytes int) string { return text[:min(len(text), maxBytes)] }

// clip shortens what a store has said to a part of one line.
func clip(text string, most int) string {
	if len(text) <= most && isPlainLine(text) {
		return strings.Clone(text)
	}
	short := strings.Join(strings.Fields(strings.Clone(head(text, most))), " ") // a substring would keep the whole text in memory
	if len(text) > most {
		short += "…"
	}
	return strings.Map(func(c rune) rune {
		if !strconv.IsPrint(c) {
			return '?'
		}
		return c
	}, short)
}

// isPlainLine reports whether a text is printable ASCII with single spaces between its words.
func isPlainLine(text string) bool {
	previous := byte(' ')
	for _, c := range []byte(text) {
		if c < ' ' || c > '~' {
			return false
		}
		if c == ' ' && previous == ' ' {
			return false
		}
		previous = c
	}
	return previous != ' '
}
