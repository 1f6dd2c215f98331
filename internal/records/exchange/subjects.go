package exchange

import (
	"slices"
	"strings"
)

// subject is what the operations on a key are about. A history doesn't say: its functions and values show it.
type subject uint8

const (
	register subject = iota // read, write, cas, delete; a text that grows by append
	list                    // append of an element; reads show all
	set                     // add of an element, or write of one; reads show all, in any order
	counter                 // add of a number; reads show the sum
	queue                   // enqueue, dequeue, drain
	bank                    // transfer; reads show all balances
	mutex                   // acquire, release
	unclear                 // add, with reads of neither numbers nor lists
)

// facts are what the operations on one key do and show.
type facts struct {
	writes, replaces, appends, adds, counts, transfers, queues, locks bool   // replaces: by cas or delete
	texts                                                             bool   // what is appended are texts
	wrote                                                             shapes // of all that is written, appended, added, or enqueued
	accounts                                                          shapes // that transfers name
	answers                                                           answers
	inTransactions, appendedThere, writtenThere                       bool
}

// answers are the forms of what reads have returned, apart from nil.
type answers struct {
	first                    node
	lists, scalars, numbered bool
	unpaired                 bool // some answer isn't a list of two
	varied                   bool // two pairs differ
}

func (a *answers) add(answer node) {
	if a.first.isNil() {
		a.first = answer
	}
	a.lists, a.scalars, a.numbered = a.lists || answer.isList(), a.scalars || answer.isScalar(), a.numbered || numbered(answer)
	a.unpaired = a.unpaired || answer.kind != 'l' || len(answer.items) != 2
	a.varied = a.varied || !a.unpaired && answer.String() != a.first.String()
}

// functions by what they do. Tools differ in their names.
var (
	reads      = []string{"read", "get", "r"}
	writes     = []string{"write", "put", "w", "set"}
	counts     = []string{"inc", "increment", "incr", "dec", "decrement", "decr"}
	decrements = []string{"dec", "decrement", "decr"}
	queues     = []string{"enqueue", "dequeue", "drain"}
	watches    = []string{"watch", "final-watch"}
)

// subject is what the facts amount to.
func (f *facts) subject() subject {
	lists, scalars := f.answers.lists, f.answers.scalars
	switch {
	case f.locks:
		return mutex
	case f.queues:
		return queue
	case f.transfers, f.onlyRead() && f.answers.numbered:
		return bank
	case f.counts, f.adds && scalars && !lists:
		return counter
	case f.adds && !lists && !f.answers.first.isNil():
		return unclear
	case f.adds:
		return set
	case f.appendedThere, f.appends && (lists || !f.texts):
		return list
	case lists && !scalars && f.writesElements():
		return set
	}
	return register
}

// numbered reports whether an answer is a map whose first key is a number, as those of accounts are.
func numbered(answer node) bool {
	return answer.kind == 'm' && len(answer.items) > 0 && numeral(answer.items[0].text).kind == 'i'
}

// writesElements reports whether writes add to a set, as in Jepsen's causal-reverse. A register whose reads show its version
// too looks much the same, but its answers are all pairs, and have numbers that were never written.
func (f *facts) writesElements() bool {
	if !f.wrote.scalars || f.wrote.lists || f.replaces || f.writtenThere {
		return false
	}
	if f.answers.unpaired {
		return true
	}
	pair := f.answers.first
	a, b := pair.items[0].String(), pair.items[1].String()
	return a != b && f.wrote.has(a) && f.wrote.has(b) && !f.wrote.repeated && !f.answers.varied
}

// onlyRead reports whether nothing changes the key.
func (f *facts) onlyRead() bool {
	return !(f.writes || f.appends || f.adds || f.counts || f.transfers || f.queues || f.locks || f.inTransactions)
}

// look gathers the facts of every key.
func (t *translator) look() {
	t.tuples = t.every(aboutKeys, (*operation).asksPair)
	t.grouped = t.has("txn") && t.every([]string{"txn"}, (*operation).asksPair)
	t.versioned = t.every(writes, func(op *operation) bool {
		_, value, _ := t.keyed(op)
		return value.kind == 'l' && len(value.items) == 2 && value.items[0].isNil()
	})
	for op := range t.operations() {
		key, asked, returned := t.keyed(op)
		t.filled = t.filled || slices.Contains(writes, op.f) && op.kind == "ok" && asked.isNil() && !returned.isNil()
		if group, micros, ok := t.micros(op); ok {
			t.lookInside(group, micros)
			continue
		}
		if op.f != "range" {
			t.of(key).learn(op, t.unversioned(asked), t.unversioned(returned))
		}
	}
	changed := map[subject]bool{}
	for key, f := range t.facts {
		t.subjects[key] = f.subject()
		t.lists = t.lists || f.appendedThere
		if !f.onlyRead() {
			changed[t.subjects[key]] = true
		}
	}
	for _, all := range []subject{bank, counter} { // a key that is only read is like all others
		for key, f := range t.facts {
			if len(changed) == 1 && changed[all] && f.onlyRead() {
				t.subjects[key] = all
			}
		}
	}
	t.otherKeys = t.has("lock", "campaign") || t.has(watches...)
	for key, subject := range t.subjects {
		t.otherKeys = t.otherKeys || subject != register || t.named(key) != key
	}
}

