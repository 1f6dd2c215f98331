package component

import (
	"maps"
	"slices"
	"sort"
	"strings"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/model"
)

// Appends knows, by key, what appends found and left, from the texts that were read.
//
// An append leaves a text that depends on the one before it. But where no value that is written to a key is the beginning of
// another, a text that was read splits into these values in only one way: the append of each value found the text up to there.
// It is then a compare-and-swap that won. An append that no text shows left a text that was never read, nor was anything made
// of it: a value of its own.
type Appends map[string]*spelling

// spelling is what one key's texts are made of.
type spelling struct {
	left   map[string]string // by value: the text up to its end, if one was read. A value is written once, so another text can't be right
	values []string          // the same values, sorted
	vague  bool              // texts don't show what was appended to what
	last   string            // the last text that was split
}

// Text is what a key held, as far as that is known.
type Text struct {
	Known  bool
	Absent bool
	Value  string
}

// ReadAppends learns it from a history. It holds for every order that explains the whole history, but not for a part of it.
func ReadAppends(h *history.History) Appends {
	t := Appends{}
	for i := range h.Ops {
		for req := range model.Requests(&h.Ops[i].Request) {
			if req.Kind == history.Append && t[req.Key] == nil {
				t[req.Key] = &spelling{left: map[string]string{}}
			}
		}
	}
	if len(t) == 0 {
		return t
	}
	for i := range h.Ops {
		for req := range model.Requests(&h.Ops[i].Request) {
			t.write(req)
		}
	}
	for _, s := range t {
		s.settle()
	}
	for i := range h.Ops {
		for req, res := range model.Answers(&h.Ops[i].Request, &h.Ops[i].Result) {
			t.show(req, res)
		}
	}
	return t
}

// Of is what the operation's append of a value found and left. Both are unknown if the texts don't show it; only what it found is
// unknown if what it left was never read.
func (t Appends) Of(key, value string) (found, left Text) {
	s := t[key]
	if s == nil || s.vague {
		return Text{}, Text{}
	}
	text, written := s.left[value]
	switch {
	case !written:
		return Text{}, Text{}
	case text == "":
		return Text{}, Text{Known: true, Value: "…" + value}
	}
	behind := text[:len(text)-len(value)]
	return Text{Known: true, Absent: behind == "", Value: behind}, Text{Known: true, Value: text}
}

// write learns from what is written. The outcome of a compare with a text says whether the key held it, which no text that was read shows.
func (t Appends) write(req *history.Request) {
	for i := range req.If {
		for key, s := range t {
			if c := &req.If[i]; c.Target == "value" && history.InRange(key, c.Key, c.End) {
				s.vague = true
			}
		}
	}
	s := t[req.Key]
	if s == nil || !req.Kind.SetsValue() {
		return
	}
	_, again := s.left[req.Value]
	s.vague = s.vague || again || req.Kind == history.CAS
	s.left[req.Value] = ""
}

// settle finds out whether texts fall into the values in one way only. In sorted order, what begins another value also
// begins the next one.
func (s *spelling) settle() {
	s.values = slices.Sorted(maps.Keys(s.left))
	for i, v := range s.values {
		s.vague = s.vague || v == "" || i > 0 && strings.HasPrefix(v, s.values[i-1])
	}
}

// show takes in the texts that a request was shown.
func (t Appends) show(req *history.Request, res *history.Result) {
	for _, list := range [][]history.KV{res.KVs, res.Prev} {
		for i := range list {
			if s := t[list[i].Key]; s != nil && !s.vague && !req.KeysOnly {
				s.split(list[i].Value)
			}
		}
	}
}

// split records, for each value in a text, the text up to its end. It stops at a value that can't be recognized: then nothing wrote that text,
// and no order can explain it.
func (s *spelling) split(text string) {
	at := 0
	switch {
	case strings.HasPrefix(s.last, text):
		return
	case strings.HasPrefix(text, s.last):
		at = len(s.last)
	}
	for at < len(text) {
		value := s.first(text[at:])
		if value == "" {
			return
		}
		at += len(value)
		if s.left[value] == "" {
			s.left[value] = text[:at]
		}
	}
	s.last = text
}

// first returns the value at the beginning of a text, or "" if there is none.
func (s *spelling) first(text string) string {
	i := sort.Search(len(s.values), func(i int) bool { return s.values[i] > text }) - 1
	if i < 0 || !strings.HasPrefix(text, s.values[i]) {
		return ""
	}
	return s.values[i]
}

// rewritten is a request, with its answer, in which appends are writes of what they left, on condition that the key held what they
// found. Then a search needs to know nothing about texts. Appends of which the texts show nothing stay as they are.
func (t Appends) rewritten(req *history.Request, res *history.Result, showsPrev model.ShowsPrev) (*history.Request, *history.Result) {
	if len(t) == 0 {
		return req, res
	}
	return t.rewrite(req, res, showsPrev, nil)
}

