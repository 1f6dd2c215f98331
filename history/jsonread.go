package history

import (
	"bytes"
	"slices"
	"strings"
	"time"
)

// record reads one line of JSON.
func (s *jsonScanner) record() Record {
	kind := s.kind()
	var r Record
	switch kind {
	case "watch":
		r.Watch = s.watch()
	case "response":
		r.Response, r.WatchID = s.response()
	case "status":
		s.only("status", func() { r.Status = unmarshal[Status](s) })
	case "evidence":
		s.only("evidence", func() { r.Evidence = s.evidence() })
	case "log":
		s.only("evidence", func() { r.Log = s.evidence() })
	case "meta":
		s.only("meta", func() { r.Meta = unmarshal[Meta](s) })
	case "nemesis":
		s.only("fault", func() { r.Fault = unmarshal[Fault](s) })
	case "invoke", "ok", "fail", "info":
		op := s.op(kind)
		if r.Return = op; kind == "invoke" {
			r = Record{Call: op}
		}
	default:
		s.failUnknown("unknown type %q; allowed: invoke, ok, fail, info, watch, response, status, evidence, log, meta", kind)
	}
	s.end()
	return r
}

// kind is the line's type, wherever it stands; "nemesis" for a fault.
func (s *jsonScanner) kind() string {
	if _, rest, found := cutNumber(s.b[s.at:], `{"index":`); found && bytes.HasPrefix(rest, []byte(`,"type":"ok",`)) {
		return "ok" // most lines
	}
	kind, start := "", s.at
	s.object(func(name []byte) {
		switch string(name) {
		case "type":
			kind = s.name()
			// Lines have their type early, and only an info can be something else.
			s.stop = kind != "info"
		case "fault":
			kind = "nemesis"
			s.stop = true
		default:
			s.skip()
		}
	})
	s.stop = false
	if s.err == nil {
		s.at = start
	}
	return kind
}

// only reads an object of which one member counts.
func (s *jsonScanner) only(member string, read func()) {
	found := false
	s.object(func(name []byte) {
		if string(name) != member {
			s.skip()
			return
		}
		found = true
		read()
	})
	if !found {
		s.fail("no member %q", member)
	}
}

func (s *jsonScanner) op(kind string) *Op {
	op := s.arena.op()
	var at time.Duration
	var read KV // what a get read
	null, due, f := false, false, false
	s.object(func(name []byte) {
		switch string(name) {
		case "index":
			op.ID = int(s.number())
		case "type":
			s.skip()
		case "process":
			op.Process = Process(s.number())
		case "time":
			at = time.Duration(s.number())
		case "call":
			op.Call = time.Duration(s.number())
		case "due":
			op.Due, due = time.Duration(s.number()), true
		case "stage":
			op.Stage = s.stage()
		case "node":
			op.Node = NodeID(s.name())
		case "workload":
			op.Workload = s.workload()
		case "create":
			read.Create = s.number()
		case "mod":
			read.Mod = s.number()
		case "version":
			read.Version = s.number()
		case "value":
			if null = s.null(); !null {
				s.operands(&op.Request)
			}
		default:
			f = f || string(name) == "f"
			if !s.requestMember(name, &op.Request) && !readMember(s, name, &op.Result, resultFields) {
				s.failUnknown("unknown field %q", name)
			}
		}
	})
	if !f {
		s.fail("no member %q", "f")
	}
	if op.Return = at; kind == "invoke" {
		op.Call, op.Return = at, 0
	}
	if !due {
		op.Due = op.Call
	}
	op.Result.Outcome = outcomeOf(kind)
	if op.Request.Kind == Get {
		if op.Result.Outcome == OK && !null && op.Result.KVs == nil {
			read.Key, read.Value = op.Request.Key, op.Request.Value
			op.Result.KVs = s.arena.pair(read)
		}
		op.Request.Value = ""
	}
	return op
}

func outcomeOf(kind string) Outcome {
	switch kind {
	case "ok":
		return OK
	case "fail":
		return Fail
	}
	return Unknown
}

