package exchange

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/records/spool"
)

// translator puts another tool's operations into our words.
type translator struct {
	in       *importer
	facts    map[string]*facts
	subjects map[string]subject
	initial  initial

	leases     bool // locks may end by themselves
	namedLocks bool // the values of lock and unlock are keys
	bareKeys   bool // all writes are [key value], so the value of a read or a delete may be only a key
	tuples     bool // values are [key value]: jepsen.independent
	grouped    bool // transactions are
	versioned  bool // values are [version value], as in Jepsen's test of etcd
	lists      bool // some transaction appends
	filled     bool // clients choose what they write: only completions say it
	otherKeys  bool // some keys aren't plain registers; they get new names or are hidden, so ranges can't be checked
	eventual   bool // additions reach readers in the end, as in Maelstrom's broadcast

	gaps        []string // what can't be judged, a sentence each
	unreadable  int      // answers of a form that isn't understood
	firstUnread string

	left  map[string]int // functions that were left out, and how often
	ended *operation     // the first that may have changed any key; nothing after it is judged
	why   string
}

func newTranslator(in *importer) *translator {
	return &translator{in: in, facts: map[string]*facts{}, subjects: map[string]subject{}, left: map[string]int{}, initial: initial{}}
}

// translate writes the operations to the journal. It adds those that set initial values to h, and says there what the history lacks.
func (t *translator) translate(ctx context.Context, h *history.History) error {
	t.normalize()
	t.look()
	processes, id, finalReads := &t.in.processes, 0, false
	for op := range t.operations() {
		if t.ended == nil {
			process := processes.number(op.process)
			req, res, ok := t.operation(op)
			if op.kind != "ok" && op.kind != "fail" || ok && res.Outcome == history.Unknown {
				processes.retire(op.process)
			}
			if ok {
				t.in.journal.Op(&history.Op{ID: id, Process: process, Node: history.NodeID(op.node), Request: req, Result: res,
					Due: op.call, Call: op.call, Return: op.ret})
				id++
			}
		}
		finalReads = finalReads || op.final && op.kind == "ok"
	}
	t.in.forgetEvents()
	if err := t.reopenLast(ctx); err != nil {
		return err
	}
	if t.eventual {
		h.Meta.Judge = ""
		if !finalReads {
			t.gaps = append(t.gaps, "no read has :final? true, so it isn't known whether every broadcast arrived")
		}
	}
	err := t.begin(ctx, h)
	h.Meta.Incomplete = t.incomplete(h)
	return err
}

// reopenLast drops the results that came after the call of the operation that ended the history, because they may show its effect.
func (t *translator) reopenLast(ctx context.Context) error {
	if t.ended == nil {
		return nil
	}
	old := t.in.journal
	defer old.Close()
	t.in.journal = spool.NewJournal(t.in.limitBytes)
	s, err := old.Stream(ctx, history.History{})
	if err != nil {
		return err
	}
	return s.EachOp(ctx, func(recorded *history.Op) {
		op := *recorded
		if op.Return > t.ended.call {
			op.Result = history.Result{Error: history.StillOpen}
		}
		t.in.journal.Op(&op)
	})
}

// incomplete says what of the file is not judged.
func (t *translator) incomplete(h *history.History) string {
	reasons := t.gaps
	if t.unreadable > 0 {
		why := t.firstUnread
		if t.unreadable > 1 {
			why += fmt.Sprintf(" (and %d more such responses)", t.unreadable-1)
		}
		t.in.note("not checked: %s", why)
		reasons = append(reasons, why)
	}
	if t.ended != nil {
		reasons = append(reasons, fmt.Sprintf("line %d and what follows it: %s", t.ended.line, t.why))
	}
	if len(t.left) > 0 {
		var names []string
		for f, n := range t.left {
			names = append(names, fmt.Sprintf(":%s (%d)", f, n))
		}
		slices.Sort(names)
		reasons = append(reasons, "Whitewater has no model of "+strings.Join(names[:min(len(names), 5)], ", "))
	}
	if h.Meta.Incomplete != "" {
		reasons = append(reasons, h.Meta.Incomplete)
	}
	return strings.Join(reasons, "; ")
}

// operation is what was asked and answered, if there are words for it.
func (t *translator) operation(op *operation) (req history.Request, res history.Result, ok bool) {
	if group, micros, is := t.micros(op); is {
		return t.transaction(op, group, micros)
	}
	if op.f == "range" {
		return t.ranged(op)
	}
	key, asked, returned := t.keyed(op)
	if slices.Contains(watches, op.f) {
		return t.watched(op, key, returned)
	}
	asked, returned = t.answerInFailure(op, key, asked, returned)
	switch t.subjects[key] {
	case list:
		return t.list(op, key, asked, returned)
	case set:
		return t.set(op, key, asked, returned)
	case mutex:
		return t.mutex(op, key, returned)
	case counter:
		return t.counter(op, key, asked, returned)
	case queue:
		return t.queue(op, key, asked, returned)
	case bank:
		return t.bank(op, key, asked, returned)
	case unclear:
		if op.kind == "ok" && slices.Contains(reads, op.f) && !returned.isNil() {
			t.unread(op, returned, "a counter's number, or a list of a set's elements")
		}
		return leftOut()
	}
	return t.register(op, key, asked, returned)
}

