// Package optext describes an operation for the reader of a proof.
package optext

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/whitewater-kv/whitewater/history"
)

// Say returns the request and the answer of an operation as text, without client, time, revision, and member.
func Say(op history.Op) (asked, told string) {
	said := op.Result.Said
	op.Result.By, op.Result.Said = "", nil // reports show the member beside these
	text := op.String()
	if _, rest, ok := strings.Cut(text, "] "); ok {
		text = rest
	}
	text = leases.ReplaceAllStringFunc(shorten(text), hex)
	asked, told, _ = strings.Cut(text, " -> ")
	words := slices.DeleteFunc(strings.Fields(told), func(word string) bool {
		return slices.ContainsFunc([]string{"rev=", "mod=", "term=", "member=", "cluster="}, func(field string) bool { return strings.HasPrefix(word, field) })
	})
	if said != nil && !strings.Contains(op.Result.Error, said.Answer) && !onlyValue.MatchString(said.Answer) {
		// Outside of HTTP, the client records the status OK before the body of every successful response.
		words = append(words, "(response: “"+strings.TrimPrefix(said.Answer, "OK ")+"”)")
	}
	return asked, strings.Join(words, " ")
}

// onlyValue matches the answers of a store that have nothing but a status and a value.
var onlyValue = regexp.MustCompile(`^\S+ …$`)

// shorten leaves out the middle of very long words, such as values of a megabyte.
func shorten(text string) string {
	const most, kept, last = 1000, 200, 4 // what ends a word are quotes and parentheses
	if len(text) <= most {
		return text
	}
	words := strings.Split(text, " ")
	for i, word := range words {
		if len(word) > most {
			words[i] = strings.ToValidUTF8(word[:kept], "") + "…" + strings.ToValidUTF8(word[len(word)-last:], "")
		}
	}
	return strings.Join(words, " ")
}

// leases are a lease's number where it is named as one: etcd's tools, its keys and checkers' sentences write it in
// hexadecimal digits.
var leases = regexp.MustCompile(`\blease=-?\d+|^(?:keepalive|revoke|ttl|timetolive) -?\d+|(\(\S+ \S+ \d+ )-?\d+\)`)

func hex(found string) string {
	i := strings.LastIndexAny(found, "= ") + 1
	digits, end := found[i:], ""
	if strings.HasSuffix(digits, ")") {
		digits, end = digits[:len(digits)-1], ")"
	}
	n, err := strconv.ParseInt(digits, 10, 64)
	if err != nil {
		return found
	}
	return found[:i] + fmt.Sprintf("%x", uint64(n)) + end
}