func (s *jsonScanner) stage() Stage {
	word := s.name()
	if i := slices.Index(stages, word); i >= 0 {
		return Stage(i)
	}
	s.failUnknown("unknown stage %q; allowed: %s", word, strings.Join(stages, ", "))
	return Load
}

func (s *jsonScanner) workload() WorkloadNumber {
	n := s.number()
	if !isWorkloadNumber(n) {
		s.fail("workload %d is out of range", n)
	}
	return WorkloadNumber(n)
}

// operands reads what is written; of a CAS, the pair of what is expected and what is written.
func (s *jsonScanner) operands(r *Request) {
	if s.next() != '[' {
		r.Value = s.text()
		return
	}
	n := 0
	s.array(func() {
		switch n++; n {
		case 1:
			r.Expect = s.text()
		case 2:
			r.Value = s.text()
		default:
			s.fail("a value with more than two parts")
		}
	})
}

// requestMember reads the value of a request's member, if the name is one's.
func (s *jsonScanner) requestMember(name []byte, r *Request) bool {
	if string(name) == "f" {
		r.Kind = s.function()
		return true
	}
	return readMember(s, name, r, requestFields)
}

func (s *jsonScanner) request(r *Request) {
	f := false
	s.object(func(name []byte) {
		f = f || string(name) == "f"
		if !s.requestMember(name, r) {
			s.failUnknown("unknown field %q in a request", name)
		}
	})
	if !f {
		s.fail("a request without %q", "f")
	}
}

func (s *jsonScanner) function() Kind {
	word := s.name()
	if k := slices.Index(functions, word); k >= 0 {
		return Kind(k)
	}
	s.failUnknown("unknown f %q; allowed: %s", word, strings.Join(functions, ", "))
	return Get
}

// answer reads one answer of a transaction.
func (s *jsonScanner) answer(r *Result) {
	s.object(func(name []byte) {
		if string(name) == "type" {
			r.Outcome = outcomeOf(s.name())
		} else if !readMember(s, name, r, resultFields) {
			s.failUnknown("unknown field %q in a response", name)
		}
	})
}

func (s *jsonScanner) pair(kv *KV) { readObject(s, kv, pairFields, "a pair") }

func (s *jsonScanner) watch() *Watch {
	w := &Watch{Resumes: -1}
	s.object(func(name []byte) {
		if string(name) == "type" {
			s.skip()
		} else if !readMember(s, name, w, watchFields) {
			s.failUnknown("unknown field %q in a watch", name)
		}
	})
	return w
}

func (s *jsonScanner) response() (r *WatchResponse, watch int) {
	r = s.arena.response()
	s.object(func(name []byte) {
		switch {
		case string(name) == "type":
			s.skip()
		case string(name) == "watch":
			watch = int(s.number())
		case !readMember(s, name, r, responseFields):
			s.failUnknown("unknown field %q in a response", name)
		}
	})
	return r, watch
}

func (s *jsonScanner) events() (events []Event) {
	s.next()
	text, known := s.b[s.at:], &heard{}
	if s.arena != nil {
		known = s.arena.remembered(text)
	}
	if len(known.text) > 0 && bytes.HasPrefix(text, known.text) {
		s.at += len(known.text)
		return known.events
	}
	s.array(func() {
		events = s.arena.event(events, Event{})
		s.event(&events[len(events)-1])
	})
	if text = text[:len(text)-len(s.b)+s.at]; s.err == nil && s.arena != nil && len(text) < blockBytes {
		known.text, known.events = append(known.text[:0], text...), events
	}
	return events
}

func (s *jsonScanner) event(e *Event) {
	s.object(func(name []byte) {
		switch string(name) {
		case "put", "delete":
			e.Delete = string(name) == "delete"
			s.pair(&e.KV)
		case "prev":
			e.Prev = &KV{}
			s.pair(e.Prev)
		default:
			s.failUnknown("unknown field %q in an event", name)
		}
	})
}
