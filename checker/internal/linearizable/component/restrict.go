package component

import (
	"slices"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/model"
)

// Operations are restricted to what they say of a part's keys. Every restriction keeps a legal history legal. Compares with other keys or
// with revisions can't be judged, so they are assumed to have been answered correctly: if they held, they are left out; if the transaction
// lost, it becomes one without conditions that carries out its other side.

// Only returns what the part says of one of its keys.
func (p *Part) Only(key string) *Part { return p.on([]string{key}) }

// on returns what the part says of some of its keys.
func (p *Part) on(keys []string) *Part {
	q := &Part{Keys: keys, store: p.store}
	for _, key := range p.spoiled {
		if q.has(key) {
			q.Lost, q.spoiled = p.Lost, append(q.spoiled, key)
		}
	}
	for i := range p.Ops {
		q.add(p.Ops[i])
	}
	return q
}

// add records what an operation says of the part's keys, if anything.
func (p *Part) add(o Op) {
	if o.Result != nil {
		if req, res, ok := p.answered(o.Request, o.Result); ok {
			o.Request, o.Result = req, res
			p.Ops = append(p.Ops, o)
		}
		return
	}
	ways := p.silent(o.Request)
	if len(ways) > 1 && !o.Maybe {
		p.lose(o.Request)
	}
	for _, way := range ways {
		if way != nil {
			o.Request = way
			p.Ops = append(p.Ops, o)
		}
	}
}

// lose notes a transaction whose effect the part can't express.
func (p *Part) lose(txn *history.Request) {
	p.Lost = "a transaction with an unknown outcome has a condition that can't be evaluated"
	for sub := range model.Requests(txn) {
		if sub.Kind == history.Txn || sub.ReadOnly() {
			continue
		}
		for _, key := range model.Within(p.Keys, sub.Key, sub.End) {
			if at, known := slices.BinarySearch(p.spoiled, key); !known {
				p.spoiled = slices.Insert(p.spoiled, at, key)
			}
		}
	}
}

func (p *Part) has(key string) bool {
	_, found := slices.BinarySearch(p.Keys, key)
	return found
}

// whole reports whether all keys in a range are the part's, and nothing else writes there.
func (p *Part) whole(key, end string) bool {
	for _, name := range p.own {
		if key < name+"0" && (end == "\x00" || end > name+"/") {
			return false
		}
	}
	return len(model.Within(p.all, key, end)) == len(model.Within(p.Keys, key, end))
}

// answered restricts a request that was answered. A nil result says that the answer has too little to be compared.
func (p *Part) answered(req *history.Request, res *history.Result) (*history.Request, *history.Result, bool) {
	switch {
	case req.Revision != 0, req.Kind == history.Range && req.Options != nil:
		p.Vague++
		return nil, nil, false
	case req.Kind == history.Txn:
		return p.transaction(req, res)
	case req.End == "":
		return req, res, p.has(req.Key)
	case p.whole(req.Key, req.End):
		return req, res, true
	case req.Kind == history.Delete && int(res.Deleted) != len(res.Prev):
		p.Vague++
		return req, nil, true
	case req.CountOnly || req.Limit != 0 || res.More:
		p.Vague++
		return nil, nil, false
	}
	some := *res
	some.KVs, some.Prev = p.kept(res.KVs), p.kept(res.Prev)
	some.Count, some.Deleted = int64(len(some.KVs)), int64(len(some.Prev))
	return req, &some, true
}

func (p *Part) kept(kvs []history.KV) []history.KV {
	return slices.DeleteFunc(slices.Clone(kvs), func(kv history.KV) bool { return !p.has(kv.Key) })
}

// transaction restricts one that was answered.
func (p *Part) transaction(req *history.Request, res *history.Result) (*history.Request, *history.Result, bool) {
	out := &history.Request{Kind: history.Txn}
	compares, free := p.compares(req.If)
	lost := !res.Succeeded && free // it isn't known which compare it was
	switch {
	case res.Succeeded:
		out.If = compares
	case !lost:
		out.If = req.If
	}
	side, answer := model.Side(req, res.Succeeded), &history.Result{Succeeded: res.Succeeded || lost, Header: res.Header, Outcome: res.Outcome}
	known := len(res.Responses) == len(side)
	var taken []history.Request
	for i := range side {
		if !known {
			taken = append(taken, p.silentSide(side[i:i+1])...)
			continue
		}
		sub, got, ok := p.answered(&side[i], &res.Responses[i])
		if !ok {
			continue
		}
		if got == nil {
			known = false
		} else {
			answer.Responses = append(answer.Responses, *got)
		}
		taken = append(taken, *sub)
	}
	if !known {
		answer.Responses = nil
	}
	switch {
	case res.Succeeded:
		out.Then, out.Else = taken, p.silentSide(req.Else)
	case lost:
		out.Then = taken
	default:
		out.Then, out.Else = p.silentSide(req.Then), taken
	}
	return out, answer, len(taken) > 0 || len(out.If) > 0
}

// silent restricts a request whose answer isn't known to what it may write. It usually returns one request, or none. If a transaction's
// compares can't be judged, either of two may have been carried out; nil stands for a side that writes nothing.
func (p *Part) silent(req *history.Request) []*history.Request {
	switch {
	case req.Kind != history.Txn && (req.ReadOnly() || req.End == "" && !p.has(req.Key)):
		return nil
	case req.Kind != history.Txn:
		return []*history.Request{req}
	}
	then, els := p.silentSide(req.Then), p.silentSide(req.Else)
	if len(then) == 0 && len(els) == 0 {
		return nil
	}
	compares, free := p.compares(req.If)
	if !free {
		return []*history.Request{{Kind: history.Txn, If: compares, Then: then, Else: els}}
	}
	ways := make([]*history.Request, 2)
	if len(then) > 0 {
		ways[0] = &history.Request{Kind: history.Txn, If: compares, Then: then}
	}
	if len(els) > 0 {
		ways[1] = &history.Request{Kind: history.Txn, Then: els}
	}
	return ways
}

// silentSide restricts requests inside a transaction. That one of them may have happened in either of two ways can't be said there.
func (p *Part) silentSide(side []history.Request) (out []history.Request) {
	for i := range side {
		switch ways := p.silent(&side[i]); len(ways) {
		case 0:
		case 1:
			out = append(out, *ways[0])
		default:
			p.lose(&side[i])
		}
	}
	return out
}

// compares returns those that can be judged, or what of them can be if they held. free says that others were left out.
func (p *Part) compares(list []history.Compare) (out []history.Compare, free bool) {
	for _, c := range list {
		switch {
		case c.End == "" && !p.has(c.Key), c.End != "" && !p.whole(c.Key, c.End):
			free = true
		case c.Target != "mod" && c.Target != "create" || c.Number <= 1:
			out = append(out, c)
		default:
			free = true
			p.Vague++
			if c.Op == "=" || c.Op == ">" { // the key was there at least
				out = append(out, history.Compare{Key: c.Key, End: c.End, Target: "create", Op: ">"})
			}
		}
	}
	return out, free
}
