package summary

import (
	"fmt"
	"strings"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// unfamiliarTally counts the responses to the load that the figures take for errors, although the target file doesn't say that they are.
type unfamiliarTally struct {
	all, unfamiliar int
	first           history.Result
}

func (t *unfamiliarTally) add(op *history.Op) {
	t.all++
	if !history.Unfamiliar(op.Result.Error) {
		return
	}
	if t.unfamiliar == 0 {
		t.first = op.Result
	}
	t.unfamiliar++
}

func (t *unfamiliarTally) gaps() []history.Coverage {
	if t.unfamiliar == 0 {
		return nil
	}
	response := verdict.ClipLine(strings.TrimPrefix(t.first.Error, history.UnfamiliarAnswer), 200)
	gap := fmt.Sprintf("the figures count unfamiliar responses as errors (%d of %d), such as `%s`", t.unfamiliar, t.all, response)
	if t.first.Ambiguous() {
		gap += fmt.Sprintf("; if that is wrong, put `%s` in the target file", t.first.Said.Ambiguous.IfServed)
	}
	return []history.Coverage{{Name: "responses", Needed: t.all, Got: t.all - t.unfamiliar, Optional: true, Gap: gap}}
}
