package exchange

import (
	"slices"

	"github.com/whitewater-kv/whitewater/history"
)

// register is an operation on a register, or on a text that grows by append. Nil is a value that a register can hold: it
// is then absent.
func (t *translator) register(op *operation, key string, asked, returned node) (history.Request, history.Result, bool) {
	name, res := t.named(key), outcome(op)
	asked, returned = t.bare(asked), t.bare(returned)
	if op.f == "get" || op.f == "put" { // tools with these functions read an empty text where nothing is
		asked, returned = filled(asked), filled(returned)
	}
	if returned.isList() && len(returned.items) == 0 && !t.of(key).wrote.lists {
		returned = nothing
	}
	switch {
	case slices.Contains(reads, op.f):
		switch {
		case op.kind != "ok":
		case len(asked.items) > 0 && asked.String() != returned.String():
			return t.unread(op, returned, "no value in its invocation, which has "+excerpt(asked)+"; if that names a key, put it in :key")
		case !t.readable(key, returned):
			return t.unread(op, returned, likeWrites)
		default:
			res.KVs = t.saw(op, name, returned)
		}
		return history.Request{Kind: history.Get, Key: name}, res, true
	case slices.Contains(writes, op.f):
		if asked.isNil() && op.kind == "ok" && returned.kind != 'k' {
			asked = returned
		}
		if asked.isNil() && t.filled && op.kind != "ok" && op.kind != "fail" {
			return t.end(op, "a write whose value wasn't recorded may have taken effect")
		}
		req, found := t.creation(op, t.write(op, name, asked))
		if found {
			res = history.Result{Outcome: history.OK}
		}
		return req, res, true
	case op.f == "delete":
		return t.write(op, name, nothing), res, true
	case op.f == "append":
		t.initial.of(name).appended = true
		return history.Request{Kind: history.Append, Key: name, Value: asked.String()}, res, true
	case op.f == "cas":
		return t.cas(op, name, asked, returned, res)
	}
	return t.wordless(op)
}

// filled is a text, or nothing in place of an empty one.
func filled(value node) node {
	if value.kind == 's' && value.text == "" {
		return nothing
	}
	return value
}

// write puts a value, or deletes the key if that is nil.
func (t *translator) write(op *operation, name string, value node) history.Request {
	t.initial.of(name).write(op, value)
	if value.isNil() {
		return history.Request{Kind: history.Delete, Key: name}
	}
	return history.Request{Kind: history.Put, Key: name, Value: value.String()}
}

// saw is what a read showed.
func (t *translator) saw(op *operation, name string, value node) []history.KV {
	t.initial.of(name).see(op, value)
	if value.isNil() {
		return nil
	}
	return []history.KV{{Key: name, Value: value.String()}}
}

// cas is a compare-and-swap, [old new]. Where one of them is nil, it is a transaction that compares with absence, or that
// deletes.
func (t *translator) cas(op *operation, name string, asked, returned node, res history.Result) (history.Request, history.Result, bool) {
	if asked.isNil() {
		asked = returned
	}
	if len(asked.items) != 2 || asked.kind != 'l' {
		return t.wordless(op)
	}
	old, value := asked.items[0], asked.items[1]
	switch {
	case op.kind == "ok" && returned.isFalse():
		op.kind = "fail" // it wrote nothing, although its answer counts
	case op.kind == "ok" && (returned.kind == 'm' || returned.isList()) && returned.String() != asked.String() &&
		slices.ContainsFunc(returned.items, node.isFalse):
		t.unread(op, returned, "[old new], true, or false")
		op.kind, res = "info", history.Result{Error: "unreadable answer"}
	case t.compared(op, old):
		res = history.Result{Outcome: history.OK}
	case op.kind == "fail" && res.Error == "":
		res.Error = history.NotSwapped
	case op.kind == "ok":
		res.Succeeded = true
		t.saw(op, name, old)
	}
	put := t.write(op, name, value)
	if !old.isNil() && !value.isNil() {
		return history.Request{Kind: history.CAS, Key: name, Expect: old.String(), Value: value.String()}, res, true
	}
	compare := history.Compare{Key: name, Target: "value", Op: "=", Value: old.String()}
	if old.isNil() {
		compare = history.Compare{Key: name, Target: "version", Op: "="}
	}
	return history.Request{Kind: history.Txn, If: []history.Compare{compare}, Then: []history.Request{put}}, res, true
}

// ranged is a read of several registers, as WriteEDN writes it: [start end], answered by a map. Only strings have the order of
// Whitewater's keys.
func (t *translator) ranged(op *operation) (history.Request, history.Result, bool) {
	bounds := op.asked.items
	if t.otherKeys || op.key.kind != 0 || len(bounds) != 2 || bounds[0].kind != 's' || bounds[1].kind != 's' {
		return t.wordless(op)
	}
	req, res := history.Request{Kind: history.Range, Key: bounds[0].String(), End: bounds[1].String()}, outcome(op)
	if op.kind != "ok" {
		return req, res, true
	}
	items, ok := entries(op.returned)
	if !ok && !op.returned.isNil() {
		return t.unread(op, op.returned, "a map of keys to values")
	}
	emptyIsAbsent := t.has("get", "put")
	for i := 0; i+1 < len(items); i += 2 {
		key, value := items[i].String(), t.bare(items[i+1])
		if emptyIsAbsent {
			value = filled(value)
		}
		switch {
		case !req.Covers(key):
			return t.unread(op, items[i], "keys from the start of the range up to, but not including, its end")
		case !t.readable(key, value):
			return t.unread(op, value, likeWrites)
		}
		res.KVs = append(res.KVs, t.saw(op, key, value)...)
	}
	slices.SortStableFunc(res.KVs, compareKeys)
	res.Count = int64(len(res.KVs))
	return req, res, true
}
