package certificate

import (
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/model"
)

// Rules say what a store's answers contain and which keys belong to its clients. Requests and answers show it: those of a whole
// history to RulesOf, and those of a stream to Learn.
type Rules struct {
	Serializable bool // judge serializable reads like all others
	*learned
}

type learned struct {
	withPrev map[requestKind]bool // answers to such requests include what was replaced
	prefixes []string             // of the keys that the store writes itself, for locks and elections
	named    keySet               // the single keys that operations name
	overflow bool                 // there were too many of them, so they are only counted up to there
	deleted  model.Keys           // the ranges that operations delete
	folders  map[string]bool      // of the named keys, and of the first keys of ranges that operations read
}

// requestKind is a kind of request, alone or inside a transaction.
type requestKind struct {
	kind  history.Kind
	inner bool
}

// NewRules returns rules that have learned nothing yet.
func NewRules(serializable bool) Rules {
	return Rules{Serializable: serializable, learned: &learned{withPrev: map[requestKind]bool{}, deleted: model.NewKeys(), folders: map[string]bool{}}}
}

// RulesOf learns from a whole history.
func RulesOf(h *history.History) Rules {
	rules := NewRules(h.Meta.Judge == "linearizable")
	for i := range h.Ops {
		rules.learn(&h.Ops[i], func(*history.Request) {})
	}
	return rules
}

// Learn learns from the next operations of a history. It returns the requests in them that name a key, or delete a range, for the first time.
func (l *learned) Learn(ops []*history.Op) (news []history.Request) {
	l.bound()
	type naming struct { // a request is five times as large, which counts while the list grows
		kind     history.Kind
		key, end string
	}
	var found []naming
	add := func(req *history.Request) { found = append(found, naming{req.Kind, req.Key, req.End}) }
	for _, op := range ops {
		l.learn(op, add)
	}
	news = slices.Grow(news, len(found))
	for _, n := range found {
		news = append(news, history.Request{Kind: n.kind, Key: n.key, End: n.end})
	}
	return news
}

func (l *learned) learn(op *history.Op, news func(*history.Request)) {
	if op.Request.Kind == history.Range {
		l.folder(op.Request.Key)
	}
	l.asked(&op.Request, news)
	if op.Request.Kind == history.Txn || len(op.Result.Prev) > 0 {
		l.answered(&op.Request, &op.Result)
	}
}

// namedLimit is the most keys that are carried from one piece of a history to the next. They take 128 MiB. If there are more, the rest
// isn't counted, and other clients' keys are no longer recognized.
const namedLimit = 12_000_000

func (l *learned) bound() {
	if l.named.count > namedLimit {
		l.named.slots, l.overflow = nil, true
	}
}

// foldersLimit is the most folders that are told apart.
const foldersLimit = 1 << 12

// folder records the beginning of a key, up to its first slash.
func (l *learned) folder(key string) {
	if folder := key[:strings.IndexByte(key, '/')+1]; len(l.folders) < foldersLimit && !l.folders[folder] {
		l.folders[strings.Clone(folder)] = true
	}
}

// asked learns from a request, and calls news for everything in it that names a key, or deletes a range, for the first time.
func (l *learned) asked(req *history.Request, news func(*history.Request)) {
	switch req.Kind {
	case history.Lock, history.Campaign, history.Leader:
		if prefix := req.Key + "/"; !slices.Contains(l.prefixes, prefix) {
			l.prefixes = append(l.prefixes, prefix)
		}
	}
	eachNamed(req, func(req *history.Request) {
		if l.name(req) {
			news(req)
		}
	})
}

// name learns the key of a request, or the range that it deletes, and reports whether that is new.
func (l *learned) name(req *history.Request) (isNew bool) {
	if req.End != "" {
		at := [2]string{req.Key, req.End}
		isNew = req.Kind == history.Delete && !l.deleted.Ranges[at]
		if isNew {
			l.deleted.Ranges[at] = true
		}
		return isNew
	}
	isNew = l.overflow || l.named.add(req.Key)
	if isNew {
		l.folder(req.Key)
	}
	return isNew
}

// answered learns from an answer.
func (l *learned) answered(req *history.Request, res *history.Result) {
	for sub, answer := range model.Answers(req, res) {
		if at := (requestKind{sub.Kind, sub != req}); len(answer.Prev) > 0 && !l.withPrev[at] {
			l.withPrev[at] = true
		}
	}
}

// ShowsPrev reports whether the answer to a request includes what was replaced.
func (l *learned) ShowsPrev(req *history.Request, inner bool) bool {
	return l.withPrev[requestKind{req.Kind, inner}] && !req.Option().NoPrev
}

// Exempt reports whether the store itself writes the key, for a lock or an election.
func (l *learned) Exempt(key string) bool {
	return slices.ContainsFunc(l.prefixes, func(prefix string) bool { return strings.HasPrefix(key, prefix) })
}

// Outside reports whether no operation names the key, so that it is another client's.
func (l *learned) Outside(key string) bool {
	return !l.overflow && !l.named.has(key) && !l.deleted.Has(key)
}

// Keys is how many keys operations name.
func (l *learned) Keys() int { return l.named.count }

// Names reports whether operations may name keys, or read ranges, in one of some folders, such as "bank/". Otherwise, a check of such keys
// has nothing to judge.
func (l *learned) Names(folders ...string) bool {
	return len(l.folders) == foldersLimit || slices.ContainsFunc(folders, func(folder string) bool { return l.folders[folder] })
}

// Judged reports whether the order has a place for the operation: it answered, or may have written, on keys.
func (r *Rules) Judged(op *history.Op) bool {
	if op.Result.Outcome == history.Fail || op.Result.Aborted || op.Request.Local() && !r.Serializable {
		return false
	}
	return OnKeys(op.Request.Kind) && (op.Result.Outcome == history.OK || !op.Request.ReadOnly())
}

// OnKeys reports whether requests of the kind read or write keys, and do nothing else.
func OnKeys(kind history.Kind) bool { return kind.OnKeys() }

// Named calls do for every single key that a request names.
func Named(req *history.Request, do func(key string)) {
	eachNamed(req, func(req *history.Request) {
		if req.End == "" {
			do(req.Key)
		}
	})
}

// eachNamed calls each for every request on keys that the request is made of. A compare counts as a read.
func eachNamed(req *history.Request, each func(*history.Request)) {
	if single := req.Kind == history.Get || req.Kind == history.Put; single && len(req.If)+len(req.Then)+len(req.Else) == 0 {
		each(req)
		return
	}
	for sub := range model.Requests(req) {
		switch sub.Kind {
		case history.Get, history.Put, history.Append, history.CAS, history.Delete:
			each(sub)
		}
		if len(sub.If) > 0 {
			read := &history.Request{Kind: history.Get}
			for i := range sub.If {
				read.Key, read.End = sub.If[i].Key, sub.If[i].End
				each(read)
			}
		}
	}
}
