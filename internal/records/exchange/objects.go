package exchange

import (
	"cmp"
	"slices"

	"github.com/whitewater-kv/whitewater/history"
)

// Objects of other tools that are no keys with values are judged as what they are. Their names begin with their kind.
const (
	counterPrefix = "counter/"
	queuePrefix   = "queue/"
	bankPrefix    = "accounts/"
	watchPrefix   = "watch/"
)

// apply is an operation on an object: what is done, with its argument, and the values that it answered.
func apply(op *operation, object, what string, argument node, answers ...node) (history.Request, history.Result, bool) {
	req, res := history.Request{Kind: history.Apply, Key: object, Value: what}, outcome(op)
	if !argument.isNil() {
		req.Value += " " + argument.String()
	}
	if op.kind == "ok" {
		for _, answer := range answers {
			res.KVs = append(res.KVs, history.KV{Key: object, Value: answer.String()})
		}
	}
	return req, res, true
}

// given is the argument of an operation, which some tools only record with its completion.
func given(op *operation, asked, returned node) node {
	if asked.isNil() && op.kind == "ok" {
		return returned
	}
	return asked
}

func (t *translator) counter(op *operation, key string, asked, returned node) (history.Request, history.Result, bool) {
	name := counterPrefix + key
	first := t.initial.of(name)
	first.counter = true
	switch {
	case slices.Contains(reads, op.f):
		if returned.isNil() {
			returned = number(0)
		}
		sum, ok := numeral(returned.text).number()
		if op.kind == "ok" && !ok {
			return t.unread(op, returned, "a whole number")
		} else if op.kind == "ok" {
			first.see(op, number(sum))
		}
		return apply(op, name, "read", nothing, number(sum))
	case op.f == "add" || slices.Contains(counts, op.f):
		if op.f == "add" { // what an increment answers is the sum, if anything
			asked = given(op, asked, returned)
		}
		n, ok := asked.number()
		switch {
		case !ok && op.f != "add" && asked.isNil():
			n = 1
		case !ok:
			return t.end(op, "a counter changes by "+excerpt(asked)+", which is not a whole number")
		}
		if slices.Contains(decrements, op.f) {
			n = -n
		}
		if op.kind != "fail" {
			first.replaced = cmp.Or(first.replaced, op)
		}
		return apply(op, name, "add", number(n))
	}
	return t.wordless(op)
}

func (t *translator) queue(op *operation, key string, asked, returned node) (history.Request, history.Result, bool) {
	name, wrote, ok := queuePrefix+key, &t.of(key).wrote, op.kind == "ok"
	switch {
	case op.f == "enqueue":
		return apply(op, name, "enqueue", given(op, asked, returned))
	case op.f == "dequeue" && ok && returned.isNil():
		t.in.note("dequeues that found nothing are not checked")
		return leftOut()
	case op.f == "dequeue" && (!ok || wrote.fits(returned)):
		return apply(op, name, "dequeue", nothing, returned)
	case op.f == "drain" && (!ok || returned.isList() && wrote.holds(returned)):
		return apply(op, name, "drain", nothing, returned.items...)
	case op.f == "dequeue":
		t.unread(op, returned, "a value of the same type as the enqueued values")
	case op.f == "drain":
		t.unread(op, returned, "a list of values of the same type as the enqueued values")
	default:
		return t.wordless(op)
	}
	// It took something, and what that was isn't known.
	return history.Request{Kind: history.Apply, Key: name, Value: op.f}, history.Result{Error: "unreadable answer"}, true
}

func (t *translator) bank(op *operation, key string, asked, returned node) (history.Request, history.Result, bool) {
	switch {
	case op.f == "transfer":
		asked = given(op, asked, returned)
		return apply(op, bankPrefix+key, "transfer", vector(asked.get("from"), asked.get("to"), asked.get("amount")))
	case slices.Contains(reads, op.f):
		req, res, _ := apply(op, bankPrefix+key, "read", nothing)
		if op.kind != "ok" {
			return req, res, true
		}
		items, ok := balances(returned, &t.of(key).accounts)
		if !ok {
			return t.unread(op, returned, "a map of accounts to balances, or a list of balances")
		}
		res.KVs = sortedPairs(items)
		return req, res, true
	}
	return t.wordless(op)
}

// balances are the accounts and balances of an answer, in turns. A list of numbers is the accounts 0, 1, 2, …. The names in any
// other answer must be like those of the accounts that transfers name, or they may be those of a total or a version.
func balances(answer node, accounts *shapes) (items []node, ok bool) {
	if answer.kind == 'l' && !slices.ContainsFunc(answer.items, func(n node) bool { return !n.isScalar() && !n.isNil() }) {
		for i, balance := range answer.items {
			items = append(items, number(int64(i)), balance)
		}
		return items, true
	}
	items, ok = entries(answer)
	numbers, known := 0, len(accounts.values) == 0 || len(items) == 0
	for i := 0; i < len(items); i += 2 {
		if numeral(items[i].text).kind == 'i' {
			numbers++
		}
		known = known || accounts.has(items[i].text)
	}
	return items, ok && (numbers == len(items)/2 || numbers == 0 && known)
}

// watched is a watch of a register, as in Jepsen's test of etcd: the values that it went through since this process's last
// watch, and the revision that the watch had reached.
func (t *translator) watched(op *operation, key string, returned node) (history.Request, history.Result, bool) {
	log := returned.get("log")
	if log.kind == 0 {
		log = returned.get("events")
	}
	if op.kind == "ok" && (!log.isList() || slices.ContainsFunc(log.items, func(n node) bool { return !n.isScalar() })) {
		return t.end(op, "a watch that doesn't say which values it saw, {:log [0 1 2], :revision 4}")
	}
	req, res, _ := apply(op, watchPrefix+t.named(key), op.f, nothing, log.items...)
	if op.kind == "ok" {
		res.Count, _ = returned.get("revision").number()
	}
	return req, res, true
}

// sortedPairs are keys and values, given in turns, in the order of the keys.
func sortedPairs(items []node) (pairs []history.KV) {
	for i := 0; i+1 < len(items); i += 2 {
		pairs = append(pairs, history.KV{Key: items[i].String(), Value: items[i+1].String()})
	}
	slices.SortStableFunc(pairs, compareKeys)
	return pairs
}

// compareKeys is the order of a range without options.
var _, compareKeys = history.Options{}.Order()
