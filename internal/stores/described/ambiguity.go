package described

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/history"
)

// ambiguousResult records both readings of a response, and the target-file line that would declare each.
func (x *exchange) ambiguousResult(known *familiar) history.Result {
	r := &x.reading
	condition := x.conditionFor(r.differsIn)
	both := &history.Ambiguity{
		Outcome: "ok", Value: x.valueRead(known),
		IfServed: x.servedLine(known, condition), IfError: "doubtful: " + listWith(x.client.API.Doubtful, condition),
	}
	if x.form.name == CAS && r.meaning == Success {
		both.Outcome = "won"
	}
	if x.aborted() {
		both.Outcome = "aborted"
	}
	op := history.Op{Request: x.request, Result: history.Result{By: x.answer.By, Said: &history.Said{Answer: x.quote(), Ambiguous: both}}}
	if r.resemblance == likelyServed {
		op.Assume(history.OK)
	} else {
		op.Assume(history.Unknown)
	}
	return op.Result
}

// servedLine returns the call's line with a condition that makes the response definite. Conditions replace the protocol's defaults, so
// the line also lists the responses that the trial has seen. An ellipsis stands for the other fields of a call that already has some.
func (x *exchange) servedLine(known *familiar, condition *Condition) string {
	f, r := x.form, &x.reading
	meaning := r.meaning
	switch {
	case r.garbled || x.readsMessage():
		meaning = Absent
	case meaning == Success && r.by != nil:
		condition = new(*r.by)
		condition.Status = x.answer.Status
	case meaning == Success:
		condition = x.usualCondition()
	}
	field, conditions := f.conditionsFor(meaning)
	if len(conditions) == 0 {
		conditions = known.conditionsFor(f.name, meaning)
	}
	others := "…"
	if f.Value+f.Encoding == "" && len(f.Levels)+len(f.Headers)+len(f.OK)+len(f.Absent)+len(f.Conflict) == 0 {
		others = fmt.Sprintf("send: %q", f.Send)
	}
	return fmt.Sprintf("%s: { %s, %s: %s }", f.name, others, field, listWith(conditions, condition))
}

func (known *familiar) conditionsFor(call string, meaning Meaning) (all Conditions) {
	for outcome, s := range known.shapes {
		if outcome.call == call && outcome.meaning == meaning {
			all = append(all, *s.condition)
		}
	}
	slices.SortFunc(all, func(a, b Condition) int { return strings.Compare(a.Status, b.Status) })
	return all
}

// listWith returns some conditions and one more as a YAML list.
func listWith(conditions Conditions, more *Condition) string {
	var items []string
	for _, c := range conditions {
		items = append(items, c.String())
	}
	if item := more.String(); !slices.Contains(items, item) {
		items = append(items, item)
	}
	return "[" + strings.Join(items, ", ") + "]"
}

// usualCondition spells out the protocol's default by which the response has its meaning.
func (x *exchange) usualCondition() *Condition {
	if x.answer.Meaning == Success && x.reading.meaning != Success {
		return x.conditionFor(x.form.valueField())
	}
	return &Condition{Status: x.answer.Status}
}

// valueField returns the path of a read's value, or "" if a condition can't name it.
func (f *form) valueField() string {
	if strings.Contains(f.Value, "{") {
		return ""
	}
	return f.Value
}

// redacted matches the beginning of what a secret is replaced with.
var redacted = regexp.MustCompile(`\{(env|init|login)\b`)

// conditionFor describes the response by a field, or else by its first words.
func (x *exchange) conditionFor(field string) *Condition {
	const mostWords, longest = 4, 60
	a, excerpt := &x.answer, x.client.excerpt
	c, text := &Condition{Status: excerpt(a.Status, longest), Field: excerpt(field, longest)}, strings.TrimSpace(a.Body)
	if field != "" {
		text = a.field(strings.Split(field, ".")...)
	}
	parts := redacted.Split(excerpt(text, longest), 2)
	text, hasSecret := parts[0], len(parts) > 1
	text, clipped := strings.CutSuffix(text, "…")
	words := strings.Fields(text)
	if !hasSecret && !clipped && len(words) <= 1 {
		c.Is = &text
		return c
	}
	if clipped && len(words) > 1 { // conditions only match whole words
		words = words[:len(words)-1]
	}
	if varying := slices.IndexFunc(words, hasDigit); varying > 0 {
		words = words[:varying]
	}
	c.Says = strings.Join(words[:min(len(words), mostWords)], " ")
	return c
}
