package described

import (
	"slices"
	"strings"
)

// familiar has the answers whose meanings a trial has confirmed. It doesn't change after the trial.
type familiar struct {
	shapes    map[outcome]*shape
	endings   []string // the line breaks that have followed values
	openEnded bool     // an answer to a read was
}

// outcome is a kind of answer to a call.
type outcome struct {
	call    string
	meaning Meaning
	status  string
}

// sample is an answer with its reading.
type sample struct {
	outcome
	answer    Answer
	leaves    []leaf
	condition *Condition
	wholeBody bool // the body is the value
}

// Learn says that the answer in a trace has proved to mean what it was taken for. It must not be called after EndTrial.
func (all *Clients) Learn(t Trace) {
	s, learned := t.sample, &all.learned
	if s == nil {
		return
	}
	if learned.shapes == nil {
		learned.shapes = map[outcome]*shape{}
	}
	if learned.shapes[s.outcome] == nil {
		learned.shapes[s.outcome] = &shape{parts: map[string]*part{}, condition: s.condition}
	}
	learned.openEnded = learned.openEnded || s.call == Read && s.answer.openEnded
	if !s.wholeBody {
		learned.shapes[s.outcome].add(s.answer.Body, s.leaves)
		return
	}
	if s.call != Read {
		return
	}
	if ending := s.answer.Body[len(strings.TrimRight(s.answer.Body, "\r\n")):]; !slices.Contains(learned.endings, ending) {
		learned.endings = append(learned.endings, ending)
	}
}

// EndTrial has clients doubt all answers that are unlike those that they have learned. Maelstrom's protocol leaves no room for doubt.
func (all *Clients) EndTrial() {
	if all.API.Protocol == Maelstrom {
		return
	}
	for _, s := range all.learned.shapes {
		s.settle()
	}
	all.known.Store(&all.learned)
}

// withoutEnding removes the line break that the store adds to each value. Any further one is part of the value.
func (known *familiar) withoutEnding(body string) string {
	if known == nil || len(known.endings) != 1 || body == "\n" || body == "\r\n" {
		return strings.TrimRight(body, "\r\n")
	}
	return strings.TrimSuffix(body, known.endings[0])
}

// doubt notes in the exchange's reading how the answer differs from those of the trial. The user's word for a status stands, and the
// reading keeps its field then.
func (known *familiar) doubt(x *exchange) {
	r, a := &x.reading, &x.answer
	if !r.definite() {
		known.reconsider(x)
		return
	}
	found, field := known.compare(x)
	if found == confirmed && r.meaning == Success {
		r.field = ""
	}
	if found == confirmed || r.by != nil && r.by.Status != "" {
		return
	}
	switch {
	case r.value != "" && !x.readsMessage():
		found = likelyServed
	case x.form.reads() && (a.Meaning == Success || a.Meaning == Absent): // even an error message may stand for a lost value
		found = min(found, unclear)
	case !x.form.reads() && a.Meaning != Success && found == unclear: // an error status with an unknown text acknowledges nothing
		found = plainError
	}
	r.resemblance, r.differsIn = found, field
}

// reconsider finds the responses that the description leaves indeterminate, but that have a meaning at face value: a read whose value
// can't be extracted, and a write that is acknowledged as usual beside something that looks like an error.
func (known *familiar) reconsider(x *exchange) {
	r, a := &x.reading, &x.answer
	if a.Meaning != Success || r.by != nil {
		return
	}
	if x.form.reads() && r.meaning == Misfit {
		r.meaning, r.value, r.resemblance, r.garbled = Success, r.raw, unclear, true
		r.differsIn = known.distinguishingField(x)
		if a.document() == nil {
			r.value = strings.TrimSpace(a.Body)
		}
		return
	}
	s := known.shapes[outcome{x.form.name, Success, a.Status}]
	if s == nil || x.form.reads() || len(x.form.OK) > 0 {
		return
	}
	if c := s.compare(x); c.affirmed {
		r.meaning, r.resemblance = Success, unclear
		_, r.differsIn = c.worst()
	}
}

// compare returns how closely an answer matches those of the trial, and the field that sets it apart; "" = the whole body.
func (known *familiar) compare(x *exchange) (found resemblance, field string) {
	r, a := &x.reading, &x.answer
	s := known.shapes[outcome{x.form.name, r.meaning, a.Status}]
	switch {
	case x.readsMessage():
		return unclear, x.form.valueField()
	case s == nil && a.Meaning == Doubtful:
		return plainError, ""
	case s == nil && a.Meaning == Success && r.meaning == Success: // such as 204 after 200
		found, field = new(shape).compare(x).worst()
		return max(found, likelyServed), field
	case s == nil:
		return unclear, known.distinguishingField(x)
	case x.form.name == ReadList && r.value != "": // no two lists have the same shape
		return confirmed, ""
	case x.bodyIsValue(), slices.Contains(s.bodies, a.Body):
		return confirmed, ""
	}
	return s.compare(x).worst()
}

// distinguishingField compares a response that has no shape of its own with the others that have its status. A condition on a whole JSON
// body would include indexes and terms, and never match again.
func (known *familiar) distinguishingField(x *exchange) string {
	for _, meaning := range []Meaning{Absent, Success} {
		if s := known.shapes[outcome{x.form.name, meaning, x.answer.Status}]; s != nil && x.answer.document() != nil {
			_, field := s.compare(x).worst()
			return field
		}
	}
	return ""
}

// readsMessage reports whether a read has the store's own words in place of a value.
func (x *exchange) readsMessage() bool {
	value := x.reading.value
	if x.form.name == ReadList {
		return !onlyNumbers(value)
	}
	return value != "" && isMessage(value) && !x.client.sent.hasMessage(value)
}
