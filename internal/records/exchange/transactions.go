package exchange

import (
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/history"
)

// isTransaction reports whether a value is the parts of a transaction, [[:r k nil] [:w k v] [:append k v] …]. Some tools
// name their functions by what the parts do, and some leave the :f out.
func isTransaction(value node) bool {
	if value.kind != 'l' || len(value.items) == 0 {
		return false
	}
	for _, part := range value.items {
		part = whole(part)
		if part.kind != 'l' || len(part.items) != 3 || !part.items[0].isScalar() || part.items[1].isList() || part.items[0].kind == 'i' {
			return false
		}
		if f := part.items[0].text; f != "append" && !slices.Contains(reads, f) && !slices.Contains(writes, f) {
			return false
		}
	}
	return true
}

// whole is a part of a transaction with its value: some tools leave that of a read out, [:r k].
func whole(part node) node {
	if part.kind == 'l' && len(part.items) == 2 && slices.Contains(reads, part.items[0].text) {
		part.items = append(slices.Clone(part.items), nothing)
	}
	return part
}

// micros are the parts of a transaction with what its answer filled in, and what the names of its keys begin with; false
// if the operation is none.
func (t *translator) micros(op *operation) (group string, micros []node, ok bool) {
	if op.f != "txn" && !isTransaction(op.asked) && !isTransaction(op.returned) {
		return "", nil, false
	}
	key, asked, returned := anyKey, op.asked, op.returned
	if op.f == "txn" {
		key, asked, returned = t.keyed(op)
	}
	if t.grouped && key != anyKey {
		group = key + "/"
	}
	if len(asked.items) == 0 && op.kind == "ok" {
		asked = returned
	}
	micros = make([]node, len(asked.items))
	for i := range micros {
		micros[i] = whole(asked.items[i])
	}
	if op.kind != "ok" {
		return group, micros, true
	}
	for i, part := range micros {
		if len(part.items) != 3 {
			continue
		}
		answer, read := answerTo(part, i, returned), slices.Contains(reads, strings.ToLower(part.items[0].text))
		switch {
		case answer.kind != 0 && (read || part.items[2].isNil()):
			micros[i] = answer
		case read && (part.items[2].isNil() || !returned.isNil()):
			micros[i] = vector(part.items[0], part.items[1], node{kind: unanswered})
		}
	}
	return group, micros, true
}

// unanswered is the kind of the value of a read that a transaction's answer doesn't repeat.
const unanswered = '?'

// answerTo is the part of a transaction's answer that repeats the i-th of its request; the zero node if there is none.
func answerTo(part node, i int, returned node) node {
	if returned.kind != 'l' || i >= len(returned.items) {
		return node{}
	}
	answer := whole(returned.items[i])
	if answer.kind != 'l' || len(answer.items) != 3 || answer.items[1].String() != part.items[1].String() {
		return node{}
	}
	return answer
}

func (t *translator) transaction(op *operation, group string, micros []node) (history.Request, history.Result, bool) {
	req, res := history.Request{Kind: history.Txn}, outcome(op)
	res.Succeeded = op.kind == "ok"
	for _, micro := range micros {
		if len(micro.items) != 3 {
			return t.end(op, "a transaction with micro-operations that are not [function key value]")
		}
		f, key, value := strings.ToLower(micro.items[0].text), group+micro.items[1].String(), micro.items[2]
		name := t.named(key)
		var answer history.Result
		switch isList := strings.HasPrefix(name, listPrefix); {
		case slices.Contains(reads, f):
			if op.kind == "ok" && !t.understood(op, key, value, isList) {
				continue
			}
			req.Then = append(req.Then, history.Request{Kind: history.Get, Key: name})
			if text := listed(value); isList && op.kind == "ok" && text != "" {
				answer.KVs = []history.KV{{Key: name, Value: text}}
			} else if !isList && op.kind == "ok" {
				answer.KVs = t.saw(op, name, value)
			}
		case f == "append":
			req.Then = append(req.Then, history.Request{Kind: history.Append, Key: name, Value: element(value)})
		case slices.Contains(writes, f):
			req.Then = append(req.Then, t.write(op, name, value))
		default:
			return t.end(op, "Whitewater has no model of transactions with :"+f+", which may have changed any key")
		}
		if op.kind == "ok" {
			res.Responses = append(res.Responses, answer)
		}
	}
	if slices.ContainsFunc(req.Then, func(r history.Request) bool { return r.Kind == history.Delete }) {
		res.Responses = nil // other tools don't say whether there was anything to delete
	}
	return req, res, true
}

// understood reports whether the answer to a read in a transaction can be judged, and notes it if it can't.
func (t *translator) understood(op *operation, key string, value node, isList bool) bool {
	switch {
	case value.kind == unanswered:
		t.unread(op, op.returned, "the transaction's micro-operations, with the values that were read: [[:r key value] …]")
	case isList && !t.listable(key, value):
		t.unread(op, value, likeElements)
	case !isList && !t.readable(key, value):
		t.unread(op, value, likeWrites)
	default:
		return true
	}
	return false
}
