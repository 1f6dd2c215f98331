package history

import (
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"time"
)

// writeOptions writes each field that is set as "name=value", or a flag as its name, except those that were written by position.
func writeOptions[T any](t *text, x *T, fields *table[T], written ...string) {
	for _, f := range fields.options {
		value := f.in(x)
		if unset(value) || slices.Contains(written, f.text) {
			continue
		}
		switch value := value.(type) {
		case *bool:
			t.bare(f.text)
		case *[]KV: // the option is repeated
			for _, kv := range *value {
				t.open(f.text + "=")
				t.pair(kv)
			}
		default:
			t.open(f.text + "=")
			t.value(value)
		}
	}
}

// unset reports whether a field has the value that it has if a line leaves it out.
func unset(field any) bool {
	switch v := field.(type) {
	case *string:
		return *v == ""
	case *int64:
		return *v == 0
	case *bool:
		return !*v
	case *otherWatch:
		return *v == -1
	case *time.Time:
		return v.IsZero()
	}
	v := reflect.ValueOf(field).Elem()
	return v.IsZero() || v.Kind() == reflect.Slice && v.Len() == 0
}

// readOption reads one option if it comes next.
func readOption[T any](s *scanner, x *T, fields *table[T]) bool {
	s.space()
	start := s.at
	name, hasValue := s.option()
	if !hasValue {
		name = s.peek()
	}
	in := fields.option(name)
	if in == nil {
		s.at = start
		return false
	}
	switch flag, isFlag := in(x).(*bool); {
	case hasValue && isFlag:
		s.at = start
		s.fail("%q is a flag and takes no value", name)
	case hasValue:
		s.value(in(x))
	case isFlag:
		*flag = true
		s.at += len(name)
	default:
		return false
	}
	return s.err == nil
}

// readOptions reads the options that come next; all must be the record's.
func readOptions[T any](s *scanner, x *T, fields *table[T]) {
	for readOption(s, x, fields) {
	}
	if s.optionAhead() {
		s.unknownOption(fields.optionNames())
	}
}

// withOptions returns a record with the options that come next.
func withOptions[T any](s *scanner, x T, fields *table[T]) T {
	readOptions(s, &x, fields)
	return x
}

func (s *scanner) unknownOption(allowed string) {
	s.failUnknown("unknown option %q; allowed: %s", s.peek(), allowed)
}

// value writes what a field points to.
func (t *text) value(field any) {
	switch v := field.(type) {
	case *string:
		t.word(*v)
	case *payload:
		t.word(string(*v))
	case *NodeID:
		t.word(string(*v))
	case *Effect:
		t.word(string(*v))
	case *int64:
		t.bare(strconv.FormatInt(*v, 10))
	case *int:
		t.bare(strconv.Itoa(*v))
	case *otherWatch:
		t.bare(strconv.Itoa(int(*v)))
	case *uint64:
		t.bare(strconv.FormatUint(*v, 10))
	case *uint32:
		t.bare(strconv.FormatUint(uint64(*v), 10))
	case *bool:
		t.bare(strconv.FormatBool(*v))
	case *float64:
		t.bare(strconv.FormatFloat(*v, 'g', -1, 64))
	case *time.Duration:
		t.bare(v.String())
	case *time.Time:
		t.bare(v.Format(time.RFC3339Nano))
	default:
		t.open("(")
		for _, part := range parts(reflect.ValueOf(field).Elem()) {
			t.value(part)
		}
		t.close(")")
	}
}

// parts returns pointers to what stands in parentheses: the elements of a list, or the fields of a small struct such as a LeaderKey.
func parts(v reflect.Value) (pointers []any) {
	switch {
	case v.Kind() == reflect.Slice:
		for i := range v.Len() {
			pointers = append(pointers, v.Index(i).Addr().Interface())
		}
	case v.Kind() == reflect.Struct:
		for i := range v.NumField() {
			pointers = append(pointers, v.Field(i).Addr().Interface())
		}
	case v.Kind() != reflect.Pointer:
		panic(fmt.Sprintf("history: the text form has no words for a field of type %s", v.Type()))
	case !v.IsNil():
		return parts(v.Elem())
	}
	return pointers
}

// value reads what a field points to.
func (s *scanner) value(field any) {
	const aWord = "a word or a quoted string"
	switch v := field.(type) {
	case *string:
		*v = s.word(aWord)
	case *payload:
		*v = payload(s.word(aWord))
	case *NodeID:
		*v = NodeID(s.word("a node"))
	case *Effect:
		*v = Effect(s.word("an effect"))
	case *int64:
		*v = s.number("a number")
	case *int:
		*v = int(s.number("a number"))
	case *otherWatch:
		*v = otherWatch(s.number("a watch's number"))
	case *uint64:
		*v = s.unsigned("a number")
	case *uint32:
		*v = s.hash()
	case *bool:
		word := s.word("true or false")
		if word != "true" && word != "false" {
			s.fail("expected true or false, found %q", word)
		}
		*v = word == "true"
	case *float64:
		*v = s.rate()
	case *time.Duration:
		*v = s.duration("a time")
	case *time.Time:
		*v = s.date()
	case *[]KV:
		*v = append(*v, s.pair())
	default:
		s.parenthesized(reflect.ValueOf(field).Elem())
	}
}

// parenthesized reads a list, or a small struct.
func (s *scanner) parenthesized(v reflect.Value) {
	s.expect("(")
	if v.Kind() == reflect.Slice {
		for s.err == nil && !s.accept(")") {
			if s.done() {
				s.expect(")")
			}
			element := reflect.New(v.Type().Elem())
			s.value(element.Interface())
			v.Set(reflect.Append(v, element.Elem()))
		}
		return
	}
	if v.SetZero(); s.accept(")") {
		return
	}
	if v.Kind() == reflect.Pointer {
		v.Set(reflect.New(v.Type().Elem()))
	}
	for _, part := range parts(v) {
		if _, isFlag := part.(*bool); isFlag && s.ahead(")") { // earlier releases wrote a Usage and an Attempt without their last fields
			break
		}
		s.value(part)
	}
	s.expect(")")
}

func (s *scanner) hash() uint32 {
	sum := s.unsigned("a hash")
	if sum > 1<<32-1 {
		s.fail("a hash has 32 bits, found %d", sum)
	}
	return uint32(sum)
}

func (s *scanner) rate() float64 {
	word := s.word("a rate")
	rate, err := strconv.ParseFloat(word, 64)
	if err != nil || !(rate >= 0) || rate > 1e12 {
		s.fail("expected a rate (operations per second), found %q", word)
		return 0
	}
	return rate
}

func (s *scanner) date() time.Time {
	word := s.word("a time of day")
	at, err := time.Parse(time.RFC3339Nano, word)
	if err != nil {
		s.fail("expected a time such as 2026-11-22T06:15:00Z, found %q", word)
	}
	return at
}
