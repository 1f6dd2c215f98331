package verdict

import (
	"regexp"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/model"
	"github.com/whitewater-kv/whitewater/internal/text/escape"
	"github.com/whitewater-kv/whitewater/internal/text/spelling"
)

// Count is a number with its noun.
func Count(n int, noun string) string { return spelling.Count(n, noun) }

// Unanswered says that all n things were left without an answer.
func Unanswered(n int, thing string) string {
	if n == 1 {
		return "the only " + thing + " got no response"
	}
	return "none of " + Count(n, thing) + " got a response"
}

// Text shortens what was recorded to what fits a cell.
func Text(recorded string) string { return ClipText(recorded, 160) }

// ValueShown is how many characters of a value a sentence shows.
const ValueShown = model.ValueShown

// paddingAtEnd matches the pseudo-random part of a value, after its first three characters.
var paddingAtEnd = regexp.MustCompile(`\.\d+\.\d+-[\w.]{3}([\w.]+)$`)

// ClipText shortens a text to a number of characters, and to fewer if it ends with padding, or with many equal ones.
func ClipText(recorded string, most int) string {
	runes := []rune(recorded)
	if len(runes) <= most {
		return recorded
	}
	runes = runes[:most-1]
	if at := paddingAtEnd.FindStringSubmatchIndex(string(runes)); at != nil {
		return string(runes)[:at[2]] + "…"
	}
	const same = 3 // of equal characters at the end
	equal := 1
	for equal < len(runes) && runes[len(runes)-1-equal] == runes[len(runes)-1] {
		equal++
	}
	runes = runes[:len(runes)-max(equal-same, 0)]
	return string(runes) + "…"
}

// ClipLine shortens a text to so many characters, and makes it one line that a terminal can show.
func ClipLine(text string, most int) string {
	return ClipText(escape.Terminal(strings.Join(strings.Fields(text), " ")), most)
}
