package summary

import (
	"regexp"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/records/optext"
)

// wordy is how long an answer may be before the pairs that a counterexample does not speak of are left out of it.
const wordy = 160

// Say returns the request and the answer of an operation of the counterexample. Of a long answer it keeps the pairs whose keys the
// finding names, if there are any.
func (c Counterexample) Say(op history.Op) (asked, told string) {
	asked, told = optext.Say(op)
	if len(told) <= wordy {
		return asked, told
	}
	groups := pairs.FindAllString(told, -1)
	named := func(group string) bool {
		_, group, _ = strings.Cut(group, "(")
		key, _, _ := strings.Cut(strings.TrimSuffix(group, ")"), " ")
		return slices.Contains(c.Finding.Keys, strings.Trim(key, `"`))
	}
	if len(groups) < 3 || !slices.ContainsFunc(groups, named) {
		return asked, told
	}
	told = pairs.ReplaceAllStringFunc(told, func(group string) string {
		if named(group) {
			return group
		}
		return "…"
	})
	return asked, dots.ReplaceAllString(told, "…")
}

var (
	pairs = regexp.MustCompile(`(?:\w+=)?\((?:[^()"]|"(?:[^"\\]|\\.)*")*\)`)
	dots  = regexp.MustCompile(`…(?: …)+`)
)