// harmless are functions without words here that change no key which others read or write.
var harmless = []string{"compact", "grant", "revoke", "keepalive", "timetolive", "campaign", "proclaim", "resign", "leader", "lock", "unlock", "range"}

// wordless is an operation that there are no words for. What reads, or is known to change no key, is left out. Anything
// else ends the history: it may have changed any key, and what others read of its doing would look wrong.
func (t *translator) wordless(op *operation) (history.Request, history.Result, bool) {
	if slices.Contains(harmless, op.f) || weak(op.f) {
		t.left[op.f]++
		return leftOut()
	}
	return t.end(op, fmt.Sprintf("Whitewater has no model of :%s, which may have changed any key; %s", op.f, advice(op.f)))
}

// leftOut is the translation of an operation that isn't part of the history.
func leftOut() (history.Request, history.Result, bool) {
	return history.Request{}, history.Result{}, false
}

func (t *translator) end(op *operation, why string) (history.Request, history.Result, bool) {
	t.ended, t.why = op, why
	return leftOut()
}

// outcome is what is known of an operation's effect, without its answer.
func outcome(op *operation) history.Result {
	switch op.kind {
	case "ok":
		return history.Result{Outcome: history.OK}
	case "fail":
		return history.Result{Outcome: history.Fail, Error: reason(op)}
	case "info":
		return history.Result{Error: reason(op)}
	}
	return history.Result{Error: history.StillOpen}
}

// reason is why an operation failed; old logs say it in the place of the value.
func reason(op *operation) string {
	if op.reason == "" && op.returned.kind == 'k' {
		return op.returned.text
	}
	return op.reason
}

// list is an operation on a list outside transactions.
func (t *translator) list(op *operation, key string, asked, returned node) (history.Request, history.Result, bool) {
	name, res := t.named(key), outcome(op)
	switch {
	case op.f == "append":
		if asked.isNil() {
			asked = returned
		}
		return history.Request{Kind: history.Append, Key: name, Value: element(asked)}, res, true
	case slices.Contains(reads, op.f):
		if op.kind == "ok" && !t.listable(key, returned) {
			return t.unread(op, returned, likeElements)
		}
		if text := listed(returned); op.kind == "ok" && text != "" {
			res.KVs = []history.KV{{Key: name, Value: text}}
		}
		return history.Request{Kind: history.Get, Key: name}, res, true
	}
	return t.wordless(op)
}

// listed is a whole list as text.
func listed(value node) string {
	if value.isScalar() {
		return value.String()
	}
	var b strings.Builder
	for _, item := range value.items {
		b.WriteString(element(item))
	}
	return b.String()
}

// setOf is what the keys of a set's elements begin with. A set whose elements reads show in any order cannot be one
// value: it is one key for each element, and a read of it is a range.
func setOf(key string) string { return prefixed(elementPrefix, key) + "/" }

func (t *translator) set(op *operation, key string, asked, returned node) (history.Request, history.Result, bool) {
	res, start := outcome(op), setOf(key)
	switch {
	case op.f == "add" || slices.Contains(writes, op.f):
		if asked.isNil() {
			asked = returned
		}
		return history.Request{Kind: history.Put, Key: start + asked.String(), Value: asked.String()}, res, true
	case slices.Contains(reads, op.f):
		if op.kind == "ok" {
			if !t.of(key).wrote.holds(returned) {
				return t.unread(op, returned, likeElements)
			}
			for _, item := range returned.items {
				res.KVs = append(res.KVs, history.KV{Key: start + item.String(), Value: item.String()})
			}
			slices.SortStableFunc(res.KVs, compareKeys)
			res.Count = int64(len(res.KVs))
		}
		end := start[:len(start)-1] + "0" // "0" follows "/"
		return history.Request{Kind: history.Range, Key: start, End: end, Serializable: t.eventual && !op.final}, res, true
	}
	return t.wordless(op)
}

// mutex is an operation on a lock. A process holds it by a key of its own.
func (t *translator) mutex(op *operation, key string, returned node) (history.Request, history.Result, bool) {
	res, holder := outcome(op), prefixed(lockPrefix, key)+"/p"+op.process
	switch op.f {
	case "acquire":
		if op.kind == "ok" && returned.isFalse() {
			res = history.Result{Outcome: history.Fail, Error: "not granted"}
		} else if op.kind == "ok" {
			res.Key = holder
		}
		return history.Request{Kind: history.Lock, Key: prefixed(lockPrefix, key)}, res, true
	case "release":
		return history.Request{Kind: history.Unlock, Key: holder}, res, true
	}
	return t.wordless(op)
}
