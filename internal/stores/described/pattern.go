package described

import (
	"encoding/base64"
	"regexp"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"
)

// patternOf returns a text of the exchange's answer without what the request has put into it.
func (x *exchange) patternOf(text string) string {
	if text == x.reading.raw || text == x.key || text == x.request.Value || x.client.sent.hasMessage(text) {
		return data
	}
	if isNumber(text) {
		return text
	}
	for _, key := range []string{x.key, escapeURL(x.key), base64.StdEncoding.EncodeToString([]byte(x.key))} {
		if key == "" {
			continue
		}
		if at := indexOfWords(text, key); at >= 0 {
			text = text[:at] + "0" + text[at+len(key):]
		}
	}
	if isNumber(text) {
		return data
	}
	return patternOf(text)
}

// patternOf returns the words of a text. Each series of words with digits becomes data.
func patternOf(text string) string {
	const comparedBytes = 16 << 10
	if isNumber(text) {
		return text
	}
	if decoded, err := base64.StdEncoding.DecodeString(text); err == nil && startsLikeValue(string(decoded)) {
		return data
	}
	var words []string
	for word := range strings.FieldsFuncSeq(head(text, comparedBytes), separatesWords) {
		switch {
		case !hasDigit(word):
			words = append(words, strings.ToLower(word))
		case len(words) == 0 || words[len(words)-1] != data:
			words = append(words, data)
		}
	}
	return strings.Join(words, " ")
}

func separatesWords(c rune) bool {
	return !unicode.IsLetter(c) && !unicode.IsDigit(c) && !strings.ContainsRune("._-", c)
}

func hasDigit(text string) bool { return strings.ContainsAny(text, "0123456789") }

func isNegative(text string) bool { return strings.HasPrefix(text, "-") && isNumber(text) }

func isNumber(text string) bool {
	const longest = 32
	if text == "" || len(text) > longest || strings.Trim(text, "0123456789+-.eE") != "" {
		return false
	}
	_, err := strconv.ParseFloat(text, 64)
	return err == nil
}

// startsLikeValue reports whether a text begins like the values of workloads do: 7f3a.1.2, or probe.3.
func startsLikeValue(text string) bool {
	const longestWord = 16
	dot := strings.IndexByte(text[:min(len(text), longestWord)], '.')
	if dot <= 0 || !hasDigit(text[dot+1:min(len(text), dot+2)]) {
		return false
	}
	return strings.IndexFunc(text[:dot], separatesWords) < 0 && (dot > 3 || !address.MatchString(text))
}

var address = regexp.MustCompile(`^[\w./:-]{1,64}:\d+\b`)

// isMessage reports whether what stands in the place of a value looks like a store's own words, such as "timeout" or -1. A damaged value
// mostly doesn't.
func isMessage(text string) bool {
	if startsLikeValue(text) || !utf8.ValidString(text) {
		return false
	}
	text = strings.TrimSpace(text)
	if text == "" || strings.ContainsFunc(text, func(c rune) bool { return unicode.IsControl(c) && !unicode.IsSpace(c) }) {
		return false
	}
	return !hasDigit(text) || strings.ContainsAny(text, " \n{[<_") || isNumber(text) || address.MatchString(text)
}