// learn adds what an operation outside transactions does and shows.
func (f *facts) learn(op *operation, asked, returned node) {
	asked = given(op, asked, returned)
	switch {
	case slices.Contains(reads, op.f):
		if op.kind == "ok" && !returned.isNil() {
			f.answers.add(returned)
		}
	case slices.Contains(writes, op.f):
		f.writes = true
		f.wrote.add(asked)
	case op.f == "cas":
		f.writes, f.replaces = true, true
		for _, value := range asked.items {
			f.wrote.add(value)
		}
	case op.f == "delete":
		f.writes, f.replaces = true, true
	case op.f == "append":
		f.appends, f.texts = true, f.texts || asked.kind == 's'
		f.wrote.add(asked)
	case op.f == "add":
		f.adds = true
		f.wrote.add(asked)
	case slices.Contains(counts, op.f):
		f.counts = true
	case slices.Contains(queues, op.f):
		if f.queues = true; op.f == "enqueue" {
			f.wrote.add(asked)
		}
	case op.f == "transfer":
		f.transfers = true
		f.accounts.add(asked.get("from"))
		f.accounts.add(asked.get("to"))
	case op.f == "acquire" || op.f == "release":
		f.locks = true
	}
}

func (t *translator) of(key string) *facts {
	f := t.facts[key]
	if f == nil {
		f = &facts{}
		t.facts[key] = f
	}
	return f
}

// lookInside notes which keys a transaction appends to, and which it writes.
func (t *translator) lookInside(group string, micros []node) {
	for _, m := range micros {
		if len(m.items) != 3 {
			continue
		}
		f := t.of(group + m.items[1].String())
		f.inTransactions = true
		f.appendedThere = f.appendedThere || m.items[0].text == "append"
		f.writtenThere = f.writtenThere || slices.Contains(writes, m.items[0].text)
		if !slices.Contains(reads, m.items[0].text) {
			f.wrote.add(m.items[2])
		}
	}
}

// aboutKeys are the functions whose value may be a key with a value: jepsen.independent.
var aboutKeys = slices.Concat(reads, writes, counts, queues, []string{"cas", "delete", "append", "add", "acquire", "release"})

// asksPair reports whether the value of the invocation is a key with a value.
func (op *operation) asksPair() bool { return paired(op.f, op.asked) }

// every reports whether is holds for all invocations of the functions, and for one at least.
func (t *translator) every(functions []string, is func(op *operation) bool) bool {
	some := false
	for op := range t.operations() {
		if op.key.kind != 0 || !slices.Contains(functions, op.f) || op.f != "txn" && isTransaction(op.asked) {
			continue
		}
		if !is(op) {
			return false
		}
		some = true
	}
	return some
}

// paired reports whether a value is a key with a value of the kind that the function takes.
func paired(f string, value node) bool {
	if value.kind != 'l' || len(value.items) < 2 || value.items[0].isList() {
		return false
	}
	if f == "cas" && len(value.items) == 3 { // [key old new]
		return true
	}
	inner := value.items[1]
	switch f {
	case "cas":
		return len(value.items) == 2 && inner.kind == 'l'
	case "txn":
		return len(value.items) == 2 && inner.kind == 'l' && (len(inner.items) == 0 || inner.items[0].kind == 'l')
	}
	return len(value.items) == 2
}

// anyKey is the key of a history that has no keys.
const anyKey = "x"

// keyed is the operation's key, with the values of its invocation and completion without the key.
func (t *translator) keyed(op *operation) (key string, asked, returned node) {
	asked, returned = op.asked, op.returned
	tuples := t.tuples
	if op.f == "txn" {
		tuples = t.grouped
	}
	switch {
	case op.key.kind != 0:
		return op.key.String(), asked, returned
	case !tuples || !paired(op.f, asked):
		return anyKey, asked, returned
	}
	name := asked.items[0]
	key, asked = name.String(), unpaired(asked)
	if returned.kind == 'l' && paired(op.f, returned) && returned.items[0].String() == key {
		returned = unpaired(returned) // otherwise the answer doesn't repeat the key
	}
	if name.isNil() {
		key = anyKey
	}
	return key, asked, returned
}

func unpaired(value node) node {
	if len(value.items) == 3 { // [key old new]
		return vector(value.items[1:]...)
	}
	return value.items[1]
}

// bare is a value without the version that Jepsen's test of etcd puts beside it, with a note if it had one.
func (t *translator) bare(value node) node {
	if t.hasVersion(value) {
		t.in.note("version numbers attached to values are ignored")
	}
	return t.unversioned(value)
}

func (t *translator) unversioned(value node) node {
	if t.hasVersion(value) {
		return value.items[1]
	}
	return value
}

func (t *translator) hasVersion(value node) bool {
	return t.versioned && value.kind == 'l' && len(value.items) == 2
}

// What the keys of the different loads begin with: by it their checkers know them.
const (
	listPrefix     = "append/"
	registerPrefix = "wr/"
	elementPrefix  = "set/e/"
	lockPrefix     = "lock/"
)

// named is the one name of a key, however it is asked for: of a list if it is appended to, or if transactions only read it
// where others are appended to; of a register of transactions if any of them touches it.
func (t *translator) named(key string) string {
	f := t.of(key)
	switch {
	case t.subjects[key] == list, strings.HasPrefix(key, listPrefix),
		f.inTransactions && t.lists && !f.writtenThere && !f.writes && !strings.HasPrefix(key, registerPrefix):
		return prefixed(listPrefix, key)
	case f.inTransactions:
		return prefixed(registerPrefix, key)
	}
	return key
}

// prefixed is a key by which checkers know what it is, made of one that may already be such.
func prefixed(prefix, key string) string {
	if strings.HasPrefix(key, prefix) {
		return key
	}
	return prefix + key
}
