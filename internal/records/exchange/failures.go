package exchange

import (
	"regexp"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/history"
)

// implication is what the error of a :fail says about the store.
type implication uint8

const (
	unsaid   implication = iota // the error is missing or unfamiliar
	absent                      // the key didn't exist
	present                     // the key existed, and the operation only creates keys
	differed                    // the key didn't have the value that a compare-and-swap expected
	empty                       // a queue had no element
	declined                    // nothing is known about the key
)

// implications has the errors of Maelstrom's protocol, and those of Jepsen's clients that are about the data. A mismatch of versions says nothing,
// because the key may have had the same value again.
var implications = map[string]implication{
	"key-does-not-exist": absent, "not-found": absent, "key-not-found": absent, "no-such-key": absent, "no-node": absent,
	"key-already-exists":  present,
	"precondition-failed": differed, "value-mismatch": differed, "compare-failed": differed, "cas-failed": differed, "did-not-succeed": differed,
	"empty": empty, "exhausted": empty,
	"timeout": declined, "node-not-found": declined, "not-supported": declined, "temporarily-unavailable": declined, "malformed-request": declined,
	"crash": declined, "abort": declined, "txn-conflict": declined, "generation-mismatch": declined, "bad-version": declined,
}

// errorName matches the name of an error that is a vector, as Maelstrom's are: [:key-does-not-exist "no such key"].
var errorName = regexp.MustCompile(`^\[([^\s\]]+)`)

var hyphens = strings.NewReplacer("_", "-", " ", "-")

// failure returns the name of the error with which an operation failed, and its implication.
func failure(op *operation) (name string, m implication) {
	if op.kind != "fail" {
		return "", unsaid
	}
	name = reason(op)
	if first := errorName.FindStringSubmatch(name); first != nil {
		name = first[1]
	}
	name = hyphens.Replace(strings.ToLower(strings.TrimPrefix(name, ":")))
	if op.refused {
		return name, declined
	}
	return name, implications[name]
}

// answerInFailure makes an operation a successful read of nothing, if its error says that there was nothing. It returns the new values of its
// invocation and its completion.
func (t *translator) answerInFailure(op *operation, key string, asked, returned node) (node, node) {
	name, m := failure(op)
	of := t.subjects[key]
	readsAll := slices.Contains(reads, op.f) && slices.Contains([]subject{register, list, set, counter}, of)
	needsKey := of == register && (op.f == "cas" || op.f == "delete")
	switch {
	case m == absent && (readsAll || needsKey):
		t.in.note("a :%s that failed with :%s counts as a read that found nothing", op.f, name)
		op.f, op.kind = "read", "ok"
		if of == set {
			return nothing, vector()
		}
		return nothing, nothing
	case m == empty && op.f == "dequeue":
		op.kind = "ok"
		return asked, nothing
	}
	return asked, returned
}

// compared reports whether a compare-and-swap that failed has seen another value than old.
func (t *translator) compared(op *operation, old node) bool {
	name, m := failure(op)
	if m == differed || m == present && old.isNil() {
		t.in.note("a :cas that failed with :%s counts as a comparison that found another value", name)
		return true
	}
	return op.kind == "fail" && t.in.FailedCAS == Differed && m != declined
}

// creation is a write that only creates its key, and has found it there. It returns false for other writes.
func (t *translator) creation(op *operation, put history.Request) (history.Request, bool) {
	name, m := failure(op)
	if m != present {
		return put, false
	}
	t.in.note("a :%s that failed with :%s counts as a comparison that found the key", op.f, name)
	isNew := history.Compare{Key: put.Key, Target: "version", Op: "="}
	return history.Request{Kind: history.Txn, If: []history.Compare{isNew}, Then: []history.Request{put}}, true
}
