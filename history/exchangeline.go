package history

import (
	"bytes"
	"fmt"
	"strconv"
)

// Lines that Whitewater exchanges with client programs (docs/CLIENTS.md). They have the JSON of stored histories, without
// what only Whitewater knows: process, node, and times.

// AppendRequest appends a request as a line: {"index":8,"type":"invoke","f":"read","key":"r17"}.
func AppendRequest(b []byte, id int, r Request) []byte {
	b = strconv.AppendInt(append(b, `{"index":`...), int64(id), 10)
	b = appendRequest(append(b, `,"type":"invoke",`...), &r)
	return append(b, "}\n"...)
}

// AppendNumberedRequest is AppendRequest for a write with the numbers by which a store recognizes a retry.
func AppendNumberedRequest(b []byte, id int, r Request, client, sequence int64) []byte {
	b = bytes.TrimSuffix(AppendRequest(b, id, r), []byte("}\n"))
	return fmt.Appendf(b, `,"client":%d,"sequence":%d}`+"\n", client, sequence)
}

// DecodeRequest reads the line of AppendRequest.
func DecodeRequest(line []byte) (id int, r Request, err error) {
	s := &jsonScanner{b: line}
	f := false
	s.object(func(name []byte) {
		switch string(name) {
		case "index":
			id = int(s.number())
		case "type":
			if word := s.name(); word != "invoke" {
				s.fail("expected a request, of type invoke, found type %q", word)
			}
		default:
			f = f || string(name) == "f"
			if !s.requestMember(name, &r) {
				s.failUnknown("unknown field %q in a request", name)
			}
		}
	})
	if !f {
		s.fail("a request without %q", "f")
	}
	return id, r, s.end()
}

// AppendAnswer appends the result of a request as a line: {"index":8,"type":"ok","value":"12","mod":160,"rev":168}.
func AppendAnswer(b []byte, id int, r Request, res Result) []byte {
	b = strconv.AppendInt(append(b, `{"index":`...), int64(id), 10)
	b = appendText(b, `,"type":`, types[min(res.Outcome, Fail)])
	if r.Kind == CAS && res.Outcome == OK && !res.Succeeded && len(res.KVs) == 0 && res.Header.Revision != 0 {
		b = append(b, `,"kvs":[]`...) // the key is absent
	}
	b = appendResult(b, &r, &res)
	return append(b, "}\n"...)
}

// DecodeAnswer reads the line of AppendAnswer. pending returns the request with an ID, if there is one. The line may repeat
// the members of its request, which are ignored.
func DecodeAnswer(line []byte, pending func(id int) (Request, bool)) (id int, res Result, err error) {
	s := &jsonScanner{b: line}
	if id, res.Outcome = s.answered(); s.err != nil {
		return -1, Result{}, s.err
	}
	r, known := pending(id)
	if !known {
		return id, res, nil
	}
	s.at = 0
	var read KV // what a get read
	told, absent, pairs := false, false, false
	s.object(func(name []byte) {
		switch {
		case string(name) == "value" && r.Kind == Get:
			told = true
			if absent = s.null(); !absent {
				read.Value = s.text()
			}
		case string(name) == "create":
			read.Create = s.number()
		case string(name) == "mod":
			read.Mod = s.number()
		case string(name) == "version":
			read.Version = s.number()
		case string(name) == "unasked", string(name) == "said":
			s.failUnknown("unknown field %q", name)
		case readMember(s, name, &res, resultFields):
			pairs = pairs || string(name) == "kvs"
		default:
			s.repeated(name)
		}
	})
	if read.Key = r.Key; r.Kind == Get && res.Outcome == OK && !pairs {
		if !told {
			s.fail("the response to a read has no %q", "value")
		}
		if !absent {
			res.KVs = []KV{read}
		}
	}
	if res.Aborted && (r.Kind != CAS || res.Succeeded) {
		s.fail("%q is only allowed for a cas that didn't succeed", "aborted")
	}
	if r.Kind == CAS && !res.Succeeded && !pairs {
		res.Header.Revision = 0 // with a revision, a missing pair would mean an absent key
	}
	return id, res, s.end()
}

// answered reads which request a line answers, and with which outcome.
func (s *jsonScanner) answered() (id int, outcome Outcome) {
	id = -1
	kind := ""
	s.object(func(name []byte) {
		switch string(name) {
		case "index":
			if id = int(s.number()); id < 0 {
				s.fail("index %d is negative", id)
			}
		case "type":
			if kind = s.name(); kind != "ok" && kind != "fail" && kind != "info" {
				s.failUnknown("unknown type %q in a response; allowed: ok, fail, info", kind)
			}
		default:
			s.skip()
		}
	})
	switch {
	case id < 0:
		s.fail("a response without %q", "index")
	case kind == "":
		s.fail("a response without %q", "type")
	}
	s.end()
	return id, outcomeOf(kind)
}

// repeated skips a member that belongs to the request.
func (s *jsonScanner) repeated(name []byte) {
	switch string(name) {
	case "index", "type", "process", "node", "time", "f", "client", "sequence":
	default:
		if requestFields.member(name) == nil {
			s.failUnknown("unknown field %q in a response", name)
		}
	}
	s.skip()
}

// end wants the end of the line, and returns the first error.
func (s *jsonScanner) end() error {
	if s.err == nil && s.next() != 0 {
		s.fail("expected the end of the line, found %s", s.found())
	}
	if s.err != nil {
		return s.err
	}
	return nil
}