// rewrite is rewritten for a request inside a transaction that has written some keys before: what it finds there is its own.
func (t Appends) rewrite(req *history.Request, res *history.Result, showsPrev model.ShowsPrev, own map[string]bool) (*history.Request, *history.Result) {
	switch req.Kind {
	case history.Append:
		found, left := t.Of(req.Key, req.Value)
		if res != nil && len(res.Prev) > 0 {
			found, left = Text{Known: true, Value: res.Prev[0].Value}, Text{Known: true, Value: res.Prev[0].Value + req.Value}
		} else if res != nil && showsPrev(req, own != nil) {
			found, left = Text{Known: true, Absent: true}, Text{Known: true, Value: req.Value}
		}
		if !left.Known {
			return req, res
		}
		return written(req, res, found, left, own[req.Key])
	case history.Txn:
		out := *req
		var then, otherwise []history.Result
		if res != nil {
			answer := *res
			answer.Responses = slices.Clone(res.Responses)
			if res = &answer; res.Succeeded {
				then = answer.Responses
			} else {
				otherwise = answer.Responses
			}
		}
		out.Then, out.Else = t.side(req.Then, then, showsPrev, own), t.side(req.Else, otherwise, showsPrev, own)
		if res == nil && own == nil && len(req.Else) == 0 {
			hoistConditions(&out, req)
		}
		return &out, res
	}
	return req, res
}

// hoistConditions moves the conditions of rewritten appends up to their transaction, whose outcome is unknown. It either found all of
// these texts, or did nothing.
func hoistConditions(rewritten, original *history.Request) {
	for i, sub := range rewritten.Then {
		if original.Then[i].Kind == history.Append && sub.Kind == history.Txn {
			rewritten.If = slices.Concat(rewritten.If, sub.If)
			rewritten.Then[i] = sub.Then[0]
		}
	}
}

// written is an append as a write of what it left.
func written(req *history.Request, res *history.Result, found, left Text, own bool) (*history.Request, *history.Result) {
	if res != nil {
		res = &history.Result{Outcome: res.Outcome, Prev: res.Prev}
	}
	put := history.Request{Kind: history.Put, Key: req.Key, Value: left.Value, Lease: req.Lease, Options: req.Options}
	if !found.Known || own {
		if res != nil { // even if the store's puts show what they have replaced, its appends may not
			put.Options = &history.Options{KeepLease: req.Option().KeepLease, NoPrev: true}
		}
		return &put, res
	}
	held := history.Compare{Key: req.Key, Target: "value", Op: "=", Value: found.Value}
	if found.Absent {
		held = history.Compare{Key: req.Key, Target: "create", Op: "="}
	}
	if res != nil {
		res.Succeeded = true
	}
	return &history.Request{Kind: history.Txn, If: []history.Compare{held}, Then: []history.Request{put}}, res
}

// side rewrites one side of a transaction, and, if it was taken, its answers in place.
func (t Appends) side(reqs []history.Request, answers []history.Result, showsPrev model.ShowsPrev, own map[string]bool) []history.Request {
	reqs, wrote := slices.Clone(reqs), map[string]bool{}
	maps.Copy(wrote, own)
	texts := ownTexts{}
	for i := range reqs {
		var answer *history.Result
		if i < len(answers) {
			answer = &answers[i]
		}
		now, said := t.rewrite(&reqs[i], answer, showsPrev, wrote)
		texts.apply(&reqs[i], now)
		if answer != nil {
			*answer = *said
		}
		for sub := range model.Requests(&reqs[i]) {
			wrote[sub.Key] = wrote[sub.Key] || !sub.ReadOnly()
			if sub.Kind == history.Delete && sub.End != "" {
				for key := range t {
					wrote[key] = wrote[key] || sub.Covers(key)
				}
			}
		}
		reqs[i] = *now
	}
	return reqs
}

// ownTexts has, by key, the texts that a transaction has written so far, as far as they are known.
type ownTexts map[string]string

// apply records the next request. An append that follows the transaction's own write extends that text, whatever a read claims, so apply
// corrects its rewritten form.
func (texts ownTexts) apply(original, rewritten *history.Request) {
	before, known := texts[original.Key]
	switch isAppend := original.Kind == history.Append; {
	case isAppend && rewritten.Kind == history.Txn:
		texts[original.Key] = rewritten.Then[0].Value
	case rewritten.Kind == history.Put && !rewritten.Option().KeepLease:
		if isAppend && known {
			rewritten.Value = before + original.Value
		}
		texts[original.Key] = rewritten.Value
	case !original.ReadOnly():
		clear(texts)
	}
}
