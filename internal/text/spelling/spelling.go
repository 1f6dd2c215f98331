// Package spelling puts words into messages: counts, lists of names, and corrections for mistyped words.
package spelling

import (
	"fmt"
	"strings"
)

// UnknownError is the error of a word that isn't among the allowed ones.
type UnknownError struct {
	What, Word string // "field", "load.raet"
	Allowed    []string
}

func (e *UnknownError) Error() string {
	return fmt.Sprintf("unknown %s %q%s\n   allowed: %s", e.What, e.Word, Meant(e.Word, e.Allowed), strings.Join(e.Allowed, ", "))
}

// Meant returns a suggestion to append to the error about an unknown word, or "" if no allowed word is similar.
func Meant(word string, allowed []string) string {
	if near := Nearest(word, allowed); near != "" {
		return fmt.Sprintf(" (did you mean %q?)", near)
	}
	return ""
}

// longestWord is the maximum length of a word to correct. Longer ones are unlikely to be typing errors.
const longestWord = 60

// Nearest returns the most similar allowed word, or "".
func Nearest(word string, allowed []string) string {
	if len(word) > longestWord {
		return ""
	}
	best, least := "", 1+max(1, len(word)/3)
	for _, candidate := range allowed {
		if d := typos(strings.ToLower(word), strings.ToLower(candidate)); d < least {
			best, least = candidate, d
		}
	}
	if best != "" || len(word) < 3 {
		return best
	}
	for _, candidate := range allowed {
		if strings.HasPrefix(candidate, word) || strings.HasPrefix(word, candidate) {
			return candidate
		}
	}
	return ""
}

// typos returns the number of letters to insert, delete, replace, or swap with their neighbor to turn a into b (optimal
// string alignment).
func typos(a, b string) int {
	x, y := []rune(a), []rune(b)
	rows := make([][]int, len(x)+1)
	for i := range rows {
		rows[i] = make([]int, len(y)+1)
		rows[i][0] = i
	}
	for j := range rows[0] {
		rows[0][j] = j
	}
	for i := 1; i <= len(x); i++ {
		for j := 1; j <= len(y); j++ {
			cost := 1
			if x[i-1] == y[j-1] {
				cost = 0
			}
			rows[i][j] = min(rows[i-1][j]+1, rows[i][j-1]+1, rows[i-1][j-1]+cost)
			if i > 1 && j > 1 && x[i-1] == y[j-2] && x[i-2] == y[j-1] {
				rows[i][j] = min(rows[i][j], rows[i-2][j-2]+1)
			}
		}
	}
	return rows[len(x)][len(y)]
}

// Count returns a number, or its digits, with a noun: "1 run", or "2 runs".
func Count[N int | string](number N, noun string) string {
	if fmt.Sprint(number) != "1" {
		noun += "s"
	}
	return fmt.Sprint(number, " ", noun)
}

// Join is strings.Join for names that have a type of their own, such as those of members.
func Join[Name ~string](names []Name, separator string) string {
	var texts []string
	for _, name := range names {
		texts = append(texts, string(name))
	}
	return strings.Join(texts, separator)
}

// FirstFew returns the first items of a long list, and one that counts the rest. more is its format, such as "and %d more".
func FirstFew(items []string, most int, more string) []string {
	if len(items) <= most {
		return items
	}
	return append(items[:most:most], fmt.Sprintf(more, len(items)-most))
}
