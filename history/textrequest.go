package history

import (
	"slices"
	"strings"
)

// String is the request as text, as in Op.String.
func (r Request) String() string {
	t := &text{}
	t.request(r)
	return string(t.b)
}

// ParseRequest reads a request in the form that Request.String writes: "put x 1 lease=7".
func ParseRequest(line string) (Request, error) {
	s := &scanner{line: line}
	var r Request
	s.request(&r)
	return r, s.finish()
}

func (t *text) request(r Request) {
	if r.Kind >= kinds {
		t.bare("invalid")
		return
	}
	form := forms[r.Kind]
	if r.Step {
		t.bare("step")
	}
	t.bare(form.verb)
	for _, name := range form.fields {
		t.value(requestFields.option(name)(&r))
	}
	writeOptions(t, &r, requestFields, form.fields...)
	if r.Options != nil {
		writeOptions(t, r.Options, optionFields)
	}
	if len(r.If) > 0 {
		t.bare("if")
		t.block(len(r.If), func(i int) { t.compare(r.If[i]) })
	}
	for _, side := range []struct {
		name string
		ops  []Request
	}{{"then", r.Then}, {"else", r.Else}} {
		if len(side.ops) > 0 {
			t.bare(side.name)
			t.block(len(side.ops), func(i int) { t.request(side.ops[i]) })
		}
	}
}

// block writes a list in braces, separated by semicolons.
func (t *text) block(n int, each func(i int)) {
	t.open("{")
	for i := range n {
		if i > 0 {
			t.close(";")
		}
		each(i)
	}
	t.close("}")
}

// block reads a list in braces, separated by semicolons.
func (s *scanner) block(each func()) {
	s.enter()
	s.expect("{")
	for s.err == nil {
		each()
		if !s.accept(";") {
			break
		}
	}
	s.expect("}")
	s.leave()
}

func (s *scanner) request(r *Request) {
	r.Step = s.keyword("step")
	r.Kind = s.kind()
	for _, name := range forms[r.Kind].fields {
		s.value(requestFields.option(name)(r))
	}
	if s.ahead("->") {
		return
	}
	var options Options
	for readOption(s, r, requestFields) || readOption(s, &options, optionFields) {
	}
	if s.optionAhead() {
		s.unknownOption(requestFields.optionNames() + ", " + optionFields.optionNames())
	}
	if options != (Options{}) {
		r.Options = &options
	}
	if s.keyword("if") {
		s.block(func() { r.If = append(r.If, s.compare()) })
	}
	if s.keyword("then") {
		s.block(func() { s.request(grow(&r.Then)) })
	}
	if s.keyword("else") {
		s.block(func() { s.request(grow(&r.Else)) })
	}
}

func (s *scanner) kind() Kind {
	verb := s.peek()
	if k := slices.Index(verbs, verb); k >= 0 {
		s.at += len(verb)
		return Kind(k)
	}
	s.fail("expected a request, found %s; allowed: %s", s.rest(), strings.Join(verbs, ", "))
	return Get
}

// operators in the order of trying: the longer first.
var operators = []string{"!=", "=", "<", ">"}

var targets = []string{"value", "version", "mod", "create", "lease"}

func (t *text) compare(c Compare) {
	t.bare(c.Target)
	t.word(c.Key)
	writeOptions(t, &c, compareFields)
	t.bare(c.Op)
	if c.Target == "value" {
		t.word(c.Value)
		return
	}
	t.value(&c.Number)
}

func (s *scanner) compare() Compare {
	var c Compare
	for _, target := range targets {
		if s.keyword(target) {
			c.Target = target
			break
		}
	}
	if c.Target == "" {
		s.fail("expected what to compare, found %s; allowed: %s", s.rest(), strings.Join(targets, ", "))
	}
	c.Key = s.word("a key")
	readOption(s, &c, compareFields)
	for _, op := range operators {
		if s.accept(op) {
			c.Op = op
			break
		}
	}
	if c.Op == "" {
		s.fail("expected a comparison, found %s; allowed: %s", s.rest(), strings.Join(operators, " "))
	}
	if c.Target == "value" {
		c.Value = s.word("a value")
	} else {
		c.Number = s.number("a number")
	}
	return c
}
